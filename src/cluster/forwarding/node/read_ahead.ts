/**
 * Takes the commands that follow a forwarded one straight from the client's query, as long as
 * each has one key and could not be refused here. They need no dispatch on this node. Anything
 * else, also anything malformed or incomplete, is left to the parser.
 */

import { lowerCase } from "../../../base/byte_string.ts";
import {
  FORWARDED_BYTES_MAX,
  FORWARDED_COMMANDS_MAX,
} from "../../../base/limits.ts";
import type { Client } from "../../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../../framework/entries.ts";
import { isArityWrong } from "../../../server/execution/malformed.ts";
import type { ClusterMap } from "../cluster_map.ts";
import type { Scatter } from "../scatter.ts";
import type { Server } from "../../../server/server.ts";

const SPECIAL = FLAG_BITS.blocking | FLAG_BITS.movablekeys;
const ARRAY = 0x2a;
const BULK = 0x24;
const ZERO = 0x30;
const RETURN = 13;
const NEW_LINE = 10;
/** Lengths of up to six digits are below any `proto-max-bulk-len`. */
const DIGITS_MAX = 6;
const NAME_BYTES_MAX = 32;
const NAMES_MAX = 1000;

/** Whether a command with so many arguments has one key, its first argument, and never waits. */
export function hasOneKey(entry: CommandEntry, count: number): boolean {
  const { firstKey, lastKey, keyStep, flagBits, traits } = entry;
  const last = lastKey < 0 ? count + lastKey : lastKey;
  return firstKey === 1 && last >= 1 && last < 1 + keyStep &&
    (flagBits & SPECIAL) === 0 && traits.watch === undefined &&
    traits.forwarding?.kind !== "here";
}

function isPlain(entry: CommandEntry, count: number): boolean {
  return hasOneKey(entry, count) && !isArityWrong(entry, count);
}

function isSame(
  bytes: Uint8Array,
  one: number,
  other: number,
  length: number,
): boolean {
  for (let i = 0; i < length; i++) {
    if (bytes[one + i] !== bytes[other + i]) return false;
  }
  return true;
}

/** Moves pipelined commands from the query buffer into a scatter. */
export class ReadAhead {
  readonly #server: Server;
  /** Commands by their names as clients have spelled them. */
  readonly #entries = new Map<string, CommandEntry | undefined>();
  /** The position behind the header that was read last. */
  #at = 0;
  /** The start and the length of each argument of the command that was read last. */
  readonly #spans: number[] = [];

  constructor(server: Server) {
    this.#server = server;
  }

  /** Adds the next commands to a scatter, and removes them from the query. */
  fill(scatter: Scatter, client: Client, map: ClusterMap): void {
    const { core, core: { x }, lane } = this.#server;
    const first = lane.position >>> 0;
    const end = first + lane.left;
    const limit = Math.min(end, first + FORWARDED_BYTES_MAX);
    const spans = this.#spans;
    let start = first;
    // Pipelines repeat a command, whose name is then neither decoded nor looked up again.
    let entry: CommandEntry | undefined = undefined;
    let headBytes = 0;
    let previous = first;
    while (scatter.count < FORWARDED_COMMANDS_MAX) {
      const count = this.#read(core.u8, start, limit);
      if (count < 2) break;
      if (entry === undefined || !isSame(core.u8, previous, start, headBytes)) {
        entry = this.#entryOf(spans[0], spans[1]);
        if (entry === undefined || !isPlain(entry, count)) break;
        headBytes = spans[0] + spans[1] - start;
      }
      if (!this.#isAllowed(client, entry, count)) break;
      const slot = x.keySlot(spans[2], spans[3]);
      const node = map.leaderOf(slot);
      if (node === undefined) break;
      const isRepeatable = (entry.flagBits & FLAG_BITS.readonly) !== 0;
      const command = {
        bytes: undefined,
        start,
        end: this.#at,
        slot,
        isRepeatable,
      };
      scatter.add(node, command);
      previous = start;
      start = this.#at;
      client.commandsProcessed++;
      client.lastCommand = entry;
    }
    x.laneInput(x.laneState(), start, end - start);
  }

  #isAllowed(client: Client, entry: CommandEntry, count: number): boolean {
    if (client.user.runsEverything) return true;
    const { access, core: { x } } = this.#server;
    x.frameClear();
    for (let at = 0; at < 2 * count; at += 2) {
      if (x.frameAppend(this.#spans[at], this.#spans[at + 1]) === 0) {
        return false;
      }
    }
    return access.findDenial(client.user, entry, 0, client.db) === undefined;
  }

  #entryOf(start: number, length: number): CommandEntry | undefined {
    if (length > NAME_BYTES_MAX) return undefined;
    const name = this.#server.core.text(start, length);
    const known = this.#entries.get(name);
    if (known !== undefined) return known;
    const entry = this.#server.table.names.get(lowerCase(name));
    if (this.#entries.size >= NAMES_MAX) this.#entries.clear();
    this.#entries.set(name, entry);
    return entry;
  }

  /** The number of arguments of the complete command at `start`; negative if there is none. */
  #read(bytes: Uint8Array, start: number, end: number): number {
    const count = this.#header(bytes, start, end, ARRAY);
    for (let index = 0; index < count; index++) {
      const length = this.#header(bytes, this.#at, end, BULK);
      const next = this.#at + length + 2;
      if (length < 0 || next > end) return -1;
      if (bytes[next - 2] !== RETURN || bytes[next - 1] !== NEW_LINE) return -1;
      this.#spans[2 * index] = this.#at;
      this.#spans[2 * index + 1] = length;
      this.#at = next;
    }
    return count;
  }

  /** The number in a line that begins with `kind`; negative unless it is written canonically. */
  #header(bytes: Uint8Array, start: number, end: number, kind: number): number {
    if (start + 4 > end || bytes[start] !== kind) return -1;
    let at = start + 1;
    let value = 0;
    for (; at <= start + DIGITS_MAX && at < end; at++) {
      const digit = bytes[at] - ZERO;
      if (digit < 0 || digit > 9) break;
      value = value * 10 + digit;
    }
    const isCanonical = at > start + 1 &&
      (bytes[start + 1] !== ZERO || at === start + 2);
    const isEnded = at + 2 <= end && bytes[at] === RETURN &&
      bytes[at + 1] === NEW_LINE;
    this.#at = at + 2;
    return isCanonical && isEnded ? value : -1;
  }
}
