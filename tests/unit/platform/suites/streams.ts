/** The behaviour that every implementation of a plain stream must have. */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import type { Network, Stream } from "../../../../src/base/interfaces.ts";
import { freePort, inDirectory, type Test } from "./support.ts";

type Address =
  | { readonly kind: "tcp"; readonly host: string; readonly port: number }
  | { readonly kind: "unix"; readonly path: string };

/** More than the buffers of the kernel and of both ends hold. */
const FLOOD_BYTES = 24 * 1024 * 1024;
const PIECE_BYTES = 64 * 1024;
const CLIENTS = 20;

/** A listener, with the streams that it has accepted. */
interface Site {
  readonly address: Address;
  accept(): Promise<Stream>;
}

/** Runs `use` with a listener, which is closed afterwards. */
export function withSite(
  network: Network,
  host: string,
  use: (site: Site) => Promise<void>,
): Promise<void> {
  return inDirectory(async (directory) => {
    const address: Address = host === "unix"
      ? { kind: "unix", path: `${directory}/socket` }
      : { kind: "tcp", host, port: await freePort() };
    const streams: Stream[] = [];
    const takers: ((stream: Stream) => void)[] = [];
    const listener = network.listen(
      address.kind === "unix"
        ? { ...address, permissions: 0 }
        : { ...address, backlog: 0 },
      {
        onStream: (stream) => {
          if (takers.length > 0) takers.shift()!(stream);
          else streams.push(stream);
        },
        keepAlive: () => false,
        onFailure: (error) => assert.fail(error),
        onRefused: () => {},
      },
    );
    await listener.whenListening;
    const accept = () =>
      new Promise<Stream>((resolve) => {
        if (streams.length > 0) resolve(streams.shift()!);
        else takers.push(resolve);
      });
    try {
      await use({ address, accept });
    } finally {
      await listener.close();
    }
  });
}

/** An accepted stream, and its peer, which reads nothing until it is asked to. */
async function pairAt(site: Site): Promise<[Stream, Socket]> {
  const peer = connect({ ...site.address, allowHalfOpen: true });
  peer.on("error", () => {});
  await once(peer, "connect");
  return [await site.accept(), peer];
}

/** Everything up to the end of the stream; then the peer is closed. */
async function drain(peer: Socket): Promise<Buffer> {
  const pieces: Buffer[] = [];
  peer.on("data", (piece: Buffer) => pieces.push(piece));
  await once(peer, "end");
  peer.destroy();
  return Buffer.concat(pieces);
}

/** One of the two ways to use a stream. A read of no bytes is the end, or a failure. */
interface Calls {
  read(stream: Stream): Promise<Buffer>;
  write(stream: Stream, bytes: Uint8Array): Promise<number>;
}

const PROMISES: Calls = {
  async read(stream) {
    const bytes = Buffer.alloc(PIECE_BYTES);
    return bytes.subarray(0, await stream.read(bytes).catch(() => 0));
  },
  write: (stream, bytes) => stream.write(bytes),
};

/** Asserts that `start` calls back at most once, and not before it has returned. */
function calledBack<T>(start: (done: (value: T) => void) => void): Promise<T> {
  return new Promise((resolve) => {
    let isDue = false;
    start((value) => {
      assert.ok(isDue, "a callback came early, or twice");
      isDue = false;
      resolve(value);
    });
    isDue = true;
  });
}

const CALLBACKS: Calls = {
  read: (stream) =>
    stream.receive === undefined
      ? PROMISES.read(stream)
      : calledBack((done) =>
        stream.receive!({
          take: (source, start, count) =>
            done(Buffer.from(source.subarray(start, start + count))),
        })
      ),
  write: (stream, bytes) =>
    stream.send === undefined
      ? stream.write(bytes)
      : calledBack((done) => stream.send!(bytes, 0, bytes.length, done)),
};

async function writeAll(
  calls: Calls,
  stream: Stream,
  bytes: Uint8Array,
): Promise<void> {
  for (let at = 0; at < bytes.length;) {
    at += await calls.write(stream, bytes.subarray(at, at + PIECE_BYTES));
  }
}

/** Reads until there are `length` bytes or the stream ends. */
async function readText(
  calls: Calls,
  stream: Stream,
  length = Infinity,
): Promise<string> {
  let text = "";
  while (text.length < length) {
    const piece = await calls.read(stream);
    if (piece.length === 0) break;
    text += piece.toString();
  }
  return text;
}

