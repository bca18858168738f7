/**
 * Copies one snapshot of a shard into the archive: an RDB stream of the memory engine,
 * or the files of an LSM checkpoint. Files are stored as content-addressed chunks, and an
 * SSTable that the previous snapshot has is not even read from the server.
 */

import { concatenated } from "../../../base/byte_string.ts";
import { sha256Hex } from "../../../base/sha256.ts";
import { sleep } from "../../../base/sleep.ts";
import {
  ARCHIVE_CAPABILITY,
  LinkLost,
  type MasterSession,
  Transfer,
} from "../../../replication/protocol/mod.ts";
import { addressText, type Endpoint } from "../../common/address.ts";
import { introduce, silentSession } from "../../common/replica.ts";
import { ServerError } from "../../common/server.ts";
import { catalogOf } from "../archive/catalog.ts";
import {
  CHAINS,
  CHUNK_BYTES,
  chunkName,
  CHUNKS,
  RDB_FILE,
  type SnapshotFile,
  type SnapshotName,
} from "../archive/objects.ts";
import { asDamage, Damage, StorageError } from "../errors.ts";
import type { Chain } from "./chain.ts";
import type { CaptureParts, ShardLog } from "./shard_log.ts";
import { type Position, SourceNode } from "./source_node.ts";

const WAIT_MS = 20;
/** The server sends empty lines while a snapshot waits for another one. */
const SILENCE_MS_MAX = 60_000;
const STORE_ATTEMPTS_MAX = 5;
const STORE_RETRY_MS = 1000;

interface Taken {
  readonly position: Position;
  readonly files: readonly SnapshotFile[];
}

/** One attempt at a snapshot. */
export class SnapshotUpload {
  /** The bytes of its files so far, and in all; the total is 0 while it is unknown. */
  doneBytes = 0;
  totalBytes = 0;
  /** The bytes that were not in the archive yet. */
  uploadedBytes = 0;
  readonly #parts: CaptureParts;
  readonly #log: ShardLog;
  readonly #chain: Chain;
  readonly #master: Endpoint;
  /** The names of the chunks that need no upload. */
  #known = new Set<string>();

  constructor(parts: CaptureParts, log: ShardLog, chain: Chain) {
    this.#parts = parts;
    this.#log = log;
    this.#chain = chain;
    this.#master = log.shard.master;
  }

