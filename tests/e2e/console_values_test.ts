/** What the console's screen of keys reads and changes, with a real server. */

import { strict as assert } from "node:assert";
import { TcpSession } from "../_support/console_session.ts";
import { startServer } from "../_support/mod.ts";
import { showBytes, toText } from "../../console/keys/bytes.ts";
import {
  type CollectionType,
  type Entry,
  openCollection,
  setFieldExpiry,
} from "../../console/keys/collections.ts";
import {
  formatDocument,
  parseDocument,
  pathOf,
} from "../../console/keys/json.ts";
import {
  addKey,
  readKey,
  renameKey,
  setExpiry,
} from "../../console/keys/key.ts";
import { readString, writeString } from "../../console/keys/string.ts";
import { KEY_TYPES } from "../../console/types/registry.tsx";
import {
  createGroup,
  readConsumers,
  readEntries,
  readGroups,
  readPending,
} from "../../console/keys/stream.ts";
import { shared } from "../_support/shared.ts";

const bytes = (text: string) => new TextEncoder().encode(text);
const KEY = bytes("key");
const texts = ({ cells }: Entry) => cells.map(toText).join("=");

const sharedServer = shared(startServer);

async function withSession(
  run: (session: TcpSession) => Promise<void>,
): Promise<void> {
  const server = await sharedServer();
  await using session = await TcpSession.open(server.port);
  await session.call("FLUSHALL");
  await run(session);
}

Deno.test("a key of every type can be made, once", () =>
  withSession(async (session) => {
    for (const type of KEY_TYPES) {
      const key = bytes(type.name);
      await addKey(session, key, type, [bytes("1"), bytes("2")]);
      const facts = await readKey(session, key);
      assert.equal(facts?.type, type.name);
      assert(facts.size! > 0);
      await assert.rejects(
        addKey(session, key, KEY_TYPES[0], [bytes("other")]),
        /already exists/,
      );
    }
    assert.equal(await readKey(session, KEY), undefined);
  }));

Deno.test("expiry and name are changed, a taken name is refused", () =>
  withSession(async (session) => {
    await session.call("MSET", "key", "a", "taken", "b");
    await setExpiry(session, KEY, 90);
    assert(Math.abs((await readKey(session, KEY))!.expiresIn! - 90) < 30);
    await writeString(session, KEY, new Uint8Array([0, 255]), bytes("a"));
    assert.notEqual((await readKey(session, KEY))!.expiresIn, undefined);
    assert.deepEqual(await readString(session, KEY, 1), {
      bytes: new Uint8Array([0]),
      length: 2,
    });
    await setExpiry(session, KEY, undefined);
    assert.equal((await readKey(session, KEY))!.expiresIn, undefined);
    await assert.rejects(
      renameKey(session, KEY, bytes("taken")),
      /already exists/,
    );
    await renameKey(session, KEY, bytes("free"));
    assert.equal(await readKey(session, KEY), undefined);
  }));

Deno.test("the beginning of a long text ends with a whole character", () =>
  withSession(async (session) => {
    await session.call("SET", "key", "Grüße\r\n".repeat(9));
    const shown = async (bytesMax: number) =>
      showBytes((await readString(session, KEY, bytesMax)).bytes).text;
    assert.equal(await shown(3), "Gr");
    assert.equal(await shown(8), "Grüße");
    assert.equal(await shown(9), "Grüße\n");
    const whole = await readString(session, KEY);
    assert.equal(whole.bytes.length, whole.length);
  }));

Deno.test("a value that somebody else has changed is not written over", () =>
  withSession(async (session) => {
    await session.call("SET", "key", "theirs");
    await assert.rejects(
      writeString(session, KEY, bytes("mine"), bytes("before")),
      /Another client has changed/,
    );
    assert.equal(await session.call("GET", "key"), "theirs");
    await session.call("HSET", "hash", "field", "before");
    const hash = openCollection(session, bytes("hash"), "hash");
    const [entry] = (await hash.load(undefined)).entries;
    await session.call("HSET", "hash", "field", "theirs");
    await assert.rejects(
      hash.change(entry, bytes("mine")),
      /Another client has changed/,
    );
    assert.equal(await session.call("HGET", "hash", "field"), "theirs");
  }));

