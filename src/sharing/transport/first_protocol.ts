/**
 * Translates to and from protocol 1, so that a program can share a directory with one of release
 * 0.5. That protocol hands over only the shared connection's database, protocol and user.
 *
 *   to the owner     [secret, "client"], after which the stream is an ordinary client's
 *                    [secret, "session", db, protocol, user]
 *                    [verb, id, connection, count], and that many commands
 *   from the owner   [proof], at once
 *                    ["welcome", options] or ["refused", ...error], when it is ready
 *                    :id, and a reply to that call
 *                    ["failure", id, ...error]
 *                    ["state", db, protocol, user], before the reply that has changed it
 *                    ["bye", id]: no later call has run
 *                    ["closed"]: the reply to `end`
 */

import { fromBytes, toBytes } from "../../base/byte_string.ts";
import type { Stream } from "../../base/interfaces.ts";
import { frameOf } from "../../base/resp/encoder.ts";
import { hasCommands, isEndless, SHARED, type Verb } from "../calls.ts";
import { fieldsOf } from "../codec.ts";
import {
  changeOf,
  type ConnectionState,
  FIRST_STATE,
  OWN_USER,
} from "../connection_state.ts";
import {
  closed,
  type ErrorWords,
  type Failure,
  failure,
  outcomeUnknown,
  OWNER_ENDED,
  wordsOf,
} from "../errors.ts";
import type { Port } from "../member.ts";
import type {
  CallMessage,
  Event,
  MemberMessage,
  OwnerMessage,
} from "../messages.ts";
import { firstSettings } from "../settings.ts";
import { type Secrets, Wire, wordsIn } from "./wire.ts";

const INTEGER = 0x3a;

function stateOf([db, protocol, user]: readonly string[]): ConnectionState {
  const [own, isOwn] = [OWN_USER, user === ""];
  return {
    ...FIRST_STATE,
    db: +db,
    protocol: +protocol,
    user: isOwn ? own : user,
  };
}

function wordsOfState(state: ConnectionState): (string | number)[] {
  const { db, protocol, user } = state;
  return [db, protocol, user === OWN_USER ? "" : user];
}

/** The owner's translation for one member. `receive` gets no frame at first. */
export function serveFirstProtocol(wire: Wire, hello: readonly string[]): {
  receive(frame: Uint8Array | undefined): MemberMessage[];
  send(message: OwnerMessage): void;
} {
  const shared = stateOf(hello);
  let call: (CallMessage & { commands: Uint8Array[][] }) | undefined;
  let [count, lastAnsweredId, isRestored] = [0, 0, false];
  const sendEvent = (event: Event): void => {
    if (event.kind === "failure") wire.say("failure", event.of, ...event.error);
    if (event.kind !== "reply") return;
    lastAnsweredId = Math.max(lastAnsweredId, event.of);
    wire.send(toBytes(`:${event.of}\r\n`));
    wire.send(event.bytes);
  };
  return {
    receive(frame): MemberMessage[] {
      if (frame === undefined) {
        const none = {
          lastSession: "",
          received: 0,
          lineage: "",
          presence: "",
        };
        return [{ kind: "hello", ...none, demands: {}, shared }];
      }
      if (call !== undefined) call.commands.push(fieldsOf(frame));
      else {
        const [verb, id, connection, length] = fieldsOf(frame).map(fromBytes);
        const head = { id: +id, verb: verb as Verb, connection: +connection };
        const first = { doubt: "none", resumption: undefined } as const;
        call = { kind: "call", ...head, ...first, commands: [] };
        count = Number(length);
      }
      if (call.commands.length < count) return [];
      const restore = {
        kind: "restore",
        connection: SHARED,
        state: shared,
      } as const;
      const messages = isRestored ? [call] : [restore, call];
      [call, isRestored] = [undefined, true];
      return messages;
    },
    send(message): void {
      if (message.kind === "welcome") {
        wire.say("welcome", message.settings.options);
      } else if (message.kind === "refused") {
        wire.say("refused", ...message.error);
      } else if (message.kind === "closed") wire.say("closed");
      else if (message.kind === "bye") {
        // Such a member sends a call again as a whole.
        wire.say("bye", Math.max(message.lastDoubtfulId, lastAnsweredId));
      } else if (message.kind === "progress") {
        for (const event of message.events) {
          if (event.kind !== "state" || event.of !== SHARED) continue;
          wire.say("state", ...wordsOfState(event.change));
        }
        message.events.forEach(sendEvent);
      }
    },
  };
}

/** A member's port to an owner of protocol 1. */
export class FirstProtocolPort implements Port {
  readonly #wire: Wire;
  readonly #secrets: Secrets;
  /** The connections that this owner has, and those that it cannot continue. */
  readonly #bound = new Set<number>();
  readonly #lost = new Set<number>();
  #onMessage: (message: OwnerMessage) => void = () => {};
  #isWelcome = false;
  #isClosed = false;

