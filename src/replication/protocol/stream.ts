/**
 * The replication stream of this server. A master writes it: its effects, with
 * pings and questions in between. A replica passes on what it has applied of its
 * master's, byte for byte, so that offsets mean the same all along a chain.
 *
 * Effects gather in a feed of the core's and are copied to the backlog once for
 * all turns that are due, like those for the append-only file.
 */

import { fromBytes } from "../../base/byte_string.ts";
import { defer } from "../../base/defer.ts";
import { assert } from "../../base/assert.ts";
import type { Core } from "../../core/mod.ts";
import {
  type EffectBatch,
  type Effects,
  Feed,
  type Sink,
} from "../../effects/mod.ts";
import type { RdbForm } from "../../persistence/mod.ts";
import { ReplicationBacklog } from "./backlog.ts";
import { History, relatedId } from "./history.ts";
import { StreamTimes } from "./stream_times.ts";

/** Dependencies of the stream. */
export interface StreamParts {
  readonly core: Core;
  readonly effects: Effects;
  /** `repl-backlog-size` */
  backlogBytes(): number;
  /** 40 random hexadecimal digits. */
  newId(): string;
  /** Unix time in milliseconds. */
  nowMs(): number;
}

/** A master writes this from time to time. It changes no data. */
export const PING = "*1\r\n$4\r\nPING\r\n";

/** Gathered bytes that go to the backlog at once, whatever else is due. */
const GATHERED_BYTES_MAX = 1024 * 1024;

/** The stream's history, offset and backlog. */
export class ReplicationStream implements Sink {
  readonly audience = "replicas";
  readonly history: History;
  readonly times: StreamTimes;
  /** Nothing after this offset has changed the data. */
  idleOffset = 0;
  /** Whether a backup reads the stream, which therefore stays open. */
  isHeld = false;
  /** The offset from which the stream stays for backups. */
  heldOffset: () => number = () => Infinity;
  /** Called when there are new bytes in the backlog, which can be sent. */
  onGrown: () => void = () => {};
  /** Called after that. */
  onLonger: () => void = () => {};
  /** Called when effects are lost: no replica may go on. */
  onMissed: () => void = () => {};
  /** Called when bytes are added that change no data, before they are sent. */
  onRemark: () => void = () => {};
  /** Called for each batch, with the offset behind it. */
  onBatch: (batch: EffectBatch, offset: number) => void = () => {};
  /** Asked from which offset on the stream stays, whatever the size of the backlog. */
  keepFrom: () => number = () => Infinity;
  readonly #parts: StreamParts;
  readonly #feed: Feed;
  #backlog: ReplicationBacklog | undefined = undefined;
  /** Offset while there is no backlog. */
  #restingOffset = 0;
  #isWriting = false;
  #question = "";
  #isFlushScheduled = false;
  /** Forms of data that those commands need which are being written. */
  readonly #foreign = new Set<RdbForm>();
  /** Offsets up to which there are commands that only readers of a form know. */
  readonly #foreignOffsets = new Map<RdbForm, number>();

  constructor(parts: StreamParts) {
    this.#parts = parts;
    this.#feed = new Feed(parts.core);
    this.history = new History(parts.newId());
    this.times = new StreamTimes(parts.nowMs);
  }

  /** Absent until somebody needs it: a master without replicas records nothing. */
  get backlog(): ReplicationBacklog | undefined {
    return this.#backlog;
  }

  /** Bytes of the stream so far: `master_repl_offset`. */
  get offset(): number {
    return this.#backlog === undefined
      ? this.#restingOffset
      : this.#backlog.end + this.#feed.length;
  }

  // --------------------------------------------------------------- its course

