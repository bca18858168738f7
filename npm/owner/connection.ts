/** One of the library's own connections to its server. */

import type { Client } from "../../src/framework/client.ts";
import type { LocalClient } from "../../src/server/clients/local_client.ts";
import type { Server } from "../../src/server/server.ts";
import { type Call, replyCountOf } from "../database/session.ts";
import type { Failure } from "../errors.ts";
import { connectOwner } from "./access.ts";

/** @param mayHaveRun the server has dropped a command that it had got */
export type LossError = (mayHaveRun: boolean) => Failure;

/** A client with all rights, whose commands run in order. */
export class OwnConnection {
  readonly client: Client;
  /** Called once, within the server's turn, when all calls are answered or lost. */
  onIdle: (() => void) | undefined = undefined;
  readonly #local: LocalClient;
  readonly #lossError: LossError;
  #isClosing = false;

  /** It begins with the database and the user of `model`. */
  constructor(server: Server, lossError: LossError, model?: Client) {
    this.#local = connectOwner(server);
    this.#lossError = lossError;
    this.client = this.#local.client!;
    if (model !== undefined) this.resemble(model);
  }

  resemble({ db, user }: Client): void {
    [this.client.db, this.client.user] = [db, user];
  }

  get isClosed(): boolean {
    return this.#local.isClosed;
  }

  get isIdle(): boolean {
    return this.#local.isIdle;
  }

  /** Whether it waits for another client to write a key. */
  get isBlocked(): boolean {
    const { wait } = this.client;
    return wait?.state === "blocked" && wait.reason !== "replicas";
  }

  post(call: Call, delay?: Promise<void>): void {
    const isSent = !this.isClosed && call.verb !== "feed";
    this.#local.post(call.commands, {
      repliesLeft: replyCountOf(call),
      onReply: (reply) => {
        const room = call.onReply(reply);
        this.#checkIdle();
        return room;
      },
      onLost: () => {
        call.onFailure(this.#lossError(isSent && !this.#isClosing));
        this.#checkIdle();
      },
    }, delay);
  }

  #checkIdle(): void {
    const { onIdle } = this;
    if (onIdle === undefined || !this.isIdle) return;
    this.onIdle = undefined;
    onIdle();
  }

  /** Resolves when all that has been sent so far is answered, or lost. */
  answered(): Promise<void> {
    if (this.isIdle) return Promise.resolve();
    return new Promise((resolve) => this.onIdle = resolve);
  }

  close(): void {
    this.#isClosing = true;
    this.#local.close();
  }
}
