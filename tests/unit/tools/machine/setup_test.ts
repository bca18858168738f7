import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { signedParts } from "../../../../src/base/certificate_names.ts";
import { ListenError } from "../../../../src/base/listen_error.ts";
import { DenoFiles } from "../../../../src/platform/deno/files.ts";
import { readSecrets } from "../../../../src/tools/common/secret_file.ts";
import {
  clientPassword,
  credentialsOf,
} from "../../../../src/tools/machine/credentials.ts";
import { MachineFolder } from "../../../../src/tools/machine/folder.ts";
import { parseOptions } from "../../../../src/tools/machine/options.ts";
import {
  installSecrets,
  seal,
  unseal,
} from "../../../../src/tools/machine/secrets.ts";
import {
  applySetup,
  defaultNodeCount,
  planServe,
} from "../../../../src/tools/machine/setup.ts";
import { startIn } from "./_support.ts";

const SECRET = "s".repeat(32);
const MACHINES = "--machines 10.0.0.1,10.0.0.2,10.0.0.3";
const files = new DenoFiles();

/** A machine with the address 10.0.0.2, on which `serve` only writes its files. */
function newMachine() {
  const path = Deno.makeTempDirSync();
  const folder = new MachineFolder(files, `${path}/a b`);
  const warnings = [];
  const network = {
    probe({ host }) {
      if (host !== "10.0.0.2") throw new ListenError("not here", true);
    },
  };
  const parts = { files, network, folder, warn: (text) => warnings.push(text) };
  const serve = (line, secrets = [SECRET]) => {
    const options = parseOptions(
      `serve ${line} --secret-file s`.split(" "),
      path,
    );
    const setup = planServe(parts, folder, options, clientPassword(secrets[0]));
    applySetup(
      parts,
      folder,
      setup,
      () => installSecrets(files, folder, secrets),
    );
    return folder.nodes[0].settings;
  };
  const remove = () => Deno.removeSync(path, { recursive: true });
  return { path, folder, warnings, serve, [Symbol.dispose]: remove };
}

Deno.test("a machine finds itself, and asks its own etcd first", () => {
  using machine = newMachine();
  const settings = machine.serve(`${MACHINES} --port 7000`);
  assert.equal(settings.clusterAnnounceIp, "10.0.0.2");
  assert.equal(settings.clusterSentinelPort, 27000);
  assert.match(
    settings.clusterStore,
    /^etcds:\/\/10.0.0.2:23000,10.0.0.1:23000,10.0.0.3:23000\/.*a%20b/,
  );
});

Deno.test("the derived password yields to the operator's choice, and outlasts the secret", () => {
  using machine = newMachine();
  const passwords = (...args) => {
    const { requirepass, masterauth } = machine.serve(...args);
    return [requirepass, masterauth];
  };
  const derived = clientPassword(SECRET);
  assert.deepEqual(passwords(MACHINES), [derived, derived]);
  Deno.writeTextFileSync(`${machine.path}/open.conf`, "protected-mode no\n");
  assert.deepEqual(passwords(`open.conf ${MACHINES}`), [null, null]);
  machine.serve(MACHINES);
  machine.folder.change(() => ({ hasJoined: true }));
  assert.deepEqual(passwords(MACHINES, ["t".repeat(32)]), [derived, derived]);
  Deno.writeTextFileSync(`${machine.path}/own.conf`, "requirepass own\n");
  assert.deepEqual(passwords(`own.conf ${MACHINES}`), ["own", "own"]);
  assert.deepEqual(passwords(MACHINES), ["own", "own"]);
});

Deno.test("a machine that has joined keeps its address and its list", () => {
  using machine = newMachine();
  machine.serve("--machines 10.0.0.2,10.0.0.9");
  machine.serve(MACHINES);
  machine.folder.change(() => ({ hasJoined: true }));
  const { clusterStore } = machine.serve("--machines 10.0.0.2,10.0.0.9");
  assert.match(clusterStore, /10.0.0.3/);
  assert.match(machine.warnings.join(), /count only on a new machine/);
  assert.throws(() => machine.serve("--port 7000"), /belongs to 10.0.0.2:6379/);
  assert.throws(
    () => machine.serve("--cluster-store etcd://x"),
    /runs its own etcd/,
  );
});

