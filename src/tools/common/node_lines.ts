/** Parses the reply of `CLUSTER NODES`. */

import type { SlotRange } from "../../base/slot_ranges.ts";

/** A node as another one knows it. */
export interface NodeLine {
  readonly id: string;
  /** The node that was asked. */
  readonly isAsked: boolean;
  /** The ID of its master; undefined if it has none. */
  readonly master: string | undefined;
  readonly slots: readonly SlotRange[];
  /** The advertised address; empty if nobody has met the node, or another node has taken it. */
  readonly ip: string;
  /** The announced host name; empty if there is none. */
  readonly hostname: string;
  readonly port: number;
  readonly busPort: number;
  /** The cluster considers the node down, or has found another node at its address. */
  readonly isFailed: boolean;
  /** The node that was asked has a cluster bus connection to it. */
  readonly isConnected: boolean;
  /** Slots that are being moved key by key. Only the node that was asked has any. */
  readonly openSlots: readonly number[];
  /** Both kinds of slots, as the reply has them. */
  readonly slotsText: string;
  readonly isMaster: boolean;
  readonly epoch: number;
}

/** For example `10.0.0.5:6379@16379,name.example`. */
const ADDRESS = /^([^,]*):(\d+)(?:@(\d+))?(?:,([^,]*))?/;

export function parseNodeLines(text: string): readonly NodeLine[] {
  return text.split("\n").filter((line) => line !== "").map(nodeLineOf);
}

function nodeLineOf(line: string): NodeLine {
  // Slots that begin with `[` are half-way to another node.
  const [id, address = "", flagsText = "", master, , , epoch, link, ...slots] =
    line.trim().split(" ");
  const flags = flagsText.split(",");
  const [, ip = "", port = 0, busPort = 0, hostname = ""] =
    ADDRESS.exec(address) ?? [];
  return {
    id,
    ip,
    hostname,
    port: Number(port),
    busPort: Number(busPort),
    isAsked: flags.includes("myself"),
    isFailed: flags.includes("fail") || flags.includes("noaddr"),
    isConnected: link === "connected",
    master: master === "-" ? undefined : master,
    slots: slots.filter((one) => /^\d/.test(one)).map((range) => {
      const [first, last = first] = range.split("-").map(Number);
      return { first, last };
    }),
    openSlots: slots.filter((one) => one.startsWith("["))
      .map((one) => parseInt(one.slice(1))),
    slotsText: slots.join(" "),
    isMaster: flags.includes("master"),
    epoch: Number(epoch),
  };
}
