import { strict as assert } from "node:assert";
import { Deletion } from "../../../../console/keys/deletion.ts";
import { KeyTable } from "../../../../console/keys/key_table.ts";
import { measureFrom } from "../../../../console/keys/measure.ts";
import {
  prefixPattern,
  searchPattern,
} from "../../../../console/keys/patterns.ts";
import { scanKeys } from "../../../../console/keys/scan.ts";
import { Slices } from "../../../../console/keys/slices.ts";
import { toText } from "../../../../console/keys/bytes.ts";
import { FakeSession } from "./_fake_session.ts";

const encoder = new TextEncoder();

function sessionWith(count: number): FakeSession {
  return new FakeSession(
    new Map(Array.from({ length: count }, (_, i) => [`key:${i}`, i])),
  );
}

Deno.test("a scan finds each key once, although SCAN may repeat some", async () => {
  const session = sessionWith(95);
  const table = new KeyTable();
  assert.equal(await scanKeys(session, table, {}, new Slices()), "complete");
  assert.equal(table.count, 95);
  assert.equal(session.calls.length, 10);
});

Deno.test("a scan waits while nobody looks, and ends when it is stopped", async () => {
  const session = sessionWith(95);
  const table = new KeyTable();
  const pace = new Slices();
  const scan = scanKeys(session, table, {}, pace, () => {
    if (table.count === 20) pace.setPaused(true);
  });
  await new Promise((resolve) => setTimeout(resolve, 20));
  assert.equal(table.count, 20, "paused");
  pace.setPaused(false);
  await new Promise((resolve) => setTimeout(resolve, 0));
  assert.equal(await scan, "complete");

  const stopped = new Slices();
  stopped.setPaused(true);
  const other = scanKeys(session, new KeyTable(), {}, stopped);
  stopped.stop();
  assert.equal(await other, "stopped");
});

Deno.test("measuring fills a column, and forgets keys that are gone", async () => {
  const session = sessionWith(30);
  const table = new KeyTable();
  await scanKeys(session, table, {}, new Slices());
  session.keys.delete("key:7");
  assert.deepEqual(
    await measureFrom(session, table, "size", 0, new Slices()),
    { next: 30 },
  );
  assert.equal(table.count, 29);
  for (const number of table.sorted) {
    assert.equal(
      `key:${table.column("size")[number]}`,
      toText(table.name(number)),
    );
  }
});

Deno.test("what the user may not measure is said, and soon given up", async () => {
  const session = sessionWith(5000);
  const table = new KeyTable();
  await scanKeys(session, table, {}, new Slices());
  session.refusals.set("MEMORY", new Error("NOPERM no"));
  session.calls.length = 0;
  const { refusal } = await measureFrom(
    session,
    table,
    "size",
    0,
    new Slices(),
  );
  assert.equal(refusal, "NOPERM no");
  assert.equal(session.calls.length, 1000);
});

Deno.test("the server has the next keys to measure before it has answered for the last ones", async () => {
  const session = sessionWith(5000);
  const table = new KeyTable();
  await scanKeys(session, table, {}, new Slices());
  let waiting = 0;
  let waitingMax = 0;
  const slow = {
    call: async () => {
      waitingMax = Math.max(waitingMax, ++waiting);
      await new Promise((resolve) => setTimeout(resolve, 1));
      waiting--;
      return 1;
    },
  } as unknown as FakeSession;
  const { next } = await measureFrom(slow, table, "size", 0, new Slices());
  assert.equal(next, 5000);
  assert.equal(waitingMax, 2000, "two slices");
});

Deno.test("a deletion takes the keys that it has counted, and no others", async () => {
  const session = sessionWith(1500);
  session.keys.set("other", 1);
  const deletion = new Deletion(session);
  const pattern = prefixPattern(encoder.encode("key:"));
  await deletion.find({ pattern }, new Slices());
  assert.equal(deletion.count, 1500);
  assert.deepEqual(deletion.preview().slice(0, 3).map(toText), [
    "key:0",
    "key:1",
    "key:10",
  ]);
  session.keys.set("key:later", 1);
  session.keys.delete("key:3");
  session.calls.length = 0;
  await deletion.run(new Slices(), () => {});
  assert.equal(deletion.deleted, 1499);
  assert.deepEqual([...session.keys.keys()], ["other", "key:later"]);
  assert.equal(session.calls.length, 3, "in slices");
});

Deno.test("words are looked for anywhere, patterns as they are, prefixes literally", () => {
  const text = (bytes?: Uint8Array) => bytes && toText(bytes);
  assert.equal(text(searchPattern(" cart ")), "*cart*");
  assert.equal(text(searchPattern("user:?:*")), "user:?:*");
  assert.equal(searchPattern("*"), undefined);
  assert.equal(text(prefixPattern(encoder.encode("a*[b]:"))), "a\\*\\[b\\]:*");
});

Deno.test("keys of several slots are deleted one by one where a cluster asks for that", async () => {
  const session = sessionWith(600);
  const call = session.call.bind(session);
  session.call = (...args) =>
    args[0] === "UNLINK" && args.length > 2
      ? Promise.reject(new Error("CROSSSLOT Keys in request don't hash"))
      : call(...args);
  const deletion = new Deletion(session);
  await deletion.find({}, new Slices());
  await deletion.run(new Slices(), () => {});
  assert.equal(deletion.deleted, 600);
  assert.equal(session.keys.size, 0);
});

/** A deletion of 10,001 keys, whose own connection answers UNLINKMATCH with `answer`. */
async function largeDeletion(answer: () => Promise<number>) {
  const session = sessionWith(10_001);
  const sent: string[] = [];
  session.connect = () =>
    Promise.resolve({
      call: (...args) => {
        sent.push(args.map(toText).join(" "));
        return args[0] === "CLIENT" ? Promise.resolve(7) : answer();
      },
      close: () => sent.push("close"),
    });
  const deletion = new Deletion(session);
  const pattern = prefixPattern(encoder.encode("key:"));
  await deletion.find({ pattern, type: "string" }, new Slices());
  session.calls.length = 0;
  return { session, sent, deletion };
}

Deno.test("the server deletes the keys of a large pattern with one command", async () => {
  const { session, sent, deletion } = await largeDeletion(() =>
    Promise.resolve(10_002)
  );
  assert.ok(deletion.isByPattern);
  await deletion.run(new Slices(), () => {});
  assert.deepEqual(sent.slice(1), ["UNLINKMATCH key:* TYPE string", "close"]);
  assert.deepEqual(session.calls, []);
  assert.equal(deletion.deleted, 10_002);
});

Deno.test("a user without UNLINKMATCH deletes the keys of a large pattern by name", async () => {
  const { session, deletion } = await largeDeletion(() =>
    Promise.reject(
      new Error(
        "NOPERM User u has no permissions to run the 'unlinkmatch' command",
      ),
    )
  );
  await deletion.run(new Slices(), () => {});
  assert.equal(deletion.deleted, 10_001);
  assert.equal(session.keys.size, 0);
});

Deno.test("stopping a deletion by pattern kills its connection", async () => {
  const pace = new Slices();
  const { session, deletion } = await largeDeletion(() => {
    pace.stop();
    deletion.stop();
    return Promise.reject(new Error("The connection is lost"));
  });
  await deletion.run(pace, () => {});
  assert.deepEqual(session.calls, ["CLIENT KILL"]);
});
