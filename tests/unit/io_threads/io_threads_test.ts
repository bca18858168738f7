import { strict as assert } from "node:assert";
import type { ListenerHooks, Stream } from "../../../src/base/interfaces.ts";
import type { WorkerLine } from "../../../src/base/platform.ts";
import { IoThreads } from "../../../src/io_threads/mod.ts";
import { denoPlatform } from "../../../src/platform/deno/mod.ts";
import { findFreePort, sleep } from "../../_support/mod.ts";
import { networkSuite } from "../platform/suites/network.ts";

const lines: WorkerLine[] = [];
const warnings: string[] = [];

const threads = await IoThreads.start({
  count: 2,
  clock: denoPlatform.clock,
  network: denoPlatform.network,
  start: async (beginning) => {
    const line = await denoPlatform.startIoThread!(beginning);
    lines.push(line);
    return line;
  },
  afterWaitingEvents: await denoPlatform.makeYield(),
  warn: (message) => warnings.push(message),
});

/** The threads live as long as this process. */
function test(name: string, fn: () => Promise<void>): void {
  Deno.test({ name, fn, sanitizeOps: false, sanitizeResources: false });
}

networkSuite((name, run) => test(`with threads, ${name}`, run), () => threads);

const HOOKS: ListenerHooks = {
  onStream: () => {},
  keepAlive: () => true,
  onFailure: (error) => assert.fail(error),
  onRefused: () => {},
};

/** Listens, and hands over each stream that comes. */
async function listen(onStream: (stream: Stream) => void) {
  const port = findFreePort();
  const listener = threads.listen(
    { kind: "tcp", host: "127.0.0.1", port, backlog: 0 },
    { ...HOOKS, onStream },
  );
  await listener.whenListening;
  return { listener, port };
}

async function readAll(stream: Pick<Stream, "read">): Promise<Uint8Array> {
  const pieces: Uint8Array[] = [];
  const bytes = new Uint8Array(50_000);
  for (;;) {
    const length = await stream.read(bytes);
    if (length === 0) break;
    pieces.push(bytes.slice(0, length));
  }
  const blob = new Blob(pieces as BlobPart[]);
  return new Uint8Array(await blob.arrayBuffer());
}

async function writeAll(stream: Stream, bytes: Uint8Array): Promise<void> {
  for (let at = 0; at < bytes.length;) {
    at += await stream.write(bytes.subarray(at));
  }
}

test("much more than the rings hold passes both ways, though the reader is slow", async () => {
  const sent = new Uint8Array(5_000_000).map((_, index) => index % 251);
  const { promise: served, resolve } = Promise.withResolvers<void>();
  const { listener, port } = await listen(async (stream) => {
    await sleep(100);
    const received = new Uint8Array(sent.length);
    const bytes = new Uint8Array(70_000);
    for (let at = 0; at < sent.length;) {
      const length = await stream.read(bytes);
      received.set(bytes.subarray(0, length), at);
      at += length;
    }
    await writeAll(stream, received);
    stream.close();
    resolve();
  });
  const client = await denoPlatform.network.connect(
    { kind: "tcp", host: "127.0.0.1", port },
    10_000,
  );
  await writeAll(client, sent);
  assert.deepEqual(await readAll(client), sent);
  await served;
  client.close();
  await listener.close();
});

test("a port that another server has is refused", () => {
  const other = Deno.listen({ hostname: "127.0.0.1", port: 0 });
  const target = {
    kind: "tcp",
    host: "127.0.0.1",
    port: other.addr.port,
    backlog: 0,
  } as const;
  assert.throws(() => threads.listen(target, HOOKS), /Address already in use/);
  other.close();
  return Promise.resolve();
});

test("a thread that dies ends its clients, and others can come", async () => {
  const streams: Stream[] = [];
  const { listener, port } = await listen((stream) => streams.push(stream));
  const target = { kind: "tcp", host: "127.0.0.1", port } as const;
  const clients = await Promise.all(
    Array.from(
      { length: 20 },
      () => denoPlatform.network.connect(target, 9999),
    ),
  );
  while (streams.length < clients.length) {
    await sleep(1);
  }
  // Not an order: the thread throws.
  lines[0].send(null);
  lines[1].send(null);
  await Promise.all(
    streams.map(async (stream) => {
      assert.equal(await stream.read(new Uint8Array(1)), 0);
      stream.close();
    }),
  );
  while (lines.length < 4) {
    await sleep(1);
  }
  assert.equal(warnings.length, 2);
  for (const client of clients) client.close();
  // The first may still reach a socket that is being closed.
  const known = streams.length;
  while (streams.length === known) {
    await denoPlatform.network.connect(target, 9999)
      .then((client) => client.close(), () => {});
    await sleep(5);
  }
  await listener.close();
});

test("the socket of a path is there again when its thread has died", async () => {
  const directory = await Deno.makeTempDir({ prefix: "aikv-threads-" });
  const target = { kind: "unix", path: `${directory}/socket` } as const;
  let accepted = 0;
  const listener = threads.listen(
    { ...target, permissions: 0 },
    {
      ...HOOKS,
      onStream: (stream) => {
        accepted++;
        stream.close();
      },
    },
  );
  await listener.whenListening;
  const count = lines.length;
  for (const line of lines.slice(-2)) line.send(null);
  while (lines.length < count + 2) await sleep(1);
  await listener.whenListening;
  const client = await denoPlatform.network.connect(target, 9999);
  assert.equal(await client.read(new Uint8Array(1)), 0);
  assert.equal(accepted, 1);
  client.close();
  await listener.close();
  await Deno.remove(directory, { recursive: true });
});

test("a listener that has failed can be closed", async () => {
  const failures: Error[] = [];
  const listener = threads.listen(
    { kind: "unix", path: "missing/socket", permissions: 0 },
    { ...HOOKS, onFailure: (error) => failures.push(error) },
  );
  await listener.whenListening;
  assert.match(failures[0].message, /No such file/);
  await listener.close();
});
