/** A server's sessions, with a member that reads only when the test lets it. */

import { strict as assert } from "node:assert";
import { Guest } from "../../../npm/owner/guest.ts";
import { Ownership } from "../../../npm/owner/open.ts";
import { fromBytes, toBytes } from "../../../src/base/byte_string.ts";
import { frameOf } from "../../../src/base/resp/encoder.ts";
import { browserPlatform } from "../../../src/platform/browser/mod.ts";
import { STALL_MS } from "../../../src/server/clients/stalled_clients.ts";
import { Backlog } from "../../../src/sharing/backlog.ts";
import { encode } from "../../../src/sharing/codec.ts";
import { MemoryFiles } from "../../_support/memory_files.ts";
import { repositoryRoot } from "../../_support/mod.ts";

const MIB = 1024 * 1024;
const VALUE = "v".repeat(MIB / 2);
const BULK = `$${VALUE.length}\r\n${VALUE}\r\n`;

/** Lets the server run until it has nothing to do. */
async function settle() {
  for (let turn = 0; turn < 300; turn++) await new Promise(setImmediate);
}

async function start(config = {}) {
  const files = new MemoryFiles();
  const read = (path) => Deno.readFileSync(repositoryRoot + path);
  const guest = new Guest(browserPlatform(files, read), files, {});
  const holding = { onMembers() {}, onExit() {}, unlock() {} };
  const ownership = new Ownership(guest.platform.random, holding, { config });
  const database = await ownership.start(guest, () => ({}));
  return { guest, database, owner: ownership.owner };
}

function attach({ guest, database, owner }, lastSession = "") {
  const [messages, backlog] = [[], new Backlog()];
  let [limit, unreadBytes, lastId] = [Infinity, 0, 0];
  const peer = {
    kind: "other",
    backlog,
    send(message) {
      if (messages.push(message) < limit) return;
      const bytes = Math.max(encode(message).length, 2 * MIB);
      unreadBytes += bytes;
      backlog.noteQueued(bytes);
    },
    abort: () => member.isDropped = true,
    close() {},
  };
  const hello = { lastSession, received: 0, demands: {}, lineage: "" };
  owner.receive(peer, { kind: "hello", ...hello, presence: "" });
  const member = {
    messages,
    backlog,
    isDropped: false,
    /** Returns the call's ID. */
    call(verb, connection, lines) {
      const commands = lines.map((line) => line.split(" "))
        .map((words) =>
          verb === "client" ? [frameOf(words)] : words.map(toBytes)
        );
      const id = ++lastId;
      owner.receive(peer, {
        kind: "call",
        id,
        verb,
        connection,
        doubt: "none",
        commands,
      });
      return id;
    },
    replies: (id) =>
      messages.flatMap(({ events = [] }) => events)
        .filter(({ kind, of }) => kind === "reply" && (!id || of === id)),
    text: (id) =>
      member.replies(id).map(({ bytes }) => fromBytes(bytes)).join(""),
    /** It takes so many more messages, and then none until the result is called. */
    stall(count) {
      limit = messages.length + count;
      return () => {
        const bytes = unreadBytes;
        [limit, unreadBytes] = [Infinity, 0];
        backlog.noteFreed(bytes);
      };
    },
    outputBytes: () =>
      database.server().clients.accepted()
        .reduce((sum, { port }) => sum + port.outputBytes(), 0),
    async [Symbol.asyncDispose]() {
      guest.exit(1);
      await guest.released;
    },
  };
  return member;
}

async function join() {
  const member = attach(await start());
  member.call("commands", 0, [`SET big ${VALUE}`]);
  await settle();
  return member;
}

for (const verb of ["commands", "client"]) {
  Deno.test(`${verb}: a slow member's replies stay with the server, and come once and in order`, async () => {
    await using member = await join();
    const resume = member.stall(1);
    const counts = Array.from({ length: 12 }, (_, index) => index + 1);
    const ids = [1, 2, 3, 4].map((connection) =>
      member.call(
        verb,
        connection,
        counts.flatMap(() => ["GET big", `INCR n${connection}`]),
      )
    );
    await settle();
    assert.ok(member.text().length < 2 * MIB, `${member.text().length} bytes`);
    if (verb === "commands") assert.ok(member.outputBytes() > 4 * MIB);
    resume();
    await settle();
    const expected = counts.map((count) => `${BULK}:${count}\r\n`).join("");
    for (const id of ids) {
      assert.ok(member.text(id) === expected);
      assert.equal(
        member.replies(id).reduce((sum, { count }) => sum + count, 0),
        24,
      );
    }
  });

  Deno.test(`${verb}: the reply of SELECT leaves with its state, also to a slow member`, async () => {
    await using member = await join();
    const resume = member.stall(1);
    const reads = Array(6).fill("GET big");
    const id = member.call(verb, 1, [
      "COPY big big DB 3",
      "SELECT 3",
      ...reads,
    ]);
    await settle();
    resume();
    await settle();
    assert.ok(member.text(id) === `:1\r\n+OK\r\n${BULK.repeat(6)}`);
    const { events } = member.messages.find(({ events }) =>
      events?.some(({ kind, of }) => kind === "reply" && of === id)
    );
    assert.equal(events.findLast(({ kind }) => kind === "state").change.db, 3);
  });
}

