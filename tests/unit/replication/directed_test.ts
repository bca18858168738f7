/** Servers whose replication a shard directs; the test stands in for the shard. */

import { strict as assert } from "node:assert";
import {
  simulate,
  type SimulatedServer,
  type World,
} from "../../_support/simulation/mod.ts";
import { Replication } from "../../../src/replication/node/replication.ts";

/** Names of histories. */
const FIRST = "1".repeat(40);
const SECOND = "2".repeat(40);

const directedOf = ({ server }: SimulatedServer) =>
  server!.get(Replication).directed;
const addressOf = ({ host, port }: SimulatedServer) => ({ host, port });

/** Resolves when the link of a replica has ended by itself. */
function follow(
  replica: SimulatedServer,
  master: SimulatedServer,
  historyId: string,
  leastOffset?: number,
) {
  const events = { loadedOffset: -1, hasEnded: false };
  directedOf(replica).follow(addressOf(master), {
    historyId,
    copy: leastOffset === undefined
      ? undefined
      : { leastOffset, isInPlace: true },
    onLoaded: (offset) => void (events.loadedOffset = offset),
    onEnd: () => void (events.hasEnded = true),
  });
  return events;
}

async function startPair(world: World) {
  const settings = "repl-diskless-sync-delay 0";
  const leader = await world.start("leader", settings);
  const replica = await world.start("replica", settings);
  for (const one of [leader, replica]) directedOf(one).rest(addressOf(leader));
  directedOf(leader).lead(FIRST);
  directedOf(leader).release(directedOf(leader).offset, Infinity);
  return { leader, replica };
}

Deno.test("a directed replica takes what it is told to, and nothing else", async () => {
  await simulate(async (world) => {
    const { leader, replica } = await startPair(world);
    const copy = follow(replica, leader, FIRST, 0);
    await world.until("the copy is there", () => copy.loadedOffset >= 0);
    const leading = directedOf(leader);
    const following = directedOf(replica);
    const writing = leader.call("SET", "key", "v");
    await world.until(
      "the replica has the write",
      () => following.offset > copy.loadedOffset,
    );
    await world.run(1_000);
    assert.equal(following.offset, leading.offset);
    leading.release(leading.offset, Infinity);
    assert.equal(await writing, "OK");

    // It is not made again by itself.
    directedOf(replica).rest(addressOf(leader));
    await world.run(20_000);
    assert.equal(await replica.info("master_link_status"), "down");
    assert.equal(await replica.info("role"), "slave");

    const other = follow(replica, leader, SECOND);
    await world.until("another history is refused", () => other.hasEnded);
    const old = follow(replica, leader, FIRST, leading.offset + 1_000);
    await world.until("an old snapshot is refused", () => old.hasEnded);
    assert.equal(await replica.call("GET", "key"), "v");

    const rest = follow(replica, leader, FIRST);
    await world.run(1_000);
    assert.equal(rest.hasEnded, false);
    assert.equal(await replica.info("master_link_status"), "up");
    leader.kill();
    await world.until("the link has ended", () => rest.hasEnded);

    following.lead(SECOND);
    following.release(following.offset, Infinity);
    assert.equal(await replica.info("role"), "master");
    assert.equal(await replica.info("master_replid"), SECOND);
    assert.equal(await replica.info("master_replid2"), FIRST);
  });
});

Deno.test("a leader's replies wait until they are committed, and go with its leadership", async () => {
  await simulate(async (world) => {
    const { leader } = await startPair(world);
    const leading = directedOf(leader);
    const first = leader.call("SET", "key", 1);
    let isAnswered = false;
    first.then(() => isAnswered = true, () => {});
    await world.run(1_000);
    assert.equal(isAnswered, false);
    leading.release(leading.offset, Infinity);
    assert.equal(await first, "OK");

    leading.release(leading.offset, leader.monotonicMs());
    const late = leader.call("GET", "key");
    const lost = late.then(() => "answered", () => "closed");
    await world.run(1_000);
    leading.rest({ host: "", port: 0 });
    assert.equal(await lost, "closed");
  });
});

Deno.test("a leader whose time is over says nothing of data, and answers everything else", async () => {
  await simulate(async (world) => {
    const { leader } = await startPair(world);
    const leading = directedOf(leader);
    const client = await leader.connect();
    const before = client.call("INCR", "key");
    await world.run(10);
    leading.release(leading.offset, Infinity);
    assert.equal(await before, 1);

    leading.release(leading.offset, leader.monotonicMs());
    assert.equal(await client.call("WATCH", "key"), "OK");
    assert.equal(await client.call("MULTI"), "OK");
    const lost = client.call("EXEC").then(() => "answered", () => "closed");
    await world.run(1_000);
    leading.rest({ host: "", port: 0 });
    assert.equal(await lost, "closed");
  });
});

Deno.test("the stream stays for whoever directs the server now, not for who did before", async () => {
  await simulate(async (world) => {
    const { leader } = await startPair(world);
    const leading = directedOf(leader);
    const call = async (...args: string[]) => {
      const reply = leader.call(...args);
      await world.run(10);
      leading.release(leading.offset, Infinity);
      await reply;
    };
    await call("CONFIG", "SET", "repl-backlog-size", "16kb");

    const neededOffset = leading.offset;
    leading.keepFrom = () => neededOffset;
    await call("SET", "key", "v".repeat(100_000));
    assert(leading.startOffset <= neededOffset);

    leading.keepFrom = () => leading.offset;
    await call("SET", "key", "v".repeat(100_000));
    assert(leading.startOffset > neededOffset);
  });
});
