/** How much of V8's heap commands need for what they keep of their arguments. */

import { HEAP_BYTES_AN_ARGUMENT, MANY_ARGUMENTS } from "../../base/limits.ts";
import type { Client } from "../../framework/client.ts";
import {
  type CommandEntry,
  type CommandTable,
  FLAG_BITS,
} from "../../framework/entries.ts";
import { OUT_OF_MEMORY } from "../../framework/errors.ts";
import type { Core } from "../../core/mod.ts";
import type { HeapRoom } from "./heap_room.ts";

/** Bytes of the heap for each byte of an argument that is kept. */
const BYTES_PER_BYTE = { names: 2, settings: 4, code: 20 };

/** Only the last hundreds of EVAL's scripts are kept, so shorter ones never fill the heap. */
const SHORT_BYTES = 1024 * 1024;

export class HeapDemand {
  readonly #core: Core;
  readonly #room: HeapRoom;
  /** Bytes of the heap for a byte of an argument, by command id; 0 keeps nothing. */
  readonly #kept: Uint8Array;

  constructor(core: Core, table: CommandTable, room: HeapRoom) {
    this.#core = core;
    this.#room = room;
    this.#kept = Uint8Array.from(table.entries, ({ traits, flagBits }) => {
      if (traits.keeps !== undefined) return BYTES_PER_BYTE[traits.keeps.what];
      return (flagBits & FLAG_BITS.blocking) !== 0 ? BYTES_PER_BYTE.names : 0;
    });
  }

  /** Whether a command leaves something of its arguments in the heap. */
  keepsArguments({ id }: CommandEntry): boolean {
    return this.#kept[id] !== 0;
  }

  /** Whether a command of `argc` arguments keeps none, and needs no look at the heap. */
  fitsAtOnce(client: Client, entry: CommandEntry, argc: number): boolean {
    return this.#kept[entry.id] === 0 && argc < MANY_ARGUMENTS &&
      (!client.queues(entry) ||
        this.#room.takeKnown(HEAP_BYTES_AN_ARGUMENT));
  }

  /** An error text if there is no room for the command in the current frame, to be run or to be queued. */
  refusal(client: Client, entry: CommandEntry): string | undefined {
    const core = this.#core;
    const argc = core.x.frameCount();
    if (this.fitsAtOnce(client, entry, argc)) return undefined;

    const bytesAByte = this.#kept[entry.id];
    let bytes = (client.queues(entry) ? 1 : argc) * HEAP_BYTES_AN_ARGUMENT;
    if (bytesAByte !== 0) {
      for (let i = 1; i < argc; i++) {
        bytes += (core.argLength(i) >>> 0) * bytesAByte;
      }
    }
    if (bytes < SHORT_BYTES && entry.traits.script === "text") {
      return undefined;
    }
    return this.#room.take(bytes) ? undefined : OUT_OF_MEMORY;
  }
}
