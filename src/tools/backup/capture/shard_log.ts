/**
 * Archives the replication stream of one shard. One loop polls the master and queues
 * segments, and another uploads them. While the storage fails, the queue (the _spool_)
 * grows up to a bound, and then the master keeps the rest up to its own.
 */

import { randomId } from "../../../base/random_id.ts";
import { sleep } from "../../../base/sleep.ts";
import { SETBACK_MS_MAX } from "../../../replication/protocol/mod.ts";
import type { Archive } from "../archive/archive.ts";
import { SKEW_MS_MAX } from "../archive/epochs.ts";
import {
  chainName,
  isIdle,
  MARK_BYTES,
  type Segment,
  segmentName,
} from "../archive/objects.ts";
import { receiptOf } from "../archive/ownership.ts";
import type { BackupParts } from "../parts.ts";
import { IDLE_MS_MAX } from "../storage/storage.ts";
import { shardText } from "../words.ts";
import { Chain } from "./chain.ts";
import type { Clocks } from "./clocks.ts";
import type { Problems } from "./problems.ts";
import type { SourceGuard } from "./source_guard.ts";
import { SourceNode } from "./source_node.ts";
import type { Shard } from "./topology.ts";

const POLL_MS = 100;
const RETRY_MS = 250;
const UPLOAD_RETRY_MS = 1000;
/** An idle backup uploads once in so many intervals. */
const IDLE_INTERVALS = 30;
const SEGMENT_BYTES = 8 * 1024 * 1024;
/** A mark in memory takes several times the bytes that it has in a segment. */
const MARK_MEMORY_BYTES = 4 * MARK_BYTES;

/** The dependencies that the shards of one backup share. */
export interface CaptureParts extends BackupParts {
  readonly archive: Archive;
  readonly archiveId: string;
  readonly guard: SourceGuard;
  readonly problems: Problems;
  readonly clocks: Clocks;
  /** Unix time by a clock that never steps, for the sightings of all shards. */
  programMs(): number;
  /** The longest time that writes wait before their upload begins. */
  readonly intervalMs: number;
  /** The memory that the queues of all shards may still take. */
  readonly spool: { freeBytes: number };
}

function bytesOf({ stream, marks }: Segment): number {
  return stream.length + marks.length * MARK_MEMORY_BYTES;
}

/** The log of one shard on its way into the archive. */
export class ShardLog {
  /** The addresses as last seen. They are used when the connection fails. */
  shard: Shard;
  /** Undefined until the master has answered, and after a gap. */
  chain: Chain | undefined;
  /** Whether no shard has anything to store except that time has passed. */
  isIdle = false;
  /** Resolves after {@linkcode stop}, when all that was read is stored. */
  readonly done: Promise<unknown>;
  readonly #parts: CaptureParts;
  readonly #reading: string;
  #reason: string | undefined;
  #node: SourceNode | undefined = undefined;
  /** The receipt that `#node` was given last. */
  #receipt = "";
  #queue: { readonly chain: Chain; readonly segment: Segment }[] = [];
  #sealedMs = -Infinity;
  #isStopped = false;
  #isReading = true;
  #wake: () => void = () => {};

