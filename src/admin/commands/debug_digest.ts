/**
 * DEBUG DIGEST and DIGEST-VALUE: fingerprints of the data, equal to those of a
 * `redis-server` with the same data.
 *
 * A digest is 20 bytes, zero at first. Adding something whose order does not
 * matter xors its SHA-1 in; where order matters, the digest then becomes its
 * own SHA-1. (Redis: xorDigest, mixDigest and xorObjectDigest in debug.c.)
 */

import type { Core } from "../../core/mod.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import type { Call } from "../../framework/call.ts";
import { typeOfEntry } from "../../types/derived.ts";

const ENTRIES_AT_ONCE = 256;
const EXPIRES = new TextEncoder().encode("!!expire!!");

/** The digests of the core (asm/base/sha1.ts) that are made at the same time. */
const ALL = 0;
const KEY = 1;
const WORDS = 5;

function hexOf({ x }: Core, digest: number): string {
  const words = Array.from(
    { length: WORDS },
    (_, index) => x.digestWord(digest, index) >>> 0,
  );
  return words.map((word) => word.toString(16).padStart(8, "0")).join("");
}

/** Adds an entry's type, value and whether it expires; not its key. */
function addValue(call: Call, entry: number): void {
  const { core, keyspace, x } = call;
  const put = (bytes: Uint8Array): number =>
    keyspace.need(core.putBytes(bytes));
  if (x.valueDigest(KEY, entry) === 0) throw new OutOfMemory();
  const bytes = typeOfEntry(x, entry).digestBytes?.(call, entry);
  if (bytes !== undefined) x.digestMix(KEY, put(bytes), bytes.length);
  if (x.expiryOf(entry) < 0n) return;
  x.digestXor(KEY, put(EXPIRES), EXPIRES.length);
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
  const { core, x, services: { engine } } = call;
  engine.stored.eachCold(db, undefined, (name) => {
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
      for (let i = 0; i < x.emittedTotal(); i++) {
        addEntry(call, keyspace.need(x.tierOpen(db, x.emittedAt(i))));
        x.tierClose();
      }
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
