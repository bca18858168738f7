/** Sessions at all nodes: those that clients use, and others kept for the next ones. */

import type { Links } from "../bus/links.ts";
import { COMMAND_FLOWS, Session } from "./session.ts";

/** So often sessions are ended that nobody has needed since. */
const TRIM_MS = 1000;

/** Sessions at one node. */
interface Shelf {
  /** Those in use and the idle ones. */
  readonly all: Set<Session>;
  /** Those that nobody uses, the one last used at the end. */
  readonly idle: Session[];
  /** The fewest there were since the last look. */
  leastIdle: number;
}

/** See the top of the file. */
export class Sessions {
  readonly #links: Links;
  readonly #shelves = new Map<string, Shelf>();
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;

  constructor(links: Links) {
    this.#links = links;
  }

  /** A session, which `give` takes back; undefined while the node is out of reach: see `reach`. */
  take(node: string): Session | undefined {
    const shelf = this.#shelfOf(node);
    return this.#takeIdle(shelf) ?? this.#open(node, shelf);
  }

  /** Whether `take` would have a session. */
  reaches(node: string): boolean {
    const session = this.take(node);
    if (session !== undefined) this.give(session);
    return session !== undefined;
  }

  #shelfOf(node: string): Shelf {
    let shelf = this.#shelves.get(node);
    if (shelf === undefined) {
      shelf = { all: new Set(), idle: [], leastIdle: 0 };
      this.#shelves.set(node, shelf);
      this.#timer ??= setTimeout(this.#trim, TRIM_MS);
    }
    return shelf;
  }

  #takeIdle(shelf: Shelf): Session | undefined {
    for (;;) {
      const session = shelf.idle.pop();
      if (session?.isOver) continue;
      shelf.leastIdle = Math.min(shelf.leastIdle, shelf.idle.length);
      return session;
    }
  }

  #open(node: string, shelf: Shelf): Session | undefined {
    const session = new Session(node);
    const flow = this.#links.open(node, COMMAND_FLOWS, [], session);
    if (flow === undefined) return undefined;
    session.start(flow);
    shelf.all.add(session);
    return session;
  }

  /** Resolves when a session can be had. Rejects if there is none for now. */
  reach(node: string): Promise<void> {
    return this.#links.reach(node);
  }

  /** Takes a session back on which nothing is under way. */
  give(session: Session): void {
    session.user = undefined;
    if (session.isSpent) session.end();
    if (!session.isOver) this.#shelfOf(session.node).idle.push(session);
  }

  /** Nothing more is to be heard from a node: its sessions are lost. */
  abandon(node: string): void {
    const shelf = this.#shelves.get(node);
    if (shelf === undefined) return;
    this.#shelves.delete(node);
    for (const session of shelf.all) session.lose();
  }

  /** Ends half of those that nobody has needed since the last look. */
  readonly #trim = (): void => {
    this.#timer = undefined;
    for (const [node, shelf] of [...this.#shelves]) {
      const { idle, all } = shelf;
      const spare = Math.ceil(Math.min(shelf.leastIdle, idle.length) / 2);
      for (const session of idle.splice(0, spare)) session.end();
      for (const session of all) if (session.isOver) all.delete(session);
      if (all.size === 0) this.#shelves.delete(node);
      shelf.leastIdle = idle.length;
    }
    if (this.#shelves.size > 0) this.#timer = setTimeout(this.#trim, TRIM_MS);
  };

  close(): void {
    clearTimeout(this.#timer);
    for (const node of [...this.#shelves.keys()]) this.abandon(node);
  }
}
