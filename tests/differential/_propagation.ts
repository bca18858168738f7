/**
 * Compares what both servers propagate: the commands that a sequence adds to
 * their append-only files, one by one.
 */

import {
  type LoggedCommand,
  parseAofCommands,
} from "../_support/aof_commands.ts";
import { type TestServer } from "../_support/mod.ts";
import { isSameTime } from "./_normalise.ts";
import type { Mismatch, Pair, SequenceOptions } from "./_pair.ts";
import type { Step } from "./_step.ts";

/** Options with which both servers write all that they propagate at once. */
export const PROPAGATION_OPTIONS: readonly string[] = [
  ...["--appendonly", "yes", "--appendfsync", "no"],
  ...["--auto-aof-rewrite-percentage", "0"],
];

/** Numbers from here on are moments of Unix time in milliseconds: 2001. */
const TIME_MS_MIN = 1_000_000_000_000;

function filePath({ directory }: TestServer): string {
  return `${directory}/appendonlydir/appendonly.aof.1.incr.aof`;
}

/** Where the log goes on, with the same database selected on both servers. */
async function startOf(server: TestServer): Promise<number> {
  using client = await server.connect();
  await client.pipeline([["SELECT", 15], ["SET", "start", "1"]]);
  return (await Deno.stat(filePath(server))).size;
}

async function commandsSince(
  server: TestServer,
  offset: number,
): Promise<LoggedCommand[]> {
  const bytes = await Deno.readFile(filePath(server));
  return parseAofCommands(bytes.subarray(offset));
}

/** Runs a sequence as `Pair.runSequence` does; also compares what it propagates. */
export async function runPropagating(
  pair: Pair,
  steps: readonly Step[],
  options: SequenceOptions,
): Promise<Mismatch | undefined> {
  const [expectedStart, gotStart] = await Promise.all([
    startOf(pair.reference),
    startOf(pair.subject),
  ]);
  const startMs = performance.now();
  const mismatch = await pair.runSequence(steps, options);
  if (mismatch !== undefined) return mismatch;
  const [expected, got] = await Promise.all([
    commandsSince(pair.reference, expectedStart),
    commandsSince(pair.subject, gotStart),
  ]);
  const problem = compareLogs(
    expected,
    got,
    performance.now() - startMs,
  );
  return problem === undefined
    ? undefined
    : { stepIndex: steps.length, problem };
}

/** What is left out of a comparison, on purpose; see docs/reference/differences.md. */
function comparable(
  expected: readonly LoggedCommand[],
  got: readonly LoggedCommand[],
  elapsedMs: number,
): [LoggedCommand[], LoggedCommand[]] {
  const ours: LoggedCommand[] = [];
  const theirs = withoutInterimIds(withoutConsumers(expected)).map(withoutLimit)
    .map(asPlainHashWrite).map(asPlainSet);
  const joined = withPopsJoined(withoutInterimIds(withoutConsumers(got)));
  for (const command of joined.map(asPlainHashWrite)) {
    const isExtra = isOnlyOurs(command) &&
      !isSame(theirs[ours.length], command, elapsedMs);
    if (!isExtra) ours.push(command);
  }
  return [theirs, ours];
}

/** Whether AiKv may propagate a command where the reference does not. */
function isOnlyOurs(command: LoggedCommand): boolean {
  const [name] = command;
  // One that only makes a string longer.
  if (/^bitfield$/i.test(name)) return true;
  // An entry that a consumer has read again from its history.
  return /^xclaim$/i.test(name) && Number(optionOf(command, "RETRYCOUNT")) > 1;
}

/** The argument that follows an option's name. */
function optionOf(command: LoggedCommand, name: string): string | undefined {
  const at = command.indexOf(name);
  return at < 0 ? undefined : command[at + 1];
}

/** Key, group and name of the consumer that a command makes. */
function createdConsumer(command: LoggedCommand): string | undefined {
  return /^xgroup$/i.test(command[0]) && /^createconsumer$/i.test(command[1])
    ? JSON.stringify(command.slice(2))
    : undefined;
}

/** Whether a command only says when a consumer was given something last. */
function isActivity(command: LoggedCommand): boolean {
  return command[0] === "XCLAIM" && command[5] === "0-0";
}

/**
 * AiKv propagates a consumer that has tried to read in vain, so that it outlives a
 * restart; Redis does so only if it is made by name. Hence consumers are compared
 * apart from all else; when they were given something, only AiKv propagates. A
 * transaction of one command is that command.
 */
function withoutConsumers(log: readonly LoggedCommand[]): LoggedCommand[] {
  const result: LoggedCommand[] = [];
  let start = 0;
  let hasLost = false;
  for (const command of log) {
    if (createdConsumer(command) !== undefined || isActivity(command)) {
      hasLost = true;
      continue;
    }
    if (/^multi$/i.test(command[0])) {
      start = result.length;
      hasLost = false;
    }
    const isShort = result.length - start <= 2;
    if (/^exec$/i.test(command[0]) && hasLost && isShort) {
      result.splice(start, 1);
    } else result.push(command);
  }
  return result;
}

/** A consumer that only Redis has propagated. */
function lackingConsumer(
  expected: readonly LoggedCommand[],
  got: readonly LoggedCommand[],
): string | undefined {
  const ours = new Set(got.map(createdConsumer));
  return expected.map(createdConsumer).find((consumer) =>
    consumer !== undefined && !ours.has(consumer)
  );
}

