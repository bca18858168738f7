/** Fields that a command gives a time to expire beside what else it does. */

import {
  EXPIRE_DELETED,
  EXPIRE_DONE,
  EXPIRE_OUT_OF_MEMORY,
} from "../../../core/mod.ts";
import type { Call } from "../../../framework/call.ts";
import { deleteIfEmpty, notifyFields } from "./_fields.ts";
import type { ElementKind } from "./_kinds.ts";

/** The fields of one command; all get the same time, which is over for all or for none. */
export class TimedFields {
  readonly #call: Call;
  readonly #kind: ElementKind;
  readonly #whenMs: number;
  /** Arguments that name them. */
  readonly #indexes: number[] = [];
  #isOver = false;

  constructor(call: Call, kind: ElementKind, whenMs: number) {
    this.#call = call;
    this.#kind = kind;
    this.#whenMs = whenMs;
  }

  /**
   * Sets when the field at an argument expires, after `hashAllowExpiry`; if that
   * is over, the field is deleted. False when out of memory.
   */
  add(entry: number, index: number): boolean {
    const { db, x } = this.#call;
    const result = x.hashExpireField(
      db,
      entry,
      this.#call.argPtr(index),
      this.#call.argLength(index),
      this.#whenMs,
      0,
    );
    if (result === EXPIRE_OUT_OF_MEMORY) return false;
    const isOver = result === EXPIRE_DELETED;
    if (isOver || result === EXPIRE_DONE) this.#indexes.push(index);
    this.#isOver ||= isOver;
    return true;
  }

  /** Whether the fields have been deleted: then nobody needs to know what they held. */
  get isOver(): boolean {
    return this.#isOver;
  }

  /** The arguments that name those that are there. */
  get indexes(): readonly number[] {
    return this.#indexes;
  }

  /** Tells of what has been done. If that is a deletion, it is all that is propagated. */
  finish(entry: number): void {
    const call = this.#call;
    const indexes = this.#indexes;
    if (indexes.length === 0) return;
    const kind = this.#kind;
    const { effects, events } = kind;
    if (!this.#isOver) return notifyFields(call, kind, events.expire, indexes);
    const names = indexes.map((index) => call.effectArg(index));
    call.rewrite([effects.remove, call.effectArg(1), ...names]);
    call.keyspace.stats.expiredFields += names.length;
    notifyFields(call, kind, events.remove, indexes);
    deleteIfEmpty(call, entry);
  }
}