Deno.test("a client whose replies are off continues when its wait ends", async () => {
  await using member = await join();
  const lines = ["CLIENT REPLY OFF", "BLPOP list 0.01", "CLIENT REPLY ON"];
  const id = member.call("client", 1, lines);
  for (let left = 1000; left > 0 && !member.text(id); left--) await settle();
  assert.equal(member.text(id), "+OK\r\n");
});

Deno.test("a member that ends is dismissed when its calls are answered or blocked", async () => {
  await using member = await join();
  member.call("commands", 0, ["BLPOP list 0"]);
  const id = member.call("commands", 0, ["STRLEN big"]);
  member.call("end", 0, []);
  await settle();
  assert.equal(member.text(id), `:${VALUE.length}\r\n`);
  assert.equal(member.messages.at(-1).kind, "closed");
});

const LONG_BYTES = 8 * MIB;

/** Twelve members that have asked for a long value, and do not read. */
async function crowd(verb) {
  const started = await start({ maxmemory: "24mb" });
  const server = started.database.server();
  const reader = attach(started);
  reader.call("commands", 0, [`SETRANGE long ${LONG_BYTES - 1} v`]);
  await settle();
  const members = Array.from({ length: 12 }, () => attach(started));
  const resumes = members.map((member) => member.stall(1));
  for (const member of members) member.call(verb, 1, ["GET long"]);
  await settle();
  const { clock, bufferRoom } = server;
  const monotonicMs = clock.monotonicMs.bind(clock);
  let aheadMs = 0;
  clock.monotonicMs = () => monotonicMs() + aheadMs;
  return {
    server,
    reader,
    members,
    resumes,
    copiedBytes: () =>
      members.filter(({ isDropped }) => !isDropped)
        .reduce((sum, { backlog }) => sum + backlog.stuckBytes, 0),
    /** Lets the time pass in which a member stalls. */
    async wait(eachSecond = () => {}) {
      for (let ms = 0; ms <= STALL_MS; ms += 1000) {
        aheadMs += 1000;
        eachSecond();
        bufferRoom.cron();
      }
      await settle();
    },
    [Symbol.asyncDispose]: reader[Symbol.asyncDispose],
  };
}

const hasLongReply = (member) =>
  member.replies().some(({ bytes }) => bytes.length > LONG_BYTES);

for (const verb of ["commands", "client"]) {
  Deno.test(`${verb}: long replies wait while slow members have the room`, async () => {
    await using all = await crowd(verb);
    const { server, members } = all;
    assert.ok(all.copiedBytes() < server.bufferRoom.bytesMax + 2 * LONG_BYTES);
    assert.ok(server.transient.usedBytes >= all.copiedBytes());
    assert.ok(!members.every(hasLongReply));
    await all.wait(() => {
      for (const { backlog } of members) backlog.noteSent(MIB / 4);
    });
    for (const resume of all.resumes) resume();
    await settle();
    assert.ok(members.every(hasLongReply));
    assert.equal(server.stats.evictedClients, 0);
    assert.ok(server.transient.usedBytes < MIB);
  });

  Deno.test(`${verb}: members that have stalled make way for one that reads`, async () => {
    await using all = await crowd(verb);
    const { server, reader, members } = all;
    reader.call(verb, 1, ["GET long"]);
    await settle();
    assert.ok(!hasLongReply(reader));
    for (let left = members.length; left > 0 && !hasLongReply(reader); left--) {
      await all.wait();
    }
    assert.ok(hasLongReply(reader) && !reader.isDropped);
    const dropped = members.filter(({ isDropped }) => isDropped);
    assert.ok(dropped.length > 0 && dropped.every(hasLongReply));
    assert.equal(server.stats.evictedClients, dropped.length);
  });
}

Deno.test("a handover continues when the calls under way have ended", async () => {
  const started = await start();
  await using member = attach(started);
  const resume = member.stall(1);
  member.call("commands", 0, [`SET big ${VALUE}`]);
  await settle();
  const id = member.call("commands", 0, ["GET big"]);
  const handover = started.database.handOver();
  await settle();
  resume();
  await settle();
  assert.ok(member.text(id) === BULK);
  assert.deepEqual(member.messages.at(-1), { kind: "bye", lastDoubtfulId: 0 });
  await handover;
});
