/** A master and its replica that speak over TLS: AiKv and Redis, in both roles. */

import { strict as assert } from "node:assert";
import {
  type Certificate,
  CertificateAuthority,
} from "../_support/certificates.ts";
import {
  aikvBinary,
  findFreePort,
  oldRedisBinary,
  type RespClient,
  sleep,
  startServer,
  type TestServer,
} from "../_support/mod.ts";

const WAIT_MS_MAX = 60_000;
const POLL_MS = 50;
const KEYS = 2000;
const USER = "follower";
const PASSWORD = "of the master";

const authority = await CertificateAuthority.create("AiKv test authority");
const stranger = await CertificateAuthority.create("Somebody else");
const ownCertificate = await authority.issue("localhost");
const strangersCertificate = await stranger.issue("localhost");

/** Options that name a certificate, and the authority whose certificates are believed. */
async function identity(
  directory: string,
  { certificate, key }: Certificate,
  believed: CertificateAuthority,
): Promise<string[]> {
  const files = {
    "tls-cert-file": certificate,
    "tls-key-file": key,
    "tls-ca-cert-file": believed.certificate,
  };
  const options: string[] = [];
  for (const [option, text] of Object.entries(files)) {
    const path = await Deno.makeTempFile({ dir: directory, suffix: ".pem" });
    await Deno.writeTextFile(path, text);
    options.push(`--${option}`, path);
  }
  return options;
}

/** Resolves when the condition holds. */
async function until(
  what: string,
  isSo: () => boolean | Promise<boolean>,
): Promise<void> {
  const endMs = performance.now() + WAIT_MS_MAX;
  while (!await isSo()) {
    assert.ok(performance.now() < endMs, `not within a minute: ${what}`);
    await sleep(POLL_MS);
  }
}

async function fill(client: RespClient, prefix: string): Promise<void> {
  await client.pipeline(
    Array.from({ length: KEYS }, (_, i) => ["SET", `${prefix}${i}`, `v${i}`]),
  );
}

/** A master that only a user with a password can follow, over TLS. */
async function startMaster(
  directory: string,
  binary: string,
): Promise<{ server: TestServer; tlsPort: number }> {
  const tlsPort = findFreePort();
  const server = await startServer({
    binary,
    options: [
      ...["--tls-port", String(tlsPort), "--tls-replication", "yes"],
      ...["--repl-diskless-sync-delay", "0"],
      ...await identity(directory, ownCertificate, authority),
    ],
  });
  using client = await server.connect();
  await client.call(
    ...["ACL", "SETUSER", USER, "on", `>${PASSWORD}`],
    ...["+psync", "+replconf", "+ping"],
  );
  return { server, tlsPort };
}

async function startReplica(
  binary: string,
  tlsPort: number,
  identityOptions: readonly string[],
): Promise<TestServer> {
  return await startServer({
    binary,
    options: [
      ...["--tls-replication", "yes", "--replicaof", `127.0.0.1 ${tlsPort}`],
      ...["--masteruser", USER, "--masterauth", PASSWORD],
      ...identityOptions,
    ],
  });
}

const AIKV = { name: "AiKv", binary: aikvBinary() };
const REDIS = { name: "Redis", binary: oldRedisBinary() };

for (
  const [master, replica] of [[AIKV, AIKV], [AIKV, REDIS], [REDIS, AIKV]]
) {
  Deno.test(`over TLS ${replica.name} follows ${master.name}, also after the link was broken`, async () => {
    const directory = await Deno.makeTempDir({ prefix: "aikv-tls-" });
    try {
      const { server, tlsPort } = await startMaster(directory, master.binary);
      await using _master = server;
      using ofMaster = await server.connect();
      await fill(ofMaster, "before");
      await using follower = await startReplica(
        replica.binary,
        tlsPort,
        await identity(directory, ownCertificate, authority),
      );
      using ofReplica = await follower.connect();
      const digest = (client: RespClient) => client.call("DEBUG", "DIGEST");
      const isSame = async () =>
        await digest(ofMaster) === await digest(ofReplica);
      await until("the replica has the data", isSame);
      await fill(ofMaster, "after");
      await until("the replica has what came later", isSame);
      assert.equal(await ofMaster.call("CLIENT", "KILL", "TYPE", "slave"), 1);
      await fill(ofMaster, "last");
      await until("the replica has come back", isSame);
      const figures = String(await ofMaster.call("INFO", "stats"));
      assert.match(figures, /sync_full:1\r\nsync_partial_ok:1\r/);
    } finally {
      await Deno.remove(directory, { recursive: true });
    }
  });
}

Deno.test("over TLS a replica that does not believe its master, or that the master does not, says so in its log", async () => {
  const directory = await Deno.makeTempDir({ prefix: "aikv-tls-" });
  try {
    const { server, tlsPort } = await startMaster(directory, AIKV.binary);
    await using _master = server;
    const refusal =
      /Error accepting a client connection: .*certificate.* \(addr=127/;
    for (
      const [certificate, believed, words] of [
        [ownCertificate, stranger, "SYNC: self-signed certificate in"],
        [
          strangersCertificate,
          authority,
          "the client certificate may have been",
        ],
      ] as const
    ) {
      await using replica = await startReplica(
        AIKV.binary,
        tlsPort,
        await identity(directory, certificate, believed),
      );
      await until(`the log has '${words}'`, () => replica.logs.includes(words));
      using client = await replica.connect();
      const figures = String(await client.call("INFO", "replication"));
      assert.match(figures, /master_link_status:down/);
    }
    await server.waitForLog(refusal);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});
