/**
 * Linux's asynchronous reads (`io_submit`), which take a round's reads to the device in one
 * call (docs/internals/decisions/0064-reads-that-do-not-block.md). They need a file that was
 * opened with `O_DIRECT`. The kernel reads and writes only this module's own memory.
 */

import type { DirectReader } from "../../base/interfaces.ts";
import { O_CLOEXEC, O_NONBLOCK, pointerTo, sizeOf } from "./_socket_calls.ts";

const [IO_SETUP, IO_SUBMIT, IO_GETEVENTS] = Deno.build.arch === "x86_64"
  ? [206, 209, 208]
  : [0, 2, 4];
const IOCB_FLAG_RESFD = 1;
const EINVAL = 22;

/** Reads that the device has at one time. Each has a slot of the buffer. */
const SLOTS = 128;
const SLOT_BYTES = 24 * 1024;
/** The sizes of a sector that are tried, in this order. */
const [SMALL_SECTOR_BYTES, SECTOR_BYTES] = [512, 4096];
const READ_BYTES_MAX = SLOT_BYTES - 2 * SECTOR_BYTES;
/** So many reads are submitted before the round ends, so that the device works meanwhile. */
const BATCH_READS = 24;
/** `struct iocb` and `struct io_event` in 32-bit words, little-endian. */
const [CONTROL_WORDS, EVENT_WORDS] = [16, 8];

export const DIRECT_READ_SYMBOLS = {
  eventfd: { parameters: ["u32", "i32"], result: "i32" },
  ioSetup: {
    name: "syscall",
    parameters: ["i32", "u32", "buffer"],
    result: "i32",
  },
  ioSubmit: {
    name: "syscall",
    parameters: ["i32", "u64", "usize", "pointer"],
    result: "i32",
  },
  ioGetEvents: {
    name: "syscall",
    parameters: ["i32", "u64", "usize", "usize", "pointer", "pointer"],
    result: "i32",
  },
} as const;

type Symbols = Deno.DynamicLibrary<typeof DIRECT_READ_SYMBOLS>["symbols"];

/** The loop that submits reads and hears of their ends. */
export interface ReadLoop {
  /** Calls back at the end of the round. */
  defer(callback: () => void): void;
  /** Calls back whenever the descriptor has been signaled; false if it cannot. */
  listen(descriptor: number, onSignal: () => void): boolean;
}

/** A file that was opened with `O_DIRECT`. It must stay open until its reads have ended. */
export interface DirectFile {
  readonly descriptor: number;
  /** Set when the file system has refused a read. */
  isRefused: boolean;
}

interface Read {
  readonly file: DirectFile;
  readonly offset: number;
  readonly length: number;
  readonly reader: DirectReader;
  /** The size of a sector with which it was submitted. */
  sectorBytes: number;
}

function fail({ reader }: Read): void {
  reader.onRead(reader, undefined, 0);
}

function addressOf(view: ArrayBufferView): number {
  return Number(Deno.UnsafePointer.value(pointerTo(view)));
}

function storeU64(words: Uint32Array, index: number, value: number): void {
  words[index] = value;
  words[index + 1] = value / 2 ** 32;
}

/** One thread's direct reads. It takes nothing from the kernel before the first. */
export class DirectReads {
  /** Without one, reads are declined. */
  loop: ReadLoop | undefined = undefined;
  readonly #libc: Symbols;
  readonly #buffer = new Uint8Array(SLOTS * SLOT_BYTES + SECTOR_BYTES);
  readonly #controls = new Uint32Array(SLOTS * CONTROL_WORDS);
  /** The addresses of the control blocks to submit. */
  readonly #batch = new Uint32Array(SLOTS * 2);
  readonly #events = new Int32Array(SLOTS * EVENT_WORDS);
  readonly #noTime = new Uint32Array(4);
  readonly #bufferAt = addressOf(this.#buffer);
  readonly #controlsAt = addressOf(this.#controls);
  readonly #batchAt = pointerTo(this.#batch);
  readonly #eventsAt = pointerTo(this.#events);
  readonly #noTimeAt = pointerTo(this.#noTime);
  /** The index in the buffer of the first slot, which is aligned. */
  readonly #firstSlot = -this.#bufferAt & SECTOR_BYTES - 1;
  readonly #slots: (Read | undefined)[] = Array.from({ length: SLOTS });
  /** By slot and count of small sectors. */
  readonly #views = Array.from({ length: SLOTS }, (): Uint8Array[] => []);
  /** A stack, so that a light load touches little of the buffer. */
  readonly #freeSlots = Array.from({ length: SLOTS }, (_, i) => SLOTS - 1 - i);
  /** The slots of `#batch`. */
  readonly #batched: number[] = [];
  /** Reads without a slot, from the index `#waitingFrom` on. */
  #waiting: Read[] = [];
  #waitingFrom = 0;
  /** Reads that the kernel has not taken. Their readers hear of it when the round ends. */
  readonly #failed: Read[] = [];
  #isDeferred = false;
  #sectorBytes = SMALL_SECTOR_BYTES;
  /** The kernel's context; 0 if there can be none. */
  #context: bigint | undefined = undefined;
  #signal = -1;

  /** Needs the FFI permission, for its pointers. */
  constructor(libc: Symbols) {
    this.#libc = libc;
  }

