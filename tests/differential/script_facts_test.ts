import assert from "node:assert/strict";
import {
  type Argument,
  bytesToLatin1,
  redisTest,
  type RespClient,
  sleep,
  type TestServer,
} from "../_support/mod.ts";
import { LUA_TIERS } from "../unit/commands/lua_tiers.ts";
import { formatStep } from "./_step.ts";
import { startPair } from "./_pair.ts";
import { SCRIPT_FACTS } from "./_script_facts.ts";
import { ASKED_WHILE_BUSY, SCRIPT_ODDITIES } from "./_script_oddities.ts";

/** Each command with its reply. */
async function transcript(
  client: RespClient,
  commands: readonly (readonly Argument[])[],
): Promise<string[]> {
  const lines: string[] = [];
  for (const command of commands) {
    const { raw } = await client.send(...command);
    lines.push(`${formatStep({ command })}\n  ${bytesToLatin1(raw)}`);
  }
  return lines;
}

for (
  const [protocol, mode] of LUA_TIERS.flatMap((mode) => [[2, mode], [3, mode]])
) {
  redisTest(
    `What scripts may not do is told as by Redis in RESP${protocol} (lua-compile ${mode})`,
    async () => {
      await using pair = await startPair();
      const texts: string[][] = [];
      for (const server of [pair.reference, pair.subject]) {
        const client = await server.connect();
        await client.send("HELLO", protocol);
        await client.send("CONFIG", "SET", "lua-transactional", "no");
        await client.send("CONFIG", "SET", "lua-compile", mode);
        texts.push(
          await transcript(client, [...SCRIPT_FACTS, ...SCRIPT_ODDITIES]),
        );
      }
      assert.deepEqual(texts[1], texts[0]);
    },
  );
}

const ENDLESS: readonly (readonly [Argument[], kill: string, wrong: string])[] =
  [
    [["EVAL", "while true do end", "0"], "SCRIPT", "FUNCTION"],
    [
      [
        "EVAL",
        "while true do pcall(function() while true do end end) end",
        "0",
      ],
      "SCRIPT",
      "FUNCTION",
    ],
    [["FCALL", "endless", "0"], "FUNCTION", "SCRIPT"],
  ];

/** What others are told during each endless script, and what it ends with. */
async function busyTranscript(server: TestServer): Promise<string[]> {
  const [client, other] = [await server.connect(), await server.connect()];
  await client.call(
    ...["FUNCTION", "LOAD"],
    "#!lua name=l\nredis.register_function('endless', function() while true do end end)",
  );
  const lines: string[] = [];
  for (const [command, kill, wrong] of ENDLESS) {
    const ended = transcript(client, [command]);
    while (!bytesToLatin1((await other.send("PING")).raw).includes("BUSY")) {
      await sleep(5);
    }
    lines.push(
      ...await transcript(other, [...ASKED_WHILE_BUSY, [wrong, "KILL"]]),
      ...await transcript(other, [[kill, "KILL"]]),
      ...await ended,
      ...await transcript(other, [[kill, "KILL"], ["PING"]]),
    );
  }
  return lines;
}

redisTest(
  "What others are told while a script is slow is what Redis tells them",
  async () => {
    await using pair = await startPair({
      options: ["--busy-reply-threshold", "20"],
    });
    assert.deepEqual(
      await busyTranscript(pair.subject),
      await busyTranscript(pair.reference),
    );
  },
);
