/** Connects ioredis to a database, through the option that it has for that. */

import { Buffer } from "node:buffer";
import { Duplex } from "node:stream";
import { writeAll } from "../../src/base/write_all.ts";
import type { ClientStream, Link } from "../database/link.ts";
import type { Pacer } from "../database/pacer.ts";
import { Unanswered } from "./unanswered.ts";

const READ_BYTES = 16 * 1024;

/** A stream with what ioredis uses of a socket. Like a socket, it keeps the process alive. */
class MemorySocket extends Duplex {
  readonly #client: ClientStream;
  readonly #pacer: Pacer;
  readonly #input = new Uint8Array(READ_BYTES);
  readonly #unanswered = new Unanswered();
  #hasEnded = false;

  constructor(client: ClientStream, pacer: Pacer) {
    super({ allowHalfOpen: false });
    this.#client = client;
    this.#pacer = pacer;
    pacer.during(new Promise((resolve) => this.once("close", resolve)));
  }

  override async _read(): Promise<void> {
    let replies: Uint8Array | undefined;
    while (replies === undefined) {
      const count = await this.#client.stream.read(this.#input).catch(() => 0);
      if (count === 0) return this.#end();
      replies = this.#unanswered.takeReplies(this.#input.subarray(0, count));
    }
    this.push(replies);
  }

  /** ioredis would send its unanswered commands again, so those that may have run get an error. */
  #end(): void {
    if (this.#hasEnded || this.destroyed) return;
    this.#hasEnded = true;
    const doubt = this.#client.doubt();
    if (doubt !== undefined) this.push(this.#unanswered.errors(doubt));
    this.push(null);
  }

  override _writev(chunks: { chunk: Buffer }[], done: () => void): void {
    const bytes = chunks.length === 1
      ? chunks[0].chunk
      : Buffer.concat(chunks.map(({ chunk }) => chunk));
    // If the server has closed the connection, reading finds its end.
    this.#send(bytes).then(done, () => done());
  }

  async #send(bytes: Uint8Array): Promise<void> {
    await this.#pacer.pace();
    if (this.#hasEnded) return;
    this.#unanswered.noteCommands(bytes);
    await writeAll(this.#client.stream, bytes);
  }

  override _final(done: () => void): void {
    done();
    this.destroy();
  }

  override _destroy(
    error: Error | null,
    done: (error: Error | null) => void,
  ): void {
    this.#client.stream.close();
    done(error);
  }

  setNoDelay(): void {}

  setKeepAlive(): void {}
}

/** The class for ioredis's option `Connector`. Its clients are ordinary ones, as on a port. */
export function connectorOf(link: Link): new () => object {
  return class {
    #socket: MemorySocket | undefined = undefined;
    #attempt = 0;

    check(): boolean {
      return true;
    }

    /** Once the database is closed this rejects, and ioredis stops trying. */
    async connect(): Promise<MemorySocket> {
      const attempt = ++this.#attempt;
      const client = await link.pacer.during(link.openClient());
      if (attempt !== this.#attempt) client.stream.close();
      return this.#socket = new MemorySocket(client, link.pacer);
    }

    disconnect(): void {
      this.#attempt++;
      this.#socket?.end();
    }
  };
}