Deno.test("a new list discards etcd's data only if the machine has never joined", () => {
  using machine = newMachine();
  const { folder, serve } = machine;
  const keepsData = (line) => {
    Deno.mkdirSync(`${folder.etcdPath}/member/wal`, { recursive: true });
    serve(line);
    return folder.hasEtcdData;
  };
  serve("--machines 10.0.0.2,10.0.0.3");
  assert.equal(keepsData("--machines 10.0.0.3,10.0.0.2"), true);
  assert.equal(keepsData(MACHINES), false);
  folder.change(() => ({ hasJoined: true }));
  assert.equal(keepsData("--machines 10.0.0.2,10.0.0.9"), true);
});

Deno.test("serve takes over the directory of start, which then refuses it", () => {
  using machine = newMachine();
  const { folder } = machine;
  startIn(files, { nodes: 3, directives: [["maxmemory", "1gb"]] }, folder.path);
  machine.serve(MACHINES);
  const told = folder.nodes.map(({ settings }) => [
    ...[settings.port, settings.clusterPort, settings.clusterSentinelPort],
    ...[settings.maxmemory / 2 ** 30, settings.clusterAnnounceIp],
  ]);
  assert.deepEqual(
    told,
    [0, 1, 2].map((index) => [
      ...[6379 + index, 16379 + index, 26379 + index, 1, "10.0.0.2"],
    ]),
  );
  assert.deepEqual(folder.facts.plan.voters, ["10.0.0.2:6379"]);
  assert.throws(
    () => startIn(files, {}, folder.path),
    /belongs to aikv-cluster serve/,
  );
});

Deno.test("the plain port can be closed, and the others follow the TLS port", () => {
  using machine = newMachine();
  const line = `${MACHINES} --port 0 --tls-port 7000 --tls-replication yes`;
  const { port, clusterPort, clusterSentinelPort } = machine.serve(line);
  assert.deepEqual([port, clusterPort, clusterSentinelPort], [0, 17000, 27000]);
  assert.equal(machine.folder.facts.own, "10.0.0.2:7000");
});

Deno.test("a new secret travels encrypted, and only the old one opens it", () => {
  const [next, other] = ["n", "o"].map((letter) => letter.repeat(32));
  const sealed = seal(SECRET, next);
  assert(!atob(sealed).includes("nnnn"));
  assert.equal(unseal([other, SECRET], sealed), next);
  assert.throws(() => unseal([other], sealed), /with another one/);
});

Deno.test("a wrong command line is refused before anything is written", () => {
  using machine = newMachine();
  const refusals = {
    "--port 7000": /requires --machines/,
    "--machines 10.0.0.1,10.0.0.3": /None of .* is this machine/,
    "--machines 10.0.0.2,10.0.0.2:6379": /listed twice/,
    "--machines 10.0.0.2,": /has an empty entry/,
    "--machines 10.0.0.2,1.2.3.4.5": /not a valid host/,
    [`${MACHINES} --bind 127.0.0.1`]: /--bind must include 10.0.0.2/,
    [`${MACHINES} --shards 2 --tls-port 6380`]: /at least 2 apart/,
    "--machines 10.0.0.2,10.0.0.2:6380 --shards 2": /that far apart/,
    [`${MACHINES} --port 50000`]: /at most 45535/,
    [`${MACHINES} --replace 10.0.0.3`]: /cannot be in both/,
    [`${MACHINES} --cluster-store file:/x`]: /need etcd/,
    [`${MACHINES} --cluster-secret ${SECRET}`]: /from --secret-file/,
    [`${MACHINES} --daemonize yes`]: /stays in the foreground/,
    "--machines 10.0.0.2": /must list the other machines/,
    [`${MACHINES} --port 0`]: /requires --tls-port/,
    "--machine 10.0.0.2": /--machines/,
  };
  for (const [line, message] of Object.entries(refusals)) {
    assert.throws(() => machine.serve(line), message, line);
  }
  assert.deepEqual([...Deno.readDirSync(machine.path)], []);
});

Deno.test("a secret is the same however an editor has saved it", () => {
  using machine = newMachine();
  const read = (text) => {
    Deno.writeTextFileSync(`${machine.path}/secret`, text);
    return readSecrets(files, `${machine.path}/secret`, 32, 2);
  };
  for (const text of [SECRET, `${SECRET}\n`, `\ufeff${SECRET}\r\n`]) {
    assert.deepEqual(read(text), [SECRET]);
  }
  assert.deepEqual(read(`${SECRET}\n \n\n`), [SECRET]);
  for (const text of ["", "short\n", `${SECRET}\n`.repeat(3)]) {
    assert.throws(() => read(text), /one or two lines of 32 to 1024/);
  }
});

