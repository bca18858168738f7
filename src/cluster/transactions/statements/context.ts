/** The state that the statements of one attempt share: the transaction, and where each key is. */

import { lowerCase } from "../../../base/byte_string.ts";
import type { Random } from "../../../base/interfaces.ts";
import type { Core } from "../../../core/mod.ts";
import {
  CHANGE_FLAGS,
  type CommandEntry,
  FLAG_BITS,
} from "../../../framework/entries.ts";
import { getKeys } from "../../../framework/key_positions.ts";
import { NOBODY } from "../../forwarding/cluster_map.ts";
import { Retry } from "../errors.ts";
import type { LockMode, Result, Wait } from "../messages.ts";
import {
  ALLOWS_OOM,
  NO_TOUCH,
  SCRIPTED,
  type Statement,
} from "../statement.ts";
import type { Piece, Transaction } from "../transaction.ts";

export function mayBlock({ flagBits }: CommandEntry): boolean {
  return (flagBits & FLAG_BITS.blocking) !== 0;
}

/** The command table and the hash function, as statements need them. */
export class CommandFacts {
  constructor(
    readonly table: { entryOf(name: string): CommandEntry | undefined },
    readonly core: Core,
    readonly databases: number,
  ) {}

  entryOf({ name }: Statement): CommandEntry {
    return this.table.entryOf(name)!;
  }

  /** Empty if the command has no keys, or its arguments are wrong. */
  keysOf(statement: Statement): readonly Pick<Key, "index" | "flags">[] {
    const { spec, traits } = this.entryOf(statement);
    if (traits.shardChannels === "publishes") return [{ index: 1, flags: [] }];
    return getKeys(spec, statement.args);
  }

  namesOf(statement: Statement): string[] {
    return this.keysOf(statement).map(({ index }) => statement.args[index]);
  }

  slotsOf(one: Statement): readonly number[] {
    return one.slots ?? this.namesOf(one).map((key) => this.core.slotOf(key));
  }

  /** Whether the number of its keys stands before them. */
  countsKeys(statement: Statement): boolean {
    return this.entryOf(statement).spec.keys![0].findKeys.type === "keynum";
  }

  mayWrite(statement: Statement): boolean {
    return (this.entryOf(statement).flagBits & CHANGE_FLAGS) !== 0;
  }

  /** Whether the shards run a statement that is no script. */
  isRelayed(one: Statement): boolean {
    return one.slots !== undefined || this.entryOf(one).traits.usesAllKeys ||
      this.keysOf(one).length > 0;
  }

  readonly isScript = (one: Statement | string): boolean =>
    typeof one !== "string" && this.entryOf(one).traits.script !== undefined;
}

/** A key of a statement. */
export interface Key {
  readonly name: string;
  readonly db: number;
  readonly slot: number;
  /** Its place among the arguments; 0 if it is no argument. */
  readonly index: number;
  readonly flags: readonly string[];
}

/** A statement's reply, and how it would wait if it blocks. */
export interface Outcome {
  readonly reply: string;
  /** It has the statement for the next attempt. */
  readonly wait?: Omit<Wait, "lastArgument"> & { statement: Statement };
}

/** Runs a statement whose keys are in several shards, in rounds of its own. */
export type Strategy = (
  context: Context,
  statement: Statement,
  keys: readonly Key[],
) => Promise<Outcome>;

const REHASHING = "TRYAGAIN Multiple keys request during rehashing of slot";

/** The flags that the commands derived from a statement keep. */
const INHERITED = SCRIPTED | ALLOWS_OOM | NO_TOUCH;

/** A command that is run on a statement's behalf, with replies in RESP2. */
export function derived(
  { db, flags: inherited }: Pick<Statement, "db" | "flags">,
  args: readonly string[],
  flags = 0,
): Statement {
  const hasSubcommands = args[0] === "memory" || args[0] === "bless";
  const name = hasSubcommands ? `${args[0]}|${args[1]}` : args[0];
  return { name, args, db, protocol: 2, flags: inherited & INHERITED | flags };
}

/** The outcome of a statement that one command has decided. */
export function outcomeOf(statement: Statement, result: Result): Outcome {
  const { reply, wait } = result;
  return { reply, wait: wait && { ...wait, statement } };
}

