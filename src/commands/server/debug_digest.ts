/**
 * DEBUG DIGEST and DIGEST-VALUE: fingerprints of the data, equal to those of a
 * `redis-server` with the same data.
 *
 * A digest is 20 bytes, zero at first. Adding something whose order does not
 * matter xors its SHA-1 in; where order matters, the digest then becomes its
 * own SHA-1. (Redis: xorDigest, mixDigest and xorObjectDigest in debug.c.)
 */

import { type Core, ENCODING_TABLE } from "../../core/mod.ts";
import type { JsonDocuments } from "../../types/json/documents/mod.ts";
import {
  OutOfMemory,
  TYPE_ARRAY,
  TYPE_HASH,
  TYPE_JSON,
  TYPE_LIST,
  TYPE_SET,
  TYPE_STREAM,
  TYPE_STRING,
  TYPE_VECTOR_SET,
  TYPE_ZSET,
} from "../../keyspace/mod.ts";
import type { Call } from "../call.ts";

const ENTRIES_AT_ONCE = 256;
const SCORE_TEXT_BYTES = 32;
const EXPIRES = new TextEncoder().encode("!!expire!!");
const FIELD_EXPIRES = new TextEncoder().encode("!!hexpire!!");

/** The digests of the core (asm/base/sha1.ts) that are made at the same time. */
const ALL = 0;
const KEY = 1;
const ELEMENT = 2;
const WORDS = 5;

function xorBytes(core: Core, digest: number, bytes: Uint8Array): void {
  const ptr = core.putBytes(bytes);
  if (ptr === 0) throw new OutOfMemory();
  core.x.digestXor(digest, ptr, bytes.length);
}

function hexOf({ x }: Core, digest: number): string {
  const words = Array.from(
    { length: WORDS },
    (_, index) => x.digestWord(digest, index) >>> 0,
  );
  return words.map((word) => word.toString(16).padStart(8, "0")).join("");
}

/** Adds the IDs, fields and values of a stream in order; not its groups. */
function addStream({ x }: Core, entry: number): void {
  x.streamDigestStart(x.valuePtr(entry));
  while (x.streamDigestNext() !== 0) {
    x.digestMix(KEY, x.streamDigestPtr(), x.streamDigestLength());
  }
}

/** Adds an entry's type, value and whether it expires; not its key. */
function addValue({ core, services: { json } }: Call, entry: number): void {
  const { x } = core;
  const type = x.entryType(entry);
  // Redis has one number for the types of all modules.
  x.digestMixNumber(KEY, type === TYPE_VECTOR_SET ? TYPE_JSON : type);
  if (type === TYPE_STRING) {
    const ptr = x.stringView(entry);
    x.digestMix(KEY, ptr, x.stringViewLength());
  } else if (type === TYPE_HASH) addHash(core, entry);
  else if (type === TYPE_LIST) addList(core, entry);
  else if (type === TYPE_SET) addSet(core, entry);
  else if (type === TYPE_STREAM) addStream(core, entry);
  else if (type === TYPE_ZSET) addScored(core, entry);
  else if (type === TYPE_ARRAY) x.arrayDigest(KEY, entry);
  else if (type === TYPE_VECTOR_SET) x.vectorSetDigest(KEY, entry);
  else if (type === TYPE_JSON) addDocument(core, json, entry);
  else throw new Error(`no digest for type ${type}`);
  if (x.expiryOf(entry) >= 0n) xorBytes(core, KEY, EXPIRES);
}

/** Keys of objects have no order. RedisJSON adds nothing but the type. */
function addDocument(core: Core, json: JsonDocuments, entry: number): void {
  const text = json.digestText(entry);
  const ptr = core.putBytes(text);
  if (ptr === 0) throw new OutOfMemory();
  core.x.digestMix(KEY, ptr, text.length);
}

/** Members have no order. */
function addSet(core: Core, entry: number): void {
  const { x } = core;
  if (x.entryEncoding(entry) === ENCODING_TABLE) {
    return addTimedSet(core, entry);
  }
  x.setEachBegin(entry);
  while (x.setEachNext()) {
    x.digestXor(KEY, x.setMemberPtr(), x.setMemberLength());
  }
}

