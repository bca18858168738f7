/**
 * A call: one command being executed, and everything its handler may use. One
 * object serves all calls, so that nothing is allocated a command; a handler
 * must not keep it.
 */

import { untilNul } from "../base/byte_string.ts";
import { INT64_MAX, INT64_MIN } from "../base/int64.ts";
import { type Core, type Exports, Reply } from "../core/mod.ts";
import type { EffectArgument } from "../effects/mod.ts";
import type { EventClass, Keyspace, TypeTraits } from "../keyspace/mod.ts";
import { isWordAt, shortIntegerAt, wordAt } from "./argument_bytes.ts";
import type { Client } from "./client.ts";
import { type CommandEntry, FLAG_BITS } from "./entries.ts";
import * as errors from "./errors.ts";
import { NEW_WORDS, PendingEffect } from "./pending_effect.ts";
import type { Services } from "./services/all.ts";
import { CLIENT, type Context } from "./context.ts";

/** No entry: the key holds a value of another type. */
export const WRONG = -1;

/** The command being executed. */
export class Call {
  readonly services: Services<Call>;
  readonly core: Core;
  /** The core's primitives. */
  readonly x: Exports;
  readonly reply: Reply;
  readonly keyspace: Keyspace;

  client!: Client;
  /** The client's database, as a number of the core. */
  db = 0;
  /** Number of arguments, the command name included. */
  argc = 0;
  entry!: CommandEntry;
  /** The time of this command, milliseconds of Unix time. */
  nowMs = 0;
  /** Where the command comes from. */
  context: Context = CLIENT;
  /** The effect that the handler has asked for. */
  readonly effect: PendingEffect = new PendingEffect();

  constructor(services: Services<Call>) {
    this.services = services;
    this.core = services.core;
    this.x = services.core.x;
    this.keyspace = services.keyspace;
    this.reply = new Reply(services.core);
  }

  /** Whether the command may wait for a key (not within EXEC or a script). */
  get canBlock(): boolean {
    return this.context.canBlock;
  }

  /** Whether the command comes from a log or a master: no key counts as expired. */
  get isReplay(): boolean {
    return this.context.isReplay;
  }

  /** Becomes the call of the command in the current argument frame. */
  become(client: Client, entry: CommandEntry): void {
    this.client = client;
    this.entry = entry;
    this.db = client.db;
    this.argc = this.x.frameCount();
  }

  /**
   * Runs commands as part of this one; then the
   * call is this command's again, and what it propagates has been propagated.
   */
  nested<Result>(run: () => Result): Result {
    const { client, entry, argc } = this;
    const result = run();
    this.endNested();
    this.client = client;
    this.entry = entry;
    this.argc = argc;
    // A nested SELECT changes the client's database for good. A log is loaded
    // before there is any client.
    this.db = client?.db ?? 0;
    return result;
  }

  /** The end of `nested`, for callers that restore the call themselves. */
  endNested(): void {
    this.effect.reset();
    this.suppressEffect();
  }

  // ------------------------------------------------------------- arguments

  /** Address of an argument; 0 is the command name. */
  argPtr(index: number): number {
    return this.core.argPtr(index);
  }

  argLength(index: number): number {
    return this.core.argLength(index) >>> 0;
  }

  /** An argument as a byte string. */
  argText(index: number): string {
    return this.core.text(this.core.argPtr(index), this.core.argLength(index));
  }

  /** An argument as errors print it: a C string, up to its first zero byte. */
  argPrinted(index: number): string {
    return untilNul(this.argText(index));
  }

  /** An option word as Redis compares it: a C string, in lower case (ASCII). */
  argWord(index: number): string {
    return wordAt(
      this.core.u8,
      this.core.argPtr(index) >>> 0,
      this.core.argLength(index) >>> 0,
    );
  }

  /** Whether an argument, read as a C string, is this lower-case word. */
  argIs(index: number, word: string): boolean {
    const length = this.core.argLength(index) >>> 0;
    return length >= word.length &&
      isWordAt(this.core.u8, this.core.argPtr(index) >>> 0, length, word);
  }

  /** An argument that is one digit, which is read faster than an integer. */
  argDigit(index: number): number | undefined {
    if (this.core.argLength(index) !== 1) return undefined;
    const digit = this.core.u8[this.core.argPtr(index) >>> 0] - 48;
    return digit >= 0 && digit <= 9 ? digit : undefined;
  }

