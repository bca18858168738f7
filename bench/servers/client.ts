/** A client for setting servers up and asking them questions. It generates no load. */

import { Buffer } from "node:buffer";
import { sleep } from "../../src/base/sleep.ts";
import { writeAll } from "../../src/base/write_all.ts";
import { type Bytes, encode, Reply } from "../load/resp.ts";

const READ_BYTES = 64 * 1024;
const POLL_MS = 20;

/** A connection with one command in flight. `using` closes it. */
export class Client {
  readonly #conn: Deno.TcpConn;
  readonly #chunk = new Uint8Array(READ_BYTES);

  private constructor(conn: Deno.TcpConn) {
    this.#conn = conn;
  }

  /** Connects to a server on the loopback interface. */
  static async connect(port: number): Promise<Client> {
    const conn = await Deno.connect({ hostname: "127.0.0.1", port });
    conn.setNoDelay(true);
    return new Client(conn);
  }

  /**
   * Sends a command. Returns the content of a string, the RESP of an array's elements, or
   * the line of another reply without its type.
   * @throws {Error} for an error reply, or when the connection is closed
   */
  async call(...words: (string | number)[]): Promise<string> {
    await writeAll(this.#conn, encode(words));
    const reply = new Reply();
    let input: Bytes = new Uint8Array(0);
    while (!reply.scan(input, 0, input.length)) {
      const length = await this.#conn.read(this.#chunk);
      if (length === null) throw new Error("the server closed the connection");
      input = Buffer.concat([input, this.#chunk.subarray(0, length)]);
    }
    if (reply.hasError) throw reply.unexpected(words.join(" "));
    const start = reply.contentStart < reply.end ? reply.contentStart : 1;
    return Buffer.from(input).toString("latin1", start, reply.end - 2);
  }

  [Symbol.dispose](): void {
    this.#conn.close();
  }
}

/**
 * Polls until a condition holds, less often the longer it takes: `INFO` costs the server time.
 * @throws {Error} with `problem` if that takes longer than `seconds`
 */
export async function until(
  isSo: () => Promise<boolean>,
  problem: string,
  seconds = 30,
): Promise<void> {
  const startMs = performance.now();
  while (!await isSo()) {
    const waitedMs = performance.now() - startMs;
    if (waitedMs > seconds * 1000) throw new Error(problem);
    await sleep(Math.max(POLL_MS, waitedMs / 100));
  }
}