  /** @param previous the chain to continue, or the reason why there is none */
  constructor(parts: CaptureParts, shard: Shard, previous?: Chain | string) {
    this.#parts = parts;
    this.shard = shard;
    this.chain = typeof previous === "object" ? previous : undefined;
    this.#reason = typeof previous === "string" ? previous : undefined;
    this.#reading = `Reading the log of ${shardText(shard.id)}`;
    this.done = Promise.all([this.#readAll(), this.#uploadAll()]);
  }

  /** Whether the master cannot be read. */
  get isFailing(): boolean {
    return this.#parts.problems.has(this.#reading);
  }

  /** Ends reading, once the stream has been read to its present end. */
  stop(): void {
    this.#isStopped = true;
  }

  async #readAll(): Promise<void> {
    const { problems, spool } = this.#parts;
    for (let isLast = false; !isLast;) {
      isLast = this.#isStopped;
      let pauseMs = POLL_MS;
      try {
        // With an empty queue it reads on, so that other shards cannot starve it.
        const hasRoom = spool.freeBytes > 0 || this.#queue.length === 0;
        if (hasRoom && await this.#read()) [pauseMs, isLast] = [0, false];
        if (hasRoom) problems.clear(this.#reading);
      } catch (error) {
        problems.note(this.#reading, error);
        this.#node?.close();
        this.#node = undefined;
        pauseMs = RETRY_MS;
      }
      if (isLast || this.#isSealDue) this.#seal();
      if (pauseMs > 0 && !isLast) await sleep(pauseMs);
    }
    problems.forget(this.#reading);
    this.#node?.close();
    this.#isReading = false;
    this.#wake();
  }

  /** Connects to the master, whose clock may differ from the one that the chain began with. */
  async #connect(): Promise<SourceNode> {
    const { clocks, connect } = this.#parts;
    const { id, master } = this.shard;
    const node = this.#node = new SourceNode(master, connect);
    this.#receipt = "";
    await clocks.read(id, node);
    if (this.chain?.epoch !== clocks.epoch) return node;
    if (Math.abs(clocks.shiftOf(id) - this.chain.shiftMs) > SKEW_MS_MAX) {
      clocks.beginEpoch(`the clock of ${shardText(id)} has changed`);
    } else clocks.checkOrder(id, SETBACK_MS_MAX);
    return node;
  }

  async #beginChain(node: SourceNode): Promise<Chain> {
    const { archiveId, clocks, guard, platform, programMs } = this.#parts;
    const shard = this.shard.id;
    await guard.confirm({ ...this.shard, master: node.endpoint });
    const askedMs = programMs();
    const { id, offset, timeMs: serverMs } = await node.begin(archiveId);
    clocks.observe(shard, { serverMs, askedMs, answeredMs: programMs() });
    clocks.checkOrder(shard, 0);
    const shiftMs = clocks.shiftOf(shard);
    const moment = { epoch: clocks.epoch, timeMs: serverMs + shiftMs };
    const name = chainName(shard, moment, randomId(platform.random));
    // More writes may follow in the same millisecond.
    const start = { id, offset, timeMs: moment.timeMs - 1 };
    return new Chain(name, start, this.#reason ?? clocks.reason, shiftMs);
  }

  /** Reads one piece; true if there is more to read at once. */
  async #read(): Promise<boolean> {
    const { clocks, guard, programMs } = this.#parts;
    const node = this.#node ?? await this.#connect();
    if (this.chain === undefined && this.#isStopped) return false;
    const chain = this.chain ??= await this.#beginChain(node);
    const timeMs = Math.max(0, chain.position.timeMs - chain.shiftMs);
    const askedMs = programMs();
    const piece = await node.read({ ...chain.position, timeMs });
    const answeredMs = programMs();
    if (typeof piece === "string") await clocks.read(this.shard.id, node);
    else {
      const reading = { serverMs: piece.end.timeMs, askedMs, answeredMs };
      clocks.observe(this.shard.id, reading, piece.remainingBytes === 0);
      const receipt = receiptOf(chain.name, piece.end.id);
      if (receipt !== this.#receipt) {
        await guard.record(node, chain, piece.end.id);
      }
      this.#receipt = receipt;
    }
    if (chain.epoch !== clocks.epoch) {
      this.#endChain(clocks.reason ?? "a clock jumped");
    } else if (typeof piece === "string") this.#endChain(piece);
    else {
      chain.add(piece, askedMs, answeredMs);
      clocks.extend(this.shard.id, chain.position.timeMs);
      return piece.remainingBytes > 0;
    }
    return false;
  }

  #endChain(reason: string): void {
    const { problems } = this.#parts;
    problems.log(
      `The log of ${
        shardText(this.shard.id)
      } has a gap until its next snapshot, because ${reason}`,
    );
    this.#seal();
    this.chain = undefined;
    this.#reason = reason;
  }

  /** A segment stays open while earlier ones wait, so that few are left after an outage. */
  get #isSealDue(): boolean {
    const { intervalMs, platform: { clock } } = this.#parts;
    if ((this.chain?.openBytes ?? 0) >= SEGMENT_BYTES) return true;
    const nowMs = clock.monotonicMs();
    if (this.#queue.length > 0 || nowMs - this.#sealedMs < intervalMs) {
      return false;
    }
    // Idle shards upload together, so that one renewal of the lock serves them all.
    const idleMs = Math.min(IDLE_INTERVALS * intervalMs, IDLE_MS_MAX);
    return !this.isIdle || this.#sealedMs < nowMs - nowMs % idleMs;
  }

  #seal(): void {
    const { chain } = this;
    const segment = chain?.seal();
    if (chain === undefined || segment === undefined) return;
    this.#sealedMs = this.#parts.platform.clock.monotonicMs();
    this.#parts.spool.freeBytes -= bytesOf(segment);
    this.#queue.push({ chain, segment });
    this.#wake();
  }

  async #uploadAll(): Promise<void> {
    const { problems, spool } = this.#parts;
    const activity = `Storing the log of ${shardText(this.shard.id)}`;
    while (this.#isReading || this.#queue.length > 0) {
      if (this.#queue.length === 0) {
        await new Promise<void>((resolve) => this.#wake = resolve);
        continue;
      }
      const [{ chain, segment }] = this.#queue;
      try {
        await this.#upload(chain, segment);
        this.#queue.shift();
        spool.freeBytes += bytesOf(segment);
        problems.clear(activity);
      } catch (error) {
        problems.note(activity, error);
        await sleep(UPLOAD_RETRY_MS);
      }
    }
  }

  /** A segment absorbs an idle one before it, so an idle server adds no objects. */
  async #upload(chain: Chain, sealed: Segment): Promise<void> {
    const { archive } = this.#parts;
    const last = chain.lastSegment;
    const idle = last !== undefined && isIdle(last) ? last : undefined;
    const segment = { ...sealed, start: idle?.start ?? sealed.start };
    await archive.writeSegment(segment);
    chain.noteStored(segment);
    if (idle === undefined) return;
    // If this fails, readers ignore the object and retention removes it.
    await archive.storage.remove(segmentName(idle)).catch(() => {});
  }
}
