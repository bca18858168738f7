/** How much of V8's heap commands need for what they keep of their arguments. */

import { HEAP_BYTES_AN_ARGUMENT, MANY_ARGUMENTS } from "../../base/limits.ts";
import type { Client } from "../../commands/client.ts";
import {
  type CommandEntry,
  type CommandTable,
  FLAG_BITS,
  marksOf,
} from "../../commands/entries.ts";
import { OUT_OF_MEMORY } from "../../commands/errors.ts";
import type { Core } from "../../core/mod.ts";
import type { HeapRoom } from "./heap_room.ts";
import { NEVER_QUEUED } from "./never_queued.ts";

/** Bytes of the heap for each byte of an argument that is kept as text. */
const TEXT = 2;
/** The same of a script, which is compiled. */
const CODE = 20;

/** Commands that leave something of their arguments in the heap, besides those that wait. */
const KEPT: Readonly<Record<string, number>> = {
  "acl|setuser": 2 * TEXT,
  "client|setinfo": TEXT,
  "client|setname": TEXT,
  "client|tracking": TEXT,
  "config|set": TEXT,
  eval: CODE,
  eval_ro: CODE,
  "function|load": CODE,
  "function|restore": CODE,
  hello: TEXT,
  psubscribe: TEXT,
  "script|load": CODE,
  ssubscribe: TEXT,
  subscribe: TEXT,
  watch: TEXT,
};

/** Commands of whose scripts only the last hundreds are kept: short ones never fill the heap. */
const KEPT_FOR_A_WHILE = new Set(["eval", "eval_ro"]);
const SHORT_BYTES = 1024 * 1024;

/** See the top of the file. */
export class HeapDemand {
  readonly #core: Core;
  readonly #room: HeapRoom;
  /** Bytes of the heap for a byte of an argument, by command id; 0 keeps nothing. */
  readonly #kept: Uint8Array;
  readonly #neverQueued: Uint8Array;

  constructor(core: Core, table: CommandTable, room: HeapRoom) {
    this.#core = core;
    this.#room = room;
    this.#neverQueued = marksOf(table.entries, NEVER_QUEUED);
    this.#kept = Uint8Array.from(table.entries, ({ fullName, flagBits }) => {
      const waits = (flagBits & FLAG_BITS.blocking) !== 0;
      return KEPT[fullName] ?? (waits ? TEXT : 0);
    });
  }

  /** Whether a command leaves something of its arguments in the heap. */
  keepsArguments({ id }: CommandEntry): boolean {
    return this.#kept[id] !== 0;
  }

  /** Whether a command of `argc` arguments keeps none, and needs no look at the heap. */
  fitsAtOnce(client: Client, entry: CommandEntry, argc: number): boolean {
    return this.#kept[entry.id] === 0 && argc < MANY_ARGUMENTS &&
      (!this.#isQueued(client, entry) ||
        this.#room.takeKnown(HEAP_BYTES_AN_ARGUMENT));
  }

  #isQueued(client: Client, { id }: CommandEntry): boolean {
    return client.inMulti && this.#neverQueued[id] === 0;
  }

  /** An error text if there is no room for the command in the current frame, to be run or to be queued. */
  refusal(client: Client, entry: CommandEntry): string | undefined {
    const core = this.#core;
    const argc = core.x.frameCount();
    if (this.fitsAtOnce(client, entry, argc)) return undefined;
    const isQueued = this.#isQueued(client, entry);
    const bytesAByte = this.#kept[entry.id];
    let bytes = (isQueued ? 1 : argc) * HEAP_BYTES_AN_ARGUMENT;
    if (bytesAByte !== 0) {
      for (let i = 1; i < argc; i++) {
        bytes += (core.argLength(i) >>> 0) * bytesAByte;
      }
    }
    if (bytes < SHORT_BYTES && KEPT_FOR_A_WHILE.has(entry.fullName)) {
      return undefined;
    }
    return this.#room.take(bytes) ? undefined : OUT_OF_MEMORY;
  }
}