  /** Whether a read of so many bytes can be started. */
  accepts(length: number): boolean {
    if (!this.loop || !(length >= 1 && length <= READ_BYTES_MAX)) return false;
    return (this.#context ??= this.#setUp(this.loop)) !== 0n;
  }

  #setUp(loop: ReadLoop): bigint {
    const context = new BigUint64Array(1);
    if (this.#libc.ioSetup(IO_SETUP, SLOTS, context) !== 0) return 0n;
    this.#signal = this.#libc.eventfd(0, O_CLOEXEC | O_NONBLOCK);
    const isHeard = this.#signal >= 0 && loop.listen(this.#signal, this.#reap);
    return isHeard ? context[0] : 0n;
  }

  /** Starts a read of an accepted length. The reader is called from the loop, never from here. */
  start(
    file: DirectFile,
    offset: number,
    length: number,
    reader: DirectReader,
  ): void {
    if (!this.accepts(length) || !Number.isSafeInteger(offset) || offset < 0) {
      throw new RangeError("a direct read is out of bounds");
    }
    this.#add({ file, offset, length, reader, sectorBytes: 0 });
    if (this.#batched.length >= BATCH_READS) this.#submit();
  }

  #add(read: Read): void {
    const isQueued = this.#waiting.length > 0 || this.#freeSlots.length === 0;
    if (isQueued) this.#waiting.push(read);
    else this.#prepare(read);
    if (this.#isDeferred) return;
    this.#isDeferred = true;
    this.loop!.defer(this.#endRound);
  }

  #prepare(read: Read): void {
    const slot = this.#freeSlots.pop()!;
    const sector = read.sectorBytes = this.#sectorBytes;
    const skipped = read.offset % sector;
    const controls = this.#controls;
    const at = slot * CONTROL_WORDS;
    const address = this.#bufferAt + this.#firstSlot + slot * SLOT_BYTES;
    controls[at] = slot;
    controls[at + 5] = read.file.descriptor;
    storeU64(controls, at + 6, address);
    controls[at + 8] = skipped + read.length + sector - 1 & -sector;
    storeU64(controls, at + 10, read.offset - skipped);
    controls[at + 14] = IOCB_FLAG_RESFD;
    controls[at + 15] = this.#signal;
    this.#slots[slot] = read;
    this.#batched.push(slot);
  }

  #release(slot: number): Read {
    const read = this.#slots[slot]!;
    this.#slots[slot] = undefined;
    this.#freeSlots.push(slot);
    return read;
  }

  #submit(): void {
    const batched = this.#batched;
    for (let done = 0; done < batched.length;) {
      for (let i = done; i < batched.length; i++) {
        const address = this.#controlsAt + batched[i] * CONTROL_WORDS * 4;
        storeU64(this.#batch, 2 * (i - done), address);
      }
      const count = this.#libc.ioSubmit(
        IO_SUBMIT,
        this.#context!,
        sizeOf(batched.length - done),
        this.#batchAt,
      );
      if (count > 0) done += count;
      else this.#failed.push(this.#release(batched[done++]));
    }
    batched.length = 0;
  }

  readonly #endRound = (): void => {
    this.#isDeferred = false;
    do {
      while (this.#freeSlots.length > 0 && this.#waiting.length > 0) {
        this.#prepare(this.#waiting[this.#waitingFrom++]);
        if (2 * this.#waitingFrom < this.#waiting.length) continue;
        this.#waiting = this.#waiting.slice(this.#waitingFrom);
        this.#waitingFrom = 0;
      }
      this.#submit();
    } while (this.#freeSlots.length > 0 && this.#waiting.length > 0);
    while (this.#failed.length > 0) fail(this.#failed.pop()!);
  };

  readonly #reap = (): void => {
    const events = this.#events;
    const count = this.#libc.ioGetEvents(
      IO_GETEVENTS,
      this.#context!,
      0n,
      sizeOf(SLOTS),
      this.#eventsAt,
      this.#noTimeAt,
    );
    for (let at = 0; at < count * EVENT_WORDS; at += EVENT_WORDS) {
      this.#end(events[at], events[at + 4]);
    }
    if (this.#waiting.length > 0) this.#endRound();
  };

  /** @param result the bytes that were read, or a negative error number */
  #end(slot: number, result: number): void {
    const read = this.#release(slot);
    const { file, offset, length, reader, sectorBytes } = read;
    if (result === -EINVAL && sectorBytes !== SECTOR_BYTES) {
      this.#sectorBytes = SECTOR_BYTES;
      return this.#add(read);
    }
    if (result === -EINVAL) file.isRefused = true;
    const skipped = offset % sectorBytes;
    if (result < skipped + length) return fail(read);
    reader.onRead(reader, this.#viewOf(slot, skipped + length), skipped);
  }

  /** At least so many bytes of a slot. A new view would cost as much as the copy. */
  #viewOf(slot: number, bytes: number): Uint8Array {
    const sectors = Math.ceil(bytes / SMALL_SECTOR_BYTES);
    const start = this.#firstSlot + slot * SLOT_BYTES;
    return this.#views[slot][sectors] ??= this.#buffer.subarray(
      start,
      start + sectors * SMALL_SECTOR_BYTES,
    );
  }
}
