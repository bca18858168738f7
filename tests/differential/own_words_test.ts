/** The prose that AiKv serves is its own: it shares no long run of words with its peers' programs. */

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { OPTION_TABLE } from "../../src/composition/mod.ts";
import { describeOptions } from "../../src/config/mod.ts";
import { latestTest } from "../_support/latest.ts";
import {
  findFreePort,
  redisBinary,
  redisTest,
  startServer,
} from "../_support/mod.ts";

const RUN_WORDS = 8;

/** Each run of words in a text, without case and punctuation. A name such as `a-b` is one word. */
function* runsOf(text: string): Generator<string> {
  const words = text.toLowerCase().match(/\w+(?:[-'|]\w+)*/g) ?? [];
  for (let end = RUN_WORDS; end <= words.length; end++) {
    yield words.slice(end - RUN_WORDS, end).join(" ");
  }
}

function stringsOf(reply: unknown): string[] {
  if (Array.isArray(reply)) return reply.flatMap(stringsOf);
  return typeof reply === "string" ? [reply] : [];
}

/** The texts of each kind. */
async function servedProse(): Promise<Record<string, string[]>> {
  const port = findFreePort();
  await using server = await startServer({
    options: ["--metrics-port", `${port}`],
  });
  using client = await server.connect();
  // The HELP of a command with subcommand specs consists of their summaries.
  const debug = stringsOf(await client.call("DEBUG", "HELP")).join("\n");
  const help = [
    ...debug.match(/(^ {4}\S.*\n?)+/gm)!,
    ...stringsOf(await client.call("JSON.DEBUG", "HELP")),
  ];
  const response = await fetch(`http://127.0.0.1:${port}/metrics`);
  const metrics = await response.text();
  return {
    "COMMAND DOCS": stringsOf(await client.call("COMMAND", "DOCS")),
    "COMMAND INFO": stringsOf(await client.call("COMMAND", "INFO")),
    "HELP": help,
    "options": describeOptions(OPTION_TABLE).flatMap(({ options }) =>
      stringsOf(options.map(({ summary, noop }) => [summary, noop]))
    ),
    "metrics": metrics.match(/(?<=^# HELP \S+ ).*/gm) ?? [],
  };
}

/** The printable text in the reference server's program. */
async function referenceText(): Promise<string> {
  const name = redisBinary();
  const path = name.includes("/")
    ? name
    : Deno.env.get("PATH")!.split(":").map((folder) => `${folder}/${name}`)
      .find(existsSync)!;
  const bytes = new TextDecoder("latin1").decode(await Deno.readFile(path));
  return bytes.match(/[\n -~]{8,}/g)!.filter((text) => text.includes(" ")).join(
    "\n",
  );
}

let prose: Promise<Record<string, string[]>> | undefined;

async function assertOwnWords(): Promise<void> {
  const theirs = new Set(runsOf(await referenceText()));
  // An error reply, which has to be the same, shows that the program was read.
  assert.ok(theirs.has("against a key holding the wrong kind of"));
  for (const [kind, texts] of Object.entries(await (prose ??= servedProse()))) {
    const runs = texts.flatMap((text) => [...runsOf(text)]);
    assert.notEqual(runs.length, 0, kind);
    assert.deepEqual(runs.filter((run) => theirs.has(run)), []);
  }
}

redisTest(
  "descriptions are not copied from the installed Redis",
  assertOwnWords,
);
latestTest(
  "redis",
  "descriptions are not copied from the latest Redis",
  assertOwnWords,
);
latestTest("valkey", "descriptions are not copied from Valkey", assertOwnWords);
