/** An RDB on its way to a socket, or wherever else bytes are taken one after the other. */

import type { Core } from "../../core/mod.ts";
import { CopyBuffer } from "../snapshots/copy_buffer.ts";
import {
  type RdbForm,
  type Snapshot,
  SnapshotAborted,
} from "../snapshots/snapshot.ts";
import {
  type FrameOptions,
  type KeyCounts,
  RdbFrame,
  type RecordOutput,
  takePieces,
} from "./frame.ts";
import type { SnapshotOutput } from "./save.ts";

/** Taker of an RDB's bytes, in order. */
export interface RdbSink {
  /**
   * One call at a time; the snapshot goes on when it has resolved, and fails if it
   * rejects. The bytes may be reused as soon as that is so.
   */
  write(bytes: Uint8Array<ArrayBuffer>): Promise<void>;
}

/**
 * Writes an RDB to a sink. Once it is discarded the sink is given nothing more,
 * but may still be busy with a write.
 */
export class RdbStream implements SnapshotOutput, RecordOutput {
  readonly format = "rdb";
  readonly form: RdbForm;
  readonly #core: Core;
  readonly #sink: RdbSink;
  readonly #frame: RdbFrame;
  readonly #afterWaitingEvents: (callback: () => void) => void;
  readonly #copy = new CopyBuffer();
  /** Bytes of our own making that go in front of what comes next. */
  #front: Uint8Array<ArrayBuffer>[] = [];
  /** The last bytes, which are made as the sink takes them. */
  #end: Iterable<Uint8Array<ArrayBuffer>> = [];
  #isDiscarded = false;

  constructor(
    core: Core,
    sink: RdbSink,
    options: FrameOptions,
    afterWaitingEvents: (callback: () => void) => void,
  ) {
    this.#afterWaitingEvents = afterWaitingEvents;
    this.#core = core;
    this.#sink = sink;
    this.#frame = new RdbFrame(core, options);
    this.form = options.form;
  }

  fix(): void {
    this.#frame.fix();
  }

  writeHeader(counts: KeyCounts, libraries?: readonly Uint8Array[]): void {
    this.#front.push(this.#frame.header(counts, libraries));
  }

  write(bytes: Uint8Array<ArrayBuffer>): void {
    this.#front.push(this.#frame.own(bytes));
  }

  takePendingLater(snapshot: Snapshot, all: boolean): Promise<void> {
    return takePieces(snapshot, all, this);
  }

  async addLater(ptr: number, length: number): Promise<void> {
    this.#frame.sum(ptr, length);
    const records = this.#copy.of(this.#core.view(ptr, length));
    await this.#sendFront();
    if (!this.#isDiscarded) await this.#sink.write(records);
  }

  async #sendFront(): Promise<void> {
    const front = this.#front;
    this.#front = [];
    for (const bytes of front) {
      if (!this.#isDiscarded) await this.#sink.write(bytes);
    }
  }

  writeEnd(): void {
    this.#end = this.#frame.end();
  }

  async finishLater(): Promise<void> {
    await this.#sendFront();
    let isFirst = true;
    for (const bytes of this.#end) {
      // The end has the search indexes, and a sink that keeps up lets no other event run.
      if (!isFirst) await new Promise<void>(this.#afterWaitingEvents);
      isFirst = false;
      if (this.#isDiscarded) return;
      await this.#sink.write(bytes);
    }
  }

  discard(): void {
    this.#frame.release();
    this.#isDiscarded = true;
    this.#front = [];
  }
}

/** An RDB without keys on its way: a header, and nothing to take a snapshot of. */
export class BareStream {
  /** Resolves when the sink has all; rejects with its error, or `SnapshotAborted`. */
  readonly done: Promise<void>;
  readonly keysTotal = 0;
  readonly keysDone = 0;
  readonly keptBytes = 0;
  readonly #stream: RdbStream;
  #reject!: (error: unknown) => void;

  constructor(stream: RdbStream) {
    this.#stream = stream;
    stream.writeHeader({ databaseKeys: [], volatileKeys: [] });
    stream.writeEnd();
    this.done = new Promise((resolve, reject) => {
      this.#reject = reject;
      stream.finishLater().then(resolve, reject);
    });
  }

  abort(): void {
    this.fail(new SnapshotAborted());
  }

  /** As if sending had failed with this. */
  fail(error: unknown): void {
    this.#stream.discard();
    this.#reject(error);
  }
}
