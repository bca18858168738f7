/**
 * Files of the origin private file system, behind synchronous calls. Only opening one is
 * asynchronous, so a few spare ones are kept open, as in SQLite's "opfs-sahpool".
 */

import { sleep, within } from "../../base/sleep.ts";

/** The part of `FileSystemSyncAccessHandle` that is used. Its methods throw `DOMException`. */
export interface Slot {
  read(bytes: Uint8Array, options: { at: number }): number;
  write(bytes: Uint8Array, options: { at: number }): number;
  getSize(): number;
  truncate(bytes: number): void;
  flush(): void;
  close(): void;
}

/** Opens the slot of a name, and makes it if it is missing. */
export interface OpenSlot {
  (name: string): Promise<Slot>;
  /** Whether the browser has deleted the slots. Those that are open may still take writes. */
  readonly isDeleted?: () => Promise<boolean>;
}

/** The worker of a tab that was closed lets go of its files a little after its lock. */
const BUSY_TRIES = 250;
const BUSY_MS = 20;
/** The standard's name, and WebKit's. */
const BUSY_ERRORS = ["NoModificationAllowedError", "InvalidStateError"];

/** No event tells that the browser has closed the slots. */
export const REVOCATION_LOOK_MS = 1000;

/** The slots in the folder `aikv/NAME`. Only a dedicated worker can open them. */
export async function storedSlots(name: string): Promise<OpenSlot> {
  /** It stays open for as long as the database. */
  let first: Slot | undefined;
  const ask = <Result extends object>(
    request: Promise<Result>,
  ): Promise<Result> => unlessRevoked(request, () => first);
  let folder = await ask(navigator.storage.getDirectory());
  for (const part of ["aikv", name]) {
    folder = await ask(folder.getDirectoryHandle(part, { create: true }));
  }
  const open = async (slot: string): Promise<Slot> => {
    const file = await ask(folder.getFileHandle(slot, { create: true }));
    const opened = await ask(openWhenFree(file));
    first ??= opened;
    return opened;
  };
  const isDeleted = (): Promise<boolean> =>
    ask(folder.getFileHandle("a"))
      .then(() => false, ({ name }: Error) => name === "NotFoundError");
  return Object.assign(open, { isDeleted });
}

/**
 * To clear a site's data, Firefox closes all slots and waits for the worker's end. A request
 * that is under way then rejects without a reason, or never ends, which only an open slot shows.
 */
async function unlessRevoked<Result extends object>(
  request: Promise<Result>,
  witness: () => Slot | undefined,
): Promise<Result> {
  try {
    for (;;) {
      const result = await within(request, REVOCATION_LOOK_MS, undefined);
      if (result !== undefined) return result;
      witness()?.getSize();
    }
  } catch (error) {
    throw error ?? new Error("the browser has closed the files");
  }
}

async function openWhenFree(handle: unknown): Promise<Slot> {
  const file = handle as { createSyncAccessHandle(): Promise<Slot> };
  for (let tries = 1;; tries++) {
    try {
      return await file.createSyncAccessHandle();
    } catch (error) {
      const isBusy = BUSY_ERRORS.includes((error as Error)?.name);
      if (!isBusy || tries === BUSY_TRIES) throw error;
      await sleep(BUSY_MS);
    }
  }
}

/** A slot of a database that has no directory. */
export class MemorySlot implements Slot {
  #bytes = new Uint8Array(0);
  #size = 0;

  read(bytes: Uint8Array, { at }: { at: number }): number {
    const end = Math.min(this.#size, at + bytes.length);
    bytes.set(this.#bytes.subarray(at, end));
    return Math.max(0, end - at);
  }

  write(bytes: Uint8Array, { at }: { at: number }): number {
    const end = at + bytes.length;
    if (end > this.#bytes.length) this.#resize(2 * end);
    this.#bytes.set(bytes, at);
    this.#size = Math.max(this.#size, end);
    return bytes.length;
  }

  #resize(capacity: number): void {
    const bytes = new Uint8Array(capacity);
    bytes.set(this.#bytes.subarray(0, Math.min(this.#size, capacity)));
    this.#bytes = bytes;
  }

  getSize(): number {
    return this.#size;
  }

  truncate(bytes: number): void {
    this.#resize(bytes);
    this.#size = bytes;
  }

  flush(): void {}

  close(): void {}
}
