/** The network of a simulated shard: messages by themselves, and streams in order. */

import type { ShardMessage } from "../../src/cluster/election/messages.ts";
import type { SeededRandom } from "../_support/random.ts";
import type { ShardNode } from "./_shard_node.ts";
import type { EventQueue } from "./_shard_queue.ts";
import type { Connection, Piece, StreamRequest } from "./_shard_streams.ts";

export class ShardNetwork {
  /** Directions in which nothing arrives: "a>b". */
  readonly cuts = new Set<string>();
  /** Chance that a message or request takes long. */
  lateChance = 0;
  readonly #queue: EventQueue;
  readonly #random: SeededRandom;
  readonly #delayMsMax: number;

  /** @param delayMsMax a message takes so long at most, if nothing delays it */
  constructor(queue: EventQueue, random: SeededRandom, delayMsMax: number) {
    this.#queue = queue;
    this.#random = random;
    this.#delayMsMax = delayMsMax;
  }

  /** @param lateChance chance that it takes long */
  delayMs(lateChance = this.lateChance): number {
    return this.#random.chance(lateChance)
      ? this.#random.integer(50, 2500)
      : this.#random.integer(1, this.#delayMsMax);
  }

  #isCut(from: ShardNode, to: ShardNode): boolean {
    return this.cuts.has(`${from.name}>${to.name}`);
  }

  /** Cuts the way between two nodes in both directions. */
  separate(one: ShardNode, other: ShardNode): void {
    this.cuts.add(`${one.name}>${other.name}`);
    this.cuts.add(`${other.name}>${one.name}`);
  }

  send(from: ShardNode, to: ShardNode, message: ShardMessage): void {
    this.#queue.after(this.delayMs(), () => {
      if (this.#isCut(from, to)) return;
      to.tell({ kind: "message", from: from.name, message });
    });
  }

  /**
   * A replica connects to its leader. Pieces arrive in order, and none after one that
   * was lost. Returns how to close the connection.
   */
  connect(
    replica: ShardNode,
    leader: ShardNode,
    request: StreamRequest,
    onPiece: (piece: Piece) => void,
    onEnd: () => void,
  ): () => void {
    const process = replica.process!;
    let isOpen = true;
    let latestMs = 0;
    const close = () => {
      const noticeMs = this.#random.pick([1, 50, 1500]);
      if (isOpen && process.isAlive) replica.run(onEnd, noticeMs);
      isOpen = false;
    };
    const send = (piece: Piece) => {
      latestMs = Math.max(latestMs, this.#queue.nowMs + this.delayMs());
      replica.run(() => {
        if (this.#isCut(leader, replica)) close();
        if (isOpen && process.isAlive) onPiece(piece);
      }, latestMs - this.#queue.nowMs);
    };
    const connection: Connection = {
      get isOpen() {
        return isOpen && process.isAlive;
      },
      send,
      close,
    };
    this.#queue.after(this.delayMs(), () => {
      const isCut = this.#isCut(replica, leader) ||
        this.#isCut(leader, replica);
      if (isCut || leader.process === undefined) return close();
      const { streams } = leader.process;
      leader.run(() => streams.accept(connection, request));
    });
    return () => {
      isOpen = false;
    };
  }
}
