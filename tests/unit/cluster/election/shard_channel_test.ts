/** Heartbeats and acknowledgements arrive as they were sent, whether whole or as deltas. */

import { strict as assert } from "node:assert";
import { fromBytes, toBytes } from "../../../../src/base/byte_string.ts";
import { commandsOf } from "../../../../src/base/resp/commands.ts";
import { FrameError } from "../../../../src/cluster/bus/frame_reader.ts";
import { ShardChannel } from "../../../../src/cluster/node/shard_channel.ts";

const ACK = {
  ...{ kind: "ack", link: "run/1", epoch: 1, copy: "copy", run: "run" },
  ...{ offset: 10, sentMs: 1.5 },
};
const HEARTBEAT = {
  ...{ kind: "heartbeat", link: ACK.link, epoch: 1 },
  ...{ sentMs: 1.5, committedOffset: 0 },
};

/** A node whose messages wait in `outbox`, and which collects what it is given. */
function node() {
  const receivers = new Map();
  const peer = { node: "other", run: "run" };
  const self = { outbox: [], delivered: [], isFull: false };
  self.connect = (run) => {
    if (self.link) self.link.isClosed = true;
    const link = self.link = { peer: { ...peer, run }, isClosed: false };
    link.sendEncoded = (frame) => {
      const [[, name, payload]] = commandsOf(frame);
      return !link.isClosed &&
        self.outbox.push([fromBytes(name), fromBytes(payload)]) > 0;
    };
  };
  self.connect(peer.run);
  const channel = new ShardChannel({
    send: (_, name, payload) =>
      !self.isFull && self.outbox.push([name, payload]) > 0,
    receive: (name, receiver) => receivers.set(name, receiver),
    linkTo: () => self.link,
  }, (_, message) => {
    const text = JSON.stringify({ ...message, takesDeltas: undefined });
    self.delivered.push(JSON.parse(text));
  });
  /** Returns whether the message has left as a delta. */
  self.send = (message) => {
    channel.send(peer.node, message);
    return self.outbox.at(-1)?.[0] === "d";
  };
  self.repeat = channel.repeat;
  self.take = (messages, from = peer) => {
    for (const [name, payload] of messages.splice(0)) {
      receivers.get(name)(toBytes(payload), from);
    }
  };
  return self;
}

/** A leader and a replica that have exchanged a heartbeat and its answer. */
function pair() {
  const [leader, replica] = [node(), node()];
  leader.send(HEARTBEAT);
  replica.take(leader.outbox);
  replica.send(ACK);
  leader.take(replica.outbox);
  leader.delivered.length = replica.delivered.length = 0;
  return [leader, replica];
}

/** Sends messages that each differ from the one before. The first `count` have to be deltas. */
function checkDeltas(sender, receiver, message, changes, count) {
  const sent = changes.map((change) => message = { ...message, ...change });
  assert.deepEqual(sent.map(sender.send), sent.map((_, at) => at < count));
  receiver.take(sender.outbox);
  assert.deepEqual(receiver.delivered.splice(0), sent);
  return message;
}

Deno.test("only an acknowledgement that differs in nothing but its offset and time is a delta", () => {
  const [leader, replica] = pair();
  const progress = [{ offset: 2 ** 53 - 1 }, { sentMs: 0.1 + 0.2 }];
  const last = checkDeltas(replica, leader, ACK, [
    ...progress,
    ...[{ copy: "new" }, { isDetached: true }],
    ...[{ overloadMs: 5 }, { epoch: 2 }, { link: "run/2" }],
  ], 2);
  checkDeltas(replica, leader, last, [{ offset: 0 }], 1);
});

Deno.test("the same holds for a heartbeat, and a change of roles begins anew", () => {
  const [leader, replica] = pair();
  checkDeltas(leader, replica, HEARTBEAT, [
    ...[{ committedOffset: 7 }, { sentMs: 2 }],
    ...[{ epoch: 2 }, { link: "run/2" }],
  ], 2);
  checkDeltas(replica, leader, HEARTBEAT, [{}], 0);
});

Deno.test("a delta follows only a base that its own connection has carried", () => {
  const [, replica] = pair();
  replica.connect("run");
  assert.deepEqual([ACK, ACK].map(replica.send), [false, true]);
  const renumbered = { ...ACK, copy: "new" };
  replica.isFull = true;
  replica.send(renumbered);
  replica.isFull = false;
  assert.deepEqual([renumbered, renumbered].map(replica.send), [false, true]);
});

Deno.test("only the last acknowledgement is repeated, and only if it was a delta", () => {
  const [leader, replica] = pair();
  assert.equal(replica.repeat(11), false);
  replica.send({ ...ACK, sentMs: 2 });
  leader.send({ ...HEARTBEAT, sentMs: 3 });
  replica.take(leader.outbox);
  assert.equal(replica.repeat(12), true);
  leader.take(replica.outbox);
  assert.deepEqual(leader.delivered.at(-1), { ...ACK, sentMs: 2, offset: 12 });
  replica.send({ ...ACK, copy: "new" });
  assert.equal(replica.repeat(13), false);
});

Deno.test("an invalid delta, or one without a base, ends its connection", () => {
  const delta = (...numbers) =>
    fromBytes(new Uint8Array(Float64Array.from(numbers).buffer));
  const [leader] = pair();
  const invalid = [[], [1], [1, 2, 3], [-1, 1], [0.5, 1], [2 ** 53, 1]];
  for (const numbers of [...invalid, [NaN, 1], [1, NaN], [1, Infinity]]) {
    const take = () => leader.take([["d", delta(...numbers)]]);
    assert.throws(take, FrameError, `${numbers}`);
  }
  const stranger = { node: "other", run: "restarted" };
  assert.throws(() => leader.take([["d", delta(1, 1)]], stranger), FrameError);
  assert.deepEqual(leader.delivered, []);
});
