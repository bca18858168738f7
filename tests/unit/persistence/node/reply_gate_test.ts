import { strict as assert } from "node:assert";
import { ReplyGate } from "../../../../src/server/clients/reply_gate.ts";
import { TestServer } from "../../commands/server_harness.ts";
import type { UnflushedReplies } from "../../../../src/server/clients/unflushed_replies.ts";

/** A gate over a stream that the test moves on, and the names of those who passed. */
function makeGate() {
  const stream = { offset: 100 };
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
  const passed: string[] = [];
  const unflushed: string[] = [];
  const gate = new ReplyGate(stream, clock, {
    register: () => unflushed.splice(0).forEach((name) => hold(name)),
    discardOpenBatch() {},
  } as UnflushedReplies);
  const hold = (name: string, then: () => void = () => {}) =>
    gate.add({
      awaited: { offset: 0, ms: 0 },
      release: () => {
        passed.push(name);
        then();
      },
      close: () => void passed.push(`${name} closed`),
    });
  return { stream, clock, gate, passed, hold, unflushed };
}

const noHurry = () => {};

Deno.test("without anybody who confirms positions the gate is open", () => {
  const { stream, gate } = makeGate();
  assert.equal(gate.isOpen, true);
  stream.offset = 200;
  assert.equal(gate.isOpen, true);
});

Deno.test("a leader that steps down discards an unflushed read only if its lease had expired", () => {
  for (const [nowMs, expected] of [[49, []], [50, ["read closed"]]]) {
    const { clock, gate, passed, unflushed } = makeGate();
    const shard = gate.join(noHurry);
    gate.limit(50);
    clock.nowMs = nowMs;
    unflushed.push("read");
    gate.limit(-Infinity);
    shard.abandon();
    assert.deepEqual(passed, expected);
  }
});

Deno.test("the least of the confirmed positions lets replies go, in order", () => {
  const { stream, gate, passed, hold } = makeGate();
  const disk = gate.join(noHurry);
  const replica = gate.join(noHurry);
  assert.equal(gate.isOpen, true, "all that was before is safe");
  for (const [offset, name] of [[110, "a"], [110, "b"], [120, "c"]] as const) {
    stream.offset = offset;
    assert.equal(gate.isOpen, false);
    hold(name);
  }
  disk.confirm(120);
  assert.deepEqual(passed, []);
  replica.confirm(110);
  assert.deepEqual(passed, ["a", "b"]);
  replica.confirm(115);
  assert.deepEqual(passed, ["a", "b"]);
  assert.equal(gate.isOpen, false);
  replica.confirm(120);
  assert.deepEqual(passed, ["a", "b", "c"]);
  assert.equal(gate.isOpen, true);
});

Deno.test("nobody waits for one that has left", async () => {
  const { stream, gate, passed, hold } = makeGate();
  const disk = gate.join(noHurry);
  const replica = gate.join(noHurry);
  stream.offset = 110;
  hold("a");
  disk.confirm(110);
  replica.leave();
  // Not at once: this may happen in the midst of a command.
  assert.deepEqual(passed, []);
  await Promise.resolve();
  assert.deepEqual(passed, ["a"]);
  disk.leave();
  await Promise.resolve();
  stream.offset = 120;
  assert.equal(gate.isOpen, true);
});

Deno.test("whoever executes more when it is released comes behind the others", () => {
  const { stream, gate, passed, hold } = makeGate();
  const disk = gate.join(noHurry);
  stream.offset = 110;
  hold("a", () => {
    stream.offset = 120;
    hold("a again");
    disk.confirm(120);
  });
  hold("b");
  disk.confirm(110);
  assert.deepEqual(passed, ["a", "b", "a again"]);
});

Deno.test("replies that tell of what may be lost are thrown away with their connections", async () => {
  const { stream, gate, passed, hold } = makeGate();
  const disk = gate.join(noHurry);
  const replica = gate.join(noHurry);
  stream.offset = 110;
  hold("a");
  replica.confirm(110);
  stream.offset = 120;
  hold("b");
  hold("c");
  replica.abandon();
  assert.deepEqual(passed, ["b closed", "c closed"]);
  disk.confirm(110);
  await Promise.resolve();
  assert.deepEqual(passed, ["b closed", "c closed", "a"]);
  assert.equal(gate.count, 0);
});

Deno.test("confirmers hurry only when many wait", () => {
  const { stream, gate, hold } = makeGate();
  let hurries = 0;
  gate.join(() => hurries++);
  stream.offset = 110;
  for (let i = 0; i < 255; i++) hold("");
  gate.hurryIfMany();
  assert.equal(hurries, 0);
  hold("");
  gate.hurryIfMany();
  assert.equal(hurries, 1);
});

Deno.test("a position neither goes back nor beyond the stream", () => {
  const { gate } = makeGate();
  const disk = gate.join(noHurry);
  assert.throws(() => disk.confirm(99), /went back/);
  assert.throws(() => disk.confirm(101), /not in the stream/);
});

Deno.test("a client's replies wait for all who confirm, a replica's data do not", async () => {
  const server = await TestServer.start();
  const { replyGate, effects, clients: { connections } } = server.server;
  const client = server.connect();
  const reader = server.connect();
  const link = server.connect();
  const { port } = [...connections.values()][2].client;
  const replica = replyGate.join(noHurry);
  assert.equal(await client.send("SET a 1", "APPEND a 2"), "");
  const written = effects.offset;
  assert.equal(await reader.send("GET a"), "", "it may tell of what is lost");
  await port.direct.send(new TextEncoder().encode("data"));
  assert.equal(await link.receive(), "data");
  assert.equal(await client.send("SET b 1"), "", "nothing more is executed");
  assert.equal(effects.offset, written);
  replica.confirm(written);
  assert.equal(await client.receive(), "+OK\r\n:2\r\n");
  assert.equal(await reader.receive(), "$2\r\n12\r\n");
  replica.abandon();
  assert.equal(client.isClosed, true);
  assert.equal(reader.isClosed, false);
});

Deno.test("what is executed too late waits for a later limit, and what was in time does not", () => {
  const { stream, clock, gate, passed, hold } = makeGate();
  const replica = gate.join(noHurry);
  gate.limit(50);
  clock.nowMs = 49;
  assert.equal(gate.isOpen, true);
  stream.offset = 110;
  hold("in time");
  clock.nowMs = 50;
  assert.equal(gate.isOpen, false);
  hold("late");
  replica.confirm(110);
  assert.deepEqual(passed, ["in time"]);
  gate.limit(51);
  assert.deepEqual(passed, ["in time", "late"]);
  hold("in time, too");
  clock.nowMs = 60;
  hold("nor this");
  gate.discard(110);
  assert.deepEqual(passed.slice(2), ["nor this closed"]);
});