  constructor(stream: Stream, secrets: Secrets) {
    this.#wire = new Wire(stream);
    this.#secrets = secrets;
  }

  async listen(
    onMessage: (message: OwnerMessage) => void,
    onLost: () => void,
  ): Promise<void> {
    const wire = this.#wire;
    this.#onMessage = onMessage;
    const greeting = await wire.receive();
    const isOwner = greeting && wordsIn(greeting)[0] === this.#secrets.proof;
    this.#isWelcome = isOwner === true;
    for (let id: number | undefined; isOwner && !this.#isClosed;) {
      const frame = wire.poll() ?? await wire.receive();
      if (frame === undefined || this.#isClosed) break;
      if (id !== undefined) {
        this.#tell({ kind: "reply", of: id, bytes: frame, count: 1 });
        id = undefined;
      } else if (frame[0] === INTEGER) {
        id = Number(fromBytes(frame.subarray(1)));
      } else this.#takeNotice(wordsIn(frame));
    }
    if (!this.#isClosed) onLost();
  }

  #tell(event: Event): void {
    this.#onMessage({ kind: "progress", sequence: 0, events: [event] });
  }

  #takeNotice([kind, ...words]: readonly string[]): void {
    const errorAt = (
      at: number,
    ): ErrorWords => [words[at], words[at + 1], words[at + 2]];
    if (kind === "welcome") {
      const settings = firstSettings("", words[0]);
      const recovery = { missed: [], isConclusive: false };
      this.#onMessage({ kind, session: "", settings, ...recovery });
    } else if (kind === "state") {
      const change = changeOf(FIRST_STATE, stateOf(words));
      this.#tell({ kind, of: SHARED, change });
    } else if (kind === "failure") {
      this.#tell({ kind, of: Number(words[0]), error: errorAt(1) });
    } else if (kind === "refused") this.#onMessage({ kind, error: errorAt(0) });
    else if (kind === "closed") this.#onMessage({ kind });
    else this.#onMessage({ kind: "bye", lastDoubtfulId: Number(words[0]) });
  }

  send(message: MemberMessage): void {
    const wire = this.#wire;
    if (message.kind === "hello") {
      wire.say(
        this.#secrets.secret,
        "session",
        ...wordsOfState(message.shared),
      );
    } else if (message.kind === "ping") {
      // Such an owner answers none, so only its greeting has a timeout.
      if (this.#isWelcome) this.#onMessage({ kind: "pong" });
    } else if (message.kind === "call") this.#sendCall(message);
    else if (message.kind === "restore" && message.connection !== SHARED) {
      this.#lost.add(message.connection);
      this.#later({ kind: "closed", of: message.connection });
    }
  }

  #later(event: Event): void {
    queueMicrotask(() => this.#isClosed || this.#tell(event));
  }

  #refusalOf({ verb, connection, doubt }: CallMessage): Failure | undefined {
    if (doubt !== "none" && !isEndless(verb)) {
      return outcomeUnknown(OWNER_ENDED);
    }
    if (verb === "disconnect") return undefined;
    if (verb === "client" || this.#lost.has(connection)) {
      return closed("connection");
    }
    if (!["track", "import", "preload"].includes(verb)) return undefined;
    return failure(
      "AIKV_UNSUPPORTED",
      "AiKv: the owner of the database is of a release that cannot do this",
    );
  }

  #sendCall(call: CallMessage): void {
    const { id, verb, connection, commands } = call;
    const refusal = this.#refusalOf(call);
    if (refusal !== undefined) {
      return this.#later({ kind: "failure", of: id, error: wordsOf(refusal) });
    }
    if (
      connection !== SHARED && hasCommands(verb) && !this.#bound.has(connection)
    ) {
      this.#bound.add(connection);
      const change = changeOf(FIRST_STATE, { ...FIRST_STATE, isBound: true });
      this.#tell({ kind: "state", of: connection, change });
    }
    this.#wire.send(
      frameOf([verb, `${id}`, `${connection}`, `${commands.length}`]),
    );
    for (const parts of commands) this.#wire.send(frameOf(parts));
  }

  close(): void {
    this.#isClosed = true;
    this.#wire.stream.close();
  }
}

/** Makes a stream to such an owner that of an ordinary client; false if the owner has ended. */
export async function enterAsClient(
  stream: Stream,
  { secret, proof }: Secrets,
): Promise<boolean> {
  const wire = new Wire(stream);
  wire.say(secret, "client");
  const greeting = await wire.receive();
  return greeting !== undefined && wordsIn(greeting)[0] === proof &&
    await wire.receive() !== undefined;
}
