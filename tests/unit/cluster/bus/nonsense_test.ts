/** Nodes that know the secret, but speak nonsense: of another version, or with a bug. */

import { strict as assert } from "node:assert";
import { toBytes } from "../../../../src/base/byte_string.ts";
import type { FlowEvents } from "../../../../src/cluster/bus/flow.ts";
import {
  ANYBODY,
  introduce,
  type Purpose,
  PURPOSES,
} from "../../../../src/cluster/bus/handshake.ts";
import { Wire } from "../../../../src/cluster/bus/wire.ts";
import type { SeededRandom } from "../../../_support/mod.ts";
import { simulate, type World } from "../../../_support/simulation/mod.ts";
import { BUS_PORT, Node } from "./_nodes.ts";

const WORDS = [
  ...["m", "q", "a", "x", "o", "n", "r", "e", "PING", "notes", "who", "test"],
  ...[
    "0",
    "1",
    "2",
    "3",
    "99999999999999999999",
    "",
    "-1",
    "é",
    "{}",
    '{"a":1}',
  ],
];

/** Messages that make sense, one behind the other. */
const SENSE = [
  ...[["m", "notes", "{}"], ["q", "1", "who", ""], ["o", "1", "test"]],
  ...[["1", "data"], ["n", "1", "x"], ["r", "1", "0"], ["e", "1"], ["PING"]],
];

function nonsense(random: SeededRandom): string[] {
  const words = random.pick(SENSE).map((word) =>
    random.chance(0.1) ? random.pick(WORDS) : word
  );
  if (random.chance(0.05)) words.push("x".repeat(random.integer(0, 90_000)));
  return words;
}

const IGNORANT: FlowEvents = {
  onData: () => {},
  onNote: () => {},
  onRoom: () => {},
  onEnd: () => {},
};

/** Speaks as a node until it is closed. */
async function speak(
  world: World,
  node: Node,
  other: Node,
  purpose: Purpose,
): Promise<void> {
  const { random } = world;
  const target = {
    kind: "tcp",
    host: node.machine.name,
    port: BUS_PORT,
  } as const;
  const stream = await other.network.connect(target, 1000);
  const wire = new Wire(stream);
  const self = { node: other.name, run: "1" };
  const parts = {
    self,
    secret: () => toBytes("a secret of many bytes"),
    random: {
      fill: (bytes: Uint8Array) => bytes.set(random.bytes(bytes.length)),
      fraction: () => 0,
    },
  };
  const name = purpose === "question" ? ANYBODY : node.name;
  await introduce(wire, parts, purpose, name);
  wire.listen({ onFrame() {}, onSent() {}, onLost() {} }, 1e6);
  for (let i = 0; i < 30 && !wire.isClosed; i++) {
    wire.send(...nonsense(random));
    await new Promise((resolve) => setTimeout(resolve, 1));
  }
  wire.close();
}

Deno.test("nonsense of a node costs its link, and nothing else", async () => {
  await simulate(async (world) => {
    const node = new Node(world, 0);
    const other = new Node(world, 1);
    const heard: string[] = [];
    node.links.receive("notes", (payload) => heard.push(`${payload.length}`));
    node.links.answer("who", () => "me");
    node.links.accept("test", (flow) => ({
      ...IGNORANT,
      onData: (bytes) => flow.taken(bytes.length),
    }));
    for (let round = 0; round < 300; round++) {
      let isOver = false;
      speak(world, node, other, world.random.pick(PURPOSES))
        .then(() => isOver = true);
      assert.ok(await world.time.runUntil(() => isOver, 10_000));
    }
    assert.ok(heard.length > 0, "some of it made sense");
    heard.length = 0;
    other.links.send(node.name, "notes", "sense");
    await world.run(100);
    assert.deepEqual(heard, ["5"]);
    const [link] = other.links.all();
    assert.equal(link.isClosed, false);
  });
});
