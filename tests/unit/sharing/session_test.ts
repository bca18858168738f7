/** A server's sessions, with a member that reads only when the test lets it. */

import { strict as assert } from "node:assert";
import { Guest } from "../../../npm/owner/guest.ts";
import { Ownership } from "../../../npm/owner/open.ts";
import { fromBytes, toBytes } from "../../../src/base/byte_string.ts";
import { frameOf } from "../../../src/base/resp/encoder.ts";
import { browserPlatform } from "../../../src/platform/browser/mod.ts";
import { MemoryFiles } from "../../_support/memory_files.ts";
import { repositoryRoot } from "../../_support/mod.ts";

const MIB = 1024 * 1024;
const VALUE = "v".repeat(MIB / 2);
const BULK = `$${VALUE.length}\r\n${VALUE}\r\n`;

/** Lets the server run until it has nothing to do. */
async function settle() {
  for (let turn = 0; turn < 300; turn++) await new Promise(setImmediate);
}

async function join() {
  const files = new MemoryFiles();
  const read = (path) => Deno.readFileSync(repositoryRoot + path);
  const guest = new Guest(browserPlatform(files, read), files, {});
  const holding = { onMembers() {}, onExit() {}, unlock() {} };
  const ownership = new Ownership(guest.platform.random, holding, {});
  const database = await ownership.start(guest, () => ({}));
  const { owner } = ownership;
  const messages = [];
  let [room, lastId] = [undefined, 0];
  const peer = {
    kind: "other",
    send: (message) => messages.push(message),
    whenRoom: () =>
      messages.length > (room?.limit ?? Infinity) ? room.promise : undefined,
    close() {},
  };
  const hello = { lastSession: "", received: 0, demands: {}, lineage: "" };
  owner.receive(peer, { kind: "hello", ...hello, presence: "" });
  const member = {
    messages,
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
      room = { ...Promise.withResolvers(), limit: messages.length + count - 1 };
      const { resolve } = room;
      return () => (room = undefined, resolve());
    },
    outputBytes: () =>
      database.server().clients.accepted()
        .reduce((sum, { port }) => sum + port.outputBytes(), 0),
    async [Symbol.asyncDispose]() {
      guest.exit(1);
      await guest.released;
    },
  };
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
