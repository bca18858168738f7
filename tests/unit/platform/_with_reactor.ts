/** The tests of the reactor. `reactor_test.ts` runs them in a process of their own. */

import { socketCalls } from "../../../src/platform/deno/libc.ts";
import { strict as assert } from "node:assert";
import type { Stream } from "../../../src/base/interfaces.ts";
import { READ_BYTES_MAX } from "../../../src/base/limits.ts";
import { ReactorStream } from "../../../src/platform/deno/reactor/stream.ts";
import { openReactor } from "../../../src/platform/deno/sockets.ts";
import { networkSuite } from "./suites/network.ts";
import { withSite } from "./suites/streams.ts";
import { inDirectory, type Test } from "./suites/support.ts";

const calls = socketCalls!;
const { network, afterWaitingEvents } = (await openReactor(calls))!;

let waits = 0;
const wait = calls.wait.bind(calls);
calls.wait = (set, timeoutMs) => {
  waits++;
  return wait(set, timeoutMs);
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

networkSuite(test, () => network);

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
      await sleep(200);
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
