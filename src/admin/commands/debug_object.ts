/** DEBUG subcommands that look at single keys, or make many. */

import { ENCODING_INT, ENCODING_PAGED, FORM_AIKV } from "../../core/mod.ts";
import { parseMemory } from "../../config/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import { encodingName, referenceCount } from "../../commands/generic/object.ts";
import { typeOfEntry } from "../../types/derived.ts";
import { isString } from "../../types/string/tag.ts";

/** The entry of the key at an argument, past its time or not; else replies that there is none. */
function findOrReply(call: Call, index: number): number {
  const entry = call.x.find(
    call.db,
    call.argPtr(index),
    call.argLength(index),
  );
  if (entry === 0) call.reply.error(errors.NO_SUCH_KEY);
  return entry;
}

/** DEBUG OBJECT key [FAST]: FAST leaves out what takes long to find out. */
export function debugObject(call: Call): void {
  const { x } = call;
  const isFast = call.argc === 4;
  if (isFast && !call.argIs(3, "fast")) return call.reply.error(errors.SYNTAX);
  const entry = findOrReply(call, 2);
  if (entry === 0) return;
  const address = (entry >>> 0).toString(16);
  const encoding = encodingName(call, entry);
  const length = isFast ? "" : ` serializedlength:${savedBytes(call, entry)}`;
  call.reply.simple(
    `Value at:0x${address} refcount:${
      referenceCount(call, entry)
    } encoding:${encoding}${length} lru:${x.entryLru(entry)} lru_seconds_idle:${
      Math.floor(x.idleSeconds(entry))
    }${typeOfEntry(x, entry).debugFields?.(call, entry) ?? ""}`,
  );
}

/** Characters of an element that DEBUG LISTPACK shows. */
const SHOWN_MAX = 40;

/** DEBUG LISTPACK key: writes the elements of a listpack to the log. */
export function debugListpack(call: Call): void {
  const { core, x } = call;
  const entry = findOrReply(call, 2);
  if (entry === 0) return;
  if (!encodingName(call, entry).startsWith("listpack")) {
    return call.reply.error("ERR Not a listpack encoded object.");
  }
  const lp = x.valuePtr(entry);
  const { log } = call.services;
  log.commands.warning(
    `DEBUG LISTPACK: ${x.lpBytes(lp) >>> 0} bytes, ${
      x.lpCount(lp) >>> 0
    } elements`,
  );
  for (let at = x.lpFirst(lp), index = 0; at !== 0; at = x.lpNext(lp, at)) {
    x.lpView(at);
    const length = x.lpViewLength() >>> 0;
    const text = core.text(x.lpViewPtr(), Math.min(length, SHOWN_MAX));
    const offset = (at - lp) >>> 0;
    log.commands.warning(
      `${index++}: at ${offset}, ${length} bytes, ${JSON.stringify(text)}`,
    );
  }
  call.reply.simple("Listpack structure printed on stdout");
}

/** Bytes a value takes in a snapshot before compression (Redis: rdbSavedObjectLen). */
function savedBytes(call: Call, entry: number): number {
  return (typeOfEntry(call.x, entry).savedBytes ?? payloadBytes)(call, entry);
}

/** Bytes of a payload that are not the value: its type, version and checksum. */
const PAYLOAD_FRAME_BYTES = 11;

/** Bytes of the value in a payload of DUMP. */
function payloadBytes({ keyspace, x }: Call, entry: number): number {
  try {
    if (x.dumpPagedUsage(entry) === 0) {
      return keyspace.need(x.dump(entry, FORM_AIKV)) - PAYLOAD_FRAME_BYTES;
    }
    const bytes = x.dumpPagedBytes(entry);
    if (bytes === 0) throw new OutOfMemory();
    return bytes;
  } finally {
    x.dumpDone();
  }
}

/**
 * DEBUG SDSLEN key. What the value's block holds beside it, the key and the
 * header, counts to the key: both figures add up to what the entry takes.
 */
export function debugSdslen(call: Call): void {
  const { x } = call;
  const entry = findOrReply(call, 2);
  if (entry === 0) return;
  if (
    !isString(x, entry) ||
    x.entryEncoding(entry) === ENCODING_INT
  ) return call.reply.error("ERR Not an sds encoded string.");
  const isPaged = x.entryEncoding(entry) === ENCODING_PAGED;
  const value = isPaged ? 0 : x.stringView(entry) >>> 0;
  const length = x.stringLength(entry) >>> 0;
  const start = entry >>> 0;
  const block = x.usableSize(entry) >>> 0;
  const isInline = value >= start && value < start + block;
  const valueBlock = isInline || isPaged ? length : x.usableSize(value) >>> 0;
  call.reply.simple(
    `key_sds_len:${x.entryKeyLength(entry) >>> 0}, key_sds_avail:0, ` +
      `key_zmalloc: ${isInline ? block - length : block}, ` +
      `val_sds_len:${length}, val_sds_avail:${valueBlock - length}, ` +
      `val_zmalloc: ${valueBlock}`,
  );
}

/** As Redis: nodes of 4 GiB and nearly as much are not to be. */
const PACKED_THRESHOLD_MAX = (1n << 32n) - (1n << 20n);

