/** Acknowledgements arrive as they were sent, whether whole or as deltas. */

import { strict as assert } from "node:assert";
import { toBytes } from "../../../../src/base/byte_string.ts";
import { FrameError } from "../../../../src/cluster/bus/frame_reader.ts";
import { ShardChannel } from "../../../../src/cluster/node/shard_channel.ts";

const ACK = {
  ...{ kind: "ack", link: "run/1", epoch: 1, copy: "copy", run: "run" },
  ...{ offset: 10, sentMs: 1.5 },
};
const HEARTBEAT = { kind: "heartbeat", link: ACK.link, epoch: 1, sentMs: 1.5 };

/** A node whose messages wait in `outbox`, and which collects what it is given. */
function node() {
  const receivers = new Map();
  const [outbox, delivered] = [[], []];
  const channel = new ShardChannel({
    send: (_, name, payload) => outbox.push([name, payload]) > 0,
    receive: (name, receiver) => receivers.set(name, receiver),
  }, (_, { serial: _serial, ...message }) => delivered.push(message));
  const peer = { node: "other", run: "run" };
  const take = (messages, from = peer) => {
    for (const [name, payload] of messages.splice(0)) {
      receivers.get(name)(toBytes(payload), from);
    }
  };
  return { channel, outbox, delivered, take };
}

function pair() {
  const [leader, replica] = [node(), node()];
  leader.channel.send("replica", HEARTBEAT);
  replica.take(leader.outbox);
  return [leader, replica];
}

Deno.test("only an acknowledgement that differs in nothing but its offset is a delta", () => {
  const [leader, replica] = pair();
  const acks = [ACK, { ...ACK, offset: 2 ** 49 }];
  const changes = [
    ...[{ sentMs: 2 }, { copy: "new" }, { isDetached: true }],
    ...[{ overloadMs: 5 }, { epoch: 2 }, { link: "run/2" }],
  ];
  for (const change of changes) acks.push({ ...acks.at(-1), ...change });
  for (const ack of acks) replica.channel.send("leader", ack);
  assert.deepEqual(
    replica.outbox.map(([name]) => name === "a"),
    acks.map((_, index) => index === 1),
  );
  leader.take(replica.outbox);
  assert.deepEqual(leader.delivered, acks);
});

Deno.test("a leader of an earlier release gets no deltas", () => {
  const replica = node();
  replica.take([["shard", JSON.stringify(HEARTBEAT)]]);
  for (const offset of [1, 2]) {
    replica.channel.send("leader", { ...ACK, offset });
  }
  assert.deepEqual(replica.outbox.map(([name]) => name), ["shard", "shard"]);
});

Deno.test("a delta does not count for another copy or connection if its base was lost", () => {
  const [leader, replica] = pair();
  replica.channel.send("leader", ACK);
  replica.channel.send("leader", { ...ACK, offset: 20 });
  leader.take(replica.outbox.splice(0, 1));
  leader.take(replica.outbox, { node: "other", run: "restarted" });
  replica.channel.send("leader", { ...ACK, copy: "new" });
  replica.channel.send("leader", { ...ACK, copy: "new", offset: 30 });
  leader.take(replica.outbox.slice(1));
  assert.deepEqual(leader.delivered, [ACK]);
});

Deno.test("an invalid delta ends its connection", () => {
  for (const text of ["", "1", "1 ", " 1", "1 -1", "1 2 3", `1 ${2 ** 53}`]) {
    assert.throws(() => node().take([["a", text]]), FrameError, text);
  }
});
