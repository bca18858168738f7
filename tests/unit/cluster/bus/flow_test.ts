import { strict as assert } from "node:assert";
import { toBytes } from "../../../../src/base/byte_string.ts";
import { FLOW_WINDOW_BYTES } from "../../../../src/base/limits.ts";
import type { Flow, FlowEvents } from "../../../../src/cluster/bus/flow.ts";
import { simulate, type World } from "../../../_support/simulation/mod.ts";
import { Node } from "./_nodes.ts";

/** One end of a flow: notes what it hears, and sends on as there is room. */
class End implements FlowEvents {
  flow!: Flow;
  /** Pieces are taken at once. */
  isReading = true;
  heardBytes = 0;
  /** Of all that was heard. */
  checksum = 0;
  readonly notes: string[] = [];
  #unread = 0;
  #toSend: Uint8Array = new Uint8Array(0);

  onData(bytes: Uint8Array): void {
    this.heardBytes += bytes.length;
    this.checksum = checksumOf(bytes, this.checksum);
    if (this.isReading) this.flow.taken(bytes.length);
    else this.#unread += bytes.length;
  }

  /** Takes what has not been taken. */
  read(): void {
    this.isReading = true;
    this.flow.taken(this.#unread);
    this.#unread = 0;
  }

  onNote(words: readonly string[]): void {
    this.notes.push(`${words.join(" ")} at ${this.heardBytes}`);
  }

  send(bytes: Uint8Array): void {
    this.#toSend = bytes;
    this.onRoom();
  }

  get unsentBytes(): number {
    return this.#toSend.length;
  }

  onRoom(): void {
    this.#toSend = this.#toSend.subarray(this.flow.offer(this.#toSend));
  }

  onEnd(words: readonly string[] | undefined): void {
    this.notes.push(`end ${words?.join(" ") ?? "of the link"}`);
  }
}

function checksumOf(bytes: Uint8Array, start = 0): number {
  let sum = start;
  for (const byte of bytes) sum = Math.imul(sum, 31) + byte | 0;
  return sum;
}

/** Two nodes, and the ends of the flows that the first opens to the second. */
class Pair {
  readonly one: Node;
  readonly other: Node;
  readonly accepted: End[] = [];

  constructor(world: World) {
    this.one = new Node(world, 0);
    this.other = new Node(world, 1);
    this.other.links.accept("test", (flow, words) => {
      const end = new End();
      end.flow = flow;
      end.notes.push(words.join(" "));
      this.accepted.push(end);
      return end;
    });
  }

  async open(world: World, ...words: string[]): Promise<[End, End]> {
    const { links } = this.one;
    let isThere = false;
    links.reach(this.other.name).then(() => isThere = true);
    await world.time.runUntil(() => isThere, 1000);
    const here = new End();
    here.flow = links.open(this.other.name, "test", words, here)!;
    const count = this.accepted.length;
    await world.time.runUntil(() => this.accepted.length > count, 1000);
    return [here, this.accepted[count]];
  }
}

Deno.test("a flow carries bytes and notes both ways, in order, until one side ends it", async () => {
  await simulate(async (world) => {
    const pair = new Pair(world);
    assert.equal(
      pair.one.links.open(pair.other.name, "test", [], new End()),
      undefined,
    );
    const [here, there] = await pair.open(world, "a", "b");
    const long = world.random.bytes(3 * FLOW_WINDOW_BYTES + 12_345);
    here.flow.note("before");
    here.send(long);
    there.send(toBytes("hello"));
    assert.ok(here.unsentBytes > 0, "only as much as the other side takes");
    await world.run(1000);
    here.flow.note("behind");
    await world.run(10);
    assert.equal(there.heardBytes, long.length);
    assert.equal(there.checksum, checksumOf(long));
    assert.equal(here.heardBytes, 5);
    there.flow.end("enough");
    here.send(toBytes("too late"));
    await world.run(10);
    assert.deepEqual(there.notes, [
      "a b",
      "before at 0",
      `behind at ${long.length}`,
    ]);
    assert.deepEqual(here.notes, ["end enough"]);
    assert.equal(there.heardBytes, long.length);
  });
});

Deno.test("a side that does not read holds up its own flow only, and costs bounded memory", async () => {
  await simulate(async (world) => {
    const pair = new Pair(world);
    const [here, there] = await pair.open(world);
    there.isReading = false;
    const long = new Uint8Array(10 * FLOW_WINDOW_BYTES);
    here.send(long);
    await world.run(1000);
    assert.equal(there.heardBytes, FLOW_WINDOW_BYTES);
    const [quick, answering] = await pair.open(world);
    quick.send(toBytes("quick"));
    await world.run(10);
    assert.equal(answering.heardBytes, 5);
    there.read();
    await world.run(1000);
    assert.equal(there.heardBytes, long.length);
  });
});

Deno.test("many long flows share a slow link, and none is forgotten", async () => {
  await simulate(async (world) => {
    const pair = new Pair(world);
    const ends: [End, End][] = [];
    for (let i = 0; i < 12; i++) ends.push(await pair.open(world));
    world.network.setQuality(pair.one.machine, pair.other.machine, {
      bytesPerMs: 10_000,
    });
    const lengths = ends.map(() => world.random.integer(1, 900_000));
    ends.forEach(([here], i) => here.send(new Uint8Array(lengths[i])));
    await world.run(200);
    // None is served first.
    for (const [, there] of ends) assert.ok(there.heardBytes > 0);
    await world.run(5000);
    assert.deepEqual(ends.map(([, there]) => there.heardBytes), lengths);
  });
});

Deno.test("a lost link ends all its flows, and others can be opened on the next", async () => {
  await simulate(async (world) => {
    const pair = new Pair(world);
    const [here, there] = await pair.open(world);
    await world.run(1500);
    for (
      const connection of world.network.connections(
        pair.one.machine,
        pair.other.machine,
      )
    ) connection.break(0, 0);
    await world.run(10);
    assert.deepEqual(here.notes, ["end of the link"]);
    assert.deepEqual(there.notes, ["", "end of the link"]);
    assert.equal(here.flow.offer(toBytes("lost")), 0);
    const [again, answering] = await pair.open(world);
    again.send(toBytes("again"));
    await world.run(10);
    assert.equal(answering.heardBytes, 5);
  });
});

Deno.test("a flow of an unknown kind costs the link", async () => {
  await simulate(async (world) => {
    const pair = new Pair(world);
    await pair.open(world);
    const end = new End();
    pair.one.links.open(pair.other.name, "unheard-of", [], end);
    await world.run(10);
    assert.deepEqual(end.notes, ["end of the link"]);
  });
});

Deno.test("the node itself is reached without its port", async () => {
  await simulate(async (world) => {
    const pair = new Pair(world);
    const { links, name } = pair.other;
    let isThere = false;
    links.reach(name).then(() => isThere = true);
    await world.time.runUntil(() => isThere, 1000);
    const here = new End();
    here.flow = links.open(name, "test", [], here)!;
    here.send(new Uint8Array(5 * FLOW_WINDOW_BYTES));
    await world.run(100);
    assert.equal(pair.accepted[0].heardBytes, 5 * FLOW_WINDOW_BYTES);
    assert.deepEqual(world.network.connections(), []);
  });
});
