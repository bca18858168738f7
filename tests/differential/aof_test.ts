/**
 * Append-only files go from AiKv to `redis-server` and back: generated values
 * of all types and encodings stay what they are, with bases of both formats.
 */

import { strict as assert } from "node:assert";
import {
  aikvBinary,
  interoperabilityTest,
  redisBinary,
  type RespClient,
  SeededRandom,
  sleep,
  startServer,
  testSeed,
  type TestServer,
  toPlain,
} from "../_support/mod.ts";
import { dataDigest } from "./_digest.ts";
import { commonStreamInfo } from "./_old_redis.ts";
import { describe } from "./_normalise.ts";
import { KINDS, valueCommands } from "./_values.ts";

const VALUES_A_KIND = 4;
const WAIT_MS = 20_000;

const OPTIONS = ["--appendonly", "yes", "--appendfsync", "always"];

async function text(client: RespClient, ...command: string[]): Promise<string> {
  return String(toPlain((await client.send(...command)).value));
}

/** All data, and the groups of a stream. */
async function stateOf(client: RespClient): Promise<string> {
  const isRdb = await text(client, "CONFIG", "GET", "aof-use-rdb-preamble");
  // Commands cannot make an entry pending that the stream does not have any
  // more, in Redis neither.
  const command = ["XINFO", "STREAM", "stream:0"];
  if (isRdb.endsWith("yes")) command.push("FULL");
  const { value } = await client.send(...command);
  // Consumers were seen when they were made again.
  const shown = describe(commonStreamInfo(value)).replaceAll(
    /("(?:seen-time|active-time|radix-tree-(?:keys|nodes))", integer )-?\d+/g,
    "$1",
  );
  return await dataDigest(client) + shown;
}

async function waitForRewrite(client: RespClient): Promise<void> {
  const endMs = performance.now() + WAIT_MS;
  while (performance.now() < endMs) {
    const info = await text(client, "INFO", "persistence");
    if (
      /aof_rewrite_in_progress:0/.test(info) &&
      /aof_rewrite_scheduled:0/.test(info)
    ) return;
    await sleep(20);
  }
  throw new Error("the rewrite does not end");
}

/** A server and where its data are. */
interface Holder {
  readonly server: TestServer;
  readonly directory: string;
}

/** Starts the other server on a copy of the files; the first one is killed. */
async function handOver(
  { server: from, directory }: Holder,
  binary: string,
  options: readonly string[],
): Promise<Holder> {
  from.signal("SIGKILL");
  await from.waitForExit();
  const target = await Deno.makeTempDir({ prefix: "aikv-aof-" });
  await Deno.mkdir(`${target}/appendonlydir`);
  for (const { name } of Deno.readDirSync(`${directory}/appendonlydir`)) {
    await Deno.copyFile(
      `${directory}/appendonlydir/${name}`,
      `${target}/appendonlydir/${name}`,
    );
  }
  const server = await startServer({
    binary,
    options: [...OPTIONS, ...options, "--dir", target],
  });
  using client = await server.connect();
  const endMs = performance.now() + WAIT_MS;
  while (
    performance.now() < endMs &&
    !/^loading:0/m.test(await text(client, "INFO", "persistence"))
  ) await sleep(20);
  return { server, directory: target };
}

for (const preamble of ["yes", "no"]) {
  interoperabilityTest(
    `append-only files go to Redis and back (aof-use-rdb-preamble ${preamble})`,
    async () => {
      const options = ["--aof-use-rdb-preamble", preamble];
      const random = new SeededRandom(testSeed());
      const first = await startServer({
        binary: aikvBinary(),
        options: [...OPTIONS, ...options],
      });
      const holders = [{ server: first, directory: first.directory }];
      try {
        let expected: string;
        {
          using client = await first.connect();
          const fill = async (round: number) => {
            for (const kind of KINDS) {
              for (let i = 0; i < VALUES_A_KIND; i++) {
                const key = `${kind}:${round * VALUES_A_KIND + i}`;
                await client.pipeline(valueCommands(random, kind, key));
              }
            }
          };
          await fill(0);
          await client.call("BGREWRITEAOF");
          await fill(1);
          await waitForRewrite(client);
          await client.call("PEXPIRE", "string:1", 1_000_000);
          expected = await stateOf(client);
        }
        for (const binary of [redisBinary(), aikvBinary(), redisBinary()]) {
          holders.push(await handOver(holders.at(-1)!, binary, options));
          using client = await holders.at(-1)!.server.connect();
          assert.equal(await stateOf(client), expected, binary);
          // The next one starts from a base of this one.
          await client.call("BGREWRITEAOF");
          await waitForRewrite(client);
          await client.call("SET", `by:${holders.length}`, "x");
          expected = await stateOf(client);
        }
      } finally {
        for (const { server, directory } of holders) {
          await server.stop();
          await Deno.remove(directory, { recursive: true }).catch(() => {});
        }
      }
    },
  );
}
