/** Commands given to a server in this process without a socket between: fast, and at once. */

import assert from "node:assert/strict";
import type { Connection } from "../../src/server/clients/connection.ts";
import type { Server } from "../../src/server/server.ts";
import {
  type TestServer,
  TestStream,
} from "../unit/commands/server_harness.ts";

const DEMOTION_STEPS = 256;

/** A client whose commands run when they are given. */
export class DirectClient<Host extends { server: Server } = TestServer> {
  readonly test: Host;
  readonly server: Server;
  readonly #connection: Connection;
  #arguments = 0;
  #argumentBytes = 0;

  constructor(test: Host) {
    this.test = test;
    this.server = test.server;
    this.server.clients.accept(new TestStream("127.0.0.1:39999"));
    this.#connection = [...this.server.clients.connections.values()].at(-1)!;
  }

  /** Runs a command of byte strings; the reply as sent. */
  run(...args: readonly string[]): string {
    const { server } = this;
    const { core, executor } = server;
    const { x } = core;
    const connection = this.#connection;
    // The fast lane does this before each command of a real client.
    if (server.config.values.firstTierSize !== 0) x.tierWork(DEMOTION_STEPS);
    x.outputSelect(connection.output);
    x.replySetProtocol(connection.client.protocol);
    this.#fill(args);
    const id = x.nameFind();
    if (id < 0) executor.rejections.rejectUnknown(connection.client);
    else executor.process(connection.client, id);
    const reply = core.text(
      x.outputStart(connection.output),
      x.outputLength(connection.output),
    );
    x.outputClear(connection.output);
    x.outputSelect(0);
    return reply;
  }

  /** Messages that have not been sent yet, taken out. */
  takeMessages(): string {
    const { core } = this.server;
    const { x } = core;
    const { output } = this.#connection;
    const messages = core.text(x.outputStart(output), x.outputLength(output));
    x.outputClear(output);
    return messages;
  }

  #fill(args: readonly string[]): void {
    const { core } = this.server;
    const { x } = core;
    const bytes = args.reduce((sum, arg) => sum + arg.length, 0);
    if (bytes > this.#argumentBytes) {
      this.#argumentBytes = Math.max(bytes, 1 << 20);
      this.#arguments = x.resize(this.#arguments, this.#argumentBytes);
      assert(this.#arguments !== 0, "no memory for the arguments");
    }
    let at = this.#arguments >>> 0;
    x.frameClear();
    for (const arg of args) {
      const { u8 } = core;
      for (let i = 0; i < arg.length; i++) u8[at + i] = arg.charCodeAt(i);
      x.frameAppend(at, arg.length);
      at += arg.length;
    }
  }
}
