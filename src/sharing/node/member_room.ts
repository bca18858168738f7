/**
 * Counts the backlogs of members as transient memory. While that is short and they have half of
 * it, long output stays in the core, where equal replies share one block. A member that keeps
 * others waiting without reading is dropped, as a stalled client is.
 */

import { LONG_BUFFER_BYTES } from "../../core/mod.ts";
import { StallWatch } from "../../server/clients/stalled_clients.ts";
import type { Server } from "../../server/server.ts";
import type { Backlog, BacklogRoom } from "../backlog.ts";

type RoomHost = Pick<
  Server,
  "afterWaitingEvents" | "bufferRoom" | "clock" | "log" | "stats" | "transient"
>;

export class MemberRoom implements BacklogRoom {
  /** Undefined after the server's end. */
  #server: RoomHost | undefined;
  readonly #stalls = new StallWatch<Backlog>();
  #heldBytes = 0;
  #freed: PromiseWithResolvers<void> | undefined = undefined;

  constructor(server: RoomHost) {
    this.#server = server;
  }

  hold(bytes: number): void {
    this.#heldBytes += bytes;
    this.#server?.transient.hold(bytes);
  }

  release(bytes: number): void {
    this.#heldBytes -= bytes;
    this.#server?.transient.release(bytes);
    this.#wake();
  }

  get #isFull(): boolean {
    const room = this.#server?.bufferRoom;
    return room?.isShort === true && this.#heldBytes > room.bytesMax / 2;
  }

  whenRoom(bytes: number): Promise<void> | undefined {
    if (bytes < LONG_BUFFER_BYTES) return undefined;
    if (this.#isFull) return (this.#freed ??= Promise.withResolvers()).promise;
    // The copy may reach its outbox after this turn, in which others ask too.
    this.hold(bytes);
    this.#server?.afterWaitingEvents(() => this.release(bytes));
  }

  #wake(): void {
    if (this.#freed === undefined || this.#isFull) return;
    this.#freed.resolve();
    this.#freed = undefined;
  }

  /**
   * To be called periodically.
   * @param drop ends a member's session and frees its backlog; false if it must stay
   */
  dropStalled(backlogs: Backlog[], drop: (backlog: Backlog) => boolean): void {
    if (this.#server === undefined) return;
    const { bufferRoom, clock, log, stats } = this.#server;
    this.#wake();
    const stalled = this.#stalls.look(backlogs, clock.monotonicMs());
    for (const one of backlogs) one.isStalled = stalled.includes(one);
    for (const backlog of stalled) {
      if (this.#freed === undefined && !bufferRoom.isContended) return;
      if (!drop(backlog)) continue;
      stats.evictedClients++;
      log.clients.notice(
        "Dropping a program that shares the database (it has stalled while memory is short)",
      );
    }
  }

  /** Whoever keeps a closed database is to keep no data. */
  end(): void {
    this.#server = undefined;
  }
}
