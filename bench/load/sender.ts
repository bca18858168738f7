/** A connection that sends a pipeline of operations, checks the replies, and sends again. */

import type { Generator, Receiver } from "./generator.ts";
import type { Bytes, Reply } from "./resp.ts";
import type { Mix, Template } from "./template.ts";
import type { Clients } from "./traffic.ts";

const MOVED = /^-MOVED \d+ .*:(\d+)\r/;

/** One connection of a load. */
export class Sender implements Receiver {
  /** When the pipeline was due, and when it was sent. */
  dueMs = 0.5;
  sentMs = 0.5;
  /** The operations in the pipeline, without those that follow a miss. */
  operations = 0;
  /** The operations that begin the next pipeline because of misses in this one. */
  followUps = 0;
  /** All null replies so far. */
  misses = 0;
  readonly #generator: Generator;
  readonly #mix: Mix;
  readonly #clients: Clients;
  readonly #onAnswered: (sender: Sender) => void;
  /** The connection to each port that it has used. */
  readonly #connections = new Map<number, number>();
  #connection: number;
  /** The port to connect to for each pipeline, or 0 if the connection lasts. */
  readonly #reconnectPort: number = 0;
  readonly #output: Bytes;
  #outputLength = 0;
  /** The template and the values of each operation in the pipeline. */
  readonly #templates: Template[] = [];
  readonly #values: Int32Array;
  #count = 0;
  /** The operation whose replies come next, and how many of them have come. */
  #slot = 0;
  #replies = 0;
  #movedToPort = 0;

  constructor(
    generator: Generator,
    port: number,
    mix: Mix,
    clients: Clients,
    onAnswered: (sender: Sender) => void,
  ) {
    this.#generator = generator;
    this.#mix = mix;
    this.#clients = clients;
    this.#onAnswered = onAnswered;
    this.#output = new Uint8Array(clients.pipeline * mix.bytesMax);
    this.#values = new Int32Array(clients.pipeline * mix.variableCount);
    this.#connection = this.#connectionTo(port);
    if (clients.transport === "connection per request") {
      this.#reconnectPort = port;
      generator.disconnect(this.#connection);
    }
  }

  /** Sends the follow-ups, and so many new operations, numbered from `first`. */
  send(first: number, operations: number): void {
    const { variableCount } = this.#mix;
    const values = this.#values;
    const { followUps } = this;
    let length = 0;
    this.#count = followUps + operations;
    for (let slot = 0; slot < this.#count; slot++) {
      const base = slot * variableCount;
      if (slot >= followUps) {
        this.#templates[slot] = this.#mix.choose(first++, values, base);
      }
      length = this.#templates[slot].write(this.#output, length, values, base);
    }
    this.operations = operations;
    this.followUps = this.#slot = 0;
    this.#outputLength = length;
    if (this.#reconnectPort !== 0) {
      this.#generator.reconnect(this.#connection, this.#reconnectPort);
    }
    this.#generator.send(this.#connection, this.#output, length);
  }

  onReply(reply: Reply): void {
    if (this.#slot === this.#count) throw reply.unexpected("no request");
    const template = this.#templates[this.#slot];
    if (reply.hasError) return this.#onError(reply, template);
    if (reply.hasNull && !template.mayMiss) {
      throw reply.unexpected(template.text);
    }
    if (++this.#replies < template.replies) return;
    if (reply.hasNull) this.#onMiss(template);
    else if (!reply.startsWith(template.expected)) {
      throw reply.unexpected(template.text);
    }
    this.#replies = 0;
    if (++this.#slot < this.#count) return;
    if (this.#reconnectPort !== 0) this.#generator.disconnect(this.#connection);
    this.#onAnswered(this);
  }

  /** Follows a redirection only now, because a handshake overwrites the input. */
  onRead(): void {
    if (this.#movedToPort === 0) return;
    const port = this.#movedToPort;
    this.#movedToPort = 0;
    this.#connection = this.#connectionTo(port);
    this.#generator.send(this.#connection, this.#output, this.#outputLength);
  }

  #onError(reply: Reply, template: Template): void {
    const moved = this.#clients.followsRedirects && MOVED.exec(reply.text);
    if (!moved) throw reply.unexpected(template.text);
    this.#movedToPort = Number(moved[1]);
  }

  /** Moves the operation's values to a slot that has been answered already. */
  #onMiss({ onMiss }: Template): void {
    this.misses++;
    if (onMiss === undefined) return;
    const { variableCount } = this.#mix;
    for (let variable = 0; variable < variableCount; variable++) {
      this.#values[this.followUps * variableCount + variable] =
        this.#values[this.#slot * variableCount + variable];
    }
    this.#templates[this.followUps++] = onMiss;
  }

  #connectionTo(port: number): number {
    const connection = this.#connections.get(port) ??
      this.#generator.connect(port, this, this.#clients.handshake);
    this.#connections.set(port, connection);
    return connection;
  }
}
