/**
 * Links between the nodes of a cluster, on this machine: the way of a message there
 * and of its answer back, as a heartbeat and its acknowledgement go, beside the same
 * over a bare socket; messages a second; and bytes of a flow.
 *
 *   deno run -A bench/links.ts [--port 24500] [--rounds 20000]
 *
 * The ports are the given one and the three above it.
 */

import { setImmediate } from "node:timers";
import { parseArgs } from "node:util";
import { fileURLToPath } from "node:url";
import { toBytes } from "../src/base/byte_string.ts";
import type { Stream } from "../src/base/interfaces.ts";
import { sleep } from "../src/base/sleep.ts";
import { Channel } from "../src/cluster/bus/channel.ts";
import type { Flow, FlowEvents } from "../src/cluster/bus/flow.ts";
import { Links } from "../src/cluster/bus/links.ts";
import { SystemClock } from "../src/platform/clock.ts";
import { SystemRandom } from "../src/platform/random.ts";
import { DenoNetwork } from "../src/platform/deno/network.ts";
import { percentile } from "./_statistics.ts";

const { values } = parseArgs({
  options: {
    port: { type: "string", default: "24500" },
    rounds: { type: "string", default: "20000" },
    /** Set for the other process, which answers. */
    answers: { type: "boolean", default: false },
  },
});
const rounds = Number(values.rounds);
const FIRST_PORT = Number(values.port);
const NODES = ["0".repeat(40), "1".repeat(40)];
const self = values.answers ? 1 : 0;
const FLOW_BYTES = 2 ** 30;

/** As an acknowledgement of the shard's core is. */
interface Ack {
  readonly kind: "ack";
  readonly epoch: number;
  readonly copy: string;
  readonly offset: number;
  readonly sentMs: number;
}

const ack = (offset: number): Ack => ({
  kind: "ack",
  epoch: 3,
  copy: NODES[0],
  offset,
  sentMs: 12345.678,
});

const network = new DenoNetwork();
const clock = new SystemClock();

function listen(port: number, onStream: (stream: Stream) => void): void {
  network.listen({ kind: "tcp", host: "127.0.0.1", port, backlog: 0 }, {
    onStream,
    keepAlive: () => false,
    onFailure: (error) => console.error(error),
    onRefused: (reason) => console.error(reason),
  });
}

function connect(port: number): Promise<Stream> {
  return network.connect({ kind: "tcp", host: "127.0.0.1", port }, 1000);
}

const links = new Links({
  self: { node: NODES[self], run: NODES[self] },
  secret: () => toBytes("a secret of many bytes"),
  random: new SystemRandom(),
  clock,
  log: { verbose: () => {}, warning: console.error },
  connect: (node) => connect(FIRST_PORT + NODES.indexOf(node)),
  timeoutMs: () => 5000,
});
listen(FIRST_PORT + self, (stream) => links.admit(stream));
const acks = new Channel<Ack>(links, "acks");
const bursts = new Channel<Ack>(links, "bursts");

/** Answers everything, for as long as it lives. */
function answer(): void {
  acks.receive((message) => acks.send(NODES[0], message));
  bursts.receive((message) => {
    if (message.offset < 0) bursts.send(NODES[0], message);
  });
  links.accept("sink", (flow) => ({
    onData: (bytes) => flow.taken(bytes.length),
    onNote: () => flow.note("all"),
    onRoom: () => {},
    onEnd: () => {},
  }));
  listen(FIRST_PORT + 2, async (stream) => {
    const room = new Uint8Array(1000);
    for (;;) {
      const count = await stream.read(room);
      if (count === 0) return;
      await stream.write(room.subarray(0, count));
    }
  });
}

/** Times of so many rounds, one after another, in microseconds. */
async function timeRounds(round: () => Promise<void>): Promise<string> {
  const times: number[] = [];
  for (let i = 0; i < rounds; i++) {
    const startMs = clock.monotonicMs();
    await round();
    times.push((clock.monotonicMs() - startMs) * 1000);
  }
  times.sort((a, b) => a - b);
  const at = (share: number) => percentile(times, share).toFixed(0);
  return `p50 ${at(0.5)} µs, p99 ${at(0.99)} µs, p99.9 ${at(0.999)} µs`;
}

async function measureRoundTrips(): Promise<void> {
  const stream = await connect(FIRST_PORT + 2);
  const bytes = toBytes(JSON.stringify(ack(1)));
  const room = new Uint8Array(1000);
  const bare = async () => {
    await stream.write(bytes);
    await stream.read(room);
  };
  let onAck = () => {};
  acks.receive(() => onAck());
  const linked = () =>
    new Promise<void>((resolve) => {
      onAck = resolve;
      acks.send(NODES[1], ack(1));
    });
  for (const turn of ["warm-up", "1", "2", "3"]) {
    console.log(`${turn}: bare socket ${await timeRounds(bare)}`);
    console.log(`${turn}: link        ${await timeRounds(linked)}`);
  }
  stream.close();
}

async function measureRate(aTurn: number): Promise<void> {
  let onEnd = () => {};
  bursts.receive(() => onEnd());
  const startMs = clock.monotonicMs();
  const count = 500_000;
  for (let sent = 0; sent < count; sent += aTurn) {
    for (let i = 0; i < aTurn; i++) bursts.send(NODES[1], ack(sent));
    // Now and then the other side says how far it is.
    if (sent % 10_000 >= aTurn && sent + aTurn < count) await nextTurn();
    else {
      await new Promise<void>((resolve) => {
        onEnd = resolve;
        bursts.send(NODES[1], ack(-1));
      });
    }
  }
  const seconds = (clock.monotonicMs() - startMs) / 1000;
  const rate = Math.round(count / seconds / 1000);
  console.log(`${aTurn} messages a turn: ${rate},000 a second`);
}

function nextTurn(): Promise<void> {
  return new Promise((resolve) => void setImmediate(resolve));
}

async function measureFlow(): Promise<void> {
  await links.reach(NODES[1]);
  const piece = new Uint8Array(64 * 1024);
  let left = FLOW_BYTES;
  const startMs = clock.monotonicMs();
  await new Promise<void>((resolve) => {
    let flow: Flow | undefined = undefined;
    const send = () => {
      while (left > 0) {
        const sent = flow!.offer(piece);
        left -= sent;
        if (sent < piece.length) return;
      }
      flow!.note("end");
    };
    const events: FlowEvents = {
      onData: () => {},
      onNote: () => resolve(),
      onRoom: send,
      onEnd: () => {},
    };
    flow = links.open(NODES[1], "sink", [], events)!;
    send();
  });
  const seconds = (clock.monotonicMs() - startMs) / 1000;
  console.log(`a flow: ${Math.round(FLOW_BYTES / seconds / 1e6)} MB a second`);
}

if (values.answers) answer();
else {
  const child = new Deno.Command(Deno.execPath(), {
    args: [
      ...["run", "-A", fileURLToPath(import.meta.url), "--answers"],
      ...["--port", String(FIRST_PORT)],
    ],
  }).spawn();
  await sleep(3000);
  await measureRoundTrips();
  for (const aTurn of [1, 100]) await measureRate(aTurn);
  await measureFlow();
  child.kill();
  Deno.exit();
}
