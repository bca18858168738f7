/**
 * How far the data of all nodes are, as clients and tools are told: each node says so
 * to the others now and then. No decision rests on it.
 */

import { FrameError } from "../bus/frame_reader.ts";
import { fromBytes } from "../../base/byte_string.ts";
import type { LocalNode } from "./local_node.ts";
import { Replication } from "../../replication/node/replication.ts";

const CHANNEL = "offset";
const INTERVAL_MS = 1000;

/** Exchanges replication offsets with the other nodes once per second. */
export class CopyOffsets {
  readonly #node: LocalNode;
  readonly #offsets = new Map<string, number>();
  /** Last told to a node. */
  readonly #told = new Map<string, number>();
  #cancelTimer: () => void;

  constructor(node: LocalNode) {
    this.#node = node;
    node.links.receive(CHANNEL, (payload, { node }) => {
      const offset = Number(fromBytes(payload));
      if (!Number.isSafeInteger(offset)) throw new FrameError("invalid offset");
      this.#offsets.set(node, offset);
    });
    this.#cancelTimer = node.server.setTimer(this.#tell, INTERVAL_MS);
  }

  /** During a full sync it is 0, as in Redis, so that clients are not sent here to read. */
  get own(): number {
    const { master, stream } = this.#node.server.get(Replication);
    return master?.state === "sync" ? 0 : stream.offset;
  }

  /** 0 for a node that has said nothing yet. */
  of(node: string): number {
    return this.#offsets.get(node) ?? 0;
  }

  /** A link to a node is new: it may have begun anew. */
  forget(node: string): void {
    this.#told.delete(node);
  }

  readonly #tell = (): void => {
    const offset = this.own;
    const { links, server, view } = this.#node;
    this.#cancelTimer = server.setTimer(this.#tell, INTERVAL_MS);
    for (const node of view.nodes.keys()) {
      if (node === view.me || this.#told.get(node) === offset) continue;
      const isSent = links.send(node, CHANNEL, String(offset));
      if (isSent) this.#told.set(node, offset);
    }
  };

  close(): void {
    this.#cancelTimer();
  }
}
