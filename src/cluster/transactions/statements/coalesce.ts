/**
 * MGET, MSET, DEL and other commands whose keys have nothing to do with each other. They are split
 * in one pass over their keys. Consecutive MGETs or MSETs become one command in each shard, which
 * then plans, tries and logs one instead of one for each client.
 */

import type { Policy } from "../../../framework/forwarding_policy.ts";
import type { Statement } from "../statement.ts";
import { skipTexts, text } from "../codec.ts";
import {
  argumentOf,
  countOf,
  packedOf,
  PackedStatement,
} from "../packed_statement.ts";
import type { Piece } from "../transaction.ts";
import type { Context, Key } from "./context.ts";
import { elementEnd, integerReply, isError, lineOf } from "./resp.ts";

type Groups = Extract<Policy, { readonly kind: "groups" }>;

/** The pieces of one or more statements, and the way from the pieces' replies to theirs. */
export interface Split {
  readonly pieces: readonly Piece[];
  join(replies: readonly string[]): string[];
}

/** One shard's groups, and its reply with the place of the next element. */
interface Share {
  readonly shard: number;
  packed: string;
  readonly slots: number[];
  reply: string;
  at: number;
}

/** Statements that run as one, with the slots of all their keys. */
export class Coalesced {
  readonly statements: Statement[] = [];
  readonly #policy: Groups;
  readonly #slots: number[] = [];

  private constructor(policy: Groups) {
    this.#policy = policy;
  }

  /** Begins with a statement of whole groups that no key's value can make fail as a whole; undefined for any other. */
  static of(context: Context, statement: Statement): Coalesced | undefined {
    const { forwarding: policy, spanning } = context.facts.traitsOf(statement);
    const isPlain = policy?.kind === "groups" &&
      spanning !== "all or none" && hasWholeGroups(statement, policy);
    if (!isPlain) return undefined;
    const coalesced = new Coalesced(policy);
    coalesced.#add(context, statement);
    return coalesced;
  }

  /** Adds the next statement, if its reply has an element for each argument or is always the same. */
  takes(context: Context, statement: Statement): boolean {
    const { joining, size, trailing } = this.#policy;
    const mayJoin = trailing === 0 &&
      (joining === "first" || joining === "places" && size === 1) &&
      isAlike(this.statements[0], statement) &&
      hasWholeGroups(statement, this.#policy);
    if (mayJoin) this.#add(context, statement);
    return mayJoin;
  }

  #add({ facts }: Context, statement: Statement): void {
    this.statements.push(statement);
    if (statement.slots !== undefined) {
      for (const slot of statement.slots) this.#slots.push(slot);
      return;
    }
    const { args } = statement;
    const { size, trailing } = this.#policy;
    for (let at = 1; at < args.length - trailing; at += size) {
      this.#slots.push(facts.slotOf(args[at]));
    }
  }

  /**
   * Has the next round lock the keys.
   * @param isOnly the transaction has no other statements
   */
  lock(context: Context, isOnly: boolean): void {
    const mode = context.modeOf(this.statements[0]);
    const { transaction } = context;
    if (!isOnly) {
      for (const slot of this.#slots) {
        transaction.lock(slot, mode);
      }
    } else if (mode === "shared") transaction.lockOnly(this.#slots, []);
    else transaction.lockOnly([], this.#slots);
  }

  /**
   * To be called when the keys are locked.
   * @param keys are needed while some slot moves key by key, and must have been located
   */
  split(context: Context, keys?: readonly Key[]): Split {
    const { map } = context.transaction;
    const { size, trailing } = this.#policy;
    let tail = "";
    const [{ name, db, protocol, flags }] = this.statements;
    const word = text.write(argumentOf(this.statements[0], 0));
    const shares: Share[] = [];
    const byShard: Share[] = [];
    /** By key. */
    const owners: Share[] = [];
    for (const statement of this.statements) {
      const cursor = { text: packedOf(statement), at: 0 };
      skipTexts(cursor, 1);
      for (let left = groupCount(statement, this.#policy); left > 0; left--) {
        const start = cursor.at;
        const slot = this.#slots[owners.length];
        const shard = keys
          ? context.shardOf(keys[owners.length])
          : map.ownerOf(slot);
        if (byShard[shard] === undefined) {
          byShard[shard] = { shard, packed: word, slots: [], reply: "", at: 0 };
          shares.push(byShard[shard]);
        }
        const share = byShard[shard];
        skipTexts(cursor, size);
        share.packed += cursor.text.slice(start, cursor.at);
        share.slots.push(slot);
        owners.push(share);
      }
      tail = cursor.text.slice(cursor.at);
    }
    const pieces = shares.map(({ shard, packed, slots }): Piece => {
      const count = 1 + size * slots.length + trailing;
      const statement = new PackedStatement(
        { name, db, protocol, flags },
        count,
        packed + tail,
      );
      return { shard, command: { statement, slots } };
    });
    return { pieces, join: (replies) => this.#join(replies, shares, owners) };
  }

  #join(
    replies: readonly string[],
    shares: readonly Share[],
    owners: readonly Share[],
  ): string[] {
    const { joining } = this.#policy;
    const error = replies.find(isError);
    if (error !== undefined || joining === "first") {
      return this.statements.map(() => error ?? replies[0]);
    }
    if (joining !== "places") {
      const sum = replies.reduce((sum, one) => sum + Number(lineOf(one)), 0);
      return [integerReply(sum)];
    }
    shares.forEach((share, place) => {
      share.reply = replies[place];
      share.at = share.reply.indexOf("\n") + 1;
    });
    let key = 0;
    return this.statements.map((statement) => {
      const count = groupCount(statement, this.#policy);
      let reply = `*${count}\r\n`;
      for (const end = key + count; key < end; key++) {
        const share = owners[key];
        const start = share.at;
        share.at = elementEnd(share.reply, start);
        reply += share.reply.slice(start, share.at);
      }
      return reply;
    });
  }
}

function groupCount(statement: Statement, { size, trailing }: Groups): number {
  return (countOf(statement) - 1 - trailing) / size;
}

function hasWholeGroups(statement: Statement, policy: Groups): boolean {
  const count = groupCount(statement, policy);
  return count > 0 && Number.isInteger(count);
}

function isAlike(one: Statement, other: Statement): boolean {
  return one.name === other.name && one.db === other.db &&
    one.protocol === other.protocol && one.flags === other.flags;
}
