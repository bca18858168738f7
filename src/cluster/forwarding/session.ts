/**
 * A client's proxy client at another node: a flow that carries commands there and their
 * replies back, byte for byte. One client or share uses it at a time, for as long as
 * something of it is under way, and it becomes that client by a note:
 *
 *     n <flow> as <word>…      it speaks for this client from now on
 *     n <flow> under <word>…   its next commands run under the locks of a pipeline
 *     n <flow> unblock <how>   its command that waits is to wait no longer
 *     n <flow> joined yes|no   each piece from now on is a share that may be cut
 *     n <flow> stop            it runs nothing more, and ends behind the replies so far
 *
 * The other node answers with these:
 *
 *     n <flow> cut <count>     it has dropped the last so many bytes, and is no longer joined
 *     e <flow> refused <text>  the next command was not run, nor any behind it
 *     e <flow> exceeded        the replies have exceeded the output limit
 *
 * If a refused command has waited for keys, two more words say how it goes on (`WaitRest`).
 */

import { concatenated, fromBytes, toBytes } from "../../base/byte_string.ts";
import { FLOW_PIECE_BYTES, LINK_MESSAGE_BYTES_MAX } from "../../base/limits.ts";
import type { Flow, FlowEvents } from "../bus/flow.ts";

/** Flows of this kind carry commands. */
export const COMMAND_FLOWS = "commands";

/** Words that say who a client is, and what it may do. Another list, another client. */
export type ClientIdentity = readonly string[];

/** How a command goes on elsewhere that has waited for keys. */
export interface WaitRest {
  /** Milliseconds left to it; undefined: it waits for ever. */
  readonly leftMs: number | undefined;
  /**
   * The command as RESP; undefined: as it came. `$` in XREAD stands for the end of the
   * stream as it was when the client asked, and would be another one now.
   */
  readonly command: Uint8Array | undefined;
}

/** A longer command goes on as it came: messages between nodes have a limit. */
const COMMAND_BYTES_MAX = LINK_MESSAGE_BYTES_MAX / 2;

/** The words for it behind those of a refusal. */
export function restWords({ leftMs, command }: WaitRest): readonly string[] {
  const isShort = command !== undefined && command.length <= COMMAND_BYTES_MAX;
  return [String(leftMs ?? ""), isShort ? fromBytes(command) : ""];
}

function readRest(
  [leftMs, command]: readonly string[],
): WaitRest | undefined {
  if (leftMs === undefined) return undefined;
  return {
    leftMs: leftMs === "" ? undefined : Number(leftMs),
    command: command ? toBytes(command) : undefined,
  };
}

/** Receives what comes on a session. */
export interface SessionUser {
  /** Replies or parts of them, valid during the call. `Session.taken` has to follow. */
  onReplies(bytes: Uint8Array): void;
  /**
   * The next command was not run, nor any behind it. The session is over.
   * @param rest of a command that has waited for keys
   */
  onRefused(text: string, rest: WaitRest | undefined): void;
  /** Only after `sendShare`: its last so many bytes, which are whole commands, were dropped. */
  onCut?(droppedBytes: number): void;
  /**
   * The session is over, and nobody knows what was run.
   * @param isFinal the same commands would end the next one too
   */
  onLost(isFinal?: boolean): void;
}

/** The forwarding node's end of a flow to a proxy client. */
export class Session implements FlowEvents {
  readonly node: string;
  /** Undefined while nobody uses it. */
  user: SessionUser | undefined = undefined;
  #flow!: Flow;
  #identity: ClientIdentity | undefined = undefined;
  /** Commands that have not left, the first of them from `#sentBytes` on. */
  #unsent: Uint8Array[] = [];
  #sentBytes = 0;
  #isDue = false;
  #isSpent = false;
  #isJoined = false;

  constructor(node: string) {
    this.node = node;
  }

  /** To be called once, before anything else. */
  start(flow: Flow): void {
    this.#flow = flow;
  }

  get isOver(): boolean {
    return this.#flow.isEnded;
  }

  /** It was told to stop, or that a command was to wait no longer. That would hit its next user. */
  get isSpent(): boolean {
    return this.#isSpent;
  }

