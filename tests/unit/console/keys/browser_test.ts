import { strict as assert } from "node:assert";
import { KeyBrowser } from "../../../../console/keys/browser.ts";
import { toText } from "../../../../console/keys/bytes.ts";
import { FakeSession } from "./_fake_session.ts";

const settled = () => new Promise((resolve) => setTimeout(resolve, 30));

function sessionWith(count: number): FakeSession {
  return new FakeSession(
    new Map(Array.from({ length: count }, (_, i) => [`key:${i}`, i])),
  );
}

Deno.test("sorted by memory, all keys are measured, and the largest are first", async () => {
  const session = sessionWith(300);
  const browser = new KeyBrowser(session, { sampleKeys: 20 });
  browser.show("folders", { by: "name", isDescending: false });
  await browser.search({});
  await settled();
  assert.equal(
    session.calls.filter((call) => call === "MEMORY USAGE").length,
    20,
    "a sample is enough for folders",
  );
  assert.equal(browser.summary(browser.rows(0, 1)[0]).isSizeExact, false);
  browser.show("keys", { by: "size", isDescending: true });
  await settled();
  assert.equal(browser.sortedShare, 1);
  const names = browser.rows(0, 2)
    .map(({ number }) => toText(browser.table.name(number)));
  assert.deepEqual(names, ["key:299", "key:298"]);
});

Deno.test("memory by type counts the one key that takes most of it", async () => {
  const session = sessionWith(300);
  session.keys.set("cart", 1_000_000);
  session.types.set("cart", "hash");
  const browser = new KeyBrowser(session, { sampleKeys: 20 });
  browser.show("folders", { by: "size", isDescending: true });
  await browser.search({});
  await settled();
  assert.deepEqual(browser.types(new Uint8Array()), [
    { type: "hash", keys: 1, bytes: 1_000_000 },
    { type: "string", keys: 300, bytes: 300 * 299 / 2 },
  ]);
});

Deno.test("a hidden screen asks nothing, and goes on when it is shown", async () => {
  const session = sessionWith(300);
  const browser = new KeyBrowser(session);
  browser.setHidden(true);
  const search = browser.search({});
  await settled();
  assert.equal(session.calls.length, 0);
  browser.setHidden(false);
  await search;
  assert.equal(browser.table.count, 300);
  assert.equal(browser.end, "complete");
});

Deno.test("another search ends the one before", async () => {
  const session = sessionWith(300);
  const browser = new KeyBrowser(session);
  const first = browser.search({});
  const pattern = new TextEncoder().encode("key:1*");
  await Promise.all([first, browser.search({ pattern })]);
  await settled();
  assert.equal(browser.table.count, 111);
});

Deno.test("a refusal is told, whether of the search or of a column", async () => {
  const session = sessionWith(30);
  session.refusals.set("MEMORY", new Error("NOPERM memory"));
  const browser = new KeyBrowser(session);
  await browser.search({});
  await settled();
  assert.equal(browser.refusal("size"), "NOPERM memory");
  session.refusals.set("SCAN", new Error("NOPERM scan"));
  await browser.search({});
  assert.equal(browser.problem, "NOPERM scan");
});

Deno.test("a key that is gone leaves the list when it is looked at again", async () => {
  const session = sessionWith(3);
  const browser = new KeyBrowser(session);
  browser.show("keys", { by: "name", isDescending: false });
  await browser.search({});
  session.keys.delete("key:1");
  await browser.renew(new TextEncoder().encode("key:1"));
  assert.equal(browser.rowCount, 2);
});

Deno.test("picked keys are those that still exist, and none after another search", async () => {
  const session = sessionWith(5);
  const browser = new KeyBrowser(session);
  browser.show("keys", { by: "name", isDescending: false });
  await browser.search({});
  browser.pick(browser.rows(1, 3), true);
  browser.pick(browser.rows(2, 1), false);
  assert.deepEqual(browser.picked.map(toText), ["key:1", "key:3"]);
  session.keys.delete("key:1");
  await browser.renew(...browser.picked);
  assert.deepEqual(browser.picked.map(toText), ["key:3"]);
  await browser.search({});
  assert.deepEqual(browser.picked, []);
});

Deno.test("rows that a new search has replaced are not looked up", async () => {
  const session = sessionWith(8);
  const browser = new KeyBrowser(session, { sampleKeys: 0 });
  browser.show("keys", { by: "name", isDescending: false });
  await browser.search({});
  await browser.measureRows(2, 3);
  const lookups = () =>
    session.calls.filter((call) => call.startsWith("TYPE ")).length;
  assert.equal(lookups(), 3);
  session.keys.clear();
  await browser.search({});
  await browser.measureRows(0, 8);
  assert.equal(lookups(), 3);
  assert.equal(browser.table.count, 0);
});
