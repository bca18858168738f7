/** Sessions at all nodes: those that clients use, and others kept for the next ones. */

import type { Links } from "../bus/links.ts";
import { COMMAND_FLOWS, Session } from "./session.ts";

const TRIM_MS = 1000;

/** Sessions at one node. */
interface Pool {
  /** Those in use and the idle ones. */
  readonly all: Set<Session>;
  /** Those that nobody uses, the one last used at the end. */
  readonly idle: Session[];
}

const newPool = (): Pool => ({ all: new Set(), idle: [] });

/** Lends sessions. */
export interface SessionSource {
  /** Undefined while the node is out of reach. */
  take(node: string): Session | undefined;
  /** Takes a session back on which nothing is under way. */
  give(session: Session): void;
}

/** A pool of sessions for each node. */
export class Sessions implements SessionSource {
  readonly #pools = new Map<string, Pool>();
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;

  constructor(readonly links: Links) {}

  take(node: string): Session | undefined {
    const pool = this.#poolOf(node);
    while (pool.idle.at(-1)?.isOver) pool.idle.pop();
    const idle = pool.idle.pop();
    if (idle !== undefined) return idle;
    const session = new Session(node);
    const flow = this.links.open(node, COMMAND_FLOWS, [], session);
    if (flow === undefined) return undefined;
    session.flow = flow;
    pool.all.add(session);
    return session;
  }

  /** Whether `take` would have a session. */
  reaches(node: string): boolean {
    const session = this.take(node);
    if (session !== undefined) this.give(session);
    return session !== undefined;
  }

  #poolOf(node: string): Pool {
    this.#timer ??= setTimeout(this.#trim, TRIM_MS);
    return this.#pools.getOrInsertComputed(node, newPool);
  }

  give(session: Session): void {
    session.user = undefined;
    if (session.isSpent) session.end();
    if (!session.isOver) this.#poolOf(session.node).idle.push(session);
  }

  /** Nothing more is to be heard from a node: its sessions are lost. */
  abandon(node: string): void {
    const pool = this.#pools.get(node);
    if (pool === undefined) return;
    this.#pools.delete(node);
    for (const session of pool.all) session.lose();
  }

  /** Ends the half of the idle ones that was used longest ago. */
  readonly #trim = (): void => {
    this.#timer = undefined;
    for (const [node, { all, idle }] of this.#pools) {
      const spare = Math.ceil(idle.length / 2);
      for (const session of idle.splice(0, spare)) session.end();
      for (const session of all) if (session.isOver) all.delete(session);
      if (all.size === 0) this.#pools.delete(node);
    }
    if (this.#pools.size > 0) this.#timer = setTimeout(this.#trim, TRIM_MS);
  };

  close(): void {
    clearTimeout(this.#timer);
    for (const node of [...this.#pools.keys()]) this.abandon(node);
  }
}
