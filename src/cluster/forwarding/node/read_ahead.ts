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
import {
  CANONICAL,
  CommandParser,
  type Grammar,
} from "../../../base/resp/commands.ts";
import type { Client } from "../../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../../framework/entries.ts";
import { isArityWrong } from "../../../server/execution/malformed.ts";
import type { ClusterMap } from "../cluster_map.ts";
import type { Scatter } from "../scatter.ts";
import type { Server } from "../../../server/server.ts";

const SPECIAL = FLAG_BITS.blocking | FLAG_BITS.movablekeys;

/** Lengths of up to six digits are below any `proto-max-bulk-len`. */
const PLAIN_COMMANDS: Grammar = { ...CANONICAL, digitsMax: 6 };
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
  readonly #parser = new CommandParser(PLAIN_COMMANDS);

  constructor(server: Server) {
    this.#server = server;
  }

  /** Adds the next commands to a scatter, and removes them from the query. */
  fill(scatter: Scatter, client: Client, map: ClusterMap): void {
    const { core, core: { x }, lane } = this.#server;
    const first = lane.position >>> 0;
    const end = first + lane.left;
    const limit = Math.min(end, first + FORWARDED_BYTES_MAX);
    const parser = this.#parser;
    const { spans } = parser;
    let start = first;
    // Pipelines repeat a command, whose name is then neither decoded nor looked up again.
    let entry: CommandEntry | undefined = undefined;
    let headBytes = 0;
    let previous = first;
    while (scatter.count < FORWARDED_COMMANDS_MAX) {
      if (!parser.parse(core.u8, start, limit) || parser.count < 2) break;
      const { count } = parser;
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
        end: parser.end,
        slot,
        isRepeatable,
      };
      scatter.add(node, command);
      previous = start;
      start = parser.end;
      client.commandsProcessed++;
      client.lastCommand = entry;
    }
    x.laneInput(x.laneState(), start, end - start);
  }

  #isAllowed(client: Client, entry: CommandEntry, count: number): boolean {
    if (client.user.runsEverything) return true;
    const { access, core: { x } } = this.#server;
    const { spans } = this.#parser;
    x.frameClear();
    for (let at = 0; at < 2 * count; at += 2) {
      if (x.frameAppend(spans[at], spans[at + 1]) === 0) {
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
}
