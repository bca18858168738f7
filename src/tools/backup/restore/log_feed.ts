/**
 * Plays the master for a staging server, on a loopback port and behind a password. As a
 * replica, that server applies the log exactly as the original's replicas did: no key
 * expires on the way, and the LSM engine can make checkpoints.
 */

import { toBytes } from "../../../base/byte_string.ts";
import type { Listener, Stream } from "../../../base/interfaces.ts";
import { ListenError } from "../../../base/listen_error.ts";
import { randomId } from "../../../base/random_id.ts";
import type { ToolPlatform } from "../../../base/tool_platform.ts";
import { writeAll } from "../../../base/write_all.ts";
import { ServerError } from "../../common/server.ts";
import { CommandSplitter } from "../../follow/mod.ts";

export const LOOPBACK = "127.0.0.1";
/** The dynamic ports, of which a free one is found by trying. */
const PORT_FIRST = 49_152;
const PORT_COUNT = 16_384;
const ATTEMPTS_MAX = 50;
/** A handshake is far shorter. */
const HANDSHAKE_BYTES_MAX = 16 * 1024;

/** A master that accepts one replica, once. */
export class LogFeed {
  readonly password: string;
  port = 0;
  /** The replica's offset after all that was sent; undefined until it has connected. */
  offset: number | undefined = undefined;
  /** The replica has disconnected, as it does when a command fails. */
  isLost = false;
  #listener: Listener | undefined = undefined;
  #replica: Stream | undefined = undefined;

  /** Starts to listen. Throws `ServerError`. */
  constructor({ network, random }: ToolPlatform) {
    this.password = randomId(random);
    for (let attempt = 1; this.#listener === undefined; attempt++) {
      const port = PORT_FIRST + Math.floor(random.fraction() * PORT_COUNT);
      try {
        this.#listener = network.listen(
          { kind: "tcp", host: LOOPBACK, port, backlog: 0 },
          {
            onStream: (stream) => void this.#serve(stream),
            keepAlive: () => false,
            onFailure: () => this.isLost = true,
            onRefused: () => {},
          },
        );
        this.port = port;
      } catch (error) {
        if (!(error instanceof ListenError)) throw error;
        if (attempt < ATTEMPTS_MAX) continue;
        throw new ServerError(`Cannot listen on ${LOOPBACK}: ${error.message}`);
      }
    }
  }

  async #serve(stream: Stream): Promise<void> {
    const buffer = new Uint8Array(HANDSHAKE_BYTES_MAX);
    try {
      // Acknowledgements follow the handshake, and are not needed.
      if (await this.#shakeHands(stream)) {
        while (await stream.read(buffer) > 0);
      }
    } catch {
      // A connection that breaks, or is not a replica's, is closed like any other.
    }
    if (stream === this.#replica) this.isLost = true;
    stream.close();
  }

  async #shakeHands(stream: Stream): Promise<boolean> {
    const splitter = new CommandSplitter();
    let isAuthenticated = false;
    for (let total = 0; total < HANDSHAKE_BYTES_MAX;) {
      const buffer = new Uint8Array(HANDSHAKE_BYTES_MAX);
      const count = await stream.read(buffer);
      if (count === 0) break;
      total += count;
      splitter.feed(buffer.subarray(0, count));
      for (let command; (command = splitter.next()) !== undefined;) {
        if (command.equals(0, "auth")) {
          isAuthenticated = command.text(1) === this.password;
        }
        if (!command.equals(0, "psync")) {
          await writeAll(stream, toBytes("+OK\r\n"));
          continue;
        }
        if (!isAuthenticated || this.#replica !== undefined) return false;
        this.#replica = stream;
        await writeAll(stream, toBytes("+CONTINUE\r\n"));
        this.offset = command.integer(2)! - 1;
        return true;
      }
    }
    return false;
  }

  /** Sends a part of the log. If that fails, `isLost` is set. */
  async send(bytes: Uint8Array): Promise<void> {
    this.offset! += bytes.length;
    await writeAll(this.#replica!, bytes).catch(() => this.isLost = true);
  }

  async close(): Promise<void> {
    this.#replica?.close();
    await this.#listener?.close();
  }
}
