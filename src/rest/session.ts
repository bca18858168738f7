/** The client of the server that stands for one HTTP connection. */

import type { HttpConnection } from "../base/interfaces.ts";
import {
  type Commands,
  LocalClient,
  type LocalHost,
} from "../server/clients/local_client.ts";
import type { Server } from "../server/server.ts";
import { Refusal, tokenRefusal } from "./requests.ts";
import { type ReplyView, textOf } from "./responses.ts";

/** Takes a reply, which is valid during the call, or through `Session.hold`. No more come until a result resolves. */
export type Take = (reply: Uint8Array) => Promise<void> | void;

/** What a session needs of the server. */
export type SessionHost = LocalHost & Pick<Server, "access" | "core" | "turns">;

export class Session {
  readonly token: string;
  /** Called when the server has closed the client while no request was waiting. */
  onLost: () => void = () => {};
  readonly #server: SessionHost;
  readonly #local: LocalClient;
  /** The users for which the token was checked. */
  #accessVersion: number | undefined = undefined;
  /** Rejects the request that is waiting, if one is. */
  #reject: ((error: unknown) => void) | undefined = undefined;

  constructor(server: SessionHost, { peer }: HttpConnection, token: string) {
    this.token = token;
    this.#server = server;
    this.#local = new LocalClient(server, false, peer);
    this.#local.onClose = () =>
      this.#reject ? this.#reject(this.#loss()) : this.onLost();
  }

  get isClosed(): boolean {
    return this.#local.isClosed || this.#local.client === undefined;
  }

  /** Whether a command has left something with the client, as `HIMPORT PREPARE` does. */
  get hasState(): boolean {
    return this.#local.client?.hasAttachments === true;
  }

  /** Whether the token has been accepted, and no user has changed since. */
  get isLoggedIn(): boolean {
    return this.#accessVersion === this.#server.access.version;
  }

  /** Throws a `Refusal`. */
  logIn(): void {
    const { access } = this.#server;
    if (this.isClosed) throw this.#loss();
    if (!access.logInByToken(this.#local.client!, this.token)) {
      throw tokenRefusal();
    }
    this.#accessVersion = access.version;
  }

  #loss(): Refusal {
    const { lastWords } = this.#local;
    const reason = lastWords && textOf(lastWords);
    return new Refusal(
      reason ?? "ERR the server has closed the connection",
      503,
    );
  }

  /**
   * A view of a reply that is being taken, without a copy. It stays valid when the core's memory
   * grows, until the result of `Take` resolves. It throws once the client is closed.
   */
  hold(reply: Uint8Array): ReplyView {
    const { core } = this.#server;
    const { byteOffset, length } = reply;
    if (reply.buffer !== core.u8.buffer) return () => reply;
    return () => {
      if (reply.length === 0) {
        reply = core.u8.subarray(byteOffset, byteOffset + length);
      }
      if (this.isClosed) throw this.#loss();
      return reply;
    };
  }

  /** The peer takes so many bytes of a long response, so it is neither idle nor stalled. */
  noteProgress(bytes: number): void {
    const client = this.#local.client!;
    client.streamedBytes += bytes;
    client.lastInteractionMs = this.#server.turns.nowMs;
  }

  /** Passes on the replies. Rejects if the client is closed before, or `take` throws. */
  run(
    commands: Commands,
    take: Take,
    replyCount: number = commands.length,
  ): Promise<void> {
    return new Promise<void>((resolve, reject) => {
      const fail = this.#reject = (error: unknown): void => {
        take = () => {};
        reject(error);
      };
      const request = {
        repliesLeft: replyCount,
        onReply: (reply: Uint8Array): ReturnType<Take> => {
          try {
            const room = take(reply);
            const isLast = request.repliesLeft === 0;
            if (room) return room.then(isLast ? resolve : undefined, fail);
            if (isLast) resolve();
          } catch (error) {
            fail(error);
          }
        },
        onLost: (): void => reject(this.#loss()),
      };
      this.#local.post(commands, request);
    }).then(() => {
      this.#reject = undefined;
    }, (error) => {
      this.close();
      throw error;
    });
  }

  close(): void {
    this.onLost = () => {};
    this.#local.close();
  }
}