/** Locks and locates the keys of statements, and makes pieces for their shards. */
export class Context {
  /** What its scripts have published, to be delivered if it commits. */
  readonly messages: (() => void)[] = [];
  /** Writes take shared locks, because they are only evaluated: see `probe`. */
  isProbing = false;
  /** The shards of the keys in slots that move key by key, by `db:key`. */
  #located: Map<string, number> | undefined = undefined;

  constructor(
    readonly transaction: Transaction,
    readonly facts: CommandFacts,
    readonly random: Random,
  ) {}

  modeOf(statement: Statement): LockMode {
    const writes = this.facts.mayWrite(statement) && !this.isProbing;
    return writes ? "exclusive" : "shared";
  }

  /** The keys of a statement, which the next round locks. */
  lockKeys(statement: Statement, mode = this.modeOf(statement)): Key[] {
    const keys = this.facts.keysOf(statement);
    // MOVE has one key and a database, and COPY has two keys and an option.
    const { leavesDatabase } = this.facts.entryOf(statement).traits;
    return keys.map(({ index, flags }) => {
      const name = statement.args[index];
      const slot = this.facts.core.slotOf(name);
      this.transaction.lock(slot, mode);
      const db = leavesDatabase && index === 2
        ? destinationOf(statement, this.facts.databases)
        : statement.db;
      // A slot that moves key by key leaves with one database only.
      const mayLeave = db !== statement.db ||
        leavesDatabase && keys.length === 1;
      if (mayLeave && this.transaction.map.targetOf(slot) !== NOBODY) {
        throw new Retry(REHASHING);
      }
      return { name, db, slot, index, flags };
    });
  }

  /**
   * In a slot that moves key by key, a key is at the owner if it exists there, and
   * otherwise at the target. MIGRATE waits for the lock, so that stays true.
   */
  async locate(keys: readonly Key[]): Promise<void> {
    const { transaction, transaction: { map } } = this;
    const unknown = keys.filter(({ db, name, slot }) =>
      map.targetOf(slot) !== NOBODY && !this.#located?.has(`${db}:${name}`)
    );
    if (unknown.length === 0) return;
    const results = await transaction.run(unknown.map(({ name, db, slot }) => ({
      shard: map.ownerOf(slot),
      command: {
        statement: derived({ db, flags: 0 }, ["exists", name]),
        slots: [slot],
      },
    })));
    const located = this.#located ??= new Map();
    unknown.forEach(({ name, db, slot }, at) => {
      const isAtOwner = results[at].reply === ":1\r\n";
      const shard = isAtOwner ? map.ownerOf(slot) : map.targetOf(slot);
      located.set(`${db}:${name}`, shard);
    });
  }

  /** The shard of a key that has been located. */
  shardOf({ name, db, slot }: Key): number {
    return this.#located?.get(`${db}:${name}`) ??
      this.transaction.map.ownerOf(slot);
  }

  /** The keys by their shards. */
  byShard(keys: readonly Key[]): Key[][] {
    return [...Map.groupBy(keys, (key) => this.shardOf(key)).values()];
  }

  /** A statement for the shard that has all these keys. */
  piece(statement: Statement, keys: readonly Key[]): Piece {
    const slots = keys.map(({ slot }) => slot);
    return { shard: this.shardOf(keys[0]), command: { statement, slots } };
  }

  /** A command about one key, on a statement's behalf. */
  on(
    { flags: inherited }: Statement,
    key: Key,
    args: readonly string[],
    flags = 0,
  ): Piece {
    const statement = derived({ db: key.db, flags: inherited }, args, flags);
    return this.piece(statement, [key]);
  }
}

/** COPY may name another database for its destination. A wrong one is its own to refuse. */
function destinationOf({ args, db }: Statement, databases: number): number {
  const at = args.findLastIndex((word, at) =>
    at > 2 && lowerCase(word) === "db"
  );
  const named = at >= 0 && /^\d+$/.test(args[at + 1] ?? "")
    ? Number(args[at + 1])
    : db;
  return named < databases ? named : db;
}