/** Redis propagates HINCRBYFLOAT as HSETEX, and AiKv as HSET, which older replicas know. */
function asPlainHashWrite(command: LoggedCommand): LoggedCommand {
  const [name, key, ...rest] = command;
  return name === "HSETEX" && rest.slice(0, 3).join(" ") === "KEEPTTL FIELDS 1"
    ? ["HSET", key, ...rest.slice(3)]
    : command;
}

/** Stands for a member that SPOP has chosen. */
const ANY_MEMBER = "<any member>";

/** AiKv propagates SPOP with a count as a transaction of SREMs, and Redis as one SREM. */
function withPopsJoined(log: readonly LoggedCommand[]): LoggedCommand[] {
  const result: LoggedCommand[] = [];
  for (const command of log) {
    result.push(command);
    if (command[0] !== "EXEC") continue;
    const start = result.findLastIndex(([name]) => name === "MULTI");
    const body = result.slice(start + 1, -1);
    const key = body[0]?.[1];
    if (
      body.length > 1 &&
      body.every((one) => isRandomRemoval(one) && one[1] === key)
    ) {
      result.splice(start, Infinity, [
        "SREM",
        key,
        ...body.map(() => ANY_MEMBER),
      ]);
    }
  }
  return result;
}

/** Redis propagates a SET with PXAT as it came, and AiKv without its other options. */
function asPlainSet(command: LoggedCommand): LoggedCommand {
  const at = command.findLastIndex((arg) => /^pxat$/i.test(arg));
  return /^set$/i.test(command[0]) && at >= 3
    ? [...command.slice(0, 3), "PXAT", command[at + 1]]
    : command;
}

/** Drops the LASTID of the claims of XREADGROUP, which the XGROUP SETID after them replaces. */
function withoutInterimIds(log: readonly LoggedCommand[]): LoggedCommand[] {
  return log.map((command, at) => {
    if (command[0] !== "XCLAIM") return command;
    const next = log.slice(at).find(([name]) => name !== "XCLAIM");
    const isReplaced = next?.[1] === "SETID" && next[2] === command[1] &&
      next[3] === command[2];
    return isReplaced ? command.slice(0, -2) : command;
  });
}

/** Redis leaves the LIMIT of a trimming that it has made exact. */
function withoutLimit(command: LoggedCommand): LoggedCommand {
  if (!/^(xadd|xtrim)$/i.test(command[0])) return command;
  const at = command.findIndex((arg, i) =>
    i <= 6 && /^limit$/i.test(arg) && command.slice(0, 8).includes("=")
  );
  return at < 0 ? command : command.toSpliced(at, 2);
}

/** The first difference between two logs, made within so long a time. */
export function compareLogs(
  expectedLog: readonly LoggedCommand[],
  gotLog: readonly LoggedCommand[],
  elapsedMs: number,
): string | undefined {
  const consumer = lackingConsumer(expectedLog, gotLog);
  if (consumer !== undefined) return `consumer ${consumer} is not propagated`;
  const [expected, got] = comparable(expectedLog, gotLog, elapsedMs);
  const length = Math.max(expected.length, got.length);
  for (let i = 0; i < length; i++) {
    if (isSame(expected[i], got[i], elapsedMs)) continue;
    const before = expected.slice(Math.max(0, i - 3), i).map(show);
    return [
      `command ${i} of the append-only file differs, after`,
      ...before.map((line) => `    ${line}`),
      `expected ${show(expected[i])}, then ${show(expected[i + 1])}`,
      `got      ${show(got[i])}, then ${show(got[i + 1])}`,
    ].join("\n");
  }
  return undefined;
}

function show(command: LoggedCommand | undefined): string {
  return command === undefined
    ? "nothing"
    : command.map((arg) => JSON.stringify(arg.slice(0, 80))).join(" ");
}

function isSame(
  expected: LoggedCommand | undefined,
  got: LoggedCommand | undefined,
  elapsedMs: number,
): boolean {
  if (expected === undefined || got === undefined) return expected === got;
  if (isRandomRemoval(expected) && isRandomRemoval(got)) {
    return expected[1] === got[1];
  }
  return expected.length === got.length &&
    expected.every((arg, i) =>
      arg === got[i] || got[i] === ANY_MEMBER || isSameName(arg, got[i], i) ||
      isSameMoment(arg, got[i], elapsedMs)
    );
}

/** Where Redis rewrites a command in place, it keeps the client's spelling of the name. */
function isSameName(expected: string, got: string, index: number): boolean {
  return index === 0 && expected.toUpperCase() === got;
}

/** What SPOP amounts to; clients of the tests mix cases. */
function isRandomRemoval(command: LoggedCommand): boolean {
  return command[0] === "SREM" && command.length === 3;
}

/** Whether both are moments, or IDs of streams, at about the same time. */
function isSameMoment(
  expected: string,
  got: string,
  elapsedMs: number,
): boolean {
  const pattern = /^(\d{13,19})(-\d+)?$/;
  const [a, b] = [pattern.exec(expected), pattern.exec(got)];
  if (a === null || b === null || a[2] !== b[2]) return false;
  const [expectedMs, gotMs] = [Number(a[1]), Number(b[1])];
  return expectedMs > TIME_MS_MIN && isSameTime(expectedMs, gotMs, elapsedMs);
}