  /**
   * Resolves when the snapshot and the log up to its time are in the archive.
   *
   * @param isFull uploads every chunk again, which replaces damaged ones
   */
  async run(isFull: boolean): Promise<SnapshotName> {
    const { archive, clocks } = this.#parts;
    const { shiftMs, position: before } = this.#chain;
    using node = new SourceNode(this.#master, this.#parts.connect);
    const { engine, databases } = await node.status();
    this.#known = new Set(isFull ? [] : await archive.storage.list(CHUNKS));
    const { position, files } = engine === "lsm"
      ? await this.#takeTables(node)
      : await this.#takeRdb(node);
    // If the clock has jumped meanwhile, the snapshot's time is not one of its chain.
    // The first connection may have timed out during the transfer.
    node.close();
    await clocks.read(this.#log.shard.id, node);
    this.#checkChain();
    const { offset } = position;
    const timeMs = Math.max(position.timeMs + shiftMs, before.timeMs + 1);
    await this.#awaitLog({ ...position, timeMs });
    const snapshot = { chain: this.#chain.name, offset, timeMs };
    const source = addressText(this.#master);
    const header = { engine, databases, source, files };
    await this.#store(() => archive.writeSnapshot(snapshot, header));
    return snapshot;
  }

  /** Throws if the chain has ended, since the snapshot would be of no use. */
  #checkChain(): void {
    const isCurrent = this.#chain.epoch === this.#parts.clocks.epoch;
    if (isCurrent && this.#log.chain === this.#chain) return;
    throw new ServerError("the log had a gap meanwhile");
  }

  /** The log proves that the snapshot has only committed writes, of the chain's history. */
  async #awaitLog(position: Position): Promise<void> {
    const chain = this.#chain;
    const { offset, timeMs } = position;
    while (chain.stored.offset < offset || chain.stored.timeMs < timeMs) {
      this.#checkChain();
      await sleep(WAIT_MS);
    }
    if (!chain.includes(position)) {
      throw new ServerError("the master changed meanwhile");
    }
  }

  /** A brief failure of the storage does not waste a long transfer. */
  async #store(write: () => Promise<void>): Promise<void> {
    for (let attempt = 1;; attempt++) {
      try {
        return await write();
      } catch (error) {
        const isLast = attempt === STORE_ATTEMPTS_MAX;
        if (isLast || !(error instanceof StorageError)) throw error;
        await sleep(STORE_RETRY_MS * attempt);
      }
    }
  }

  /** Stores a file that arrives in pieces; resolves to the hashes of its chunks. */
  async #storeFile(
    next: () => Promise<Uint8Array | undefined>,
  ): Promise<string[]> {
    const hashes: string[] = [];
    let pieces: Uint8Array[] = [];
    let length = 0;
    const flush = async (): Promise<void> => {
      const bytes = concatenated(pieces);
      [pieces, length] = [[], 0];
      const hash = sha256Hex(bytes);
      hashes.push(hash);
      if (this.#known.has(chunkName(hash))) return;
      await this.#store(() => this.#parts.archive.writeChunk(hash, bytes));
      this.#known.add(chunkName(hash));
      this.uploadedBytes += bytes.length;
    };
    for (let piece = await next(); piece !== undefined; piece = await next()) {
      this.#checkChain();
      pieces.push(piece);
      length += piece.length;
      this.doneBytes += piece.length;
      if (length >= CHUNK_BYTES) await flush();
    }
    if (length > 0) await flush();
    return hashes;
  }

  // ------------------------------------------------------------ memory engine

  async #takeRdb(node: SourceNode): Promise<Taken> {
    const { open, platform: { clock } } = this.#parts;
    let heardMs = clock.monotonicMs();
    const session = silentSession(
      await open(this.#master),
      () => heardMs = clock.monotonicMs(),
    );
    const watchdog = setInterval(() => {
      if (clock.monotonicMs() - heardMs > SILENCE_MS_MAX) session.close();
    }, SILENCE_MS_MAX / 4);
    try {
      const { id, offset } = await this.#requestRdb(session);
      // This is a little later than the snapshot, and the log covers the difference.
      const { nowMs } = await node.status();
      const transfer = await Transfer.begin(session.input);
      this.totalBytes = transfer.totalBytes;
      const chunks = await this.#storeFile(async () =>
        (await transfer.next())?.slice()
      );
      const sizeBytes = transfer.readBytes;
      return {
        position: { id, offset, timeMs: nowMs },
        files: [{ name: RDB_FILE, sizeBytes, identity: "", chunks }],
      };
    } finally {
      clearInterval(watchdog);
      session.close();
    }
  }

  async #requestRdb(session: MasterSession): Promise<Omit<Position, "timeMs">> {
    await introduce(session, this.#master, false);
    session.command("REPLCONF", "rdb-only", "1", "capa", ARCHIVE_CAPABILITY);
    const reply = await session.reply();
    if (reply.startsWith("-")) throw new LinkLost(reply.slice(1));
    session.command("PSYNC", "?", "-1");
    const answer = await session.reply();
    const [word, id, offset] = answer.split(" ");
    if (word !== "+FULLRESYNC") throw new LinkLost(answer.slice(1));
    return { id, offset: Number(offset) };
  }

  // --------------------------------------------------------------- LSM engine

  /** The chunks of the SSTables in the shard's previous snapshot, by identity. */
  async #previousTables(): Promise<Map<string, readonly string[]>> {
    const { archive } = this.#parts;
    const folder = `${CHAINS}${this.#log.shard.id}/`;
    const last = catalogOf(await archive.storage.list(folder)).snapshots.at(-1);
    const header = last && await archive.readSnapshot(last).catch(asDamage);
    if (header === undefined || header instanceof Damage) return new Map();
    const reusable = header.files.filter(({ identity, chunks }) =>
      identity !== "" &&
      chunks.every((hash) => this.#known.has(chunkName(hash)))
    );
    return new Map(reusable.map((file) => [file.identity, file.chunks]));
  }

  async #poll<Result>(
    ask: () => Promise<Result | undefined>,
    pauseMs: number,
  ): Promise<Result> {
    for (;; await sleep(pauseMs)) {
      this.#checkChain();
      const result = await ask();
      if (result !== undefined) return result;
    }
  }

  async #takeTables(node: SourceNode): Promise<Taken> {
    const previous = await this.#previousTables();
    const checkpoint = await this.#poll(() => node.checkpoint(), WAIT_MS);
    for (const file of checkpoint.files) this.totalBytes += file.sizeBytes;
    const files: SnapshotFile[] = [];
    for (const file of checkpoint.files) {
      const reused = previous.get(file.identity);
      if (reused !== undefined) this.doneBytes += file.sizeBytes;
      let offset = 0;
      const chunks = reused ?? await this.#storeFile(async () => {
        if (offset >= file.sizeBytes) return undefined;
        const piece = await this.#poll(() => node.file(file.name, offset), 1);
        offset += piece.length;
        return piece;
      });
      files.push({ ...file, chunks });
    }
    return { position: checkpoint.position, files };
  }
}
