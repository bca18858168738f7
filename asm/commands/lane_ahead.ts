/**
 * Looking ahead in a pipeline. What a command costs in a large key space is
 * mostly waiting for memory: first for the bucket its key belongs to, then for
 * the entry and its value. So the next commands are parsed together, and their keys looked for
 * together, each step for all of them: a processor waits for many places at once
 * as long as for one. When a command runs, all of it is near.
 *
 * Valkey 8 does it with prefetching. WASM has no instruction for that, but a load
 * whose result decides nothing is as good.
 *
 * Where all of them are for one large collection, it is its members that are
 * looked for. The keys of a command that has many (MGET) are looked for together
 * as well, and so are those of clients whose single commands have arrived together.
 *
 * Only short arguments are parsed here; the parser takes what is left. Nothing
 * else depends on what is found, and nothing is changed.
 *
 *   parsed command, 96 bytes
 *   +0 u32 arguments   +4 u32 address behind it   +8 u64 hash of argument 1
 *   +16 pairs as in a frame                       +88 u64 hash looked for
 */
import { bytesEqual, keepLoads } from "../base/bytes";
import { siphash } from "../base/siphash";
import { databaseDict } from "../keyspace/database";
import { keysFind } from "../keyspace/database_keys";
import { bucketOf, bucketPeek, dictCount } from "../structures/dict/dict";
import { lpBytes } from "../structures/listpack";
import { ENCODING_LISTPACK, entryBody, entryBodyBytes, entryEncoding, valuePtr } from "../keyspace/entry";
import { hasSlots, keyHash } from "../keyspace/key_hash";
import { slotBucket } from "../keyspace/slot_keys";
import { argLength, argPtr, frameArgc, frameBase, frameSetCount } from "../resp/frame";
import { laneDb, laneDbSet, laneHashSet } from "./lane_common";
import { entryOperations } from "../types/table";
import { tierLookAhead } from "../tier/ahead";
import { tierKeys } from "../tier/keys";
import { tierOn } from "../tier/state";

/** So many commands are looked at together: about what a processor waits for at once. */
const COMMANDS_MAX: u32 = 16;
const ARGS_MAX: u32 = 9;
const COMMAND_BYTES: u32 = 96;
/** A smaller key space, or collection, is in the processor's caches. */
const KEYS_MIN: u32 = INVARIANTS ? 1 : 1 << 13;
/** "$0\r\n\r\n", the shortest argument. */
const BULK_BYTES_MIN: u32 = 6;

/** Longer keys take longer to hash than to be waited for. */
const KEY_BYTES_MAX: u32 = 128;

const hashes: u32 = <u32>memory.data(128, 8);
const hashesEnd: u32 = hashes + 128;
const commands: u32 = <u32>memory.data(1536, 8);
const commandsLimit: u32 = commands + COMMANDS_MAX * COMMAND_BYTES;

/** The parsed command to be taken next, where it begins, and the end of all. */
let next: u32 = 0;
let nextStart: u32 = 0;
let commandsEnd: u32 = 0;
/** Address before which there is no use in looking ahead again. */
let lookedUntil: u32 = 0;

/** Whether a database is too large for the processor's caches. With compression, most keys are in the second tier. */
// @ts-ignore: decorator
@inline
function hasManyKeys(db: u32): bool {
  return dictCount(databaseDict(db)) >= KEYS_MIN || tierOn && tierKeys(db) >= <f64>KEYS_MIN;
}

/** Forgets what was parsed: there is other input. */
// @ts-ignore: decorator
@inline
export function aheadReset(): void {
  nextStart = 0;
  lookedUntil = 0;
}

/** Whether the command at `input` has been parsed: `aheadTake` puts it into the frame. */
// @ts-ignore: decorator
@inline
export function aheadHas(input: u32): bool {
  return input == nextStart;
}

/** The number of arguments; the command ends at `aheadEnd`. */
// @ts-ignore: decorator
@inline
export function aheadTake(): i32 {
  const argc = load<u32>(next);
  for (let i: u32 = 0; i < argc; i++) {
    store<u64>(frameBase + (i << 3), load<u64>(next + 16 + (i << 3)));
  }
  frameSetCount(argc);
  if (argc != 1) laneHashSet(load<u64>(next, 8));
  aheadEnd = load<u32>(next, 4);
  next += COMMAND_BYTES;
  nextStart = next == commandsEnd ? 0 : aheadEnd;
  return <i32>argc;
}

/** See `aheadTake`. */
export let aheadEnd: u32 = 0;

