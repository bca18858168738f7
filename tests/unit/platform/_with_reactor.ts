/** The tests of the reactor. `reactor_test.ts` runs them in a process of their own. */

import { socketCalls } from "../../../src/platform/deno/libc.ts";
import { strict as assert } from "node:assert";
import type { Stream } from "../../../src/base/interfaces.ts";
import { once } from "node:events";
import { connect } from "node:net";
import { Duplex } from "node:stream";
import tls from "node:tls";
import { defer } from "../../../src/base/defer.ts";
import { READ_BYTES_MAX } from "../../../src/base/limits.ts";
import {
  noteRuntimeIo,
  takeRuntimeIo,
  useNodeSockets,
} from "../../../src/platform/deno/_runtime_io.ts";
import { connectSocket } from "../../../src/platform/_socket_connect.ts";
import { denoPlatform } from "../../../src/platform/deno/mod.ts";
import { ReactorStream } from "../../../src/platform/deno/reactor/stream.ts";
import { TlsStream } from "../../../src/platform/deno/reactor/tls_stream.ts";
import { openReactor } from "../../../src/platform/deno/sockets.ts";
import { CertificateAuthority } from "../../_support/certificates.ts";
import { networkSuite } from "./suites/network.ts";
import { withSite } from "./suites/streams.ts";
import { inDirectory, type Test } from "./suites/support.ts";
import { listen, tlsSuite } from "./suites/tls.ts";

const calls = socketCalls!;
const loop = (await openReactor(calls, false))!;
const { network, afterWaitingEvents } = loop;

let waits = 0;
/** The descriptor that ended the last wait that could block. */
let lastDescriptor = -1;
let timerDescriptor = -1;
const wait = calls.wait.bind(calls);
calls.wait = (set, timeoutMs) => {
  waits++;
  const count = wait(set, timeoutMs);
  if (timeoutMs !== 0) lastDescriptor = calls.descriptorAt(0);
  return count;
};

/** The longest time for which the reactor has been ready to block, and when that began. */
let longestWaitMs = 0;
let longestWaitSinceMs = 0;
const setTimer = calls.setTimer.bind(calls);
calls.setTimer = (timer, afterMs) => {
  timerDescriptor = timer;
  if (afterMs > longestWaitMs) longestWaitSinceMs = performance.now();
  longestWaitMs = Math.max(longestWaitMs, afterMs);
  setTimer(timer, afterMs);
};

const tests: Parameters<Test>[] = [];
const test: Test = (name, run) => void tests.push([name, run]);
const sleep = (durationMs: number) =>
  new Promise((resolve) => setTimeout(resolve, durationMs));
const yielded = () => new Promise<void>(afterWaitingEvents);

/** Runs `use` with both ends of a TCP connection, which the reactor must have taken. */
function withPair(
  use: (near: Stream, far: Stream) => Promise<void>,
): Promise<void> {
  return withSite(network, "127.0.0.1", async ({ address, accept }) => {
    const near = await network.connect(address, 60_000);
    const far = await accept();
    assert.ok(near instanceof ReactorStream && far instanceof ReactorStream);
    await use(near, far);
    near.close();
    far.close();
  });
}

/** Timers, file operations and new connections, which all need the runtime's loop. */
async function useRuntime(): Promise<void> {
  for (let i = 0; i < 10; i++) {
    await sleep(1);
    await yielded();
    await inDirectory(async (directory) => {
      await Deno.writeTextFile(`${directory}/file`, `text ${i}`);
      assert.equal(await Deno.readTextFile(`${directory}/file`), `text ${i}`);
    });
    await withPair(async () => {});
  }
}

/** Resolves in a round of a reactor that has stopped polling the runtime. */
async function inQuietRound(near: Stream, far: Stream): Promise<void> {
  for (let tries = 0;; tries++) {
    assert.ok(tries < 500, "the reactor keeps polling");
    longestWaitMs = 0;
    await sleep(20);
    await near.write(new Uint8Array(1));
    await far.read(new Uint8Array(1));
    if (longestWaitMs > 5) break;
  }
  longestWaitMs = 0;
}

networkSuite(test, () => network);
tlsSuite(test, { ...denoPlatform, network });

