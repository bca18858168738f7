/** Real processes, whose heartbeat threads speak for them during long commands. */

import { strict as assert } from "node:assert";
import { CertificateAuthority } from "../_support/certificates.ts";
import { nodeIdOf } from "../_support/cluster.ts";
import {
  findFreePort,
  sleep,
  startServer,
  type TestServer,
} from "../_support/mod.ts";

const FAILOVER_MS = 1000;
const WAIT_MS_MAX = 60_000;

async function until(what: string, isSo: () => Promise<boolean> | boolean) {
  const deadlineMs = performance.now() + WAIT_MS_MAX;
  while (!await isSo()) {
    assert(performance.now() < deadlineMs, `never: ${what}`);
    await sleep(20);
  }
}

/** Options for cluster TLS with client certificates. */
async function tlsOptions(directory: string): Promise<string[]> {
  const authority = await CertificateAuthority.create("AiKv test authority");
  const { certificate, key } = await authority.issue("localhost");
  const options = ["--tls-cluster", "yes", "--tls-replication", "yes"];
  for (
    const [option, text] of Object.entries({
      "tls-cert-file": certificate,
      "tls-key-file": key,
      "tls-ca-cert-file": authority.certificate,
    })
  ) {
    await Deno.writeTextFile(`${directory}/${option}.pem`, text);
    options.push(`--${option}`, `${directory}/${option}.pem`);
  }
  return options;
}

/** The option that encrypts the cluster bus. */
type Encryption = "tls-cluster" | "cluster-certificates";

/** Writes the files of `cluster-certificates`, with a certificate from the last authority. */
async function writeFolder(
  directory: string,
  ...trusted: CertificateAuthority[]
): Promise<void> {
  const { certificate, key } = await trusted.at(-1)!.issue("node");
  const authorities = trusted.map((one) => one.certificate).join("");
  await Deno.writeTextFile(`${directory}/authorities.crt`, authorities);
  await Deno.writeTextFile(`${directory}/own.crt`, certificate);
  await Deno.writeTextFile(`${directory}/own.key`, key);
}

async function checkShard(
  binary: string,
  directory: string,
  encryption: Encryption,
): Promise<void> {
  const hasFolder = encryption === "cluster-certificates";
  const old = await CertificateAuthority.create("old");
  const next = await CertificateAuthority.create("new");
  await writeFolder(directory, old);
  const common = [
    ...["--cluster-enabled", "yes", "--cluster-secret", "known to both nodes"],
    ...["--cluster-store", `file:${directory}/store`],
    ...["--cluster-failover-timeout", String(FAILOVER_MS)],
    ...await tlsOptions(directory),
    ...hasFolder ? ["--cluster-certificates", directory] : [],
  ];
  const start = (tlsPort: number, busPort: number): Promise<TestServer> =>
    startServer({
      binary,
      options: [
        ...common,
        ...["--tls-port", String(tlsPort), "--cluster-port", String(busPort)],
      ],
    });
  const ports = [findFreePort(), findFreePort()] as const;
  await using master = await start(...ports);
  await using replica = await start(findFreePort(), findFreePort());
  using client = await master.connect({ timeoutMs: WAIT_MS_MAX });
  using other = await replica.connect({ timeoutMs: WAIT_MS_MAX });
  await client.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383);
  await other.call("CLUSTER", "MEET", "127.0.0.1", ...ports);
  await other.call("CLUSTER", "REPLICATE", await nodeIdOf(client));
  const info = async () => String(await client.call("INFO", "everything"));
  await until("in sync", async () => /nodes_in_sync:2/.test(await info()));
  for (const node of [master, replica]) {
    await until("its thread", () => /Heartbeat thread started/.test(node.logs));
  }

  // An empty replica is in sync before it has asked for the stream.
  assert.equal(await client.call("SET", "a", 0), "OK");
  await until("the stream", async () => await other.call("DBSIZE") === 1);
  const syncs = async () => (await info()).match(/^sync_.*/gm);
  const before = await syncs();
  // Heartbeats must also get through after the authority has been replaced.
  for (const trusted of hasFolder ? [[next, old], [old, next], [next]] : []) {
    await writeFolder(directory, ...trusted);
    for (const node of [client, other]) {
      await node.call("CONFIG", "SET", "cluster-certificates", directory);
    }
  }
  const seconds = 2 * FAILOVER_MS / 1000;
  for (const [busy, witness] of [[client, replica], [other, master]] as const) {
    assert.equal(await busy.call("DEBUG", "SLEEP", seconds), "OK");
    assert.equal(await client.call("SET", "a", 1), "OK");
    await until("a notice", () => /has been busy for/.test(witness.logs));
  }
  assert.match(await info(), /role:master[^]*nodes_in_sync:2/);
  assert.deepEqual(await syncs(), before);

  await client.call("CONFIG", "SET", "cluster-busy-timeout", 500);
  const hanging = client.call("DEBUG", "SLEEP", 1000).catch(() => {});
  await until("the hung master is replaced", async () => {
    return (await other.call("ROLE") as string[])[0] === "master";
  });
  assert.equal(await other.call("INCR", "a"), 2);
  master.signal("SIGKILL");
  await hanging;
}

/** Nodes with cluster TLS keep their roles while they are busy, and not when they hang. */
export async function checkBusyShard(
  binary: string,
  encryption: Encryption = "cluster-certificates",
): Promise<void> {
  const directory = await Deno.makeTempDir({ prefix: "aikv-busy-" });
  try {
    await checkShard(binary, directory, encryption);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}
