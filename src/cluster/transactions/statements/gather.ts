/**
 * Any other command with keys in several shards, such as RENAME or ZUNIONSTORE. It is
 * evaluated in the shard that has most of the data, with copies of the other keys. The keys
 * that it writes are then stored in their own shards.
 */

import { lowerCase } from "../../../base/byte_string.ts";
import { TRANSACTION_BYTES_MAX } from "../../../base/limits.ts";
import { Refusal, TOO_LARGE } from "../errors.ts";
import type { Result } from "../messages.ts";
import { DISCARD, QUIET, type Statement } from "../statement.ts";
import type { Piece } from "../transaction.ts";
import { type Context, derived, type Key, type Strategy } from "./context.ts";
import { bulkOf, errorReply, isError, lineOf, stringsOf } from "./resp.ts";
import type { Traits } from "../../../framework/traits.ts";

const EVALUATED = DISCARD | QUIET;

/** Stands in for a value that the command may overwrite, but does not read. */
const PLACEHOLDER = "\0aikv:placeholder\0";

/** An arbitrary time, some hundred thousand years from now. */
const FIRST_PLACEHOLDER_MS = 0x1a_1c5d_93e7_0000;

/**
 * Replaces the deadlines of copies with distant ones, and back. A key's own shard decides
 * whether it has expired, and the clock of the evaluating shard may be ahead of that one.
 */
class PlaceholderDeadlines {
  readonly #originals: string[] = [];