/** Members past their time count as long as they are there, and those that expire twice. */
function addTimedSet(core: Core, entry: number): void {
  const { x } = core;
  x.hashEachBegin(entry);
  while (x.hashEachNext()) {
    x.hashEachName();
    x.digestXor(KEY, x.hashNamePtr(), x.hashNameLength());
    if (x.hashEachWhen() === 0n) continue;
    x.digestClear(ELEMENT);
    x.digestMix(ELEMENT, x.hashNamePtr(), x.hashNameLength());
    xorBytes(core, ELEMENT, FIELD_EXPIRES);
    x.digestXorDigest(KEY, ELEMENT);
  }
}

function addList({ x }: Core, entry: number): void {
  let found: number;
  x.listWalk(entry);
  while ((found = x.listWalkNext()) > 0) {
    x.digestMix(KEY, x.listWalkPtr(), x.listWalkLength());
  }
  if (found < 0) throw new OutOfMemory();
}

/** Fields have no order. */
function addHash(core: Core, entry: number): void {
  const { x } = core;
  x.hashEachBegin(entry);
  while (x.hashEachNext()) {
    x.digestClear(ELEMENT);
    x.hashEachName();
    x.digestMix(ELEMENT, x.hashNamePtr(), x.hashNameLength());
    x.hashEachValue();
    x.digestMix(ELEMENT, x.hashValuePtr(), x.hashValueLength());
    if (x.hashEachWhen() !== 0n) xorBytes(core, ELEMENT, FIELD_EXPIRES);
    x.digestXorDigest(KEY, ELEMENT);
  }
}

/** Adds the members of a sorted set with their scores. */
function addScored(core: Core, entry: number): void {
  const { x } = core;
  x.walkFrom(x.entryEncoding(entry), x.valuePtr(entry), 0, 0);
  while (x.walkNext()) {
    x.digestClear(ELEMENT);
    x.digestMix(ELEMENT, x.walkMemberPtr(), x.walkMemberLength());
    const text = core.scratch(SCORE_TEXT_BYTES);
    const length = x.writeF64Shortest(text, x.walkElementScore());
    x.digestMix(ELEMENT, text, length);
    x.digestXorDigest(KEY, ELEMENT);
  }
}

/** Adds a key with its value to the digest of all. */
function addEntry(call: Call, entry: number): void {
  const { x } = call;
  x.digestClear(KEY);
  x.digestMix(KEY, x.entryKey(entry), x.entryKeyLength(entry));
  addValue(call, entry);
  x.digestXorDigest(ALL, KEY);
}

/** Adds the keys that are in the LSM store only; they come into memory one by one. */
function addCold(call: Call, db: number): void {
  const { core, x, services: { lsm } } = call;
  lsm?.stored.eachCold(db, undefined, (name) => {
    const entry = x.find(db, core.putBytes(name), name.length);
    addEntry(call, entry);
    x.coldDrop(db, entry);
  });
}

/** DEBUG DIGEST: of all databases. */
export function debugDigest(call: Call): void {
  const { core, x, keyspace } = call;
  x.digestClear(ALL);
  for (let db = 0; db < keyspace.databases; db++) {
    if (keyspace.size(db) === 0) continue;
    x.digestMixNumber(ALL, db);
    let cursor = 0;
    do {
      cursor = x.scanRun(db, cursor, ENTRIES_AT_ONCE, 0);
      if (x.emittedWasLost()) throw new OutOfMemory();
      for (let i = 0; i < x.emittedTotal(); i++) addEntry(call, x.emittedAt(i));
    } while (cursor !== 0);
    addCold(call, db);
  }
  call.reply.simple(hexOf(core, ALL));
}

/** DEBUG DIGEST-VALUE key…: zeros for a key that is not there. */
export function debugDigestValue(call: Call): void {
  const { core, x } = call;
  call.reply.array(call.argc - 2);
  for (let i = 2; i < call.argc; i++) {
    x.digestClear(KEY);
    // A key past its time counts as long as it is there.
    const entry = x.find(call.db, call.argPtr(i), call.argLength(i));
    if (entry !== 0) addValue(call, entry);
    call.reply.simple(hexOf(core, KEY));
  }
}