/** Starts to write more than fits, and returns when a write has had to wait. */
async function flood(calls: Calls, stream: Stream) {
  const bytes = Buffer.alloc(FLOOD_BYTES, "a pattern of 23 letters");
  let writes = 0;
  let isOver = false;
  const write: Calls["write"] = (stream, piece) => {
    writes++;
    return calls.write(stream, piece);
  };
  const over = writeAll({ ...calls, write }, stream, bytes)
    .catch(() => {}).then(() => isOver = true);
  for (let seen = -1; seen !== writes;) {
    seen = writes;
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  assert.ok(!isOver, "all was written to a peer that does not read");
  return { bytes, over };
}

type Case = (site: Site, calls: Calls, network: Network) => Promise<void>;

const CASES: Record<string, Case> = {
  async "writes wait for a peer that does not read, and reads go on"(
    site,
    calls,
  ) {
    const [stream, peer] = await pairAt(site);
    const { bytes, over } = await flood(calls, stream);
    peer.write("meanwhile");
    assert.equal(await readText(calls, stream, 9), "meanwhile");
    const received = drain(peer);
    await over;
    await new Promise<void>((resolve) =>
      stream.mustDrain?.(resolve) || resolve()
    );
    stream.close();
    assert.ok(bytes.equals(await received));
  },

  async "a peer that has ended its output is still answered"(site, calls) {
    const [stream, peer] = await pairAt(site);
    const received = drain(peer);
    peer.end("question");
    assert.equal(await readText(calls, stream), "question");
    await writeAll(calls, stream, Buffer.from("answer"));
    stream.close();
    assert.equal(String(await received), "answer");
  },

  async "close ends a pending read, and may be repeated"(site, calls) {
    const [stream, peer] = await pairAt(site);
    const read = calls.read(stream);
    stream.close();
    stream.close();
    assert.equal((await read).length, 0);
    assert.equal((await drain(peer)).length, 0);
  },

  async "after close with a write pending, the peer gets a prefix and the end"(
    site,
    calls,
  ) {
    const [stream, peer] = await pairAt(site);
    const { bytes, over } = await flood(calls, stream);
    stream.close();
    const received = await drain(peer);
    await over;
    assert.ok(received.length < bytes.length);
    assert.ok(received.equals(bytes.subarray(0, received.length)));
  },

  async "a reset ends a pending read and a pending write"(site, calls) {
    const [stream, peer] = await pairAt(site);
    const read = calls.read(stream);
    const { over } = await flood(calls, stream);
    // The kernel resets a connection that is closed with unread bytes.
    peer.destroy();
    assert.equal((await read).length, 0);
    stream.close();
    await over;
  },

  async "a closed stream leaves the next owner of its descriptor alone"(
    site,
    calls,
  ) {
    let closed: Stream | undefined = undefined;
    for (let i = 0; i < 2 * CLIENTS; i++) {
      const [stream, peer] = await pairAt(site);
      const received = drain(peer);
      peer.write(`in ${i}.`);
      if (closed !== undefined) {
        await calls.write(closed, Buffer.from("stale")).catch(() => {});
        closed.close();
      }
      assert.equal(
        await readText(calls, stream, `in ${i}.`.length),
        `in ${i}.`,
      );
      await writeAll(calls, stream, Buffer.from(`out ${i}`));
      stream.close();
      assert.equal(String(await received), `out ${i}`);
      closed = stream;
    }
  },

  async "connections that are made at once each carry their own bytes"(
    site,
    calls,
    network,
  ) {
    const serve = async () => {
      const stream = await site.accept();
      const name = await readText(calls, stream, 4);
      await writeAll(calls, stream, Buffer.from(`hello ${name}`));
      stream.close();
    };
    const ask = async (name: string) => {
      const stream = await network.connect(site.address, 60_000);
      await writeAll(calls, stream, Buffer.from(name));
      assert.equal(await readText(calls, stream), `hello ${name}`);
      stream.close();
    };
    for (let wave = 1; wave <= 3; wave++) {
      const names = Array.from(
        { length: CLIENTS },
        (_, i) => `${wave * 1000 + i}`,
      );
      await Promise.all([...names.map(ask), ...names.map(serve)]);
    }
  },
};

function hasIpv6(): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().on("error", () => resolve(false));
    server.listen(0, "::1", () => server.close(() => resolve(true)));
  });
}

/** Runs each case over IPv4, a Unix socket and, where the machine has it, IPv6. */
export function streamSuite(test: Test, make: () => Network): void {
  for (const [name, run] of Object.entries(CASES)) {
    test(name, async () => {
      const network = make();
      for (
        const host of ["127.0.0.1", "unix", ...await hasIpv6() ? ["::1"] : []]
      ) {
        for (const calls of [PROMISES, CALLBACKS]) {
          await withSite(network, host, (site) => run(site, calls, network));
        }
      }
    });
  }
}
