/** The connections that receive a load's messages: subscribers, workers and stream readers. */

import type { Generator, Receiver } from "./generator.ts";
import { type Bytes, bytesOf, type Command, encode, Reply } from "./resp.ts";

/** The longest stream ID as a RESP string. */
const ID_BYTES_MAX = 48;

/** The load that a consumer reports to. */
export interface Deliveries {
  readonly messageBytes: number;
  /** Acknowledgements that have been sent and not answered. */
  unanswered: number;
  onDelivered(messages: number): void;
}

/** A part of a reply. */
const part = new Reply();

/** Opens a connection that waits with this command. */
export function connectConsumer(
  generator: Generator,
  port: number,
  handshake: readonly Command[],
  command: string,
  deliveries: Deliveries,
): void {
  const isSubscriber = command.startsWith("SUBSCRIBE ");
  const consumer = command.startsWith("XREADGROUP ")
    ? new GroupReader(generator, command, deliveries)
    : new Consumer(generator, command, deliveries, !isSubscriber);
  consumer.connection = generator.connect(
    port,
    consumer,
    isSubscriber ? [...handshake, command] : handshake,
  );
  if (!isSubscriber) generator.send(consumer.connection, encode(command));
}

/** A subscriber, or a worker that asks for the next job as soon as it has one. */
class Consumer implements Receiver {
  connection = 0;
  readonly #request: Bytes;
  #messages = 0;

  constructor(
    readonly generator: Generator,
    readonly command: string,
    readonly deliveries: Deliveries,
    readonly asksAgain: boolean,
  ) {
    this.#request = encode(command);
  }

  onReply(reply: Reply): void {
    // A null is the timeout of a blocking pop.
    if (!reply.hasNull) {
      const isShort = reply.end - reply.start < this.deliveries.messageBytes;
      if (reply.hasError || isShort) throw reply.unexpected(this.command);
      this.#messages++;
    }
    if (this.asksAgain) this.generator.send(this.connection, this.#request);
  }

  onRead(): void {
    this.deliveries.onDelivered(this.#messages);
    this.#messages = 0;
  }
}

/** A member of a consumer group. It sends `XACK` and the next `XREADGROUP` together. */
class GroupReader implements Receiver {
  connection = 0;
  readonly #request: Bytes;
  /** For each number of entries, `XACK` up to its first ID. */
  readonly #heads: Bytes[];
  readonly #output: Bytes;
  /** The entries of the acknowledgement whose reply comes next; 0 if there is none. */
  #acknowledged = 0;

  constructor(
    readonly generator: Generator,
    readonly command: string,
    readonly deliveries: Deliveries,
  ) {
    const match = / GROUP (\S+) .*COUNT (\d+) .*STREAMS (\S+) >$/.exec(command);
    if (match === null) {
      throw new Error(`${command} needs COUNT and one stream`);
    }
    const [, group, count, stream] = match;
    const words = ["XACK", stream, group]
      .map((word) => `$${word.length}\r\n${word}\r\n`).join("");
    this.#heads = Array.from(
      { length: Number(count) + 1 },
      (_, entries) => bytesOf(`*${3 + entries}\r\n${words}`),
    );
    this.#request = encode(command);
    this.#output = new Uint8Array(
      this.#heads.at(-1)!.length + Number(count) * ID_BYTES_MAX +
        this.#request.length,
    );
  }

  onReply(reply: Reply): void {
    if (reply.hasError || reply.hasNull) throw reply.unexpected(this.command);
    if (this.#acknowledged === 0) return this.#onEntries(reply);
    if (reply.number !== this.#acknowledged) throw reply.unexpected("XACK");
    this.#acknowledged = 0;
    this.deliveries.unanswered--;
  }

  /** The reply is `[[stream, [[id, fields], …]]]`. */
  #onEntries(reply: Reply): void {
    const { bytes, end } = reply;
    const output = this.#output;
    part.start = reply.contentStart;
    part.bytes = bytes;
    part.scan(bytes, part.contentStart, end);
    part.start = part.end;
    const entries = part.number;
    if (end - reply.start < entries * this.deliveries.messageBytes) {
      throw reply.unexpected(this.command);
    }
    output.set(this.#heads[entries]);
    let length = this.#heads[entries].length;
    part.end = part.contentStart;
    for (let entry = 0; entry < entries; entry++) {
      part.start = part.end;
      part.scan(bytes, part.contentStart, end);
      for (let at = part.start; at < part.end; at++) {
        output[length++] = bytes[at];
      }
      part.scan(bytes, part.end, end);
    }
    output.set(this.#request, length);
    this.generator.send(this.connection, output, length + this.#request.length);
    this.#acknowledged = entries;
    this.deliveries.unanswered++;
    this.deliveries.onDelivered(entries);
  }
}