  /** An argument as a 64-bit integer by Redis's strict rules, or undefined. */
  argInteger(index: number): bigint | undefined {
    const x = this.x;
    if (!x.parseI64(this.core.argPtr(index), this.core.argLength(index))) {
      return undefined;
    }
    return x.parsedI64();
  }

  /** An argument as a floating-point number, which may be infinite but not NaN; or undefined. */
  argDouble(index: number): number | undefined {
    const { core, x } = this;
    if (!x.parseF64(core.argPtr(index), core.argLength(index), 0)) {
      return undefined;
    }
    return x.parsedF64();
  }

  /**
   * An argument as a 64-bit integer; if it is none, replies "value is not an
   * integer or out of range" and returns undefined.
   */
  needInteger(
    index: number,
    error = errors.NOT_AN_INTEGER,
  ): bigint | undefined {
    const value = this.argInteger(index);
    if (value === undefined) this.reply.error(error);
    return value;
  }

  /** `needInteger` of a count that may be negated: not the least of all. */
  needNegatable(index: number): bigint | undefined {
    const value = this.needInteger(index);
    if (value !== INT64_MIN) return value;
    this.reply.error(
      `ERR value is out of range, value must between ${-INT64_MAX} and ${INT64_MAX}`,
    );
    return undefined;
  }

  /** As `needInteger`, within a range given in plain numbers. */
  needIntegerIn(
    index: number,
    min: number,
    max: number,
    error = errors.NOT_AN_INTEGER,
  ): number | undefined {
    const value = shortIntegerAt(
      this.core.u8,
      this.core.argPtr(index) >>> 0,
      this.core.argLength(index) >>> 0,
    ) ??
      this.argInteger(index);
    if (value === undefined || value < min || value > max) {
      this.reply.error(error);
      return undefined;
    }
    return Number(value);
  }

  // ------------------------------------------------------------------ keys