  readonly replace = (whenMs: string): string =>
    String(FIRST_PLACEHOLDER_MS + this.#originals.push(whenMs) - 1);

  readonly original = (whenMs: string): string =>
    this.#originals[Number(whenMs) - FIRST_PLACEHOLDER_MS] ?? whenMs;
}

/** A key, with what the command does to it under all its names. */
interface Operand {
  readonly key: Key;
  isRead: boolean;
  isWritten: boolean;
  /** Its memory; undefined if it does not exist. */
  bytes: number | undefined;
}

function operandsOf(keys: readonly Key[]): Operand[] {
  const operands = new Map<string, Operand>();
  for (const key of keys) {
    const name = `${key.db}:${key.name}`;
    const operand = operands.get(name) ??
      { key, isRead: false, isWritten: false, bytes: undefined };
    operand.isRead ||= !key.flags.includes("OW");
    operand.isWritten ||= !key.flags.includes("RO");
    operands.set(name, operand);
  }
  return [...operands.values()];
}

/** The commands that read a whole key. */
function exportOf({ name }: Key): string[][] {
  return [["dump", name], ["pexpiretime", name]];
}

function refuseError({ reply }: Result): void {
  if (isError(reply)) throw new Refusal(lineOf(reply));
}

/** The command that makes a key what `exportOf` has found, as the `at`th of several. */
function importOf(
  { name }: Key,
  results: readonly Result[],
  at: number,
  deadlineOf: (whenMs: string) => string,
): string[] {
  const [dump, expiry] = results.slice(2 * at, 2 * at + 2);
  refuseError(dump);
  const payload = bulkOf(dump.reply);
  if (payload === undefined) return ["del", name];
  const whenMs = expiry.reply[1] === "-"
    ? "0"
    : deadlineOf(lineOf(expiry.reply));
  return ["restore", name, whenMs, payload, "replace", "absttl"];
}

/** The shard whose keys would cost most to copy. */
function homeOf(context: Context, operands: readonly Operand[]): number {
  const bytesByShard = new Map<number, number>();
  let total = 0;
  for (const { key, isRead, bytes = 0 } of operands) {
    const shard = context.shardOf(key);
    const cost = isRead ? bytes : 0;
    bytesByShard.set(shard, (bytesByShard.get(shard) ?? 0) + cost);
    total += cost;
  }
  const [[home, homeBytes]] = [...bytesByShard].sort((a, b) => b[1] - a[1]);
  if (total - homeBytes > TRANSACTION_BYTES_MAX) throw new Refusal(TOO_LARGE);
  return home;
}

/** Copies the other shards' keys to one shard, evaluates the statement there, and stores what it wrote. */
export const gather: Strategy = async (context, statement, keys) => {
  const { transaction } = context;
  const operands = operandsOf(keys);
  const ask = (key: Key) => (args: readonly string[]): Piece =>
    context.on(statement, key, args, QUIET);
  const flagged = context.facts.entryOf(statement).traits.copiesBlessing
    ? keys
    : [];
  const found = await transaction.run([
    // MEMORY USAGE also finds a key that has expired.
    ...operands.flatMap(({ key }) =>
      [["exists", key.name], ["memory", "usage", key.name]].map(ask(key))
    ),
    ...flagged.map((key) => ask(key)(["bless", "get", key.name])),
  ]);
  operands.forEach((operand, at) => {
    const [exists, usage] = found.slice(2 * at, 2 * at + 2);
    refuseError(usage);
    if (exists.reply !== ":0\r\n") operand.bytes = Number(lineOf(usage.reply));
  });
  const [isBlessed, wasBlessed] = found.slice(2 * operands.length)
    .map(({ reply }) => reply.startsWith("*1"));
  const home = homeOf(context, operands);
  const isHome = ({ key }: Operand): boolean => context.shardOf(key) === home;
  const guests = operands.filter((operand) => !isHome(operand));
  const copied = guests.filter(({ isRead, bytes }) => isRead && bytes);

  const copies = await transaction.run(
    copied.flatMap(({ key }) => exportOf(key).map(ask(key))),
  );

  const slots = operands.filter(isHome).map(({ key }) => key.slot);
  const atHome = (one: Statement): Piece => ({
    shard: home,
    command: {
      statement: one,
      slots: one.name === statement.name ? slots : [slots[0]],
    },
  });
  const evaluate = (key: Key, args: readonly string[]): Piece =>
    atHome(derived({ db: key.db, flags: statement.flags }, args, EVALUATED));
  const deadlines = new PlaceholderDeadlines();
  const importCopy = ({ key }: Operand, at: number): Piece =>
    evaluate(key, importOf(key, copies, at, deadlines.replace));
  const standIn = ({ key, key: { name }, bytes }: Operand): Piece =>
    evaluate(key, bytes ? ["set", name, PLACEHOLDER] : ["del", name]);
  const others = guests.filter(({ isRead, bytes }) => !(isRead && bytes));
  const before = [...copied.map(importCopy), ...others.map(standIn)];
  const written = context.facts.mayWrite(statement)
    ? operands.filter(({ isWritten }) => isWritten)
    : [];
  const results = await transaction.run([
    ...before,
    atHome({ ...statement, flags: statement.flags | DISCARD }),
    ...written.flatMap(({ key }) =>
      exportOf(key).map((args) => evaluate(key, args))
    ),
  ]);
  results.slice(0, before.length).forEach(refuseError);
  const [{ reply, hasEffects }, ...values] = results.slice(before.length);
  if (!hasEffects || isError(reply)) return { reply };

  const stored = await transaction.run(written.flatMap(({ key }, at) => {
    const args = importOf(key, values, at, deadlines.original);
    return isPlaceholder(args) ? [] : [ask(key)(args)];
  }));
  stored.forEach(refuseError);
  if (isBlessed !== wasBlessed) {
    const verb = isBlessed ? "set" : "clear";
    const args = ["bless", verb, keys[1].name, "no-evict"];
    await transaction.run([ask(keys[1])(args)]);
  }
  return { reply };
};

/** A short string's payload is its type, its length and its bytes. */
function isPlaceholder([, , , payload]: readonly string[]): boolean {
  return payload?.startsWith(
    `\0${String.fromCharCode(PLACEHOLDER.length)}${PLACEHOLDER}`,
  ) === true;
}

/** The arguments of SORT's options, by which they are skipped. */
const SORT_OPTIONS = new Map([
  ["limit", 2],
  ["store", 1],
  ["by", 1],
  ["get", 1],
]);

/** The patterns of SORT's BY and GET that a cluster confines to the slot of the key. */
export function sortPatternsOf(
  traits: Traits,
  args: readonly string[],
): [option: string, pattern: string][] {
  return sortLookupsOf(traits, args).filter(([, pattern]) => pattern !== "#");
}

/** Those patterns and `GET #`, which all need the permission to read every key. */
export function sortLookupsOf(
  { followsPatterns }: Traits,
  args: readonly string[],
): [option: string, pattern: string][] {
  const patterns: [string, string][] = [];
  if (!followsPatterns) return patterns;
  for (let at = 2; at + 1 < args.length; at++) {
    const option = lowerCase(args[at]);
    const isPattern = option === "get" ||
      option === "by" && args[at + 1].includes("*");
    if (isPattern) patterns.push([option, args[at + 1]]);
    at += SORT_OPTIONS.get(option) ?? 0;
  }
  return patterns;
}

/** SORT, with the keys that its patterns make of the elements. */
export const sortWithPatterns: Strategy = async (context, statement, keys) => {
  const { transaction, facts } = context;
  const list = ["sort_ro", keys[0].name, "by", "nosort"];
  const piece = context.on(statement, keys[0], list, QUIET);
  const [{ reply }] = await transaction.run([piece]);
  const elements = isError(reply) ? [] : stringsOf(reply);
  const { traits } = facts.entryOf(statement);
  const reached = sortPatternsOf(traits, statement.args).flatMap(
    ([, pattern]) => {
      const star = pattern.indexOf("*");
      if (star < 0) return [];
      const arrow = pattern.indexOf("->", star + 1);
      const end = arrow >= 0 && arrow + 2 < pattern.length ? arrow : undefined;
      return elements.map((element): Key => {
        const name = pattern.slice(0, star) + element +
          pattern.slice(star + 1, end);
        const slot = facts.core.slotOf(name);
        transaction.lock(slot, "shared");
        return { name, db: statement.db, slot, index: 0, flags: ["RO"] };
      });
    },
  );
  await context.locate(reached);
  return await gather(context, statement, [...keys, ...reached]);
};

/** TS.NRANGE and TS.NREVRANGE. The open bucket of a compaction is in its source, which is not copied. */
export const gatherSeries: Strategy = async (context, statement, keys) => {
  const options = statement.args.slice(keys.at(-1)!.index + 1);
  return options.some((word) => lowerCase(word) === "latest")
    ? { reply: errorReply("CROSSSLOT LATEST needs all series in one shard") }
    : await gather(context, statement, keys);
};
