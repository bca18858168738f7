/** The state that the statements of one attempt share: the transaction, and where each key is. */

import { lowerCase } from "../../../base/byte_string.ts";
import { NOBODY } from "../../forwarding/plan.ts";
import { Retry } from "../errors.ts";
import type { LockMode, Result } from "../messages.ts";
import {
  ALLOWS_OOM,
  NO_TOUCH,
  SCRIPTED,
  type Statement,
} from "../statement.ts";
import type { Piece, Transaction } from "../transaction.ts";
import type { Traits } from "../../../framework/traits.ts";

/** An argument that is a key, with the flags of its key spec. */
export interface KeyReference {
  readonly index: number;
  readonly flags: readonly string[];
}

/** The command table and the hash function, as statements need them. */
export interface CommandFacts {
  /** Empty if the command has no keys, or its arguments are wrong. */
  keysOf(statement: Statement): readonly KeyReference[];
  mayWrite(name: string): boolean;
  traitsOf(statement: Statement): Traits;
  /** Whether the number of its keys stands before them. */
  countsKeys(statement: Statement): boolean;
  readonly databases: number;
  slotOf(key: string): number;
}

/** A key of a statement. */
export interface Key {
  readonly name: string;
  readonly db: number;
  readonly slot: number;
  /** Its place among the arguments; 0 if it is no argument. */
  readonly index: number;
  readonly flags: KeyReference["flags"];
}

/** A statement's reply, and how it would wait if it blocks. */
export interface Outcome {
  readonly reply: string;
  readonly wait?: {
    /** 0: without a limit. */
    readonly timeoutMs: number;
    readonly againMs: number | undefined;
    /** The statement for the next attempt. */
    readonly statement: Statement;
  };
}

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
export function outcomeOf(
  statement: Statement,
  { reply, wait }: Result,
): Outcome {
  return wait === undefined
    ? { reply }
    : { reply, wait: { ...wait, statement } };
}

/** Locks and locates the keys of statements, and makes pieces for their shards. */
export class Context {
  readonly transaction: Transaction;
  readonly facts: CommandFacts;
  /** Writes take shared locks, because they are only evaluated: see `probe`. */
  isProbing = false;
  /** The shards of the keys in slots that move key by key, by `db:key`. */
  #located: Map<string, number> | undefined = undefined;

  constructor(transaction: Transaction, facts: CommandFacts) {
    this.transaction = transaction;
    this.facts = facts;
  }

  modeOf({ name }: Statement): LockMode {
    return this.facts.mayWrite(name) && !this.isProbing
      ? "exclusive"
      : "shared";
  }

  /** The keys of a statement, which the next round locks. */
  lockKeys(statement: Statement, mode = this.modeOf(statement)): Key[] {
    const keys = this.facts.keysOf(statement);
    // MOVE has one key and a database, and COPY has two keys and an option.
    const { leavesDatabase } = this.facts.traitsOf(statement);
    return keys.map(({ index, flags }) => {
      const name = statement.args[index];
      const slot = this.facts.slotOf(name);
      this.transaction.lock(slot, mode);
      const db = leavesDatabase && index === 2
        ? destinationOf(statement, this.facts.databases)
        : statement.db;
      // A slot that moves key by key leaves with one database only.
      if (
        (db !== statement.db || leavesDatabase && keys.length === 1) &&
        this.transaction.map.targetOf(slot) !== NOBODY
      ) {
        throw new Retry(
          "TRYAGAIN Multiple keys request during rehashing of slot",
        );
      }
      return { name, db, slot, index, flags };
    });
  }

  /** Whether `locate` has something to do for these keys. */
  isLocated(keys: readonly Key[]): boolean {
    return !this.transaction.map.hasOpenSlots ||
      keys.every((key) => !this.#isUnknown(key));
  }

  #isUnknown(key: Key): boolean {
    return this.transaction.map.targetOf(key.slot) !== NOBODY &&
      !this.#located?.has(`${key.db}:${key.name}`);
  }

  /**
   * In a slot that moves key by key, a key is at the owner if it exists there, and
   * otherwise at the target. MIGRATE waits for the lock, so that stays true.
   */
  async locate(keys: readonly Key[]): Promise<void> {
    const { transaction, transaction: { map } } = this;
    const unknown = keys.filter((key) => this.#isUnknown(key));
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

  /** The keys by their shards, in order. */
  byShard(keys: readonly Key[]): Key[][] {
    const groups: Key[][] = [];
    for (const key of keys) (groups[this.shardOf(key)] ??= []).push(key);
    return groups.filter(() => true);
  }

  /** A statement for the shard that has all these keys. */
  piece(statement: Statement, keys: readonly Key[]): Piece {
    const slots = keys.map(({ slot }) => slot);
    return { shard: this.shardOf(keys[0]), command: { statement, slots } };
  }

  /** A command about one key, on a statement's behalf. */
  on(
    statement: Statement,
    key: Key,
    args: readonly string[],
    flags = 0,
  ): Piece {
    const { db } = key;
    return this.piece(derived({ db, flags: statement.flags }, args, flags), [
      key,
    ]);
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