  /**
   * Tells the storage engine and eviction that a writing command has found a
   * value that it may change without counting that, so that nobody else would tell.
   */
  #noted(entry: number): number {
    const { x } = this;
    if (
      entry !== 0 && (this.entry.flagBits & FLAG_BITS.write) !== 0 &&
      this.#typeOf(entry).changesUncounted
    ) x.entryChanged(this.db, entry);
    return entry;
  }

  /**
   * `#noted` for a value of which a writing command makes something else. A set loses its
   * expired members first: others are sent the command, and to them all members count.
   */
  #asSource(index: number, entry: number): number {
    const type = this.#typeOf(entry);
    if (
      type.expiringElements?.areRemovedBeforeWrites &&
      this.keyspace.expireFields(this.db, entry, Infinity)
    ) return 0;
    if (this.isReplay) return this.#asMasterHas(index, entry);
    if (type.changesUncounted) this.x.entryChanged(this.db, entry);
    return entry;
  }

  #typeOf(entry: number): TypeTraits {
    return this.keyspace.types.ofTag(this.x.entryType(entry));
  }

  /** The entry that is read at this argument, or 0. */
  lookupRead(index: number): number {
    const entry = this.keyspace.lookupRead(
      this.db,
      this.core.argPtr(index),
      this.core.argLength(index),
    );
    if (entry !== 0 && (this.entry.flagBits & FLAG_BITS.write) !== 0) {
      return this.#asSource(index, entry);
    }
    return this.isReplay ? this.#asMasterHas(index, entry) : entry;
  }

  /** The entry a writing command sees at this argument, or 0. */
  lookupWrite(index: number): number {
    const entry = this.keyspace.lookupWrite(
      this.db,
      this.core.argPtr(index),
      this.core.argLength(index),
    );
    return this.isReplay ? this.#asMasterHas(index, entry) : this.#noted(entry);
  }

  /** `lookupWrite` of a key that is replaced whatever it holds, even if that cannot be read. */
  lookupOverwrite(index: number): number {
    try {
      return this.lookupWrite(index);
    } catch (error) {
      const { db, keyspace } = this;
      keyspace.discardUnreadable(
        error,
        db,
        this.core.argPtr(index),
        this.core.argLength(index),
      );
      return 0;
    }
  }

  /** A Redis that has become the master holds the text of a document. */
  #asMasterHas(index: number, entry: number): number {
    const isText = entry !== 0 && this.entry.isForStrings &&
      this.services.json.holds(entry);
    if (!isText) return this.#noted(entry);
    const { db, services: { json } } = this;
    return json.replaceByText(
      db,
      this.core.argPtr(index),
      this.core.argLength(index),
      entry,
    );
  }

  /**
   * `lookupRead` of a key that must be of a type; WRONG if it is of another,
   * and WRONGTYPE has been replied.
   */
  lookupReadOf(index: number, type: number): number {
    const entry = this.lookupRead(index);
    if (entry === 0) return 0;
    if (!this.checkType(entry, type)) return WRONG;
    return entry;
  }

  /** `lookupWrite` of a key that must be of a type; as `lookupReadOf`. */
  lookupWriteOf(index: number, type: number): number {
    const entry = this.lookupWrite(index);
    if (entry === 0) return 0;
    if (!this.checkType(entry, type)) return WRONG;
    return entry;
  }

  /** Replies with an error and returns undefined, which is how a parser reports failure. */
  refuse(error: string): undefined {
    this.reply.error(error);
    return undefined;
  }

  /** Deletes a collection that has become empty, and notifies `del`. */
  removeIfEmpty(entry: number, index: number, length: number): void {
    if (length !== 0) return;
    this.keyspace.need(this.x.deleteEntry(this.db, entry));
    this.notify("generic", "del", index);
  }

  /** Whether the entry has the type; if not, replies WRONGTYPE. */
  checkType(entry: number, type: number): boolean {
    if (this.x.entryType(entry) === type) return true;
    this.reply.error(errors.WRONG_TYPE);
    return false;
  }

  /** Tells listeners of a keyspace event on the key at this argument. */
  notify(
    eventClass: EventClass,
    event: string,
    index: number,
    fields?: readonly string[],
  ): void {
    this.keyspace.notify(
      eventClass,
      event,
      this.db,
      this.core.argPtr(index),
      this.core.argLength(index),
      fields,
    );
  }

  /**
   * Tells listeners that the key at this argument is new, or that all it held has been
   * replaced; `old` is `Keyspace.typeOf` that.
   */
  notifyPut(old: number, index: number): void {
    if (old < 0) this.notify("new", "new", index);
    else {
      const key = this.core.argPtr(index);
      this.keyspace.notifyReplaced(
        old,
        this.db,
        key,
        this.core.argLength(index),
      );
    }
  }

  // --------------------------------------------------------------- effects

  /** An argument as part of an effect. */
  effectArg(index: number): EffectArgument {
    return { ptr: this.core.argPtr(index), length: this.core.argLength(index) };
  }

  /** So many arguments from an index on, all unless told, as part of an effect. */
  effectArgs(first = 0, count = this.argc - first): EffectArgument[] {
    const args: EffectArgument[] = [];
    for (let i = 0; i < count; i++) args.push(this.effectArg(first + i));
    return args;
  }

  /** Propagates this instead of the command as it came; may be called again to add more. */
  rewrite(args: readonly EffectArgument[]): void {
    if (!this.services.effects.isRecording) return;
    (this.effect.rewrites ??= []).push(args);
  }

  /** Whether the command comes from a master's stream or a log, be it through `aikv-follow`. */
  get isPropagated(): boolean {
    return this.isReplay ||
      this.services.replication.isRelay(this.client);
  }

  /** Whether some replica must be told in other words what a new command does. */
  get hasTranslator(): boolean {
    const { effects, replication } = this.services;
    return effects.isRecording && replication.hasRedisReplicas;
  }

  /**
   * Redis 7.0 does not know the command as it is propagated. `tell` emits what it comes to
   * in older words, for replicas that are a Redis; they are sent the new values of its
   * keys otherwise.
   */
  translate(tell?: () => void): void {
    this.effect.translation = tell ?? "values";
  }

  /** Emits a command at once; for translations. */
  emit(args: readonly EffectArgument[]): void {
    const { effects, replication } = this.services;
    const form = NEW_WORDS.get(args[0]);
    if (form !== undefined) replication.noteForeign(form);
    effects.emit(this.db, args);
  }

  /** Whether it propagates something else than itself. */
  get isRewritten(): boolean {
    return this.effect.rewrites !== undefined;
  }

  /** Propagates nothing, whatever changed. */
  suppressEffect(): void {
    this.effect.isSuppressed = true;
  }

  /** Propagates even though no data changed. */
  forceEffect(): void {
    this.effect.isForced = true;
  }

  /** Propagates to replicas, and only to them, even though no data changed. */
  forceReplication(): void {
    this.effect.isForced = true;
    this.effect.isForReplicas = true;
  }

  /** Counts changes the primitives do not count themselves (expiry, flush). */
  addDirty(changes: number): void {
    this.x.dirtyAdd(changes);
  }
}
