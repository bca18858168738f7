import { strict as assert } from "node:assert";
import type { ShardSettings } from "../../../../src/cluster/election/events.ts";
import type { Here } from "../../../../src/cluster/election/messages.ts";
import { FAILOVER_MS, Probe } from "./_probe.ts";

/** Answers of a node that knows nothing. */
const HERE: Here = {
  kind: "here",
  question: "",
  copy: "copy-x",
  position: { offset: 0, epoch: 0 },
  priority: 100,
};

Deno.test("the only node of a shard leads at once when it starts with all its data", () => {
  const epochs = [{ epoch: 2, offset: 0 }];
  const saved = { copy: "copy-a", acceptedEpoch: 3, epochs };
  const probe = new Probe(
    { others: [], isDurable: true },
    { saved, offset: 10, isWhole: true },
  );
  probe.take("swap");
  probe.learn({
    epoch: 3,
    leader: { node: "a", run: "earlier" },
    inSync: [{ node: "a", copy: "copy-a" }],
  });
  const [{ next }] = probe.take("swap");
  assert.deepEqual(next.leader, { node: "a", run: "run-a" });
  assert.deepEqual(next.inSync, [probe.own]);
  assert.notEqual(probe.own.copy, "copy-a");
  probe.learn(next);
  const [{ epoch, lost }] = probe.take("lead");
  assert.deepEqual([epoch, lost], [4, []]);
});

Deno.test("the only node of a shard leads without its data, and says what is lost", () => {
  const probe = new Probe({ others: [] });
  const inSync = [{ node: "a", copy: "earlier" }];
  probe.learn({ leader: { node: "a", run: "earlier" }, inSync });
  const [{ next }] = probe.take("swap");
  assert.deepEqual(next.inSync, [probe.own]);
  probe.learn(next);
  assert.deepEqual(probe.take("lead")[0].lost, inSync);
});

Deno.test("data from elsewhere are like no others until a leader makes them its own", () => {
  const saved = { copy: "", acceptedEpoch: 0, epochs: [] };
  const probe = new Probe({ others: [] }, { saved, offset: 9, isWhole: false });
  probe.learn({ epoch: 0, leader: undefined, inSync: [probe.own] });
  probe.learn(probe.take("swap")[0].next);
  // The last byte stands for all before it.
  const epochs = [{ epoch: 1, offset: 8 }];
  assert.deepEqual(probe.take("save").at(-1)?.saved.epochs, epochs);
});

Deno.test("a replica stands when its leader is known to have ended", () => {
  const probe = new Probe();
  probe.learn({ inSync: [probe.own, { node: "b", copy: "copy-b" }] });
  probe.follow("b", 1);
  probe.tell({ kind: "ended", run: "run-b" });
  probe.tell({ kind: "record", record: probe.record });
  const { question } = probe.takeMessage("where", "c");
  probe.receive("c", { ...HERE, question });
  assert.equal(probe.take("swap").length, 1);
});

Deno.test("the end of a leader does not end promises to the one before it", () => {
  const probe = new Probe();
  probe.learn({ inSync: [probe.own, { node: "b", copy: "copy-b" }] });
  probe.follow("b", 1);
  // Nobody has heard of this leader, so b may still rely on the promise.
  probe.learn({ epoch: 2, leader: { node: "c", run: "run-c" } });
  probe.tell({ kind: "ended", run: "run-c" });
  probe.wait(FAILOVER_MS - 20);
  assert.equal(probe.take("swap").length, 0);
  probe.wait(100);
  assert.equal(probe.take("swap").length, 1);
});

