/**
 * Keeps the target like one shard of the source: follows the stream of its master,
 * whichever node that is, and copies keys in doubt. At the beginning all are.
 */

import { fromBytes } from "../../../../base/byte_string.ts";
import { bulkOf } from "../../../../base/resp/replies.ts";
import {
  LinkLost,
  type Position,
  type Transfer,
} from "../../../../replication/protocol/mod.ts";
import type { Endpoint } from "../../../common/address.ts";
import { Info } from "../../../common/server.ts";
import { Signal } from "../signal.ts";
import { SnapshotLoader } from "../snapshot/snapshot_loader.ts";
import type { SnapshotReader } from "../snapshot/snapshot_reader.ts";
import { SourceReader } from "../source/source_reader.ts";
import { SourceStream } from "../source/source_stream.ts";
import { CommandSplitter, StreamError } from "../source/stream_command.ts";
import type { TargetNode } from "../target/target_node.ts";
import type { CopyContext } from "./context.ts";
import { Copier } from "./copier.ts";
import { Dispatcher, dueAfter } from "./dispatcher.ts";
import { Doubts } from "./doubts.ts";
import { Writes } from "./writes.ts";

/** Copying so many keys takes a moment. */
const KEYS_LEFT_MAX = 5000;
const RETRY_MS = 200;
/** Without anything to do, the follower looks around so often. */
const IDLE_MS = 50;
/** A master that is silent for so long is given up; it sends a PING every ten seconds. */
const SILENCE_MS_MAX = 60_000;
/** An AiKv has data that the target cannot hold. */
const UNFIT = /^ERR this replica does not support/;

/** Replicates one shard into the target. */
export class ShardFollower {
  readonly doubts = new Doubts();
  readonly copier: Copier;
  readonly #context: CopyContext;
  readonly #signal = new Signal();
  readonly #writes: Writes;
  readonly #dispatcher: Dispatcher;
  #losses: Uint32Array;
  #endpoint: Endpoint;
  #stream: SourceStream | undefined = undefined;
  #reader: SourceReader | undefined = undefined;
  #position: Position | undefined = undefined;
  /** The target has none of the shard's keys yet, and is to get them from a snapshot. */
  #takesSnapshot: boolean;
  /** Present while it gets them. */
  #loader: SnapshotLoader | undefined = undefined;
  /** Bytes of snapshots that have come to their end. */
  #loadedBytes = 0;
  #isFinal = false;
  #isClosed = false;
  #heardBytes = 0;
  #heardMs = 0;
  /** The reason why the stream is not followed at the moment. */
  problem: string | undefined = "not connected yet";