Deno.test("machines trust each other's certificates only if they share a secret", () => {
  const { own } = credentialsOf([SECRET], "fd77::1");
  const certificate = new X509Certificate(own.certificate);
  const trusts = (...secrets) =>
    credentialsOf(secrets, "other").authorities.some((text) =>
      certificate.verify(new X509Certificate(text).publicKey)
    );
  assert.equal(trusts(SECRET), true);
  assert.equal(trusts("t".repeat(32)), false);
  assert.equal(trusts("t".repeat(32), SECRET), true);
  assert.match(certificate.subjectAltName, /fd77:(0:){6}1$|fd77::1$/i);
});

/** What release 0.6.0 issued from `SECRET` for the host `fd77::1`. */
const RELEASED = {
  authority: `-----BEGIN CERTIFICATE-----
MIIBQzCB6qADAgECAgEBMAoGCCqGSM49BAMCMCAxHjAcBgNVBAMMFUFpS3YgNzg1
ZTk5YmI4MGI0MjY5NTAgFw0wMDAxMDEwMDAwMDBaGA85OTk5MTIzMTIzNTk1OVow
IDEeMBwGA1UEAwwVQWlLdiA3ODVlOTliYjgwYjQyNjk1MFkwEwYHKoZIzj0CAQYI
KoZIzj0DAQcDQgAEDaUBMVKQCbGw5qmW023HhFP6jGV9t+4EhN7ZUwSH9ol7J3A7
PM715S4Gwm+FSA02e/lTQue+kI6ro5QgwUaUOqMTMBEwDwYDVR0TAQH/BAUwAwEB
/zAKBggqhkjOPQQDAgNIADBFAiEAjIrL6z9xASZBy7PC8nKlpSMmO7Xwld9LVkON
KjRxMfcCIEgoiybCvAQUcH5aJRGjuf7BxIsS06qj2957KmMXGrQe
-----END CERTIFICATE-----`,
  own: `-----BEGIN CERTIFICATE-----
MIIBVDCB+6ADAgECAgECMAoGCCqGSM49BAMCMCAxHjAcBgNVBAMMFUFpS3YgNzg1
ZTk5YmI4MGI0MjY5NTAgFw0wMDAxMDEwMDAwMDBaGA85OTk5MTIzMTIzNTk1OVow
FzEVMBMGA1UEAwwMQWlLdiBtYWNoaW5lMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcD
QgAEL4AIia6ZDWjCOz/geM7ak5ORT8xMxL2SJn1e23EaKNhkjat8WfVFXkvezlqM
wWgrGWHkCyMJNND8PGLmGYFHg6MtMCswDAYDVR0TAQH/BAIwADAbBgNVHREEFDAS
hxD9dwAAAAAAAAAAAAAAAAABMAoGCCqGSM49BAMCA0gAMEUCIQDe1+K74lhB/4Zz
zH4I8ODPzNHooPhRKofxfRa6xHFKGwIgNiS6BI6ds6k2wW9I0J+IVNr6l3iMe59Q
dULcWIrNQvA=
-----END CERTIFICATE-----`,
};

Deno.test("certificates are those of release 0.6.0, but for their signatures and the machine's key", () => {
  const statementOf = (pem: string) => {
    const { raw, publicKey } = new X509Certificate(pem);
    const key = publicKey.export({ type: "spki", format: "der" }).toHex();
    return { key, rest: signedParts(raw)!.statement.toHex().replace(key, "") };
  };
  const { authorities: [authority], own } = credentialsOf([SECRET], "fd77::1");
  assert.deepEqual(statementOf(authority), statementOf(RELEASED.authority));
  assert.equal(
    statementOf(own.certificate).rest,
    statementOf(RELEASED.own).rest,
  );
  const verifies = (pem: string, issuer: string) =>
    new X509Certificate(pem).verify(new X509Certificate(issuer).publicKey);
  assert(verifies(own.certificate, RELEASED.authority));
  assert(verifies(RELEASED.own, authority));
});

Deno.test("start chooses no more shards than help clients of the shared port", () => {
  const cores = [1, 2, 4, 6, 8, 9, 16, 17, 33, 128];
  assert.deepEqual(cores.map((count) => defaultNodeCount(count, 0)), [
    1,
    2,
    4,
    6,
    6,
    8,
    8,
    10,
    10,
    10,
  ]);
  assert.deepEqual(cores.map((count) => defaultNodeCount(count, 1)), [
    2,
    2,
    4,
    6,
    8,
    9,
    16,
    17,
    20,
    20,
  ]);
});