Deno.test("collections are read in pages, each element once", () =>
  withSession(async (session) => {
    const adders: Record<CollectionType, (i: number) => string[]> = {
      hash: (i) => ["HSET", "hash", `f${i}`, "v"],
      list: (i) => ["RPUSH", "list", `f${i}`],
      set: (i) => ["SADD", "set", `f${i}`],
      zset: (i) => ["ZADD", "zset", String(i), `f${i}`],
      array: (i) => ["ARSET", "array", String(3 * i), "v"],
      vectorset: (i) => ["VADD", "vectorset", "VALUES", "1", "1", `f${i}`],
    };
    for (const type of Object.keys(adders) as CollectionType[]) {
      for (let i = 0; i < 1000; i++) await session.call(...adders[type](i));
      const collection = openCollection(session, bytes(type), type);
      assert.equal(await collection.count(), 1000);
      const seen = new Set<string>();
      let cursor: string | undefined;
      do {
        const page = await collection.load(cursor);
        for (const { cells } of page.entries) seen.add(toText(cells[0]));
        cursor = page.next;
      } while (cursor !== undefined);
      assert.equal(seen.size, 1000, type);
      if (!collection.canSearch) continue;
      const { entries } = await collection.load(undefined, bytes("f99?"));
      assert.equal(entries.length, 10, `${type} by pattern`);
    }
  }));

Deno.test("elements are added, changed and removed", () =>
  withSession(async (session) => {
    const edited: Record<
      Exclude<CollectionType, "array" | "vectorset">,
      string[]
    > = {
      hash: ["a=1", "b=9"],
      list: ["b", "9"],
      set: ["a", "b"],
      zset: ["b=9", "a=1"],
    };
    for (const type of Object.keys(edited) as (keyof typeof edited)[]) {
      const collection = openCollection(session, bytes(type), type);
      const load = async () => (await collection.load(undefined)).entries;
      for (const [name, value] of ["a1", "b2", "c3"]) {
        await collection.add([bytes(name), bytes(value)]);
      }
      const find = async (name: string) =>
        (await load()).find(({ cells }) => toText(cells[0]) === name)!;
      if (collection.editable !== undefined) {
        await collection.change(
          await find(type === "list" ? "c" : "b"),
          bytes("9"),
        );
      }
      await collection.remove(await find(type === "list" ? "a" : "c"));
      const found = (await load()).map(texts);
      assert.deepEqual(type === "set" ? found.toSorted() : found, edited[type]);
    }
  }));

Deno.test("values of an array are added, changed and removed by their index", () =>
  withSession(async (session) => {
    const array = openCollection(session, KEY, "array");
    const last = "18446744073709551614";
    for (const [index, value] of [["5", "a"], [last, "b"], ["0", "c"]]) {
      await array.add([bytes(index), bytes(value)]);
    }
    const { entries, next } = await array.load(undefined);
    assert.deepEqual(entries.map(texts), ["0=c", "5=a", `${last}=b`]);
    assert.equal(next, undefined);
    await array.change(entries[2], bytes("x"));
    await array.remove(entries[0]);
    await assert.rejects(
      array.change(entries[2], bytes("y")),
      /Another client has changed/,
    );
    const left = (await array.load(undefined)).entries;
    assert.deepEqual(left.map(texts), ["5=a", `${last}=x`]);
  }));

Deno.test("elements of vector sets are added as the others are kept", () =>
  withSession(async (session) => {
    const reduced = ["REDUCE", "2", "VALUES", "3", "1", "2", "3", "a"];
    await session.call("VADD", "key", ...reduced, "NOQUANT", "M", "8");
    const set = openCollection(session, KEY, "vectorset");
    const cells = ["b", "[3, 2, 1]", "{}"].map(bytes);
    await set.add(cells);
    await assert.rejects(set.add(cells), /already/);
    const { entries, next } = await set.load(undefined);
    assert.deepEqual(entries.map(({ cells }) => toText(cells[2])), ["", "{}"]);
    assert.match(toText(entries[0].cells[1]), /^3\.4641\d* 1\.1547\d*$/);
    assert.equal(next, undefined);
    await set.change(entries[0], bytes("[]"));
    await assert.rejects(
      set.change(entries[0], bytes("{}")),
      /Another client has changed/,
    );
    assert.equal(await session.call("VGETATTR", "key", "a"), "[]");
    await set.remove(entries[1]);
    assert.equal(await set.count(), 1);
  }));

