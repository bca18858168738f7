/** The owner's side of sharing: it admits other `open()`s of its database, and their clients. */

import type { Stream } from "../../src/base/interfaces.ts";
import { equalsDigest } from "../../src/base/sha256.ts";
import type { Call, ConnectionState } from "../database/session.ts";
import { wordsOf } from "../errors.ts";
import { type Runner, Visit } from "./visit.ts";
import { type Secrets, Wire, wordsIn } from "./wire.ts";

/** A stranger can make the owner keep no more. */
const HELLO_BYTES_MAX = 64 * 1024;

/** The calls of one `open()`. */
interface HeldSession extends Runner {
  /** Resolves when they are answered or have blocked. */
  settle(): Promise<void>;
  close(): void;
}

/** The database behind a door. */
export interface House {
  openSession(state: ConnectionState): HeldSession;
  accept(stream: Stream): void;
}

/** Those who arrive while the database loads or closes wait until it is open, or has ended. */
export class Door {
  /** Called when the first session begins, and when the last has ended. */
  onVisited: (isVisited: boolean) => void = () => {};
  onClose: () => void = () => {};
  readonly #options: string;
  #house: House | undefined = undefined;
  #waiting: (() => void)[] = [];
  /** The streams that are not the server's yet. */
  readonly #streams = new Set<Stream>();
  readonly #visits = new Map<Visit, HeldSession>();
  #isClosed = false;

  /** @param options the owner's `config` as JSON */
  constructor(options: string) {
    this.#options = options;
  }

  open(house: House): void {
    if (this.#isClosed) return;
    this.#house = house;
    for (const resume of this.#waiting.splice(0)) resume();
  }

  async admit(stream: Stream, { secret, proof }: Secrets): Promise<void> {
    const wire = new Wire(stream);
    let isHandedOver = false;
    this.#streams.add(stream);
    try {
      const hello = await wire.receive(HELLO_BYTES_MAX);
      const [shown, kind, db, protocol, user] = wordsIn(hello!);
      if (!equalsDigest(shown, secret)) return;
      wire.say(proof);
      await wire.flushed();
      while (this.#house === undefined && !this.#isClosed) {
        await new Promise<void>((resume) => this.#waiting.push(resume));
      }
      if (this.#isClosed) return;
      if (kind === "session") {
        return await this.#serve(wire, [Number(db), Number(protocol), user]);
      }
      const house = this.#house!;
      wire.say("welcome", "");
      await wire.flushed();
      house.accept(stream);
      isHandedOver = true;
    } catch {
      // The other end has broken the protocol, or the database has ended.
    } finally {
      this.#streams.delete(stream);
      if (!isHandedOver) stream.close();
    }
  }

  async #serve(wire: Wire, state: ConnectionState): Promise<void> {
    let session: HeldSession;
    try {
      session = this.#house!.openSession(state);
    } catch (error) {
      wire.say("refused", ...wordsOf(error));
      return await wire.flushed();
    }
    const visit: Visit = new Visit(wire, {
      get state(): ConnectionState {
        return session.state;
      },
      request: (call: Call) => {
        if (call.verb !== "end") session.request(call);
        else session.settle().then(() => visit.end("closed"));
      },
    });
    wire.say("welcome", this.#options);
    this.#visits.set(visit, session);
    if (this.#visits.size === 1) this.onVisited(true);
    try {
      await visit.serve();
    } finally {
      this.#leave(visit);
    }
  }

  #leave(visit: Visit): void {
    const session = this.#visits.get(visit);
    if (!this.#visits.delete(visit)) return;
    if (!this.#isClosed) session!.close();
    if (this.#visits.size === 0) this.onVisited(false);
  }

  /**
   * Answers the calls that it has taken, and tells each session that the later ones have not
   * run. Resolves to the house, which admits nobody until it is opened again.
   */
  async dismiss(): Promise<House | undefined> {
    const house = this.#house;
    this.#house = undefined;
    await Promise.all([...this.#visits].map(async ([visit, session]) => {
      visit.isDeaf = true;
      await session.settle();
      const ended = visit.end("bye", visit.lastId);
      this.#leave(visit);
      await ended;
    }));
    return house;
  }

  /** The server has ended. */
  close(): void {
    this.#isClosed = true;
    this.onClose();
    this.#house = undefined;
    for (const visit of [...this.#visits.keys()]) {
      this.#streams.delete(visit.wire.stream);
      visit.end("bye", visit.lastId);
      this.#leave(visit);
    }
    for (const stream of this.#streams) stream.close();
    for (const resume of this.#waiting.splice(0)) resume();
  }
}