  constructor(
    context: CopyContext,
    endpoint: Endpoint,
    takesSnapshot: boolean,
  ) {
    this.#context = context;
    this.#endpoint = endpoint;
    this.#takesSnapshot = takesSnapshot;
    const { kinds, clock, target, onFunctions, onConfusion, onProblem } =
      context;
    const { doubts } = this;
    this.#losses = target.losses;
    const writes = new Writes(doubts, kinds, clock, (problem, isPassing) => {
      if (isPassing) onConfusion();
      else onProblem(problem);
      this.#signal.notify();
    });
    writes.routes = target.routes;
    this.#writes = writes;
    this.#dispatcher = new Dispatcher({
      kinds,
      doubts,
      writes,
      clock,
      onEverything: () => doubts.addAll(),
      onFunctions,
      onDefinition: context.onDefinition,
      onMigration: onConfusion,
      onQuestion: () => this.acknowledge(),
    });
    this.copier = new Copier({
      ...context,
      doubts,
      writes,
      reader: () => this.#openReader(),
      onRefusal: (problem) => {
        if (!problem.includes("too large to serialize")) return onConfusion();
        onProblem(
          `A key must be copied again, and DUMP replied: ${problem}. Start again with --replace, which copies it from a snapshot.`,
        );
      },
    });
  }

  get endpoint(): Endpoint {
    return this.#endpoint;
  }

  /** The shard has these slots from now on, and no others. */
  own(slots: ReadonlySet<number>): void {
    this.doubts.own(slots);
    this.#signal.notify();
  }

  /** Another node is the shard's master. */
  follow(endpoint: Endpoint): void {
    this.#endpoint = endpoint;
    this.#disconnect();
  }

  /** A key of the target has expired there. */
  noteExpired(slot: number, id: string): void {
    if (!this.doubts.owns(slot)) return;
    // Mostly the source's stream says so, too, and then all is well.
    this.doubts.addKey(slot, id, dueAfter(this.#context.clock, 0));
    this.#writes.review(slot);
  }

  // ------------------------------------------------------------------ running

  /** Follows until it is closed. */
  async run(): Promise<void> {
    while (!this.#isClosed) {
      try {
        await this.#connect();
        await this.#work(this.#stream!);
      } catch (error) {
        if (error instanceof StreamError) throw error;
        this.problem = error instanceof Error ? error.message : String(error);
        if (UNFIT.test(this.problem)) this.#context.onProblem(this.problem);
      }
      this.#disconnect();
      this.#context.onConfusion();
      await this.#signal.wait(RETRY_MS);
    }
  }

  async #connect(): Promise<void> {
    await this.#adoptTarget();
    const { emptyTarget } = this.#context;
    if (emptyTarget !== undefined && this.doubts.slotCount > 0) {
      if (!this.#takesSnapshot) await emptyTarget();
      this.#takesSnapshot = true;
    }
    const endpoint = this.#endpoint;
    const takesSnapshot = this.#takesSnapshot;
    const wanted = takesSnapshot
      ? "snapshot"
      : this.#position ?? await this.#presentPosition();
    const stream = new SourceStream(
      await this.#context.open(this.#endpoint),
      this.#signal,
    );
    this.#stream = stream;

    if (takesSnapshot) this.problem = "waiting for a snapshot";
    const beginning = await stream.begin(endpoint, this.#context, wanted);
    // Between the restart below and loading, the shard would seem to be copied.
    const reader = beginning.snapshot &&
      await this.#context.codec.openSnapshot(this.#context.limits);
    this.problem = undefined;
    const { position, isContinued, snapshot } = beginning;
    this.#dispatcher.reconnect(isContinued);
    if (this.#position === undefined || !isContinued) {
      this.doubts.restart(snapshot === undefined);
      this.#writes.restart(position.offset);
    } else if (position.id !== this.#position.id) await this.#retract();
    this.#position = position;
    if (snapshot === undefined || reader === undefined) return;
    // If it comes to nothing, keys are copied one by one.
    this.#takesSnapshot = false;
    await this.#load(stream, snapshot, reader, position.offset);
  }

  /** Sends the target all keys of a snapshot, which is of an offset. */
  async #load(
    stream: SourceStream,
    snapshot: Transfer,
    reader: SnapshotReader,
    offset: number,
  ): Promise<void> {
    const shard = {
      ...this.#context,
      doubts: this.doubts,
      writes: this.#writes,
    };
    const loader = new SnapshotLoader(shard, reader, offset);
    this.#loader = loader;
    try {
      for (;;) {
        await this.#adoptTarget();
        const chunk = await snapshot.next();
        if (chunk === undefined) break;
        loader.take(chunk);
        await this.copier.copySome(false);
        await this.#writes.makeRoom();
      }
      loader.finish();
      reader.definitions.forEach(this.#context.onDefinition);
      for (const omission of reader.omissions) {
        this.#context.onOmission(
          `Not copied: ${omission}`,
          "indexes",
          "modules",
        );
      }
    } catch (error) {
      this.doubts.restart(true);
      throw error;
    } finally {
      this.#loadedBytes += loader.bytes;
      this.#loader = undefined;
    }
    stream.follow(offset);
  }

  /** Where the master's stream is, if it can be joined there. */
  async #presentPosition(): Promise<Position | undefined> {
    // Nobody would say which database is selected.
    if (this.#context.hasDatabases) return undefined;
    const info = await this.#readInfo();
    return {
      id: info.get("master_replid"),
      offset: info.number("master_repl_offset"),
    };
  }

  /** A new master has not all that the old one had: copies may tell of what is lost. */
  async #retract(): Promise<void> {
    const info = await this.#readInfo();
    this.doubts.retract(info.number("second_repl_offset") - 1);
  }

  async #readInfo(): Promise<Info> {
    const reader = await this.#openReader();
    let problem = "the master is not responding";
    const commands = [["INFO", "replication"]];
    const read = await reader?.readCopy(0, commands, (text) => problem = text);
    if (read === undefined) throw new LinkLost(problem);
    return new Info(fromBytes(bulkOf(read.results[0])!));
  }

  async #openReader(): Promise<SourceReader | undefined> {
    if (this.#reader === undefined || this.#reader.isClosed) {
      try {
        const stream = await this.#context.open(this.#endpoint);
        this.#reader = await SourceReader.open(
          stream,
          this.#endpoint,
          this.#context.form,
        );
      } catch {
        return undefined;
      }
    }
    return this.#reader;
  }

  async #work(stream: SourceStream): Promise<void> {
    const writes = this.#writes;
    const start = this.#position!;
    const splitter = new CommandSplitter();
    while (!this.#isClosed && stream === this.#stream) {
      await this.#adoptTarget();
      if (
        this.#context.emptyTarget !== undefined && this.doubts.slotCount > 0
      ) {
        throw new LinkLost("all keys have to be copied again");
      }
      const hasCopied = await this.copier.copySome(this.#isFinal);
      const { chunk } = stream;
      if (chunk !== undefined) {
        splitter.feed(chunk);
        this.#dispatch(splitter, start);
        stream.release();
      } else if (stream.lostReason !== undefined) {
        throw new LinkLost(stream.lostReason);
      }
      await writes.makeRoom();
      if (!hasCopied && chunk === undefined) await this.#signal.wait(IDLE_MS);
    }
  }

  #dispatch(splitter: CommandSplitter, { offset: start }: Position): void {
    const dispatcher = this.#dispatcher;
    let { id, offset } = this.#position!;
    for (let command; (command = splitter.next()) !== undefined;) {
      const end = start + splitter.takenBytes;
      dispatcher.take(command, end);
      // Within a transaction nobody can go on.
      if (!dispatcher.isHolding) offset = end;
    }
    this.#position = { id, offset };
    this.doubts.pass(offset);
    this.#writes.endSection(offset);
  }

  /** Takes note of what has changed at the target, when nothing is under way there. */
  async #adoptTarget(): Promise<void> {
    const { target } = this.#context;
    const writes = this.#writes;
    if (writes.routes !== target.routes) {
      await writes.settle();
      writes.routes = target.routes;
    }
    for (const node of writes.newNodes) await this.#use(node);
    const { losses } = target;
    if (losses === this.#losses) return;
    losses.forEach((count, slot) => {
      if (count !== this.#losses[slot]) this.doubts.addSlot(slot);
    });
    this.#losses = losses;
  }

  /**
   * While a node could not be reached, keys may have expired there that were given more
   * time before: commands from then and earlier are not to be trusted.
   */
  async #use(node: TargetNode): Promise<void> {
    const { pipeline } = node;
    const reader = await this.#openReader();
    const offset = (await reader?.readCopy(0, [], () => {}))?.offset;
    if (offset === undefined || pipeline === undefined) return;
    this.#writes.routes.forEach((one, slot) => {
      if (one === node) this.doubts.distrust(slot, offset);
    });
    this.#writes.use(node, pipeline);
  }

  // --------------------------------------------------------------- the master

  /** To be called once a second. */
  cron(): void {
    const stream = this.#stream;
    if (stream === undefined) return;
    const nowMs = this.#context.clock.monotonicMs();
    if (stream.receivedBytes !== this.#heardBytes) {
      this.#heardBytes = stream.receivedBytes;
      this.#heardMs = nowMs;
    } else if (nowMs - this.#heardMs > SILENCE_MS_MAX) this.#disconnect();
    if (this.#loader !== undefined) stream.beat();
    else if (this.problem === undefined) this.acknowledge();
  }

  /** Tells the master what the target has. */
  acknowledge(): void {
    this.#stream?.acknowledge(this.#writes.confirmedOffset);
  }

  #disconnect(): void {
    this.#stream?.close();
    this.#stream = undefined;
    this.#reader?.close();
    this.#reader = undefined;
    this.#signal.notify();
  }

  close(): void {
    this.#isClosed = true;
    this.#disconnect();
  }

  // ------------------------------------------------------------------ metrics

  /** The target has answered the stream up to here. */
  get confirmedOffset(): number {
    return this.#writes.confirmedOffset;
  }

  /** Bytes of keys, rather than of the stream, that have been read. */
  get copiedBytes(): number {
    return this.#loadedBytes + (this.#loader?.bytes ?? 0) +
      this.copier.copiedBytes;
  }

  /** Keys that the target has, about, if the master has so many in so many slots. */
  doneKeys(keys: number, slots: number): number {
    if (this.#loader !== undefined) return this.#loader.keys;
    if (this.#position === undefined) return 0;
    const { slotCount, keyCount } = this.doubts;
    // Slots have about as many keys each.
    return Math.max(0, keys * (1 - slotCount / Math.max(1, slots)) - keyCount);
  }

  /** Whether the target has had all keys, but for a few that are copied anew now and then. */
  get isCopied(): boolean {
    return this.#loader === undefined && this.#position !== undefined &&
      this.doubts.slotCount === 0 && this.doubts.keyCount <= KEYS_LEFT_MAX;
  }

  /** Whether the target has everything of the stream up to an offset, and no key is in doubt. */
  hasAll(offset: number): boolean {
    const { doubts } = this;
    return this.problem === undefined && this.#loader === undefined &&
      this.confirmedOffset >= offset &&
      doubts.slotCount === 0 && doubts.keyCount === 0 && this.#writes.isIdle;
  }

  /**
   * Nothing changes at the source at the moment, so that keys are copied as well that
   * are about to expire.
   */
  set isFinal(isFinal: boolean) {
    this.#isFinal = isFinal;
    this.#signal.notify();
  }
}
