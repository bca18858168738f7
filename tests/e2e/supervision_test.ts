/** The server, looked after by a service manager that the test stands for. */
import assert from "node:assert/strict";
import { dirname } from "node:path";
import {
  bytesToLatin1,
  startServer,
  type TestServer,
} from "../_support/mod.ts";

/** A socket that listens as systemd does, and all that it has heard. */
class Manager {
  readonly heard: string[] = [];
  readonly #socket: Deno.DatagramConn;
  readonly #end: Promise<void>;

  constructor(readonly address: string) {
    this.#socket = Deno.listenDatagram({
      transport: "unixpacket",
      path: address.replace(/^@/, "\0"),
    });
    this.#end = this.#listen();
  }

  async #listen(): Promise<void> {
    const decoder = new TextDecoder();
    for await (const [bytes] of this.#socket) {
      this.heard.push(...decoder.decode(bytes).split("\n"));
    }
  }

  /** Resolves as soon as this was said. */
  async hear(line: string): Promise<void> {
    const endMs = performance.now() + 20_000;
    while (!this.heard.includes(line)) {
      assert(performance.now() < endMs, `no ${line} in ${this.heard}`);
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#socket.close();
    await this.#end;
  }
}

async function supervisorOf(server: TestServer): Promise<string | undefined> {
  using client = await server.connect();
  const { raw } = await client.send("INFO", "server");
  return /process_supervised:(\w+)/.exec(bytesToLatin1(raw))?.[1];
}

async function withSocketPath(
  run: (path: string) => Promise<void>,
): Promise<void> {
  const directory = await Deno.realPath(await Deno.makeTempDir());
  try {
    await run(`${directory}/notify`);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

Deno.test("systemd is told when the server loads, is ready and ends", () =>
  withSocketPath(async (path) => {
    await using manager = new Manager(path);
    await using server = await startServer({
      options: ["--supervised", "systemd"],
      environment: { NOTIFY_SOCKET: path },
    });
    await manager.hear("READY=1");
    assert.deepEqual(manager.heard, [
      "STATUS=AiKv is loading...",
      "READY=1",
      "STATUS=Ready to accept connections",
    ]);
    assert.equal(await supervisorOf(server), "systemd");
    server.signal("SIGTERM");
    await server.waitForExit();
    await manager.hear("STOPPING=1");
  }));

Deno.test({
  name: "`supervised auto` finds an abstract socket",
  ignore: Deno.build.os !== "linux",
  async fn() {
    await using manager = new Manager(`@aikv-test-${crypto.randomUUID()}`);
    await using server = await startServer({
      options: ["--supervised", "auto"],
      environment: { NOTIFY_SOCKET: manager.address },
    });
    await manager.hear("READY=1");
    assert.equal(await supervisorOf(server), "systemd");
  },
});

Deno.test("a server with few permissions may still tell systemd", () =>
  withSocketPath(async (path) => {
    await using manager = new Manager(path);
    const temporary = dirname(dirname(path));
    await using _server = await startServer({
      options: ["--supervised", "systemd"],
      environment: {
        NOTIFY_SOCKET: path,
        AIKV_ALLOW_READ: temporary,
        AIKV_ALLOW_WRITE: "/var/empty",
        AIKV_ALLOW_NET: "127.0.0.1",
      },
    });
    await manager.hear("READY=1");
  }));

Deno.test("the watchdog hears of the server while it has turns", () =>
  withSocketPath(async (path) => {
    await using manager = new Manager(path);
    await using server = await startServer({
      options: ["--supervised", "systemd"],
      environment: { NOTIFY_SOCKET: path, WATCHDOG_USEC: "200000" },
    });
    await manager.hear("WATCHDOG=1");
    using client = await server.connect();
    manager.heard.length = 0;
    // Nothing runs meanwhile, as in a server that hangs.
    await client.send("DEBUG", "SLEEP", "1");
    assert(
      manager.heard.filter((line) => line === "WATCHDOG=1").length <= 2,
      `${manager.heard}`,
    );
    await manager.hear("WATCHDOG=1");
  }));

Deno.test("nobody is told unless the configuration says so", () =>
  withSocketPath(async (path) => {
    await using manager = new Manager(path);
    await using server = await startServer({
      environment: { NOTIFY_SOCKET: path },
    });
    assert.equal(await supervisorOf(server), "no");
    assert.deepEqual(manager.heard, []);
  }));

Deno.test("a manager that is not there is logged, and the server runs", async () => {
  await using alone = await startServer({
    options: ["--supervised", "systemd"],
    environment: { NOTIFY_SOCKET: "" },
  });
  await alone.waitForLog(
    /systemd supervision error: NOTIFY_SOCKET not found/,
  );
  assert.equal(await supervisorOf(alone), "no");
  await using deserted = await startServer({
    options: ["--supervised", "systemd"],
    environment: { NOTIFY_SOCKET: "/nowhere/notify" },
  });
  await deserted.waitForLog(
    /systemd supervision error: .*nowhere|os error 2/,
  );
});