Deno.test("a replica does not stand while another hears the leader", () => {
  const probe = new Probe();
  probe.learn({ inSync: [probe.own, { node: "b", copy: "copy-b" }] });
  for (let round = 0; round < 20; round++) {
    probe.wait(FAILOVER_MS / 5 + 10);
    const { question } = probe.takeMessage("where", "c");
    const leader = { node: "b", epoch: 1, silentMs: 50 };
    probe.receive("c", { ...HERE, question, leader });
  }
  assert.equal(probe.take("swap").length, 0);
  // Now the other has not heard it either.
  probe.wait(FAILOVER_MS);
  assert.equal(probe.take("swap").length, 1);
});

Deno.test("a replica follows its own leader, whatever it hears of another shard's", () => {
  const record = { shard: "former", epoch: 3, version: 0, hasAsked: false };
  // The second is a listed node that has moved, the third knows no record yet.
  for (
    const [node, known] of [["x", record], ["c", record], ["x", undefined]]
  ) {
    const probe = new Probe({ shard: "present" });
    const leader = { node, epoch: 3, silentMs: 0 };
    probe.receive(node, { ...HERE, leader, record: known });
    probe.learn({});
    probe.wait(FAILOVER_MS / 2);
    const asked = probe.take("send")
      .filter(({ message }) => message.kind === "follow").map(({ to }) => to);
    assert.deepEqual([...new Set(asked)], ["b"]);
  }
});

Deno.test("a replica without priority stands only if it is asked to", () => {
  const probe = new Probe({ priority: 0 });
  probe.learn({ inSync: [probe.own, { node: "b", copy: "copy-b" }] });
  probe.wait(4 * FAILOVER_MS);
  assert.equal(probe.take("swap").length, 0);
  probe.tell({ kind: "failover", mode: "force", timeoutMs: 5000 });
  assert.equal(probe.take("swap").length, 1);
});

Deno.test("a replica without priority leads if nobody else has its data", () => {
  const probe = new Probe({ others: ["b"], priority: 0 });
  probe.learn({ inSync: [probe.own, { node: "b", copy: "copy-b" }] });
  probe.wait(2 * FAILOVER_MS);
  assert.equal(probe.take("swap").length, 0);
  const { question } = probe.takeMessage("where", "b");
  probe.receive("b", { ...HERE, question, copy: "empty" });
  assert.equal(probe.take("swap").length, 1);
});

Deno.test("a replica without priority takes the lead of a leader that leaves, and of no other", () => {
  const probe = new Probe({ priority: 0 });
  probe.learn({ inSync: [probe.own, { node: "b", copy: "copy-b" }] });
  const offer = (isLeaving: boolean) => {
    probe.receive("b", { kind: "offer", epoch: 1, timeoutMs: 100, isLeaving });
    probe.wait(200);
    // Nothing answers it here.
    return probe.take("note").filter(({ note }) =>
      note.kind === "failover-given-up"
    ).length;
  };
  assert.equal(offer(false), 0);
  assert.equal(offer(true), 1);
});

Deno.test("a replica that hears late of an offer leaves the new leader alone", () => {
  const probe = new Probe();
  probe.learn({ epoch: 2, leader: { node: "c", run: "run-c" } });
  probe.follow("c", 2);
  probe.receive("b", {
    kind: "offer",
    epoch: 1,
    timeoutMs: 100,
    isLeaving: true,
  });
  probe.wait(50);
  const handOvers = probe.take("send").filter(({ message }) =>
    message.kind === "hand-over"
  );
  assert.deepEqual(handOvers, []);
});

Deno.test("a leader that is heard again is missed anew when it falls silent", () => {
  const probe = new Probe();
  probe.learn({});
  probe.follow("b", 1);
  probe.take("note");
  probe.wait(FAILOVER_MS / 2);
  probe.receive("b", {
    kind: "heartbeat",
    link: "run-a/1",
    epoch: 1,
    sentMs: 2,
    committedOffset: 0,
  });
  const notes = probe.take("note").map(({ note }) => note.kind);
  assert.deepEqual(notes, ["leader-lost", "leader-heard"]);
});

