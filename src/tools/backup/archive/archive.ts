/** Reads and writes the objects of an archive. Everything that is read is verified. */

import { concatenated } from "../../../base/byte_string.ts";
import { sha256Hex } from "../../../base/sha256.ts";
import { asDamage, Damage, Refusal } from "../errors.ts";
import type { Storage } from "../storage/storage.ts";
import {
  BYTES_VERSION,
  type Contents,
  EPOCHS_VERSION,
  seal,
  unseal,
} from "./envelope.ts";
import {
  CHAINS,
  CHUNK_BYTES,
  chunkName,
  decodeMarks,
  encodeMarks,
  epochOf,
  IDENTITY,
  isIdle,
  MARK_BYTES,
  type Moment,
  parseSegmentName,
  type Segment,
  type SegmentHeader,
  type SegmentName,
  segmentName,
  type SnapshotHeader,
  type SnapshotName,
  snapshotName,
  streamBytes,
  usersName,
} from "./objects.ts";
import { readAhead } from "./read_ahead.ts";
import type { StoredName } from "./stored_names.ts";

const NO_BODY = new Uint8Array(0);
/** A restore creates files of these names, so they must not be paths. */
const FILE_NAME = /^\w[\w.-]*$/;
const HASH = /^[0-9a-f]{64}$/;

/** Methods reject with `StorageError`, and those that read also with `Damage`. */
export class Archive {
  readonly storage: Storage;
  readonly #isCompressed: boolean;
  #hasEpochs = false;

  constructor(storage: Storage, isCompressed = false) {
    this.storage = storage;
    this.#isCompressed = isCompressed;
  }

