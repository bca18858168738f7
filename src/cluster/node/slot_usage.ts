/**
 * Work that the keys of each slot have made for this node, counted while
 * `cluster-slot-stats-enabled` is on. Operators find slots by it that should move.
 */

import { fromBytes } from "../../base/byte_string.ts";
import { SLOT_COUNT } from "../../base/slot_ranges.ts";
import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import { SlotStatistic } from "../slot_statistics.ts";
import {
  headerBytes,
  requestBytes,
} from "../../server/execution/request_bytes.ts";
import type { Server } from "../../server/server.ts";
import type { Routing } from "./routing.ts";
import type { CommandMeter } from "../../server/execution/accounting.ts";
import { optionsOf } from "../options.ts";

type SlotUsageHost = Pick<Server, "config" | "core" | "pubsub">;

/** Bytes of `*1 $5 multi`, which nobody counted when it came. */
const MULTI_BYTES = 15;
/** Bytes of `*3 $8 smessage`, and the line ends of the channel and the message. */
const SMESSAGE_BYTES = 22;

/** Metrics that are counted for each command; memory is measured on request. */
const COUNTED = SlotStatistic.cpu | SlotStatistic.net;

/** Work that a slot's keys have made since somebody began to count. */
export interface SlotMetrics {
  readonly microseconds: number;
  readonly bytesIn: number;
  readonly bytesOut: number;
}

/** Counts CPU time and network bytes per slot. */
export class SlotUsage implements CommandMeter {
  readonly #server: SlotUsageHost;
  readonly #routing: Routing;
  readonly #microseconds = new Float64Array(SLOT_COUNT);
  readonly #bytesIn = new Float64Array(SLOT_COUNT);
  readonly #bytesOut = new Float64Array(SLOT_COUNT);
  /** There are metrics. */
  #isUsed = false;

  constructor(server: SlotUsageHost, routing: Routing) {
    this.#server = server;
    this.#routing = routing;
  }

  get isOn(): boolean {
    return (optionsOf(this.#server).clusterSlotStatsEnabled & COUNTED) !== 0;
  }

  of(slot: number): SlotMetrics {
    return {
      microseconds: Math.floor(this.#microseconds[slot]),
      bytesIn: this.#bytesIn[slot],
      bytesOut: this.#bytesOut[slot],
    };
  }

  /** Counts the command in the current frame, which a client waits for no more. */
  note(
    client: Client,
    entry: CommandEntry,
    microseconds: number,
    replyStart: number,
  ): void {
    const slot = this.#routing.slotOf(client, entry);
    if (slot < 0) return;
    this.#microseconds[slot] += microseconds;
    this.#countBytes(slot, replyStart);
    if (entry.traits.runsQueue) this.#bytesIn[slot] += MULTI_BYTES;
  }

  /** Counts what a command takes to be queued by a transaction. */
  noteQueued(client: Client, entry: CommandEntry, replyStart: number): void {
    const slot = this.#routing.slotOf(client, entry);
    if (slot < 0) return;
    this.#countBytes(slot, replyStart);
  }

  /** Counts a message of SPUBLISH for each subscriber at this node. */
  noteMessage(channel: Uint8Array, { length }: Uint8Array): void {
    if (!this.isOn) return;
    const { core, pubsub } = this.#server;
    const name = fromBytes(channel);
    const bytes = SMESSAGE_BYTES + headerBytes(name.length) + name.length +
      headerBytes(length) + length;
    this.#isUsed = true;
    this.#bytesOut[core.slotOf(name)] += bytes *
      pubsub.subscriberCount("shardChannels", name);
  }

  /** Counts the command in the current frame, and its reply. */
  #countBytes(slot: number, replyStart: number): void {
    const { core } = this.#server;
    this.#isUsed = true;
    this.#bytesIn[slot] += requestBytes(core);
    const end = core.x.outputWritten() >>> 0;
    this.#bytesOut[slot] += Math.max(0, end - replyStart);
  }

  /** Begins anew with slots that are not served, or with all. */
  forget(isServed: (slot: number) => boolean): void {
    if (!this.#isUsed) return;
    for (let slot = 0; slot < SLOT_COUNT; slot++) {
      if (isServed(slot)) continue;
      this.#microseconds[slot] = 0;
      this.#bytesIn[slot] = 0;
      this.#bytesOut[slot] = 0;
    }
  }
}
