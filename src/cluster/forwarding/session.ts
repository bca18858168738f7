/**
 * A client's proxy client at another node: a flow that carries commands there and their
 * replies back, byte for byte. One client or share uses it at a time, for as long as
 * something of it is under way, and it becomes that client by a note:
 *
 *     n <flow> as <word>…      it speaks for this client from now on
 *     n <flow> under <id> <count> <bytes>
 *                              the next bytes are one of `count` shares under these locks (T13)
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

import { copyBytes } from "../../base/byte_pool.ts";
import { fromBytes, toBytes } from "../../base/byte_string.ts";
import { FLOW_PIECE_BYTES, LINK_MESSAGE_BYTES_MAX } from "../../base/limits.ts";
import type { Flow, FlowEvents } from "../bus/flow.ts";

/** Flows of this kind carry commands. */
export const COMMAND_FLOWS = "commands";

/** Words that say who a client is, and what it may do. Another list, another client. */
export type ClientIdentity = readonly string[];

/** How a command goes on elsewhere that has waited for keys. */
export interface WaitRest {
  /** Milliseconds left to it, which may be `Infinity`. */
  readonly leftMs: number;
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
  return [String(leftMs), isShort ? fromBytes(command) : ""];
}

/** How a session has ended. After `exceeded`, the same commands would end the next one too. */
export type SessionEnd =
  /** The next command was not run, nor any behind it. */
  | { readonly how: "refused"; readonly text: string; readonly rest: WaitRest }
  /** Nobody knows what was run. */
  | { readonly how: "lost" | "exceeded" };

/** Receives what comes on a session. */
export interface SessionUser {
  /** Replies or parts of them, valid during the call. `Flow.taken` has to follow. */
  onReplies(bytes: Uint8Array): void;
  /** The last so many bytes of a share, which are whole commands, were dropped. */
  onCut(droppedBytes: number): void;
  onEnd(end: SessionEnd): void;
}

/** A part of an array. */
export interface ByteRange {
  readonly bytes: Uint8Array;
  start: number;
  readonly end: number;
}

/** Commands are copied together here, since a flow copies what it takes. */
const staging = new Uint8Array(FLOW_PIECE_BYTES);

/** The forwarding node's end of a flow to a proxy client. */
export class Session implements FlowEvents {
  /** Undefined while nobody uses it. */
  user: SessionUser | undefined = undefined;
  /** To be set before anything else. */
  flow!: Flow;
  /** It was told to stop, or that a command was to wait no longer. That would hit its next user. */
  isSpent = false;
  isJoined = false;
  #identity: ClientIdentity | undefined = undefined;
  /** Commands of which the first `#sentBytes` have left. */
  #unsent: readonly ByteRange[] = [];
  #sentBytes = 0;

  constructor(readonly node: string) {}

  get isOver(): boolean {
    return this.flow.isEnded;
  }

  /** Speaks for a client from the next command on. */
  become(identity: ClientIdentity): void {
    if (identity === this.#identity) return;
    this.#identity = identity;
    this.flow.note("as", ...identity);
  }

  /**
   * Sends a share, whose bytes must stay as they are until it is answered.
   * @param isJoined it may be cut, and is at most one piece of a flow
   */
  send(commands: readonly ByteRange[], isJoined: boolean): void {
    if (isJoined !== this.isJoined) {
      this.flow.note("joined", isJoined ? "yes" : "no");
    }
    this.isJoined = isJoined;
    this.#unsent = commands;
    this.#sentBytes = 0;
    this.onRoom();
  }

  onRoom(): void {
    for (;;) {
      let skipped = this.#sentBytes;
      let length = 0;
      for (const { bytes, start, end } of this.#unsent) {
        const from = Math.min(start + skipped, end);
        const to = Math.min(end, from + staging.length - length);
        skipped -= from - start;
        length = copyBytes(bytes, from, to, staging, length);
        if (length === staging.length) break;
      }
      const sent = this.flow.offer(staging.subarray(0, length));
      this.#sentBytes += sent;
      if (sent < length) return;
      if (length < staging.length) return void (this.#unsent = []);
    }
  }

  /** Ends the wait of the command that waits for keys there. */
  unblock(how: "timeout" | "error"): void {
    this.isSpent = true;
    this.flow.note("unblock", how);
  }

  /** Has the other node run nothing more, but send the replies that it has. */
  stop(): void {
    this.isSpent = true;
    this.flow.note("stop");
  }

  end(): void {
    this.user = undefined;
    this.flow.end();
  }

  /** Ends it as if the other node was out of reach. */
  lose(): void {
    const { user } = this;
    this.end();
    user?.onEnd({ how: "lost" });
  }

  onData(bytes: Uint8Array): void {
    if (this.user === undefined) this.flow.taken(bytes.length);
    else this.user.onReplies(bytes);
  }

  onNote([kind, count]: readonly string[]): void {
    if (kind !== "cut" || !this.isJoined) return;
    this.isJoined = false;
    this.user?.onCut(Number(count));
  }

  onEnd(words: readonly string[] | undefined): void {
    const { user } = this;
    this.user = undefined;
    const [how, text = "", leftMs, command] = words ?? [];
    const rest = {
      leftMs: Number(leftMs ?? Infinity),
      command: command ? toBytes(command) : undefined,
    };
    if (how === "refused") user?.onEnd({ how, text, rest });
    else user?.onEnd({ how: how === "exceeded" ? how : "lost" });
  }
}