/** Runs `use` with an accepted TLS connection, and a client whose records pass `change`. */
async function withTls(use, change = (records) => records) {
  const authority = await CertificateAuthority.create("authority");
  const own = await authority.issue("localhost");
  const { port, streams, close } = await listen({ network }, own, "no", []);
  const plain = connect(port, "127.0.0.1").on("error", () => {});
  const socket = new Duplex({
    read() {},
    write: (records, _, done) => plain.write(change(records), done),
  });
  plain.on("data", (records) => socket.push(records));
  const client = tls.connect({ socket, rejectUnauthorized: false });
  client.on("error", () => {}).write("first");
  while (streams.length === 0) await sleep(5);
  assert.ok(streams[0] instanceof TlsStream);
  const read = async (length) => {
    const bytes = new Uint8Array(length);
    const count = await streams[0].read(bytes);
    return new TextDecoder().decode(bytes.subarray(0, count));
  };
  assert.deepEqual([await read(2), await read(9)], ["fi", "rst"]);
  await use({ client, plain, served: streams[0], read });
  for (const one of [client, plain]) one.destroy();
  await close();
}

test("a request over TLS does not make the reactor poll", () =>
  withTls(async ({ client, served, read }) => {
    client.write("request");
    const reading = read(9);
    takeRuntimeIo();
    const writing = served.write(new Uint8Array(100_000));
    assert.ok(!takeRuntimeIo());
    assert.deepEqual([await reading, await writing], ["request", 100_000]);
  }));

test("the reactor serves outgoing TLS, and keeps what a full socket has not taken", async () => {
  const authority = await CertificateAuthority.create("authority");
  const own = await authority.issue("localhost");
  const { port, streams, close } = await listen({ network }, own, "no", []);
  const authorities = [authority.certificate];
  const target = { kind: "tls", host: "127.0.0.1", port, authorities };
  const near = await network.connect(target, 60_000);
  while (streams.length === 0) await sleep(5);
  const bytes = Uint8Array.from({ length: 251 * 100 }, (_, at) => at % 251);
  let sent = 0;
  takeRuntimeIo();
  while (near.tryWrite(bytes, bytes.length) > 0) sent += bytes.length;
  assert.ok(!takeRuntimeIo());
  const drained = new Promise((resolve) => assert.ok(near.mustDrain(resolve)));
  for (let received = 0; received < sent;) {
    const count = await streams[0].read(bytes);
    assert.ok(count > 0);
    assert.ok(bytes.subarray(0, count).every((b) => b === received++ % 251));
  }
  await drained;
  near.close();
  await close();
});

test("a TLS connection ends with what was being sent, and the closing message", () =>
  withTls(async ({ client, served }) => {
    let received = 0;
    client.on("data", ({ length }) => received += length);
    // The client's transport does not pass on the end of the socket.
    const ended = once(client, "end");
    served.send(new Uint8Array(40_000), 0, 40_000, () => {});
    served.close();
    await ended;
    assert.equal(received, 40_000);
  }));

test("a damaged record ends a TLS connection", () => {
  let isDamaged = false;
  return withTls(
    async ({ client, read }) => {
      isDamaged = true;
      client.write("request");
      assert.equal(await read(9), "");
    },
    (records) => isDamaged ? records.map((b, at) => b ^ +(at === 9)) : records,
  );
});

test("a write over TLS fails once the peer has gone", () =>
  withTls(async ({ plain, served }) => {
    plain.destroy();
    await assert.rejects(async () => {
      for (let i = 0; i < 10_000; i++) await served.write(new Uint8Array(9999));
    }, /Broken pipe/);
  }));

test("the reactor takes every client of a Unix socket", () =>
  withSite(network, "unix", async ({ address, accept }) => {
    const clients = await Promise.all(
      Array.from({ length: 20 }, () => network.connect(address, 60_000)),
    );
    for (const client of clients) {
      const stream = await accept();
      assert.ok(stream instanceof ReactorStream);
      stream.close();
      client.close();
    }
  }));

test("the runtime's work goes on while a socket is always ready", () =>
  withPair(async (near, far) => {
    let isOver = false;
    const load = (async () => {
      const byte = new Uint8Array(1);
      while (!isOver) {
        await near.write(byte);
        assert.equal(await far.read(byte), 1);
      }
    })();
    await useRuntime();
    isOver = true;
    await load;
  }));

