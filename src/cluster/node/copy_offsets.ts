/**
 * How far the data of all nodes are, as clients and tools are told: each node says so
 * to the others now and then. No decision rests on it.
 */

import type { Links } from "../bus/links.ts";
import { FrameError } from "../bus/frame_reader.ts";
import { fromBytes } from "../../base/byte_string.ts";

const CHANNEL = "offset";
const INTERVAL_MS = 1000;

/** Parts of a node that its offset is told of by. */
export interface CopyOffsetsParts {
  readonly links: Pick<Links, "send" | "receive">;
  /** Offset of this node's data. */
  own(): number;
  /** The other nodes. */
  others(): Iterable<string>;
}

/** See the top of the file. */
export class CopyOffsets {
  readonly #parts: CopyOffsetsParts;
  readonly #offsets = new Map<string, number>();
  /** Last told to a node. */
  readonly #told = new Map<string, number>();
  readonly #timer: ReturnType<typeof setInterval>;

  constructor(parts: CopyOffsetsParts) {
    this.#parts = parts;
    parts.links.receive(CHANNEL, (payload, { node }) => {
      const offset = Number(fromBytes(payload));
      if (!Number.isSafeInteger(offset)) throw new FrameError("invalid offset");
      this.#offsets.set(node, offset);
    });
    this.#timer = setInterval(() => this.#tell(), INTERVAL_MS);
  }

  /** 0 for a node that has said nothing yet. */
  of(node: string): number {
    return this.#offsets.get(node) ?? 0;
  }

  /** A link to a node is new: it may have begun anew. */
  forget(node: string): void {
    this.#told.delete(node);
  }

  #tell(): void {
    const offset = this.#parts.own();
    for (const node of this.#parts.others()) {
      if (this.#told.get(node) === offset) continue;
      const isSent = this.#parts.links.send(node, CHANNEL, String(offset));
      if (isSent) this.#told.set(node, offset);
    }
  }

  close(): void {
    clearInterval(this.#timer);
  }
}
