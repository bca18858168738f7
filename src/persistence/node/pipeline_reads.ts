/**
 * Reads for commands that are still in a client's input. A command whose kernel has missed goes
 * back there, which costs far less than to postpone it on the general path. The keys of those
 * behind it are guessed, and read together with its own.
 */

import type { Client } from "../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import { until } from "../../framework/wait.ts";
import type { Server } from "../../server/server.ts";
import { TAKES_PRESENT } from "../lsm/lookups.ts";
import type { KeyStore } from "../mod.ts";
import { hasManyElements } from "./element_probes.ts";
import { visitFirstArguments } from "./pipeline_keys.ts";

/** Commands behind a waiting one whose keys are read together with its own. */
const PIPELINE_COMMANDS_MAX = 32;
/** The same for a step of a master's stream. */
const STREAM_COMMANDS_MAX = 1024;
/** A kernel waits at most this often: enough for the paths through a few trees. */
const KERNEL_WAITS_MAX = 16;

/** How often a client has waited for a command, which its count of commands identifies. */
interface Waits {
  command: number;
  count: number;
}

export function hasOneKey(entry: CommandEntry): boolean {
  return entry.firstKey === entry.lastKey &&
    (entry.flagBits & FLAG_BITS.movablekeys) === 0;
}

function noWaits(): Waits {
  return { command: -1, count: 0 };
}

/** Parks clients until the device has read what their next commands need. */
export class PipelineReads {
  /** How often it has parked one. */
  waits = 0;
  readonly #server: Server;
  readonly #keys: KeyStore;
  readonly #waits = new WeakMap<Client, Waits>();

  constructor(server: Server, keys: KeyStore) {
    this.#server = server;
    this.#keys = keys;
  }

  /** See `Engine`. A command with many keys or elements is left to the general path, which reads them together. */
  parksForKernel(client: Client, id: number): boolean {
    const { deferred } = this.#keys;
    if (!deferred.hasReads) return false;
    const { core, lane: { position, left }, table } = this.#server;
    const entry = table.entries[id];
    if (!hasOneKey(entry) || hasManyElements(core, entry.spec)) return false;
    const waits = this.#waitsOf(client);
    if (waits.count >= KERNEL_WAITS_MAX || !core.x.laneRewind()) return false;
    this.addFollowing(client, entry, position, left);
    return this.#park(client, waits);
  }

  /** See `Engine`. It waits once at each place. */
  parksForStream(client: Client, ptr: number, length: number): boolean {
    const waits = this.#waitsOf(client);
    if (waits.count > 0 || client.inMulti) return false;
    this.#add(client.db, ptr, length, STREAM_COMMANDS_MAX);
    if (!this.#keys.deferred.hasReads) return false;
    this.#keys.deferred.misses++;
    return this.#park(client, waits);
  }

  /** Adds the reads for the input behind a client's command. A wait must not tell of a key that it may not use. */
  addFollowing(
    client: Client,
    entry: CommandEntry,
    ptr: number,
    length: number,
  ): void {
    if (length === 0) return;
    const isUsable = this.#server.access.usableKeys(client, entry, 0);
    this.#add(client.db, ptr, length, PIPELINE_COMMANDS_MAX, isUsable);
  }

  #add(
    db: number,
    ptr: number,
    bytes: number,
    commands: number,
    isUsable?: (key: string) => boolean,
  ): void {
    const { core } = this.#server;
    visitFirstArguments(
      core.view(ptr, bytes),
      commands,
      (start, length, isSet) => {
        if (isUsable?.(core.text(ptr + start, length)) === false) return;
        this.#keys.warm(db, ptr + start, length, isSet ? TAKES_PRESENT : 0);
      },
    );
  }

  #waitsOf(client: Client): Waits {
    const waits = this.#waits.getOrInsertComputed(client, noWaits);
    const command = client.commandsProcessed + this.#server.lane.calls;
    if (waits.command !== command) waits.count = 0;
    waits.command = command;
    return waits;
  }

  #park(client: Client, waits: Waits): true {
    waits.count++;
    this.waits++;
    until("disk", this.#keys.deferred.take()).add(client);
    return true;
  }
}
