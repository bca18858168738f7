/**
 * MGET, MSET, DEL and other commands whose keys have nothing to do with each other. They are split
 * in one pass over their keys. Consecutive MGETs or MSETs become one command in each shard, which
 * then plans, tries and logs one instead of one for each client.
 */

import type { Groups } from "../../forwarding/plan.ts";
import { fingerprintOf } from "../lock_table.ts";
import type { Result } from "../messages.ts";
import type { Statement } from "../statement.ts";
import type { Piece } from "../transaction.ts";
import type { Context, Key, Outcome } from "./context.ts";
import { elementEnd, isError, lineOf } from "./resp.ts";

/** The pieces of one or more statements, and the way from the pieces' replies to theirs. */
export interface Split {
  readonly pieces: readonly Piece[];
  join(results: readonly Result[]): Outcome[];
}

/** One shard's groups, and its reply with the place of the next element. */
interface Share {
  readonly args: string[];
  readonly slots: number[];
  reply: string;
  at: number;
}

/** Statements that run as one, with the slots of all their keys, which the next round locks. */
export class Coalesced {
  readonly statements: Statement[] = [];
  readonly #slots: number[] = [];

  private constructor(readonly context: Context, readonly policy: Groups) {}

  /** Begins with a statement of whole groups that no key's value can make fail as a whole; undefined for any other. */
  static of(context: Context, statement: Statement): Coalesced | undefined {
    const { forwarding: policy, spanning } =
      context.facts.entryOf(statement).traits;
    if (policy?.kind !== "groups" || spanning === "all or none") {
      return undefined;
    }
    const coalesced = new Coalesced(context, policy);
    return coalesced.#add(statement) ? coalesced : undefined;
  }

  /** Adds the next statement, if its reply has an element for each argument or is always the same. */
  takes(statement: Statement): boolean {
    const { joining, size, trailing } = this.policy;
    const [{ name, db, protocol, flags }] = this.statements;
    return trailing === 0 &&
      (joining === "first" || joining === "places" && size === 1) &&
      statement.name === name && statement.db === db &&
      statement.protocol === protocol && statement.flags === flags &&
      this.#add(statement);
  }

  #groupCount({ args }: Statement): number {
    return (args.length - 1 - this.policy.trailing) / this.policy.size;
  }

  #add(statement: Statement): boolean {
    const { context, context: { facts, transaction }, policy: { size } } = this;
    const count = this.#groupCount(statement);
    if (count <= 0 || !Number.isInteger(count)) return false;
    const [{ core }, entry] = [facts, facts.entryOf(statement)];
    const mode = context.modeOf(statement);
    this.statements.push(statement);
    for (let at = 0; at < count; at++) {
      const key = statement.args[1 + at * size];
      const slot = statement.slots?.[at] ?? core.slotOf(key);
      const fingerprint = transaction.parts.kind === "read"
        ? undefined
        : fingerprintOf(core, entry, core.putText(key), key.length);
      transaction.lock(slot, mode, fingerprint);
      this.#slots.push(slot);
    }
    return true;
  }

  /** @param keys are needed while some slot moves key by key, and must have been located */
  split(keys?: readonly Key[]): Split {
    const { context, policy: { size, trailing } } = this;
    const [{ name, args: [word], db, protocol, flags }] = this.statements;
    const pieces: Piece[] = [];
    const shares: Share[] = [];
    const byShard: Share[] = [];
    /** By key. */
    const owners: Share[] = [];
    for (const { args } of this.statements) {
      for (let at = 1; at < args.length - trailing;) {
        const slot = this.#slots[owners.length];
        const shard = keys
          ? context.shardOf(keys[owners.length])
          : context.transaction.map.ownerOf(slot);
        if (byShard[shard] === undefined) {
          const statement = { name, args: [word], db, protocol, flags };
          const slots: number[] = [];
          pieces.push({ shard, command: { statement, slots } });
          byShard[shard] = { args: statement.args, slots, reply: "", at: 0 };
          shares.push(byShard[shard]);
        }
        const share = byShard[shard];
        for (const end = at + size; at < end; at++) share.args.push(args[at]);
        share.slots.push(slot);
        owners.push(share);
      }
    }
    const tail = trailing === 0 ? [] : this.statements[0].args.slice(-trailing);
    for (const { args } of shares) args.push(...tail);
    return { pieces, join: (results) => this.#join(results, shares, owners) };
  }

  #join(
    results: readonly Result[],
    shares: Share[],
    owners: Share[],
  ): Outcome[] {
    const { joining } = this.policy;
    const error = results.find(({ reply }) => isError(reply));
    if (error !== undefined || joining === "first") {
      const { reply } = error ?? results[0];
      return this.statements.map(() => ({ reply }));
    }
    if (joining !== "places") {
      const counts = results.map(({ reply }) => Number(lineOf(reply)));
      return [{ reply: `:${counts.reduce((sum, count) => sum + count)}\r\n` }];
    }
    shares.forEach((share, place) => {
      share.reply = results[place].reply;
      share.at = share.reply.indexOf("\n") + 1;
    });
    let key = 0;
    return this.statements.map((statement) => {
      const count = this.#groupCount(statement);
      let reply = `*${count}\r\n`;
      for (const end = key + count; key < end; key++) {
        const share = owners[key];
        const start = share.at;
        share.at = elementEnd(share.reply, start);
        reply += share.reply.slice(start, share.at);
      }
      return { reply };
    });
  }
}
