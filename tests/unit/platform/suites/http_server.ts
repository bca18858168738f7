/** HTTP servers and WebSockets, whatever platform they are of. */

import { strict as assert } from "node:assert";
import { connect } from "node:net";
import type {
  HttpServer,
  HttpServers,
  Stream,
} from "../../../../src/base/interfaces.ts";
import { HTTP_PIPELINE_MAX } from "../../../../src/base/limits.ts";
import { ListenError } from "../../../../src/base/listen_error.ts";
import type { Test } from "./support.ts";

const ANYWHERE = { hostname: "127.0.0.1", port: 0 };

/** @param make makes the servers of the platform */
export function httpServerSuite(test: Test, make: () => HttpServers): void {
  test("a handler answers, and what it throws stays unsaid", async () => {
    const server = await make().listen(ANYWHERE, ({ url }) => {
      if (url.endsWith("/bad")) throw new Error("secret");
      return new Response("good");
    });
    const good = await fetch(`http://${server.address}/`);
    assert.deepEqual([good.status, await good.text()], [200, "good"]);
    const bad = await fetch(`http://${server.address}/bad`);
    assert.equal(bad.status, 500);
    assert.doesNotMatch(await bad.text(), /secret/);
    await server.close();
  });

  test("pipelined requests are answered in order, one at a time, and a flood of them is not", async () => {
    let running = 0;
    let handled = 0;
    const server = await make().listen(ANYWHERE, async ({ url }) => {
      handled++;
      const others = running++;
      await new Promise((resolve) => setTimeout(resolve, 1));
      running--;
      return new Response(`<${url.split("/").at(-1)},${others}>`);
    });
    const pipeline = (count: number) =>
      new Promise<string>((resolve) => {
        const socket = connect(
          Number(server.address.split(":")[1]),
          "127.0.0.1",
        );
        let text = "";
        socket.on("data", (bytes) => text += bytes).on("error", () => {});
        socket.on("close", () => resolve(text));
        socket.write(
          Array.from(
            { length: count },
            (_, i) =>
              `GET /${i} HTTP/1.1\r\nHost: x\r\n${
                i === count - 1 ? "Connection: close\r\n" : ""
              }\r\n`,
          ).join(""),
        );
      });
    assert.deepEqual(
      (await pipeline(HTTP_PIPELINE_MAX)).match(/<.*?>/g),
      Array.from({ length: HTTP_PIPELINE_MAX }, (_, i) => `<${i},0>`),
    );
    handled = 0;
    await pipeline(10_000);
    assert.ok(handled <= HTTP_PIPELINE_MAX, `${handled} were handled`);
    await server.close();
  });

  test("an address that is taken is a ListenError, and free once its server is closed", async () => {
    const servers = make();
    const handler = () => new Response("");
    const first = await servers.listen(ANYWHERE, handler);
    const port = Number(first.address.split(":")[1]);
    // A connection that is kept open holds nothing up.
    await (await fetch(`http://${first.address}/`)).text();
    await assert.rejects(
      servers.listen({ ...ANYWHERE, port }, handler),
      (error) => error instanceof ListenError && /in use/.test(error.message),
    );
    await first.close();
    await (await servers.listen({ ...ANYWHERE, port }, handler)).close();
  });
}

/**
 * @param make makes the servers of the platform
 * @param Socket a browser's `WebSocket`, or something like it
 */
export function webSocketSuite(
  test: Test,
  make: () => HttpServers,
  Socket: typeof WebSocket,
): void {
  /** Calls `use` with both ends of a WebSocket. */
  async function withWebSocket(
    use: (client: WebSocket, stream: Stream) => Promise<void>,
  ): Promise<void> {
    const servers = make();
    const { promise, resolve } = Promise.withResolvers<Stream>();
    const server: HttpServer = await servers.listen(ANYWHERE, (request) => {
      const { response, stream } = servers.upgrade(request);
      resolve(stream);
      return response;
    });
    const client = new Socket(`ws://${server.address}/`);
    client.binaryType = "arraybuffer";
    const closed = new Promise((resolve) => client.onclose = resolve);
    const stream = await promise;
    try {
      await use(client, stream);
    } finally {
      stream.close();
      client.close();
      await closed;
      await server.close();
    }
  }

  function opened(client: WebSocket): Promise<unknown> {
    return new Promise((resolve) => client.onopen = resolve);
  }

  test("a WebSocket is a byte stream, wherever its messages end", async () => {
    await withWebSocket(async (client, stream) => {
      assert.match(stream.remoteAddress, /^127\.0\.0\.1:\d+$/);
      assert.ok(stream.isLoopback);
      await opened(client);
      client.send(Uint8Array.of(1, 2, 3));
      client.send(new Uint8Array());
      client.send(Uint8Array.of(4));
      const bytes = new Uint8Array(2);
      const read: number[] = [];
      while (read.length < 4) {
        const length = await stream.read(bytes);
        assert.notEqual(length, 0);
        read.push(...bytes.subarray(0, length));
      }
      assert.deepEqual(read, [1, 2, 3, 4]);
      client.close();
      assert.equal(await stream.read(bytes), 0);
      await assert.rejects(stream.write(bytes));
    });
  });

  test("all that is written to a WebSocket arrives, a part at a time, before its end", async () => {
    await withWebSocket(async (client, stream) => {
      const sent = new Uint8Array(1_000_000)
        .map((_, index) => index % 251);
      const received: number[] = [];
      client.onmessage = ({ data }) => {
        for (const byte of new Uint8Array(data)) received.push(byte);
      };
      const ended = new Promise((resolve) =>
        client.addEventListener("close", resolve)
      );
      for (let at = 0; at < sent.length;) {
        const length = await stream.write(sent.subarray(at));
        assert.ok(length > 0);
        at += length;
      }
      stream.close();
      await ended;
      assert.deepEqual(Uint8Array.from(received), sent);
    });
  });

  test("a WebSocket that sends text is closed", async () => {
    await withWebSocket(async (client, stream) => {
      await opened(client);
      const closed = new Promise<CloseEvent>((resolve) =>
        client.addEventListener("close", resolve)
      );
      client.send("PING");
      assert.equal(await stream.read(new Uint8Array(9)), 0);
      assert.equal((await closed).code, 1003);
    });
  });
}
