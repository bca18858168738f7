/**
 * Commands that leave much in V8's heap, thrown at a server whose heap is small.
 * V8 would end the process: the server refuses them before, and goes on.
 * Scripts and JSON have tests of their own.
 */

import assert from "node:assert/strict";
import {
  type Argument,
  isErrorValue,
  printableBytes,
  type RespClient,
  startServer,
} from "../_support/mod.ts";

const HEAP_MEBIBYTES = 140;
const ROUNDS_MAX = 200;
const MANY = 20_000;

/** The compiler of scripts looks at the heap, too, and may be the first to refuse. */
const REFUSAL =
  /^"-(OOM command not allowed when used memory > 'maxmemory'\.|ERR Error compiling [^:]+: not enough memory)\\r\\n"$/;

/** The commands of a round, which keep more with each. */
type Fill = (round: number) => Argument[][];

function names(round: number, count = MANY): string[] {
  return Array.from(
    { length: count },
    (_, index) => `name:${round}:${index}:${"x".repeat(60)}`,
  );
}

const sum = "a = a + b ".repeat(3000);

const FILLS: Readonly<Record<string, Fill>> = {
  "channels subscribed to": (round) => [["SUBSCRIBE", ...names(round)]],
  "patterns subscribed to": (round) => [["PSUBSCRIBE", ...names(round)]],
  "shard channels subscribed to": (round) => [["SSUBSCRIBE", ...names(round)]],
  "keys watched": (round) => [["WATCH", ...names(round)]],
  "commands in a transaction": (round) =>
    round === 0 ? [["MULTI"]] : Array.from({ length: MANY }, () => ["PING"]),
  "patterns of users": (round) => [
    ["ACL", "SETUSER", `user${round}`]
      .concat(names(round, MANY / 4).map((name) => `~${name}`)),
  ],
  "scripts loaded": (round) =>
    Array.from({ length: 40 }, (_, index) => [
      "SCRIPT",
      "LOAD",
      `local a, b = ${round}, ${index} ${sum} return a`,
    ]),
  "libraries of functions": (round) =>
    Array.from({ length: 40 }, (_, index) => [
      "FUNCTION",
      "LOAD",
      `#!lua name=l${round}_${index}\n` +
      `redis.register_function('f${round}_${index}', function()` +
      ` local a, b = 1, 2 ${sum} return a end)`,
    ]),
};

/** There is a reply for each channel, or an error for all. */
async function subscribe(
  client: RespClient,
  command: readonly Argument[],
): Promise<string | undefined> {
  const { value, raw } = await client.send(...command);
  if (isErrorValue(value)) return printableBytes(raw, 200);
  for (let i = 2; i < command.length; i++) await client.readReply();
  return undefined;
}

for (const [what, fill] of Object.entries(FILLS)) {
  Deno.test(`${what} are refused before V8's heap is full`, async () => {
    await using server = await startServer({
      environment: {
        AIKV_V8_FLAGS:
          `--min-semi-space-size=16,--max-old-space-size=${HEAP_MEBIBYTES}`,
      },
    });
    let refusal: string | undefined;
    {
      using client = await server.connect({ timeoutMs: 60_000 });
      for (let round = 0; refusal === undefined; round++) {
        assert.ok(round < ROUNDS_MAX, "was never refused");
        const commands = fill(round);
        if (what.endsWith("subscribed to")) {
          refusal = await subscribe(client, commands[0]);
          continue;
        }
        for (const { value, raw } of await client.pipeline(commands)) {
          if (isErrorValue(value)) refusal ??= printableBytes(raw, 200);
        }
      }
    }
    assert.match(refusal, REFUSAL);
    using other = await server.connect({ timeoutMs: 60_000 });
    assert.equal(await other.call("SET", "k", "v"), "OK");
    assert.equal(await other.call("GET", "k"), "v");
  });
}