  /** @param names those in the header */
  async #write(
    name: string,
    header: object,
    body: Uint8Array,
    names: readonly StoredName[] = [],
  ): Promise<void> {
    const isCompressed = this.#isCompressed && body.length > 0;
    const isText = names.every((one) => typeof one === "string");
    const version = isText ? 1 : BYTES_VERSION;
    const bytes = await seal(name, { header, body }, isCompressed, version);
    await this.storage.put(name, bytes);
  }

  async #read<Header>(name: string): Promise<Contents<Header>> {
    const bytes = await this.storage.get(name);
    if (bytes === undefined) throw new Damage(name, "is missing");
    return unseal(name, bytes);
  }

  /** The ID of the archive; undefined if there is none at the location. */
  async readId(): Promise<string | undefined> {
    const bytes = await this.storage.get(IDENTITY);
    return bytes && unseal<{ id: string }>(IDENTITY, bytes).header.id;
  }

  /** Rejects with `Refusal` unless there is an archive. */
  async expect(): Promise<void> {
    if (await this.readId() !== undefined) return;
    throw new Refusal(`There is no archive at ${this.storage.location}.`);
  }

  /** Rejects with `Refusal` if the location holds something else than an archive. */
  async expectOwn(): Promise<void> {
    if (await this.readId() !== undefined) return;
    const [other] = await this.storage.list("");
    if (other === undefined) return;
    throw new Refusal(
      `${this.storage.location} is neither empty nor an archive: it contains ${other}.`,
    );
  }

  /** The ID of the archive, which is created with `newId` if there is none. */
  async create(newId: string): Promise<string> {
    const id = await this.readId();
    if (id === undefined) await this.#write(IDENTITY, { id: newId }, NO_BODY);
    return id ?? newId;
  }

  /** A release that knows no epochs would overlook their objects, and so must refuse the archive. */
  async #allowEpoch(epoch: number): Promise<void> {
    if (epoch === 0 || this.#hasEpochs) return;
    const identity = await this.#read<object>(IDENTITY);
    await this.storage.put(
      IDENTITY,
      await seal(IDENTITY, identity, false, EPOCHS_VERSION),
    );
    this.#hasEpochs = true;
  }

  async writeSegment(segment: Segment): Promise<void> {
    await this.#allowEpoch(epochOf(segment.chain));
    const { id, marks, slots, reason, sightings, definitions, stream } =
      segment;
    const header: SegmentHeader = {
      id,
      cluster: segment.cluster,
      shiftMs: segment.shiftMs,
      markCount: marks.length,
      slots,
      reason,
      sightings,
      definitions,
    };
    const body = concatenated([encodeMarks(marks), stream]);
    const names = definitions?.flatMap(({ commands }) => commands.flat());
    await this.#write(segmentName(segment), header, body, names);
  }

  async readSegment(segment: SegmentName): Promise<Segment> {
    const name = segmentName(segment);
    const contents = await this.#read<SegmentHeader>(name).catch(asDamage);
    if (contents instanceof Damage) {
      return await this.#readReplaced(segment, contents);
    }
    const { header, body } = contents;
    const streamAt = header.markCount * MARK_BYTES;
    if (body.length !== streamAt + streamBytes(segment)) {
      throw new Damage(name, "has the wrong length");
    }
    const marks = decodeMarks(body.subarray(0, streamAt));
    return { ...header, ...segment, marks, stream: body.subarray(streamAt) };
  }

  /** A running backup replaces an idle segment with a longer one, of which it is the start. */
  async #readReplaced(segment: SegmentName, damage: Damage): Promise<Segment> {
    if (!isIdle(segment)) throw damage;
    const successor =
      (await this.storage.list(`${CHAINS}${segment.chain}/log/`))
        .flatMap((name) => parseSegmentName(name) ?? [])
        .find(({ start, end }) =>
          start.timeMs === segment.start.timeMs &&
          start.offset === segment.start.offset &&
          end.timeMs > segment.end.timeMs
        );
    if (successor === undefined) throw damage;
    const { id, cluster, shiftMs, slots, sightings } = await this.readSegment(
      successor,
    );
    return {
      ...segment,
      id,
      cluster,
      shiftMs,
      slots: slots.slice(0, 1),
      sightings: sightings?.filter(({ offset }) =>
        offset <= segment.end.offset
      ),
      marks: [],
      stream: NO_BODY,
    };
  }

  /** Yields segments in order, and reads ahead. */
  readSegments(names: readonly SegmentName[]): AsyncGenerator<Segment, void> {
    return readAhead(names, (name) => this.readSegment(name), streamBytes);
  }

  writeSnapshot(snapshot: SnapshotName, header: SnapshotHeader): Promise<void> {
    return this.#write(snapshotName(snapshot), header, NO_BODY);
  }

  async readSnapshot(snapshot: SnapshotName): Promise<SnapshotHeader> {
    const name = snapshotName(snapshot);
    const { header } = await this.#read<SnapshotHeader>(name);
    const isValid = Number.isInteger(header.databases) &&
      Array.isArray(header.files) &&
      header.files.every((file) =>
        FILE_NAME.test(file.name) &&
        file.chunks.every((hash: string) => HASH.test(hash))
      );
    if (!isValid) throw new Damage(name, "is not a valid snapshot");
    return header;
  }

  /** @param users the lines of `ACL LIST` from that moment on */
  async writeUsers(
    moment: Moment,
    users: readonly StoredName[],
  ): Promise<void> {
    await this.#allowEpoch(moment.epoch);
    await this.#write(usersName(moment), { users }, NO_BODY, users);
  }

  async readUsers(moment: Moment): Promise<readonly StoredName[]> {
    return (await this.#read<{ users: StoredName[] }>(usersName(moment))).header
      .users;
  }

  /** @param hash the SHA-256 of `bytes` */
  writeChunk(hash: string, bytes: Uint8Array): Promise<void> {
    return this.#write(chunkName(hash), {}, bytes);
  }

  async readChunk(hash: string): Promise<Uint8Array> {
    const { body } = await this.#read(chunkName(hash));
    if (sha256Hex(body) === hash) return body;
    throw new Damage(chunkName(hash), "does not match its name");
  }

  /** Yields chunks in order, and reads ahead. */
  readChunks(hashes: readonly string[]): AsyncGenerator<Uint8Array, void> {
    return readAhead(hashes, (hash) => this.readChunk(hash), () => CHUNK_BYTES);
  }
}
