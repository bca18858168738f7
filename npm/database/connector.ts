/** Connects ioredis to an embedded server, through the option that it has for that. */

import { Buffer } from "node:buffer";
import { Duplex } from "node:stream";
import type { Stream } from "../../src/base/interfaces.ts";
import { memoryStreams } from "../../src/base/memory_stream.ts";
import type { Host } from "./connection.ts";
import type { Pacer } from "./pacer.ts";

const READ_BYTES = 16 * 1024;

/** A stream with what ioredis uses of a socket. Like a socket, it keeps the process alive. */
class MemorySocket extends Duplex {
  readonly #stream: Stream;
  readonly #pacer: Pacer;
  readonly #input = new Uint8Array(READ_BYTES);

  constructor(stream: Stream, pacer: Pacer) {
    super({ allowHalfOpen: false });
    this.#stream = stream;
    this.#pacer = pacer;
    pacer.during(new Promise((resolve) => this.once("close", resolve)));
  }

  override _read(): void {
    this.#stream.read(this.#input).then(
      (count) =>
        this.push(
          count > 0 ? Buffer.from(this.#input.subarray(0, count)) : null,
        ),
      () => this.destroy(),
    );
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
    for (let sent = 0; sent < bytes.length;) {
      sent += await this.#stream.write(bytes.subarray(sent));
    }
  }

  override _final(done: () => void): void {
    done();
    this.destroy();
  }

  override _destroy(
    error: Error | null,
    done: (error: Error | null) => void,
  ): void {
    this.#stream.close();
    done(error);
  }

  setNoDelay(): void {}

  setKeepAlive(): void {}
}

/** The class for ioredis's option `Connector`. Its clients are ordinary ones, as on a port. */
export function connectorOf(host: Host): new () => object {
  return class {
    #socket: MemorySocket | undefined = undefined;

    check(): boolean {
      return true;
    }

    /** Once the database is closed this rejects, and ioredis stops trying. */
    connect(): Promise<MemorySocket> {
      return new Promise((resolve) => {
        const [own, servers] = memoryStreams();
        host.server().clients.accept(servers);
        resolve(this.#socket = new MemorySocket(own, host.pacer));
      });
    }

    disconnect(): void {
      this.#socket?.end();
    }
  };
}
