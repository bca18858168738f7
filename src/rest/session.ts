/** The client of the server that stands for one HTTP connection. */

import type { HttpConnection } from "../base/interfaces.ts";
import { type Commands, LocalClient } from "../server/clients/local_client.ts";
import type { Server } from "../server/server.ts";
import { Refusal, tokenRefusal } from "./requests.ts";
import { textOf } from "./responses.ts";

/** Takes a reply, which is valid during the call. No more come until a result resolves. */
type Take = (reply: Uint8Array) => Promise<void> | void;

export class Session {
  readonly token: string;
  /** Called when the server has closed the client while no request was waiting. */
  onLost: () => void = () => {};
  readonly #server: Server;
  readonly #local: LocalClient;
  /** The users for which the token was checked. */
  #accessVersion: number | undefined = undefined;
  #isWaiting = false;

  constructor(server: Server, { peer }: HttpConnection, token: string) {
    this.token = token;
    this.#server = server;
    this.#local = new LocalClient(server, false, peer);
    this.#local.onClose = () => this.#isWaiting || this.onLost();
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

  /** Passes on the replies. Rejects if the client is closed before, or `take` throws. */
  run(
    commands: Commands,
    take: Take,
    replyCount: number = commands.length,
  ): Promise<void> {
    this.#isWaiting = true;
    return new Promise<void>((resolve, reject) => {
      const request = {
        repliesLeft: replyCount,
        onReply: (reply: Uint8Array): ReturnType<Take> => {
          try {
            const room = take(reply);
            if (request.repliesLeft > 0) return room;
            resolve();
          } catch (error) {
            take = () => {};
            reject(error);
          }
        },
        onLost: (): void => reject(this.#loss()),
      };
      this.#local.post(commands, request);
    }).then(() => {
      this.#isWaiting = false;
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