Deno.test("a changed field keeps its expiry", () =>
  withSession(async (session) => {
    const hash = openCollection(session, KEY, "hash");
    await hash.add([bytes("a"), bytes("1")]);
    await setFieldExpiry(session, KEY, bytes("a"), 100);
    const [entry] = (await hash.load(undefined)).entries;
    await hash.change(entry, bytes("2"));
    const [changed] = (await hash.load(undefined)).entries;
    assert.equal(texts(changed), "a=2");
    assert(changed.expiresIn! > 50);
    await setFieldExpiry(session, KEY, bytes("a"), undefined);
    const [kept] = (await hash.load(undefined)).entries;
    assert.equal(kept.expiresIn, undefined);
  }));

Deno.test("an element of a list that has moved meanwhile is not touched", () =>
  withSession(async (session) => {
    const list = openCollection(session, KEY, "list");
    await session.call("RPUSH", KEY, "a", "b");
    const [first] = (await list.load(undefined)).entries;
    await session.call("LPUSH", KEY, "new");
    await assert.rejects(list.remove(first), /changed the key/);
    await assert.rejects(list.change(first, bytes("x")), /changed the key/);
    assert.deepEqual(await session.call("LRANGE", KEY, 0, -1), [
      "new",
      "a",
      "b",
    ]);
  }));

Deno.test("a stream tells its entries, groups and what is pending", () =>
  withSession(async (session) => {
    for (let i = 1; i <= 150; i++) {
      await session.call("XADD", KEY, `${i}-0`, "n", i);
    }
    const { entries, next } = await readEntries(session, KEY);
    assert.equal(entries[0].id, "150-0");
    const second = await readEntries(session, KEY, next);
    assert.equal(second.entries.length, 50);
    assert.equal(second.next, undefined);
    await session.call("XGROUP", "CREATE", KEY, "workers", "0");
    await session.call(
      ...["XREADGROUP", "GROUP", "workers", "ann", "COUNT", "2"],
      ...["STREAMS", "key", ">"],
    );
    const [group] = await readGroups(session, KEY);
    assert.deepEqual(group, {
      name: bytes("workers"),
      consumers: 1,
      pending: 2,
      lag: 148,
      lastId: "2-0",
    });
    const pending = await readPending(session, KEY, group.name);
    assert.deepEqual(
      pending.map(({ id, consumer }) => `${id} ${toText(consumer)}`),
      ["1-0 ann", "2-0 ann"],
    );
  }));

Deno.test("a group is made for new entries or for all, and tells its consumers", () =>
  withSession(async (session) => {
    await session.call("XADD", KEY, "1-0", "n", 1);
    await createGroup(session, KEY, bytes("later"), false);
    await createGroup(session, KEY, bytes("whole"), true);
    const groups = await readGroups(session, KEY);
    assert.deepEqual(groups.map(({ lag }) => lag), [0, 1]);
    await session.call(
      ...["XREADGROUP", "GROUP", "whole", "ann", "STREAMS", "key", ">"],
    );
    const [ann, ...others] = await readConsumers(session, KEY, bytes("whole"));
    assert.equal(toText(ann.name), "ann");
    assert.equal(ann.pending, 1);
    assert(ann.idleSeconds < 30);
    assert.deepEqual(others, []);
    await assert.rejects(
      createGroup(session, KEY, bytes("later"), true),
      /BUSYGROUP/,
    );
  }));

Deno.test("documents keep all digits, and paths lead to one value", () =>
  withSession(async (session) => {
    const text = '{"big":12345678901234567890,"a\\"]b":[1.50,{"x":null}]}';
    await session.call("JSON.SET", KEY, "$", text);
    const document = parseDocument(toText(await session.call("JSON.GET", KEY)));
    assert.match(formatDocument(document), /"big": 12345678901234567890,/);
    const path = pathOf(['a"]b', 1, "x"]);
    await session.call("JSON.SET", KEY, path, "7");
    assert.equal(await session.call("JSON.GET", KEY, path), "[7]");
  }));