test("the runtime's work goes on while a task yields without end", async () => {
  let isOver = false;
  const load = (async () => {
    while (!isOver) await yielded();
  })();
  await useRuntime();
  isOver = true;
  await load;
});

test("tasks that yield resume once, in order, after a ready socket", () =>
  withPair(async (near, far) => {
    const order: (number | string)[] = [];
    await withSite(network, "unix", async ({ address, accept }) => {
      const client = await network.connect(address, 60_000);
      const stream = await accept();
      // The bytes of a Unix socket have arrived when the write returns.
      await client.write(new Uint8Array(1));
      stream.receive!({ take: () => void order.push("socket") });
      for (const i of [1, 2, 3]) afterWaitingEvents(() => order.push(i));
      await yielded();
      stream.close();
      client.close();
    });
    await near.write(new Uint8Array(1));
    await far.read(new Uint8Array(1));
    assert.deepEqual(order, ["socket", 1, 2, 3]);
  }));

test("sockets are read in the order of their bytes, even right after a read", () =>
  withSite(network, "127.0.0.1", async ({ address, accept }) => {
    const first = await network.connect(address, 60_000);
    const firstServed = await accept();
    const second = await network.connect(address, 60_000);
    const secondServed = await accept();
    const order: string[] = [];
    const { promise, resolve } = Promise.withResolvers<void>();
    const noting = (name: string) => ({
      take: () => void (order.push(name) === 2 && resolve()),
    });
    secondServed.receive!(noting("second"));
    firstServed.receive!({
      // Both clients send before the reactor waits again.
      take() {
        second.write(new Uint8Array(1));
        first.write(new Uint8Array(1));
        firstServed.receive!(noting("first"));
      },
    });
    await first.write(new Uint8Array(1));
    await promise;
    assert.deepEqual([...order], ["second", "first"]);
    for (const one of [first, firstServed, second, secondServed]) one.close();
  }));

test("bytes and an end that arrived together are all received", () =>
  withPair(async (near, far) => {
    const bytes = new Uint8Array(READ_BYTES_MAX + 10);
    let sent = 0;
    while (sent < bytes.length) sent += await near.write(bytes.subarray(sent));
    near.close();
    let received = 0;
    await new Promise<void>((resolve) => {
      far.receive!({
        take(_source, _start, count) {
          received += count;
          if (count === 0) resolve();
          else far.receive!(this);
        },
      });
    });
    assert.equal(received, bytes.length);
  }));

test("between requests, the reactor blocks until the next timer and no longer", () =>
  withPair(async (near, far) => {
    await inQuietRound(near, far);
    await sleep(10);
    assert.ok(longestWaitMs < 15, `it was to block for ${longestWaitMs} ms`);
  }));

test("the end of an operation shows in the runtime's set while the reactor blocks", () =>
  withPair(async (near, far) => {
    await inQuietRound(near, far);
    // An operation that starts in one slice and ends in a much later one.
    const idle = calls.createSet();
    let signals = 0;
    const ROUNDS = 5;
    for (let round = 0; round < ROUNDS; round++) {
      await calls.waitInBackground(idle, 40);
      if (lastDescriptor !== timerDescriptor) signals++;
    }
    calls.close(idle);
    // An operation can also end during a pass, or together with a slice.
    assert.ok(signals > 0, "only the reactor's timer has ended its waits");
  }));

test("the reactor's timers fire in order, not early, and not when cancelled", async () => {
  const fired: string[] = [];
  const startMs = calls.monotonicMs();
  await new Promise<void>((resolve) => {
    loop.setTimer(() => fired.push("first"), 0);
    loop.setTimer(() => fired.push("cancelled"), 5)();
    loop.setTimer(() => {
      fired.push("second");
      loop.setTimer(resolve, 10);
    }, 20);
  });
  assert.deepEqual(fired, ["first", "second"]);
  assert.ok(calls.monotonicMs() - startMs >= 30);
});

test("the reactor's timers fire while it sleeps in the runtime's loop, and while a task yields without end", async () => {
  noteRuntimeIo();
  await yielded();
  await new Promise<void>((resolve) => loop.setTimer(resolve, 20));
  let isOver = false;
  loop.setTimer(() => isOver = true, 20);
  while (!isOver) await yielded();
});

