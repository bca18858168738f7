/** Why a command was slow, in words, and what to do instead. */

import { type CommandHelp, readHelp } from "../command_docs.ts";
import { formatCount } from "../keys/format.ts";
import type { Caller } from "../session.ts";
import type { SlowCommand } from "./entries.ts";

/** Commands of which there is something to say that their complexity does not tell. */
const ADVICE: Readonly<Record<string, string>> = {
  KEYS:
    "It scans every key in the database. Use SCAN to iterate incrementally.",
  SCAN: "Its work grows with COUNT.",
  FLUSHALL: "It empties all databases.",
  FLUSHDB: "It empties the database.",
  SMEMBERS: "It returns the whole set. Use SSCAN to iterate incrementally.",
  HGETALL: "It returns the whole hash. Use HSCAN to iterate incrementally.",
  HKEYS:
    "It returns all fields of the hash. Use HSCAN to iterate incrementally.",
  HVALS:
    "It returns all values of the hash. Use HSCAN to iterate incrementally.",
  SORT: "It sorts all elements each time. A sorted set keeps them in order.",
  EVAL: "The script runs atomically and blocks all other clients.",
  EVALSHA: "The script runs atomically and blocks all other clients.",
  FCALL: "The function runs atomically and blocks all other clients.",
  SAVE:
    "It blocks all clients while it writes the snapshot. Use BGSAVE instead.",
  DEBUG: "A debugging command, such as DEBUG SLEEP.",
  EXEC: "It runs all commands of the transaction at once.",
};
/** How to ask for the size of a key, by the group of the command that used it. */
const SIZES: Readonly<
  Record<string, readonly [command: string, unit: string]>
> = {
  array: ["ARCOUNT", "values"],
  hash: ["HLEN", "fields"],
  list: ["LLEN", "elements"],
  set: ["SCARD", "members"],
  "sorted-set": ["ZCARD", "members"],
  stream: ["XLEN", "entries"],
  string: ["STRLEN", "bytes"],
  vector_set: ["VCARD", "elements"],
};
/** Below that, the size of a key is no reason. */
const SIZE_MIN = 1000;

/** Help and sizes that were asked for already. */
export class Reasons {
  readonly #session: Caller;
  readonly #help = new Map<string, CommandHelp | undefined>();

  constructor(session: Caller) {
    this.#session = session;
  }

  /** Sentences by the entries' ids. */
  async explain(
    entries: readonly SlowCommand[],
  ): Promise<ReadonlyMap<number, string>> {
    const names = new Set(entries.map(({ args }) => args[0].toUpperCase()));
    const unknown = [...names].filter((name) => !this.#help.has(name));
    if (unknown.length > 0) {
      const help = await readHelp(this.#session, unknown);
      for (const name of unknown) this.#help.set(name, undefined);
      for (const [name, each] of help) this.#help.set(name, each);
    }
    const reasons = await Promise.all(
      entries.map(async (entry) =>
        [entry.id, await this.#reason(entry)] as const
      ),
    );
    return new Map(reasons);
  }

  async #reason({ args, key }: SlowCommand): Promise<string> {
    const name = args[0].toUpperCase();
    const help = this.#help.get(`${name} ${args[1]?.toUpperCase()}`) ??
      this.#help.get(name);
    const sentences = [ADVICE[name] ?? complexityInWords(help?.complexity)];
    const [command, unit] = SIZES[help?.group ?? ""] ?? [];
    if (command !== undefined && typeof key === "string") {
      // It may hold something else by now, or not be the user's to read.
      const size = Number(
        await this.#session.call(command, key).catch(() => 0),
      );
      if (size >= SIZE_MIN) {
        sentences.push(
          `${args[1]} currently has ${formatCount(size)} ${unit}.`,
        );
      }
    }
    return sentences.join(" ");
  }
}

function complexityInWords(complexity = ""): string {
  if (complexity === "") return "";
  return /^O\(1\)\.?$/.test(complexity)
    ? "It runs in constant time, so the machine was busy or the value is large."
    : `Time complexity: ${complexity.replace(/\.?$/, ".")}`;
}