  /** Speaks for a client from the next command on. */
  become(identity: ClientIdentity): void {
    if (identity === this.#identity) return;
    this.#identity = identity;
    // Nothing that has not left belongs to another client.
    this.#flow.note("as", ...identity);
  }

  /** The next so many bytes are one of `count` shares for which slots are locked there (T13). */
  runUnder(id: string, count: number, byteCount: number): void {
    this.#flow.note("under", id, String(count), String(byteCount));
  }

  /** The other node knows the client by something that it has changed itself. */
  forgetIdentity(): void {
    this.#identity = undefined;
  }

  /** Sends a command, together with others of this turn. The bytes must stay as they are. */
  send(command: Uint8Array): void {
    this.#join(false);
    this.#unsent.push(command);
    if (this.#isDue) return;
    this.#isDue = true;
    queueMicrotask(this.#sendAll);
  }

  /**
   * Sends commands that no others of this turn follow. Returns false if some bytes have to wait,
   * and must stay as they are.
   * @param isJoined they are of several clients, and at most one piece of a flow
   */
  sendShare(commands: Uint8Array, isJoined: boolean): boolean {
    // A cut does no harm to the share of one client, so that needs no note.
    this.#join(
      isJoined || this.#isJoined && commands.length <= FLOW_PIECE_BYTES,
    );
    const sent = this.#flow.offer(commands);
    if (sent === commands.length) return true;
    this.#unsent.push(commands);
    this.#sentBytes = sent;
    return false;
  }

  #join(isJoined: boolean): void {
    if (isJoined === this.#isJoined) return;
    this.#isJoined = isJoined;
    this.#flow.note("joined", isJoined ? "yes" : "no");
  }

  readonly #sendAll = (): void => {
    this.#isDue = false;
    if (this.#unsent.length > 1) this.#unsent = joined(this.#unsent);
    while (this.#unsent.length > 0) {
      const [first] = this.#unsent;
      const rest = this.#sentBytes === 0
        ? first
        : first.subarray(this.#sentBytes);
      const sent = this.#flow.offer(rest);
      if (sent < rest.length) {
        this.#sentBytes += sent;
        return;
      }
      this.#sentBytes = 0;
      this.#unsent.shift();
    }
  };

  /** So many bytes of replies are in nobody's way any more. */
  taken(byteCount: number): void {
    this.#flow.taken(byteCount);
  }

  /** Ends the wait of the command that waits for keys there. */
  unblock(how: "timeout" | "error"): void {
    this.#isSpent = true;
    this.#flow.note("unblock", how);
  }

  /** Has the other node run nothing more, but send the replies that it has. */
  stop(): void {
    this.#isSpent = true;
    this.#flow.note("stop");
  }

  end(): void {
    this.user = undefined;
    this.#flow.end();
  }

  /** Ends it as if the other node was out of reach. */
  lose(): void {
    const { user } = this;
    this.end();
    user?.onLost();
  }

  // ---------------------------------------------------------------- FlowEvents

  onData(bytes: Uint8Array): void {
    if (this.user === undefined) this.#flow.taken(bytes.length);
    else this.user.onReplies(bytes);
  }

  onNote([kind, count]: readonly string[]): void {
    if (kind !== "cut" || !this.#isJoined) return;
    this.#isJoined = false;
    this.user?.onCut?.(Number(count));
  }

  onRoom(): void {
    this.#sendAll();
  }

  onEnd(words: readonly string[] | undefined): void {
    const { user } = this;
    this.user = undefined;
    const [kind, text = "", ...rest] = words ?? [];
    if (kind === "refused") user?.onRefused(text, readRest(rest));
    else user?.onLost(kind === "exceeded");
  }
}

/** Short commands are copied together, so that they go as one piece. */
const JOINED_BYTES_MAX = 16 * 1024;

function joined(commands: readonly Uint8Array[]): Uint8Array[] {
  const bytes = commands.reduce((sum, { length }) => sum + length, 0);
  return bytes > JOINED_BYTES_MAX ? [...commands] : [concatenated(commands)];
}
