/** An HTTP client, whatever platform it is of. */

import { strict as assert } from "node:assert";
import { once } from "node:events";
import {
  type AddressInfo,
  createServer,
  type Server,
  type Socket,
} from "node:net";
import process from "node:process";
import { ConnectError } from "../../../../src/base/connect_error.ts";
import type { HttpClient } from "../../../../src/base/interfaces.ts";
import type { Test } from "./support.ts";

const ANSWER =
  "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nContent-Length: 2\r\n\r\nOK";

/** Answers requests until one says that it is the last, and takes that one along. */
class MortalServer {
  readonly #server: Server;
  readonly #isGone: boolean;
  readonly requests: string[] = [];
  connectionCount = 0;

  /** @param isGone whether it stops listening with its last request */
  constructor(isGone: boolean) {
    this.#isGone = isGone;
    this.#server = createServer((socket) => this.#answer(socket));
  }

  async listen(): Promise<string> {
    this.#server.listen(0, "127.0.0.1");
    await once(this.#server, "listening");
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/`;
  }

  #answer(socket: Socket): void {
    this.connectionCount++;
    let text = "";
    socket.on("error", () => {});
    socket.on("data", (bytes) => {
      text += bytes;
      const request = /<(\w+)>/.exec(text)?.[1];
      // A body in pieces ends with an empty one.
      if (request === undefined || !/<\w+>(?:\r\n0\r\n\r\n)?$/.test(text)) {
        return;
      }
      text = "";
      this.requests.push(request);
      if (request !== "last") {
        socket.write(ANSWER);
        return;
      }
      if (this.#isGone) this.#server.close();
      socket.destroy();
    });
  }

  async close(): Promise<void> {
    if (this.#server.listening) this.#server.close();
    await new Promise((resolve) => setTimeout(resolve, 0));
  }
}

/** @param make makes a client of the platform */
export function httpClientSuite(test: Test, make: () => HttpClient): void {
  for (const isGone of [false, true]) {
    const after = isGone ? "the server" : "the connection";
    test(`a request is sent once, and may have been done if ${after} ends behind it`, async () => {
      const server = new MortalServer(isGone);
      const url = await server.listen();
      const client = make();
      const post = async (name: string) => {
        const { signal } = new AbortController();
        const { body } = await client.post({
          url,
          headers: {},
          body: `<${name}>`,
          signal,
        });
        for await (const _ of body);
      };
      try {
        // The connection has been used before.
        await post("first");
        await post("second");
        assert.equal(server.connectionCount, 1);
        const error = await post("last").then(
          () => undefined,
          (error) => error,
        );
        assert.ok(error instanceof Error);
        assert.ok(!(error instanceof ConnectError), error.message);
        assert.deepEqual(server.requests, ["first", "second", "last"]);
      } finally {
        client.close();
        await server.close();
      }
    });
  }

  test("requests leave no listeners on a connection that stays open", async () => {
    const server = new MortalServer(false);
    const url = await server.listen();
    const client = make();
    const warnings: string[] = [];
    const note = ({ message }: Error) => warnings.push(message);
    process.on("warning", note);
    try {
      for (let i = 0; i < 30; i++) {
        const { signal } = new AbortController();
        const request = { url, headers: {}, body: "<more>", signal };
        for await (const _ of (await client.post(request)).body);
      }
      assert.equal(server.connectionCount, 1);
      assert.deepEqual(warnings, []);
    } finally {
      process.off("warning", note);
      client.close();
      await server.close();
    }
  });
}
