/**
 * The files of one checkpoint, for a backup over the network. Its tables stay on disk
 * until the transfer is closed. Nothing here waits: a caller that is told `undefined`
 * asks again, and the next piece is read in the background meanwhile.
 */

import { toBytes } from "../../base/byte_string.ts";
import type { PositionedFile } from "../../base/interfaces.ts";
import { sha256Hex } from "../../base/sha256.ts";
import type { HeldStore } from "./backup.ts";
import type { CheckpointWaiter, KeyStore } from "./key_store.ts";
import type { Mark } from "./mark.ts";
import { CURRENT, manifestName, tableName } from "./names.ts";

const PIECE_BYTES = 1024 * 1024;

/** A copy of the checkpoint's ledger, if that is not empty, for readers that open no store. */
export const LEDGER_FILE = "ledger";

/** A file of a store. */
export interface StoreFile {
  readonly name: string;
  readonly sizeBytes: number;
  /** Equal for two tables only if they are the same file. Empty for other files. */
  readonly identity: string;
}

/** A piece of a table that is being read, or has been. */
interface Piece {
  readonly name: string;
  readonly offset: number;
  result: Uint8Array | Error | undefined;
}

/** Waits for the next checkpoint, and then holds its files. Methods throw `Error`. */
export class TableTransfer {
  readonly #keys: KeyStore;
  readonly #waiter: CheckpointWaiter;
  #held: HeldStore | undefined = undefined;
  #seed = "";
  /** The manifest, `CURRENT` and the ledger, which are made for the copy. */
  readonly #generated = new Map<string, Uint8Array>();
  readonly #tableBytes = new Map<string, number>();
  #piece: Piece | undefined = undefined;
  #hasFailed = false;
  #isClosed = false;

  /** @param onFixed called at the point in time that the checkpoint is of; returns its ledger */
  constructor(keys: KeyStore, onFixed: () => Uint8Array) {
    this.#keys = keys;
    this.#waiter = {
      begun: () => {
        const ledger = onFixed();
        if (ledger.length > 0) this.#generated.set(LEDGER_FILE, ledger);
      },
      stored: (mark) => this.#hold(mark),
      failed: () => this.#hasFailed = true,
    };
    keys.awaitNext(this.#waiter);
  }

  #hold({ seed }: Mark): void {
    if (this.#isClosed) return;
    const held = this.#held = this.#keys.store.hold();
    this.#seed = seed;
    const name = manifestName(held.state.nextNumber);
    this.#generated.set(name, held.manifest);
    this.#generated.set(CURRENT, toBytes(`${name}\n`));
    for (const { number, fileBytes } of held.state.levels.flat()) {
      this.#tableBytes.set(tableName(number), fileBytes);
    }
  }

  /** The files that make up the store; undefined until the checkpoint is complete. */
  files(): StoreFile[] | undefined {
    if (this.#hasFailed) throw new Error("the checkpoint failed");
    const held = this.#held;
    if (held === undefined) return undefined;
    const tables = [...this.#tableBytes].map(([name, sizeBytes]) => {
      // A copy of a store has the same seed, and reuses the numbers that follow.
      const { inode, modifiedMs } = held.stat(name) ?? {};
      const facts = [this.#seed, name, sizeBytes, inode, modifiedMs];
      return { name, sizeBytes, identity: sha256Hex(toBytes(facts.join())) };
    });
    const others = [...this.#generated].map(([name, { length }]) => (
      { name, sizeBytes: length, identity: "" }
    ));
    return [...tables, ...others];
  }

  /** The bytes of a file from an offset on; undefined while they are being read. */
  read(name: string, offset: number): Uint8Array | undefined {
    const generated = this.#generated.get(name);
    if (generated !== undefined) {
      return generated.subarray(offset, offset + PIECE_BYTES);
    }
    const sizeBytes = this.#tableBytes.get(name);
    if (sizeBytes === undefined) {
      throw new Error("no such file in the checkpoint");
    }
    if (offset >= sizeBytes) return new Uint8Array(0);
    const piece = this.#piece;
    // One read at a time bounds the memory.
    if (piece !== undefined && piece.result === undefined) return undefined;
    const isWanted = piece?.name === name && piece.offset === offset;
    const result = isWanted ? piece.result : undefined;
    this.#piece = undefined;
    if (result instanceof Error) throw result;
    const next = offset + (result?.length ?? 0);
    if (next < sizeBytes) this.#readAhead(name, next, sizeBytes - next);
    return result;
  }

  async #readAhead(name: string, offset: number, rest: number): Promise<void> {
    const piece: Piece = this.#piece = { name, offset, result: undefined };
    let file: PositionedFile | undefined;
    try {
      file = this.#held!.open(name);
      const bytes = new Uint8Array(Math.min(rest, PIECE_BYTES));
      const count = await file.readAtInBackground(bytes, offset);
      piece.result = count === bytes.length
        ? bytes
        : new Error(`${name} is truncated`);
    } catch (error) {
      piece.result = error as Error;
    } finally {
      file?.close();
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#keys.withdraw(this.#waiter);
    this.#held?.release();
    this.#held = undefined;
  }
}