/** Address and length (upper half) of the bulk at `at`; 0 if its header is not short. */
// @ts-ignore: decorator
@inline
function bulkAt(at: u32): u64 {
  const header = load<u32>(at);
  const first = (header >> 8 & 255) - 48;
  if ((header & 255) != 0x24 || first > 9) return 0;
  if (header >> 16 == 0x0a0d) return <u64>first << 32 | <u64>(at + 4);
  const second = (header >> 16 & 255) - 48;
  if (first == 0 || second > 9 || header >> 24 != 0x0d) return 0;
  return <u64>(first * 10 + second) << 32 | <u64>(at + 5);
}

/** Parses the command at `at` into a slot; false if it is not complete or not short. */
// @ts-ignore: decorator
@inline
function parseInto(slot: u32, at: u32, end: u32): bool {
  const start = load<u32>(at);
  const argc = (start >> 8 & 255) - 48;
  if ((start & 0xffff00ff) != 0x0a0d002a || argc - 1 >= ARGS_MAX) return false;
  at += 4;
  for (let i: u32 = 0; i < argc; i++) {
    if (at + BULK_BYTES_MIN > end) return false;
    const bulk = bulkAt(at);
    if (bulk == 0) return false;
    store<u64>(slot + 16 + (i << 3), bulk);
    at = <u32>bulk + <u32>(bulk >> 32) + 2;
  }
  if (at > end) return false;
  store<u32>(slot, argc);
  store<u32>(slot, at, 4);
  return true;
}

/** Parses what follows at `input`, of which `left` bytes are there, and looks for its keys. */
// @ts-ignore: decorator
@inline
export function lookAhead(input: u32, left: u32): void {
  if (input >= lookedUntil) lookNow(input, input + left);
}

/** The dict of a large collection's members; 0 where there is none. */
function membersOf(entry: u32): u32 {
  if (entry == 0) return 0;
  const memberDict = entryOperations(entry).memberDict;
  const dict = memberDict ? memberDict(entryEncoding(entry), valuePtr(entry)) : 0;
  return dict == 0 || dictCount(dict) < KEYS_MIN ? 0 : dict;
}

/** Hash of the member that a parsed command is about: the last argument but for a hash's value. */
// @ts-ignore: decorator
@inline
function memberHash(slot: u32, isMemberFirst: bool): u64 {
  const argc = load<u32>(slot);
  const member = slot + 16 + ((isMemberFirst || argc < 4 ? 2 : 3) << 3);
  return argc < 3 ? 0 : siphash(load<u32>(member), load<u32>(member, 4));
}

function lookNow(input: u32, end: u32): void {
  lookedUntil = end;
  next = commands;
  commandsEnd = commands;
  const members = parseAhead(input, end);
  if (commandsEnd == commands) return;
  nextStart = input;
  lookFor(members, commands + 88, commandsEnd + 88, COMMAND_BYTES);
}

/** Of a hash, the tag that is compared in a bucket. */
const TAG: u64 = 0xff << 56;

/**
 * Reads what a look-up will of the hashes at `first`, `first + step`… before
 * `behind`: of members of a dict, or of keys if that is 0. The hashes are lost.
 */
function lookFor(members: u32, first: u32, behind: u32, step: u32): void {
  const dict = members != 0 ? members : databaseDict(laneDb);
  if (tierOn && members == 0) tierLookAhead(dict, first, behind, step);
  let sum: u32 = 0;
  if (members == 0 && hasSlots) {
    for (let at = first; at != behind; at += step) {
      const hash = load<u64>(at);
      sum += readAhead(at, hash, slotBucket(dict, hash));
    }
  } else {
    for (let at = first; at != behind; at += step) {
      const hash = load<u64>(at);
      sum += readAhead(at, hash, bucketOf(dict, hash));
    }
  }
  for (let at = first; at != behind; at += step) {
    const found = load<u64>(at);
    const element = bucketPeek(<u32>found, found, NO_ENTRY);
    store<u32>(at, element);
    sum += load<u32>(element);
  }
  keepLoads(members == 0 ? sum + readValues(first, behind, step) : sum);
}

/** Stands for a key that is absent, and for a value that is no listpack. All its bytes are 0. */
const NO_ENTRY: u32 = <u32>memory.data(16, 8);

/** Reads the last byte of each entry, and both ends of its listpack if it has one. */
// @ts-ignore: decorator
@inline
function readValues(first: u32, behind: u32, step: u32): u32 {
  let sum: u32 = 0;
  let packedEnd = first;
  for (let at = first; at != behind; at += step) {
    const entry = load<u32>(at);
    const body = entryBody(entry);
    sum += load<u8>(body + entryBodyBytes(entry) - 1);
    // The listpacks are gathered at the start, without a branch.
    const isPacked = entryEncoding(entry) == ENCODING_LISTPACK;
    const packed = load<u32>(select<u32>(body, NO_ENTRY, isPacked));
    store<u32>(packedEnd, packed);
    packedEnd += select<u32>(step, 0, packed != 0);
  }
  for (let at = first; at != packedEnd; at += step) {
    const packed = load<u32>(at);
    sum += load<u8>(packed + lpBytes(packed) - 1);
  }
  return sum;
}

