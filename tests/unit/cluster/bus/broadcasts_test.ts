import { strict as assert } from "node:assert";
import { fromBytes, toBytes } from "../../../../src/base/byte_string.ts";
import { LINK_WAITING_BYTES_MAX } from "../../../../src/base/limits.ts";
import { Broadcasts } from "../../../../src/cluster/bus/broadcasts.ts";
import { simulate, type World } from "../../../_support/simulation/mod.ts";
import { Node, TIMEOUT_MS } from "./_nodes.ts";

/** A node that publishes, and notes the messages of others. */
class Publisher {
  readonly heard: string[] = [];
  readonly broadcasts: Broadcasts;

  constructor(readonly node: Node) {
    this.broadcasts = new Broadcasts(
      node.links,
      (audience, channel, message) =>
        this.heard.push(
          `${audience} ${fromBytes(channel)} ${
            message.length > 100 ? message.length : fromBytes(message)
          }`,
        ),
      () => LINK_WAITING_BYTES_MAX,
    );
  }

  publish(to: readonly Publisher[], message: string | Uint8Array): void {
    this.broadcasts.publish(
      to.map(({ node }) => node.name),
      "channel",
      toBytes("news"),
      typeof message === "string" ? toBytes(message) : message,
    );
  }
}

function publishers(world: World, count: number): Publisher[] {
  return Array.from(
    { length: count },
    (_, i) => new Publisher(new Node(world, i)),
  );
}

Deno.test("messages reach all nodes in order, long ones too, and say whom they are for", async () => {
  await simulate(async (world) => {
    const [one, ...others] = publishers(world, 3);
    one.publish(others, "\r\n*é");
    one.publish(others, new Uint8Array(3_000_000));
    one.broadcasts.publish(
      [others[0].node.name],
      "shard",
      toBytes(""),
      toBytes("end"),
    );
    await world.run(2000);
    const expected = ["channel news \r\n*é", "channel news 3000000"];
    assert.deepEqual(others[0].heard, [...expected, "shard  end"]);
    assert.deepEqual(others[1].heard, expected);
    assert.deepEqual(one.heard, []);
  });
});

Deno.test("a node that does not read holds up nobody, and misses what is too much for it", async () => {
  await simulate(async (world) => {
    const [one, slow, quick] = publishers(world, 3);
    one.publish([slow, quick], "first");
    await world.run(100);
    slow.node.actor.stop();
    const count = 2 * LINK_WAITING_BYTES_MAX / 1_000_000;
    for (let i = 0; i < count; i++) {
      one.publish([slow, quick], new Uint8Array(1_000_000));
      await world.run(20);
    }
    assert.equal(quick.heard.length, 1 + Math.ceil(count));
    assert.ok(one.broadcasts.overflowCount > 0);
    world.time.resume(slow.node.actor);
    await world.run(1000);
    assert.ok(slow.heard.length < quick.heard.length);
    one.publish([slow, quick], "last");
    await world.run(1000);
    assert.equal(slow.heard.at(-1), "channel news last");
  });
});

Deno.test("messages for a node that is gone are lost, and those after its return are not", async () => {
  await simulate(async (world) => {
    const [one, other] = publishers(world, 2);
    other.node.kill();
    one.publish([other], "lost");
    await world.run(2 * TIMEOUT_MS);
    other.node.start();
    const back = new Publisher(other.node);
    one.publish([back], "heard");
    await world.run(100);
    assert.deepEqual(back.heard, ["channel news heard"]);
  });
});