Deno.test("a listed copy counts as gone only if its node says so when asked", () => {
  const probe = new Probe({ others: ["b"] });
  probe.learn({});
  probe.wait(FAILOVER_MS);
  // From a time before the copy was listed, by a process that has ended.
  probe.receive("b", { ...HERE, question: "run-a/0", copy: "earlier" });
  assert.equal(probe.take("swap").length, 0);
  const { question } = probe.takeMessage("where", "b");
  probe.receive("b", { ...HERE, question, copy: "later" });
  const [{ next }] = probe.take("swap");
  assert.deepEqual(next.inSync, [probe.own]);
});

Deno.test("an operator's takeover is refused while a copy in sync is there", () => {
  const probe = new Probe({ others: ["b"] });
  probe.learn({});
  probe.tell({ kind: "failover", mode: "takeover", timeoutMs: 5000 });
  const { question } = probe.takeMessage("where", "b");
  probe.receive("b", { ...HERE, question, copy: "copy-b" });
  assert.equal(probe.take("swap").length, 0);
  assert.deepEqual(probe.take("note").at(-1)?.note, {
    kind: "failover-given-up",
    reason: "copies-in-sync",
  });
});

/** A leader of epoch 2 that b follows. */
function newLeader(settings: Partial<ShardSettings> = {}): Probe {
  const probe = new Probe({ others: ["b"], ...settings });
  probe.learn({
    epoch: 2,
    leader: { node: "a", run: "run-a" },
    inSync: [probe.own],
  });
  probe.follower({ offset: 0, epoch: 0 }, "copy-b");
  return probe;
}

Deno.test("a leader lets a copy join, which counts from then on", () => {
  const probe = newLeader();
  probe.write(10);
  assert.equal(probe.take("serve").at(-1)?.committedOffset, 10);
  probe.wait(10);
  probe.acknowledge("copy-b", 10);
  const [{ next }] = probe.take("swap");
  const inSync = [probe.own, { node: "b", copy: "copy-b" }];
  assert.deepEqual(next.inSync, inSync);
  probe.write(10);
  assert.equal(probe.take("serve").at(-1)?.committedOffset, 10);
  probe.acknowledge("copy-b", 20);
  assert.equal(probe.take("serve").at(-1)?.committedOffset, 20);
});

Deno.test("a heartbeat that is nearly due leaves with a write, and the next one later", () => {
  const probe = newLeader();
  probe.acknowledge("copy-b", 0);
  probe.learn(probe.take("swap")[0].next);
  probe.wait(FAILOVER_MS / 5);
  const { sentMs } = probe.takeMessage("heartbeat", "b");
  probe.acknowledge("copy-b", 0);
  probe.nowMs = sentMs + 70;
  probe.write(10);
  assert.deepEqual(probe.take("send"), []);
  assert.equal(probe.member.dueMs, sentMs + 100);
  probe.nowMs = sentMs + 85;
  probe.write(10);
  assert.equal(probe.takeMessage("heartbeat", "b").sentMs, sentMs + 85);
  probe.nowMs += 10;
  probe.acknowledge("copy-b", 20);
  assert.equal(probe.member.dueMs, sentMs + 185);
});

Deno.test("a member's acknowledgements do not hide that another is silent", () => {
  const probe = newLeader({ others: ["b", "c"] });
  probe.acknowledge("copy-b", 0);
  const { inSync } = probe.take("swap")[0].next;
  probe.learn({ inSync: [...inSync, { node: "c", copy: "copy-c" }] });
  const startMs = probe.nowMs;
  while (probe.nowMs < startMs + FAILOVER_MS / 2) {
    probe.nowMs++;
    probe.acknowledge("copy-b", 0);
  }
  assert.deepEqual(probe.take("swap")[0].next.inSync, inSync);
});