/** DEBUG QUICKLIST-PACKED-THRESHOLD size: from which elements have nodes of their own. */
export function debugQuicklistPackedThreshold(call: Call): void {
  const size = parseMemory(call.argText(2));
  if (size === null || size > PACKED_THRESHOLD_MAX) {
    return call.reply.error(
      "ERR argument must be a memory value bigger than 1 and smaller than 4gb",
    );
  }
  call.x.listSetLarge(Number(size));
  call.reply.ok();
}

/** DEBUG HTSTATS db [FULL]: the table of keys, the index of expiries, and the second tier. */
export function debugHtstats(call: Call): void {
  const { x, keyspace } = call;
  const db = call.needInteger(2);
  if (db === undefined) return;
  if (db < 0n || db >= keyspace.databases) {
    return call.reply.error("ERR Out of range database");
  }
  const volatileKeys = x.databaseVolatileKeys(Number(db));
  const expires = volatileKeys === 0
    ? EMPTY
    : `Expiry index stats:\n number of elements: ${volatileKeys}\n`;
  const tierKeys = x.tierKeys(Number(db));
  const tier = tierKeys === 0
    ? ""
    : `[Second tier]\n number of elements: ${tierKeys}\n` +
      ` with an expiry: ${x.tierVolatileKeys(Number(db))}\n`;
  call.reply.verbatim(
    `[Dictionary HT]\n${tableStats(call, Number(db))}` +
      `[Expires HT]\n${expires}${tier}`,
  );
}

const EMPTY = "Hash table 0 stats (main hash table):\n" +
  "No stats available for empty dictionaries\n";
/** The last of the core's chain lengths stands for all longer ones. */
const CHAIN_MAX = 64;

/** In Redis's words. A bucket of ours holds twelve elements before it overflows. */
function tableStats(call: Call, db: number): string {
  const { x } = call;
  const count = x.databaseKeys(db) >>> 0;
  if (count === 0) return EMPTY;
  const buckets = x.databaseBuckets(db);
  const chains: [length: number, found: number][] = [];
  for (let length = 0; length <= CHAIN_MAX; length++) {
    const found = x.databaseChains(db, length);
    if (found > 0) chains.push([length, found]);
  }
  const used = chains.filter(([length]) => length > 0);
  const slots = used.reduce((sum, [, found]) => sum + found, 0);
  const average = (count / slots).toFixed(2);
  return "Hash table 0 stats (main hash table):\n" +
    ` table size: ${buckets}\n` +
    ` number of elements: ${count}\n` +
    ` different slots: ${slots}\n` +
    ` max chain length: ${used.at(-1)![0]}\n` +
    ` avg chain length (counted): ${average}\n` +
    ` avg chain length (computed): ${average}\n` +
    " Chain length distribution:\n" +
    chains.map(([length, found]) =>
      `   ${length}: ${found} (${(found / buckets * 100).toFixed(2)}%)\n`
    ).join("") +
    (x.databaseIsResizing(db) ? " resizing\n" : "");
}

/** Longest key DEBUG POPULATE makes: Redis formats it in a buffer of 128 bytes. */
const POPULATED_KEY_BYTES_MAX = 127;
/** Room for `value:` and any number. */
const POPULATED_TEXT_BYTES_MAX = 32;
const NOT_POSITIVE = "ERR value is out of range, must be positive";

/** DEBUG POPULATE count [prefix] [size]: not propagated. */
export function debugPopulate(call: Call): void {
  const { x, keyspace } = call;
  const count = call.needIntegerIn(2, 0, Infinity, NOT_POSITIVE);
  if (count === undefined) return;
  const prefix = call.argc > 3 ? call.argPrinted(3) : "key";
  const size = call.argc > 4
    ? call.needIntegerIn(4, 0, Infinity, NOT_POSITIVE)
    : 0;
  if (size === undefined) return;
  const room = POPULATED_KEY_BYTES_MAX +
    Math.max(size, POPULATED_TEXT_BYTES_MAX);
  const block = keyspace.need(room <= MAX_BLOCK_BYTES ? x.alloc(room) : 0);
  const dirty = x.dirtyCount();
  call.suppressEffect();
  call.services.effects.hasLocalWrites = true;
  try {
    call.core.view(block, room).fill(0);
    for (let i = 0; i < count; i++) {
      populateOne(call, block, prefix, i, size);
      x.tierWork(1);
    }
  } finally {
    x.free(block);
    x.dirtyAdd(dirty - x.dirtyCount());
  }
  call.reply.ok();
}

const MAX_BLOCK_BYTES = 0x7fff_ffff;

/** Adds one key, unless it is there. `block` holds the key, then the value, zeros behind it. */
function populateOne(
  call: Call,
  block: number,
  prefix: string,
  index: number,
  size: number,
): void {
  const { core, x, keyspace, db } = call;
  const key = `${prefix}:${index}`.slice(0, POPULATED_KEY_BYTES_MAX);
  const text = `value:${index}`;
  const value = size === 0 ? text : text.slice(0, size);
  const start = block >>> 0;
  const valueStart = start + POPULATED_KEY_BYTES_MAX;
  for (let i = 0; i < key.length; i++) {
    core.u8[start + i] = key.charCodeAt(i);
  }
  if (keyspace.lookupWrite(db, block, key.length) !== 0) return;
  for (let i = 0; i < value.length; i++) {
    core.u8[valueStart + i] = value.charCodeAt(i);
  }
  const length = size === 0 ? value.length : size;
  keyspace.need(x.stringSet(db, block, key.length, valueStart, length, 0));
}
