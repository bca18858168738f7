/** A session with an owner behind a stream. */

import type { Stream } from "../../src/base/interfaces.ts";
import { memoryStreams } from "../../src/base/memory_stream.ts";
import { frameOf } from "../../src/base/resp/encoder.ts";
import { valueOf } from "../../src/base/resp/values.ts";
import { within } from "../../src/base/sleep.ts";
import {
  type Call,
  type ClientStream,
  type ConnectionState,
  replyCountOf,
  type Session,
  type SessionEnd,
} from "../database/session.ts";
import { AS_TEXT } from "../database/values.ts";
import { closed, failure, failureOf, outcomeUnknown } from "../errors.ts";
import { type Secrets, Wire, wordsIn } from "./wire.ts";

const INTEGER = 0x3a;
const OWNER_ENDED = "the owner of the database has ended";
/** An owner whose thread is busy for longer may be waiting for this process. */
const GREETING_MS_MAX = 30_000;

/** The way to one owner. */
export interface Route extends Secrets {
  /** Undefined if nobody is there. */
  connect(): Promise<Stream | undefined>;
}

/** The wire and the owner's options, when it is ready. Undefined if it has ended. */
async function enter(
  route: Route,
  ...hello: readonly (string | number)[]
): Promise<{ wire: Wire; options: string } | undefined> {
  const stream = await route.connect();
  if (stream === undefined) return undefined;
  const wire = new Wire(stream);
  wire.say(route.secret, ...hello);
  const greeting = await within(wire.receive(), GREETING_MS_MAX, null);
  const isOwner = greeting && wordsIn(greeting)[0] === route.proof;
  const answer = isOwner && await wire.receive();
  const [kind, ...words] = answer ? wordsIn(answer) : [];
  if (kind === "welcome") return { wire, options: words[0] };
  stream.close();
  if (kind === "refused") throw failureOf(words);
  if (greeting !== null) return undefined;
  throw failure(
    "AIKV_LOCKED",
    "AiKv: the database is open already, and its owner does not answer",
  );
}

/** Sends calls with ascending numbers. One that the owner may have run is never sent again. */
export class RemoteSession implements Session {
  /** The `config` of the owner's `open()`, as JSON. */
  readonly options: string;
  readonly #route: Route;
  readonly #wire: Wire;
  readonly #calls = new Map<number, { call: Call; repliesLeft: number }>();
  #lastId = 0;
  /** The owner has run no call after this one. */
  #lastRunId = Infinity;
  #state: ConnectionState;
  #end: SessionEnd | undefined = undefined;

  private constructor(
    route: Route,
    { wire, options }: { wire: Wire; options: string },
    state: ConnectionState,
  ) {
    this.#route = route;
    this.#wire = wire;
    this.options = options;
    this.#state = state;
  }

  /** Undefined if the owner has ended. */
  static async open(
    route: Route,
    state: ConnectionState,
  ): Promise<RemoteSession | undefined> {
    const entry = await enter(route, "session", ...state);
    return entry && new RemoteSession(route, entry, state);
  }

  request(call: Call): void {
    const { verb, connection, commands } = call;
    const id = ++this.#lastId;
    this.#calls.set(id, { call, repliesLeft: replyCountOf(call) });
    const head = [verb, `${id}`, `${connection}`, `${commands.length}`];
    this.#wire.send(frameOf(head));
    for (const parts of commands) this.#wire.send(frameOf(parts));
  }

  /** If the owner has just ended, the stream is closed, and its client tries again. */
  async openClient(): Promise<ClientStream> {
    const doubt = (): string => OWNER_ENDED;
    const entry = await enter(this.#route, "client");
    if (entry !== undefined) return { stream: entry.wire.stream, doubt };
    const [stream, other] = memoryStreams();
    other.close();
    return { stream, doubt };
  }

  async start(onEnd: (end: SessionEnd) => void): Promise<void> {
    const wire = this.#wire;
    for (let id: number | undefined; this.#end === undefined;) {
      const message = wire.poll() ?? await wire.receive();
      if (message === undefined) break;
      if (id !== undefined) {
        this.#takeReply(id, message);
        id = undefined;
      } else if (message[0] === INTEGER) {
        id = valueOf(message, AS_TEXT) as number;
      } else if (!this.#takeNotice(wordsIn(message))) break;
    }
    onEnd(this.#finish());
  }

  #takeReply(id: number, reply: Uint8Array): void {
    const entry = this.#calls.get(id)!;
    if (--entry.repliesLeft === 0) this.#calls.delete(id);
    entry.call.onReply(reply);
  }

  /** False after the last one. */
  #takeNotice([kind, ...words]: readonly string[]): boolean {
    if (kind === "state") {
      this.#state = [Number(words[0]), Number(words[1]), words[2]];
    } else if (kind === "failure") {
      const { call } = this.#calls.get(Number(words[0]))!;
      this.#calls.delete(Number(words[0]));
      call.onFailure(failureOf(words.slice(1)));
    } else if (kind === "bye") this.#lastRunId = Number(words[0]);
    else {
      const error = words.length === 0 ? undefined : failureOf(words);
      this.#end = { kind: "closed", error };
    }
    return kind !== "bye";
  }

  #finish(): SessionEnd {
    const end = this.#end;
    const error = end?.kind === "closed"
      ? end.error ?? closed("database")
      : outcomeUnknown(OWNER_ENDED);
    const unsent: Call[] = [];
    this.#wire.stream.close();
    for (const [id, { call }] of this.#calls) {
      if (id > this.#lastRunId) unsent.push(call);
      else call.onFailure(error);
    }
    this.#calls.clear();
    return end ?? { kind: "lost", unsent, state: this.#state };
  }
}