test("the reactor does not block on a write to a socket of the runtime", () =>
  withSite(network, "127.0.0.1", async ({ address, accept }) => {
    useNodeSockets();
    const client = await connectSocket(address, 60_000);
    const served = await accept();
    await withPair(inQuietRound);
    const writtenMs = performance.now();
    await client.write(new Uint8Array(1));
    await served.read(new Uint8Array(1));
    // It may stop polling if this process has been kept from running.
    assert.ok(
      longestWaitMs < 5 || longestWaitSinceMs > writtenMs + 90,
      `it was to block for ${longestWaitMs} ms`,
    );
    for (const one of [client, served]) one.close();
  }));

test("deferred work comes no later than a microtask would", async () => {
  const order = [];
  const work = (name) => {
    defer(() => order.push(`deferred by ${name}`));
    queueMicrotask(() => order.push(`after ${name}`));
  };
  await new Promise<void>((resolve) =>
    loop.afterWaitingEvents(() => {
      work("an event");
      queueMicrotask(() => work("a microtask"));
      loop.afterWaitingEvents(resolve);
    })
  );
  assert.deepEqual(order, [
    ...["deferred by an event", "after an event"],
    ...["deferred by a microtask", "after a microtask"],
  ]);
});

test("a response of node:http tells the reactor to poll", async () => {
  useNodeSockets();
  const http = await import("node:http");
  const server = http.createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const answer = fetch(`http://127.0.0.1:${server.address().port}`);
  const [, response] = await once(server, "request");
  for (const send of [() => response.write("a"), () => response.end("b")]) {
    await new Promise((resolve) => loop.setTimer(resolve, 5));
    takeRuntimeIo();
    send();
    // A write waits for the next tick, which the reactor sees.
    await new Promise((resolve) => process.nextTick(resolve));
    assert.ok(takeRuntimeIo());
  }
  assert.equal(await (await answer).text(), "ab");
  server.close();
});

test("the reactor accepts more waiting clients than one round takes", () =>
  withSite(network, "127.0.0.1", async ({ address, accept }) => {
    const clients = await Promise.all(
      Array.from({ length: 100 }, () => network.connect(address, 60_000)),
    );
    const served = [];
    for (const _ of clients) served.push(await accept());
    assert.deepEqual(
      served.map((one) => one.remoteAddress).sort(),
      clients.map((one) => one.localAddress).sort(),
    );
    for (const one of [...clients, ...served]) one.close();
  }));

test("quiet reads do not delay what they defer, their own timers or the runtime's", () =>
  withPair(async (near, far) => {
    await inQuietRound(near, far);
    const byte = new Uint8Array(1);
    // Each read causes the next, so that there is never a wait without bytes.
    let onRead = () => {};
    let isOver = false;
    const reader = {
      take() {
        if (isOver) return;
        far.receive(reader);
        near.tryWrite(byte, 1);
        onRead();
        return true;
      },
    };
    far.receive(reader);
    near.tryWrite(byte, 1);
    for (const later of [defer, (call) => loop.setTimer(call, 1)]) {
      const readsMeanwhile = await new Promise((resolve) => {
        let reads = 0;
        onRead = () => {
          if (++reads === 100) later(() => resolve(reads - 100));
        };
      });
      if (later === defer) assert.equal(readsMeanwhile, 0);
    }
    await sleep(20);
    isOver = true;
  }));

test("the reactor's buffer holds the longest read", () =>
  assert.equal(calls.input.length, READ_BYTES_MAX));

test("an idle reactor makes few waits, even with bytes and an end that nobody reads", () =>
  withPair(async (near, far) => {
    waits = 0;
    await near.write(new Uint8Array(2));
    await far.read(new Uint8Array(1));
    assert.ok(waits > 0, "waits are not counted");
    near.close();
    // A reactor that spins or polls never has such a period.
    let before: number;
    let periods = 0;
    do {
      assert.ok(periods++ < 50, "the reactor does not come to rest");
      before = waits;
      await new Promise<void>((resolve) => loop.setTimer(resolve, 200));
    } while (waits - before > 2);
    assert.equal(await far.read(new Uint8Array(2)), 1);
  }));

for (const [name, run] of tests) {
  console.log(name);
  await run();
}
console.log(`${tests.length} passed`);
// The reactor's background wait would keep the process alive.
Deno.exit(0);
