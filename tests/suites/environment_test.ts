/** A server in surroundings that are not ideal: file systems, silent peers. */

import { strict as assert } from "node:assert";
import {
  CertificateAuthority,
  writeTlsFiles,
} from "../_support/certificates.ts";
import {
  aikvBinary,
  findFreePort,
  sleep,
  startServer,
} from "../_support/mod.ts";

async function until(isSo: () => boolean | Promise<boolean>): Promise<void> {
  const endMs = performance.now() + 60_000;
  while (!await isSo()) {
    assert.ok(performance.now() < endMs, `not within a minute: ${isSo}`);
    await sleep(10);
  }
}

async function scratch() {
  const path = await Deno.makeTempDir({ prefix: "aikv-environment-" });
  return {
    path,
    [Symbol.asyncDispose]: () => Deno.remove(path, { recursive: true }),
  };
}

const names = (path: string) =>
  [...Deno.readDirSync(path)].map(({ name }) => name);

Deno.test("logfile /dev/stdout and /dev/stderr are the standard streams, also behind a link", async () => {
  await using directory = await scratch();
  const link = `${directory.path}/server.log`;
  await Deno.symlink("/dev/stderr", link);
  for (const path of ["/dev/stdout", link]) {
    await using server = await startServer({ options: ["--logfile", path] });
    await until(() => server.logs.includes("Ready to accept connections"));
  }
});

Deno.test("a replica that cannot rename its snapshot lives, backs off, leaves no file, and recovers", async () => {
  await using master = await startServer({
    options: ["--repl-diskless-sync-delay", "0"],
  });
  await using replica = await startServer();
  using ofMaster = await master.connect();
  using ofReplica = await replica.connect();
  await ofMaster.call("SET", "k", "v");
  const dump = `${replica.directory}/dump.rdb`;
  await Deno.mkdir(dump);
  await ofReplica.call("REPLICAOF", "127.0.0.1", master.port);
  await until(() => replica.logs.split("keeps failing").length > 3);
  assert.match(
    replica.logs,
    /Cannot rename the master's snapshot to dump.rdb.*Is a directory/,
  );
  await Deno.remove(dump);
  await until(async () =>
    await ofReplica.call("GET", "k").catch(() => null) === "v"
  );
  await until(() =>
    !names(replica.directory).some((name) => name.startsWith("temp-"))
  );
});

Deno.test("tls-ca-cert-file replaces the roots that the runtime trusts, and tls-verify-hostname is obeyed", async () => {
  await using directory = await scratch();
  const write = async (name: string, text: string) => {
    await Deno.writeTextFile(`${directory.path}/${name}`, text);
    return `${directory.path}/${name}`;
  };
  const known = await CertificateAuthority.create("known to the runtime");
  const other = await CertificateAuthority.create("another");
  const { certificate, key } = await known.issue("db", [], {
    host: "db.example",
  });
  const tlsPort = findFreePort();
  await using _master = await startServer({
    options: [
      ...["--tls-port", `${tlsPort}`, "--tls-auth-clients", "no"],
      ...["--tls-cert-file", await write("cert", certificate)],
      ...["--tls-key-file", await write("key", key)],
      ...["--repl-diskless-sync-delay", "0"],
    ],
  });
  const roots = await write("roots", known.certificate);
  await using replica = await startServer({
    environment: { DENO_CERT: roots, NODE_EXTRA_CA_CERTS: roots },
    options: [
      "--tls-replication",
      "yes",
      "--replicaof",
      `127.0.0.1 ${tlsPort}`,
    ],
  });
  using client = await replica.connect();
  await until(() => replica.logs.includes("'tls-verify-hostname no' turns"));
  await client.call("CONFIG", "SET", "tls-verify-hostname", "no");
  await until(() => replica.logs.includes("Finished with success"));
  await client.call(
    "CONFIG",
    "SET",
    "tls-ca-cert-file",
    await write("other", other.certificate),
  );
  await client.call("CLIENT", "KILL", "TYPE", "master");
  await until(() => replica.logs.includes("SYNC: unable to verify"));
});

for (const threads of ["1", "2"]) {
  Deno.test(`silent peers of the TLS port leave descriptors for clients and files (io-threads ${threads})`, async () => {
    await using directory = await scratch();
    const binary = `${directory.path}/limited`;
    await Deno.writeTextFile(
      binary,
      `#!/bin/sh\nulimit -n 200\nexec '${aikvBinary()}' "$@"\n`,
      { mode: 0o755 },
    );
    const port = findFreePort();
    await using server = await startServer({
      binary,
      options: [
        ...["--tls-port", `${port}`, "--tls-auth-clients", "no"],
        ...["--io-threads", threads, ...await writeTlsFiles(directory.path)],
      ],
    });
    using silent = new DisposableStack();
    for (let i = 0; i < 400; i++) silent.use(await Deno.connect({ port }));
    await until(() => server.logs.split("unfinished TLS").length > 200);
    using client = await server.connect();
    assert.equal(await client.call("SAVE"), "OK");
  });
}
