/**
 * The keys that a client watches at other nodes. Each node watches them for a proxy client, whose
 * session the client keeps until an EXEC there has told whether they have changed.
 */

import type { Session } from "./session.ts";
import type { SessionSource } from "./sessions.ts";

/** The sessions of one client's WATCH and EXEC. */
export class Watches implements SessionSource {
  /** Some keys could not be watched, so they count as changed. */
  isLost = false;
  #sessions: readonly Session[] = [];

  constructor(readonly pool: SessionSource) {}

  /** The nodes that watch keys, or have forgotten to. */
  get nodes(): string[] {
    return this.#sessions.map(({ node }) => node);
  }

  #at(node: string | undefined): Session | undefined {
    return this.#sessions.find((session) => session.node === node);
  }

  /** Whether a node still watches. */
  has(node: string | undefined): boolean {
    return this.#at(node)?.isOver === false;
  }

  take(node: string): Session | undefined {
    if (this.has(node)) return this.#at(node);
    this.isLost ||= this.#at(node) !== undefined;
    this.release(node);
    return this.pool.take(node);
  }

  give(session: Session): void {
    session.user = undefined;
    if (!this.#at(session.node)) this.#sessions = [...this.#sessions, session];
  }

  /** An EXEC has ended a node's watch. */
  release(node: string): void {
    const session = this.#at(node);
    if (session === undefined) return;
    this.#sessions = this.#sessions.filter((one) => one !== session);
    this.pool.give(session);
  }

  /** No keys are watched any more. */
  close(): void {
    for (const session of this.#sessions) session.end();
    this.#sessions = [];
    this.isLost = false;
  }
}