  /** From here on the stream is kept. The offset must be known. */
  open(): void {
    if (this.#backlog !== undefined) return;
    this.#backlog = new ReplicationBacklog(
      this.#restingOffset,
      this.#parts.backlogBytes(),
    );
    // Asked each time: after CLUSTER RESET another part of the server decides.
    this.#backlog.keepFrom = () => Math.min(this.keepFrom(), this.heldOffset());
    this.times.restart(this.#restingOffset);
    this.#feed.unselect();
    // Commands from before are not in the backlog, so nobody can miss them.
    this.#foreign.clear();
    this.#foreignOffsets.clear();
    if (this.#isWriting) this.#parts.effects.subscribe(this);
  }

  /** Nobody is to go on from what there was; what follows is not kept. */
  close(): void {
    if (this.#backlog === undefined) return;
    this.#restingOffset = this.offset;
    this.#feed.drop(this.#feed.length);
    this.#parts.effects.unsubscribe(this);
    this.#backlog = undefined;
  }

  /** The data are at another offset: what the backlog has does not lead there. */
  restart(offset: number): void {
    const wasOpen = this.#backlog !== undefined;
    this.close();
    this.#restingOffset = this.idleOffset = offset;
    if (wasOpen) this.open();
  }

  /** A master writes its own effects; a replica does not. */
  set isWriting(isWriting: boolean) {
    if (isWriting === this.#isWriting) return;
    this.flush();
    this.#isWriting = isWriting;
    if (this.#backlog === undefined) return;
    if (isWriting) this.#parts.effects.subscribe(this);
    else this.#parts.effects.unsubscribe(this);
    this.#feed.unselect();
  }

  #nextId(): string {
    return relatedId(this.#parts.newId(), this.history.id);
  }

  /** From here on the data go their own way, under a new name or this one. */
  branch(id = this.#nextId()): void {
    this.flush();
    this.history.branch(id, this.offset);
  }

  /**
   * A master's data are those of a history up to an offset, but for what has been
   * written since `open`: whoever has them can go on.
   */
  descend(id: string, offset: number): void {
    assert(this.#isWriting && this.#backlog !== undefined);
    this.flush();
    this.#backlog.shift(offset);
    this.idleOffset = this.offset;
    this.times.restart(offset);
    this.times.mark(this.offset);
    this.history.replace(id);
    this.history.branch(this.#nextId(), offset);
  }

  /** Nobody is to go on from any earlier offset. */
  begin(id = this.#nextId()): void {
    this.history.replace(id);
  }

  /** Database that a master's stream has selected; any, while the next effect says its own. */
  get db(): number {
    return Math.max(0, this.#feed.selected);
  }

  /** The next effect begins with its database: somebody starts to read here. */
  unselect(): void {
    this.#feed.unselect();
  }

  // -------------------------------------------------------------- what is in it

  append(batch: EffectBatch): void {
    if (batch.addTo(this.#feed, this.audience)) {
      this.#noteGathered();
      this.#placeForeign();
    } else this.missed();
    const { offset } = this;
    this.idleOffset = offset;
    this.times.mark(offset);
    this.onBatch(batch, offset);
  }

  missed(): void {
    this.onMissed();
  }

  /** Adds a command that changes no data, as RESP. */
  write(resp: string): void {
    assert(this.#isWriting, "a replica's stream is its master's");
    if (this.#backlog === undefined) return;
    if (!this.#feed.write(resp)) return;
    this.onRemark();
    this.#noteGathered();
  }

  /** Adds a question to replicas behind all that is due in this round, once. */
  ask(resp: string): void {
    if (this.#question === "") this.#scheduleFlush();
    this.#question = resp;
  }

  /** Adds what a replica has applied of its master's stream. */
  passOn(bytes: Uint8Array): void {
    assert(!this.#isWriting, "a master's stream is its own");
    const isPing = bytes.length === PING.length && fromBytes(bytes) === PING;
    if (!isPing) this.idleOffset = this.offset + bytes.length;
    if (this.#backlog === undefined) {
      this.#restingOffset += bytes.length;
      return;
    }
    this.#backlog.append(bytes);
    this.#placeForeign();
    this.onGrown();
    this.onLonger();
  }

  /** The commands being run are known only to those who read a form of the data. */
  noteForeign(form: RdbForm): void {
    this.#foreign.add(form);
  }

  /** Only readers of this form may resume from the present offset, or an earlier one. */
  requireForm(form: RdbForm): void {
    this.#foreignOffsets.set(form, this.offset + 1);
  }

  #placeForeign(): void {
    if (this.#foreign.size === 0) return;
    for (const form of this.#foreign) {
      this.#foreignOffsets.set(form, this.offset);
    }
    this.#foreign.clear();
  }

  /** Forms that whoever goes on from an offset must be able to read. */
  foreignBehind(offset: number): readonly RdbForm[] {
    return [...this.#foreignOffsets]
      .filter(([, end]) => offset < end).map(([form]) => form);
  }

  #noteGathered(): void {
    if (this.#feed.length > GATHERED_BYTES_MAX) this.flush();
    this.#scheduleFlush();
  }

  #scheduleFlush(): void {
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    defer(this.#flushLater);
  }

  readonly #flushLater = (): void => {
    this.#isFlushScheduled = false;
    this.askNow();
    this.flush();
  };

  /** Adds the question that is due, if there is one. */
  askNow(): void {
    const question = this.#question;
    this.#question = "";
    if (question !== "" && this.#isWriting) this.write(question);
  }

  /** Moves what has gathered to the backlog, from which it is sent. */
  flush(): void {
    const { length } = this.#feed;
    if (length === 0 || this.#backlog === undefined) return;
    this.#backlog.append(this.#feed.bytes);
    this.#feed.drop(length);
    this.onGrown();
    this.onLonger();
  }
}