/** Reads a bucket, and puts it with the tag where the hash was. */
// @ts-ignore: decorator
@inline
function readAhead(at: u32, hash: u64, bucket: u32): u32 {
  store<u64>(at, hash & TAG | <u64>bucket);
  return load<u32>(bucket);
}

/** Looks for the keys at arguments `first`, `first + step`… of the command in the frame. */
export function lookForKeys(first: u32, step: u32): void {
  if (frameArgc <= first + step) return;
  if (!hasManyKeys(laneDb)) return;
  let index = first;
  while (index < frameArgc) {
    let at = hashes;
    for (; index < frameArgc && at != hashesEnd; index += step) {
      const length = argLength(index);
      const isShort = length <= KEY_BYTES_MAX;
      store<u64>(at, isShort ? keyHash(argPtr(index), length) : 0);
      at += 8;
    }
    lookFor(0, hashes, at, 8);
  }
}

/** `lookForKeys` for a handler, whose command may be in any database. */
export function lookForKeysIn(db: u32, first: u32, step: u32): void {
  const before = laneDb;
  laneDbSet(db);
  lookForKeys(first, step);
  laneDbSet(before);
}

/** The most keys that `laneNoteKey` takes before `laneLookForNoted`. */
export const NOTED_KEYS_MAX: u32 = 32;
/** The hashes of the keys, all of one database, and a slot to parse into. */
const noted: u32 = <u32>memory.data(NOTED_KEYS_MAX * 8, 8);
const notedCommand: u32 = <u32>memory.data(96, 8);
let notedCount: u32 = 0;
let notedDb: u32 = 0;

/** Notes the key of a query that is one short command; false if a prefetch is of no use. */
export function laneNoteKey(db: u32, query: u32, length: u32): bool {
  if (!hasManyKeys(db) || length < 4 + BULK_BYTES_MIN) return false;
  if (notedCount == NOTED_KEYS_MAX || notedCount != 0 && db != notedDb) return false;
  const end = query + length;
  if (!parseInto(notedCommand, query, end)) return false;
  if (load<u32>(notedCommand) < 2 || load<u32>(notedCommand, 4) != end) return false;
  notedDb = db;
  store<u64>(noted + (notedCount++ << 3), keyHash(load<u32>(notedCommand, 24), load<u32>(notedCommand, 28)));
  return true;
}

/** Looks for the noted keys, between turns, and forgets them. */
export function laneLookForNoted(): void {
  const count = notedCount;
  notedCount = 0;
  if (count < 2 || !hasManyKeys(notedDb)) return;
  const db = laneDb;
  laneDbSet(notedDb);
  lookFor(0, noted, noted + (count << 3), 8);
  laneDbSet(db);
}

/**
 * Parses commands that follow the one in the frame; none if it is not worth it.
 * Returns the dict of members to look in, 0 if keys are to be looked for.
 */
function parseAhead(at: u32, end: u32): u32 {
  const keys = databaseDict(laneDb);
  const isLarge = hasManyKeys(laneDb);
  let last = argPtr(1);
  let lastLength = argLength(1);
  let hash: u64 = 0;
  let members: u32 = 0;
  let isMemberFirst = false;
  let isOneKey = false;
  let slot = commands;
  while (
    slot != commandsLimit && at + 4 + BULK_BYTES_MIN <= end &&
    parseInto(slot, at, end)
  ) {
    if (load<u32>(slot) > 1) {
      const key = load<u32>(slot, 24);
      const length = load<u32>(slot, 28);
      const isSame = length == lastLength && bytesEqual(key, last, length);
      if (!isSame && members != 0) break;
      if (!isSame && !isLarge) return 0;
      if (!isSame || hash == 0) hash = keyHash(key, length);
      last = key;
      lastLength = length;
      if (isSame && slot == commands) {
        const entry = keysFind(keys, key, length, hash);
        members = membersOf(entry);
        isMemberFirst = members != 0 && entryOperations(entry).isMemberFirst;
        isOneKey = true;
      }
      // Three commands for one key that is no large collection: all is near.
      const isThird = isSame && isOneKey && slot == commands + COMMAND_BYTES;
      if (isThird && members == 0) return 0;
    }
    store<u64>(slot, hash, 8);
    store<u64>(slot, members != 0 ? memberHash(slot, isMemberFirst) : hash, 88);
    at = load<u32>(slot, 4);
    slot += COMMAND_BYTES;
  }
  commandsEnd = slot;
  // A command that was not parsed is the parser's; what follows it is looked at then.
  lookedUntil = slot == commandsLimit ? at : at + 1;
  return members;
}