Deno.test("a copy that a node has given up does not take the place of its new one", () => {
  const probe = newLeader();
  for (const copy of ["copy-b", "copy-b2"]) {
    probe.wait(10);
    probe.acknowledge(copy, 0);
    const [{ next }] = probe.take("swap");
    assert.deepEqual(next.inSync, [probe.own, { node: "b", copy }]);
    probe.learn(next);
  }
  probe.wait(10);
  assert.deepEqual(probe.take("swap"), []);
});

Deno.test("a copy that is told that it is of no use is not asked to join", () => {
  const probe = newLeader({ others: ["b", "c"] });
  probe.write(10);
  probe.acknowledge("copy-b", 0);
  // It lost its connection, and the stream is gone.
  probe.write(10, 15);
  probe.follower({ offset: 5, epoch: 2 }, "copy-b");
  assert.equal(probe.takeMessage("full", "b").epoch, 2);
  // What it said before comes late.
  probe.acknowledge("copy-b", 20, 1);
  probe.wait(100);
  assert.equal(probe.take("swap").length, 0);
});

Deno.test("a leader whose T is another puts it into the record", () => {
  const probe = newLeader({ failoverMs: 400 });
  const [{ next }] = probe.take("swap");
  assert.equal(next.failoverMs, 400);
  assert.equal(next.epoch, 2);
});

Deno.test("a leader hands over to the present process of a replica that has restarted", () => {
  const probe = newLeader();
  probe.wait(10);
  probe.acknowledge("copy-b", 0);
  probe.learn(probe.take("swap")[0].next);
  const restarted = { link: "run-b2/1", run: "run-b2", copy: "copy-b" };
  probe.receive("b", {
    kind: "follow",
    ...restarted,
    attempt: 1,
    acceptedEpoch: 2,
    position: { offset: 0, epoch: 0 },
  });
  probe.receive("b", {
    kind: "ack",
    ...restarted,
    epoch: 2,
    offset: 0,
    sentMs: probe.nowMs,
  });
  probe.receive("b", { kind: "hand-over", timeoutMs: 5000 });
  probe.wait(10);
  const [{ next }] = probe.take("swap");
  assert.deepEqual(next.leader, { node: "b", run: "run-b2" });
});

Deno.test("a replica that loses an election gives the winner T to be heard", () => {
  const probe = new Probe();
  const inSync = [probe.own, { node: "c", copy: "copy-c" }];
  probe.learn({ inSync });
  probe.follow("b", 1);
  probe.wait(FAILOVER_MS + 50);
  assert.equal(probe.take("swap")[0].next.epoch, 2);
  probe.learn({ epoch: 2, leader: { node: "c", run: "run-c" } });
  probe.wait(FAILOVER_MS - 50);
  assert.deepEqual(probe.take("swap"), []);
  probe.wait(100);
  assert.equal(probe.take("swap")[0].next.epoch, 3);
});

Deno.test("a process that starts keeps for T whatever its predecessor promised", () => {
  const epochs = [{ epoch: 1, offset: 0 }];
  const saved = { copy: "copy-a0", acceptedEpoch: 1, epochs };
  const probe = new Probe({}, { saved, offset: 10, isWhole: true });
  probe.learn({ inSync: [probe.own, { node: "b", copy: "copy-b" }] });
  probe.wait(FAILOVER_MS - 20);
  assert.deepEqual(probe.take("swap"), []);
  probe.wait(100);
  assert.equal(probe.take("swap").length, 1);
});

Deno.test("a candidate does not follow the former leader while the store owes it an answer", () => {
  const probe = new Probe();
  probe.learn({ inSync: [probe.own, { node: "b", copy: "copy-b" }] });
  probe.follow("b", 1);
  probe.wait(FAILOVER_MS + 50);
  assert.equal(probe.take("swap").length, 1);
  probe.take("send");
  probe.wait(2 * FAILOVER_MS);
  const kinds = probe.take("send").map(({ message }) => message.kind);
  assert.deepEqual([...new Set(kinds)], ["where"]);
});
