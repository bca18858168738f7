/** Computes the digests of probes, without counting an access or bringing keys into memory. */

import { type JsonPiece, parseStored, pieceAt } from "../../../json/mod.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import type { Services } from "../../../framework/services.ts";
import type { CountProbe, Digest, KeyProbe, Probe } from "../messages.ts";

/** The core's digest that is used (asm/base/sha1.ts). */
const DIGEST = 0;
const NAMES_PER_SCAN = 32;
const encoder = new TextEncoder();

/** What is left of a value behind a probe. */
interface Rest {
  /** The probe of the next piece. */
  readonly next?: KeyProbe;
  /** The last position in a value whose positions can grow forever. */
  readonly last?: bigint;
  /** Only the elements were counted. They must be probed by name. */
  readonly needsNames?: boolean;
}

/** The result of a probe. */
export interface Reading extends Rest {
  readonly digest: Digest;
}

/** Some names, as byte strings, and the cursor of the following ones, which is 0 at the end. */
export interface Names {
  readonly names: readonly string[];
  readonly next: number;
}

/** Reads one node's data. The server must be settled. */
export class Digests {
  readonly #services: Services;

  constructor(services: Services) {
    this.#services = services;
  }

  /** Runs a read that sees expired data too; undefined if it finds no memory or cannot read the disk. */
  attempt<Result>(read: () => Result): Result | undefined {
    const { core, core: { x }, engine } = this.#services;
    const wasHeld = x.isReplaying();
    let result: Result | undefined;
    x.holdExpiry(1);
    try {
      engine.scanning(() => result = core.tryRead(read));
    } catch (error) {
      if (!(error instanceof OutOfMemory)) throw error;
    } finally {
      x.pieceReset();
      x.elementNamesFree();
      x.peekClose();
      x.holdExpiry(wasHeld);
    }
    return result;
  }

  read(probe: Probe): Reading {
    const { x } = this.#services.core;
    return this.attempt(() => {
      x.digestClear(DIGEST);
      const rest = "key" in probe
        ? this.#addKey(probe)
        : this.#addCounts(probe);
      const high = x.digestWord(DIGEST, 0) >>> 12;
      const digest = high * 2 ** 32 + (x.digestWord(DIGEST, 1) >>> 0);
      return rest && { ...rest, digest };
    }) ?? { digest: null };
  }

  /** Some names of a value's elements, with the guarantees of SCAN. To be called within `attempt`. */
  elementNames(probe: KeyProbe, cursor: number): Names {
    const { core, core: { x } } = this.#services;
    const names: string[] = [];
    const entry = this.#open(probe);
    if (entry === 0 || !x.hasNamedElements(entry)) return { names, next: 0 };
    const next = x.elementNamesScan(entry, cursor, NAMES_PER_SCAN);
    if (x.emittedWasLost()) throw new OutOfMemory();
    const view = new DataView(core.u8.buffer);
    const start = x.elementNamesData() >>> 0;
    for (let at = start; at < start + x.elementNamesLength();) {
      const length = view.getUint32(at, true);
      names.push(core.text(at + 4, length));
      at += 4 + length;
    }
    return { names, next };
  }

  #put(text: string): number {
    const { core, keyspace } = this.#services;
    return keyspace.need(core.putText(text));
  }

  #add(text: string): void {
    this.#services.core.x.digestMix(DIGEST, this.#put(text), text.length);
  }

  #open({ db, key }: KeyProbe): number {
    const { core, keyspace } = this.#services;
    if (db >= keyspace.databases) return 0;
    return core.x.peekOpen(db, this.#put(key), key.length);
  }

  /** Undefined if the numbers are estimates, as after the LSM store has lost blocks. */
  #addCounts({ slot: first, last }: CountProbe): Rest | undefined {
    const { core: { x }, engine, keyspace } = this.#services;
    let text = "";
    for (let db = 0; db < keyspace.databases; db++) {
      if (engine.evictsToDisk && x.coldIsEstimated(db)) return undefined;
      if (keyspace.size(db) === 0) continue;
      for (let slot = first; slot <= last; slot++) {
        const count = x.slotKeys(db, slot);
        if (count > 0) text += `${db} ${slot} ${count},`;
      }
    }
    this.#add(text);
    return {};
  }

  #addKey(probe: KeyProbe): Rest {
    const { core: { x }, json } = this.#services;
    const entry = this.#open(probe);
    if (entry === 0) return {};
    const whenMs = x.expiryOf(entry);
    const rest = probe.names !== undefined
      ? this.#addElements(probe, probe.names, entry)
      : x.peekIsDocumentText() || json.holds(entry)
      ? this.#addDocument(probe, entry)
      : this.#addPiece(probe, entry);
    this.#add(`${whenMs} ${rest.next !== undefined}`);
    return rest;
  }

  #addPiece(probe: KeyProbe, entry: number): Rest {
    const { core: { x }, keyspace } = this.#services;
    const [start = 0, sequence = 0] = probe.at ?? [];
    x.pieceBegin(BigInt(start), BigInt(sequence));
    keyspace.need(x.valueDigest(DIGEST, entry));
    if (x.hasNamedElements(entry) && x.pieceIsFull()) {
      // Each node has stopped after other elements.
      x.digestClear(DIGEST);
      this.#add(`${x.entryType(entry)} ${x.elementCount(entry)}`);
      return { needsNames: true };
    }
    if (!x.pieceHasMore()) return {};
    const at = [x.pieceNext(), x.pieceNextSequence()]
      .map((word) => String(BigInt.asUintN(64, word)));
    return { next: { ...probe, at }, last: BigInt.asUintN(64, x.pieceLast()) };
  }

  #addElements(probe: KeyProbe, names: readonly string[], entry: number): Rest {
    const { x } = this.#services.core;
    if (!x.hasNamedElements(entry)) return {};
    x.pieceBegin(0n, 0n);
    for (const [index, name] of names.entries()) {
      if (x.pieceIsFull()) {
        return { next: { ...probe, names: names.slice(index) } };
      }
      this.#add(name);
      x.elementDigest(DIGEST, entry, this.#put(name), name.length);
    }
    return {};
  }

  #addDocument(probe: KeyProbe, entry: number): Rest {
    const { core, keyspace } = this.#services;
    const start = probe.at?.map(Number) ?? [];
    const { text, next } = this.#pieceOf(entry, start);
    const bytes = encoder.encode(text);
    core.x.digestMix(DIGEST, keyspace.need(core.putBytes(bytes)), bytes.length);
    return { next: next && { ...probe, at: next.map(String) } };
  }

  #pieceOf(entry: number, start: readonly number[]): JsonPiece {
    const { core, core: { x }, json } = this.#services;
    if (x.peekIsDocumentText()) {
      const text = core.view(x.stringView(entry), x.stringViewLength());
      return pieceAt(parseStored(text), start);
    }
    return json.read(entry, true, (root) => pieceAt(root, start));
  }
}
