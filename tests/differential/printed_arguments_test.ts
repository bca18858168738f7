/**
 * Redis prints arguments in its errors as C strings: up to their first zero
 * byte. Every command is given arguments that have one, among words that it
 * knows, and the errors are compared.
 */

import {
  isErrorValue,
  redisTest,
  type RespClient,
  type RespValue,
  scaled,
  SeededRandom,
  testSeed,
} from "../_support/mod.ts";
import { isIntended } from "./_intended.ts";
import { exactly } from "./_normalise.ts";
import { startPair } from "./_pair.ts";

/** They end, hold or change the connection or the server, or are not compared. */
const LEFT_OUT = new Set(
  ("shutdown monitor subscribe psubscribe ssubscribe unsubscribe " +
    "punsubscribe sunsubscribe quit reset debug auth readonly readwrite " +
    "hello client|kill client|pause client|reply client|unblock sync psync " +
    "failover replicaof slaveof cluster module multi exec discard watch " +
    "script|debug acl|save acl|load config|rewrite config|set bgsave save " +
    "bgrewriteaof pfselftest replconf migrate restore-asking asking").split(
      " ",
    ),
);
const TRIES_PER_COMMAND = scaled(40, "AIKV_DIFF_COMMANDS");

interface Shape {
  /** Name, and the subcommand's. */
  readonly words: readonly string[];
  readonly argumentsMin: number;
  /** Option words from its documentation. */
  readonly tokens: readonly string[];
  /** Those that may be followed by a zero byte. */
  readonly cutTokens: readonly string[];
  /** Runs in a transaction, where nothing waits. */
  readonly mayWait: boolean;
}

async function readShapes(client: RespClient): Promise<Shape[]> {
  const shapes: Shape[] = [];
  const infos = await client.call("COMMAND") as unknown[][];
  const docs = await client.call("COMMAND", "DOCS") as unknown[];
  const tokensOf = new Map<string, string[]>();
  for (let i = 0; i < docs.length; i += 2) {
    tokensOf.set(String(docs[i]), findTokens(docs[i + 1]));
  }
  const visit = (info: unknown[], tokens: readonly string[]) => {
    const name = String(info[0]);
    if (LEFT_OUT.has(name) || LEFT_OUT.has(name.split("|")[0])) return;
    const words = name.split("|");
    const argumentsMin = Math.abs(Number(info[1])) - words.length;
    const mayWait = (info[2] as string[]).includes("blocking");
    // Redis finds such a name of a command only if its random hash seed has it collide.
    const names = [...infos, ...info[9] as unknown[][]]
      .map(([name]) => String(name).replace(/.*\|/, "").toUpperCase());
    const takesNames = words[0] === "command" ||
      (info[9] as unknown[]).length > 0;
    const cutTokens = tokens.filter((token) =>
      !takesNames || !names.includes(token)
    );
    shapes.push({ words, argumentsMin, tokens, cutTokens, mayWait });
    for (const sub of info[9] as unknown[][]) visit(sub, tokens);
  };
  for (const info of infos) {
    visit(info, tokensOf.get(String(info[0])) ?? []);
  }
  // Redis lists its commands in an order that differs from start to start.
  const nameOf = (shape: Shape) => shape.words.join(" ");
  return shapes.sort((a, b) => nameOf(a) < nameOf(b) ? -1 : 1);
}

function findTokens(docs: unknown): string[] {
  if (!Array.isArray(docs)) return [];
  return docs.flatMap((item, index) =>
    docs[index - 1] === "token" ? [String(item)] : findTokens(item)
  );
}

function randomWord(random: SeededRandom, shape: Shape): string {
  const oneOf = (tokens: readonly string[]) => random.pick(["1", ...tokens]);
  return random.pickWeighted([
    [3, "a\0b"],
    [2, random.pick(["0", "1", "2", "k"])],
    [3, oneOf(shape.tokens)],
    [1, `${oneOf(shape.cutTokens)}\0z`],
  ]);
}

/** What each command is answered with; in a transaction by EXEC, unless it is refused. */
async function answersOf(
  client: RespClient,
  commands: readonly (readonly string[])[],
  inTransaction: boolean,
): Promise<RespValue[]> {
  const replies = await client.pipeline(
    inTransaction
      ? commands.flatMap((command) => [["MULTI"], command, ["EXEC"]])
      : commands,
  );
  const values = replies.map(({ value }) => value);
  if (!inTransaction) return values;
  return commands.map((_, index) => {
    const [queued, done] = values.slice(index * 3 + 1, index * 3 + 3);
    return "items" in done && done.items?.length === 1 ? done.items[0] : queued;
  });
}

/** Whether two answers are the same as far as errors go, and in transactions whole. */
function isSameAnswer(
  command: readonly string[],
  expected: RespValue,
  got: RespValue,
  inTransaction: boolean,
): boolean {
  const isError = isErrorValue(expected) || isErrorValue(got);
  return !isError && !inTransaction || exactly(expected, got) === undefined ||
    isIntended(command, expected, got);
}

/**
 * The keys each command finds, one a type. They are made anew for each: what
 * the command before left may have been picked at random or expire in between.
 */
const KEYS_BEFORE: readonly (readonly string[])[] = [
  ["FLUSHALL"],
  ["SET", "k", "1"],
  ["RPUSH", "0", "1", "2"],
  ["HSET", "1", "1", "2"],
  ["ZADD", "2", "1", "a"],
];

redisTest("errors print arguments up to their first zero byte", async () => {
  await using pair = await startPair();
  const random = new SeededRandom(testSeed());
  using reference = await pair.reference.connect();
  using subject = await pair.subject.connect();
  const differences: string[] = [];
  for (const shape of await readShapes(reference)) {
    const { words, argumentsMin, mayWait } = shape;
    const commands = Array.from({ length: TRIES_PER_COMMAND }, () => {
      const count = argumentsMin + random.integer(0, 3);
      return [
        ...words,
        ...Array.from({ length: count }, () => randomWord(random, shape)),
      ];
    });
    const [expected, got] = await Promise.all(
      [reference, subject].map((client) =>
        client.pipeline(KEYS_BEFORE).then(() =>
          answersOf(client, commands, mayWait)
        )
      ),
    );
    const index = commands.findIndex((command, index) =>
      !isSameAnswer(command, expected[index], got[index], mayWait)
    );
    if (index < 0) continue;
    differences.push(
      `${JSON.stringify(commands[index])}: ${
        exactly(expected[index], got[index])
      }`,
    );
  }
  if (differences.length > 0) throw new Error(differences.join("\n"));
});
