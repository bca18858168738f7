import assert from "node:assert/strict";
import {
  CHANGE_EVENT_CLASS,
  CHANGE_KEY,
  CHANGE_KEY_LENGTH,
  CHANGE_NAME_LENGTH,
  READER_EVENTS,
  READER_KEYS,
  READER_OBSERVERS,
} from "../../../src/core/mod.ts";
import { KeySpace } from "./_keyspace.ts";

/** A reader's records since the last call, as `db:key`, followed by an event's class and name. */
function notes(space: KeySpace, reader: number = READER_KEYS): string[] {
  const { call } = space;
  const found: string[] = [];
  const view = new DataView(space.memory.buffer);
  for (let at: number; (at = call.changeLogNext(reader) >>> 0) !== 0;) {
    const length = view.getUint32(at + CHANGE_KEY_LENGTH, true);
    const key = space.text(at + CHANGE_KEY, length);
    const name = space.text(
      at + CHANGE_KEY + length,
      view.getUint8(at + CHANGE_NAME_LENGTH),
    );
    const event = name && ` ${view.getUint8(at + CHANGE_EVENT_CLASS)} ${name}`;
    found.push(`${view.getUint32(at, true)}:${key}${event}`);
  }
  call.changeLogRelease(reader);
  return found;
}

/** A key space in which every key is of interest. */
function spaceOfInterest(): KeySpace {
  const space = new KeySpace();
  space.call.interestCountPrefix(0, 1);
  return space;
}

Deno.test("only keys and prefixes of interest are noted", () => {
  const space = new KeySpace();
  const { call } = space;
  call.changeLogListen(READER_KEYS, 1);
  const count = (kind: "Key" | "Prefix", name: string, sign: number) => {
    const bytes = new TextEncoder().encode(name);
    space.view(call.interestRoom(), bytes.length).set(bytes);
    call[`interestCount${kind}`](bytes.length, sign);
  };
  const noted = () => {
    for (const key of ["", "job", "jobs", "user:1"]) space.set(0, key, "v");
    return notes(space);
  };
  assert.deepEqual(noted(), []);
  count("Key", "job", 1);
  count("Key", "job", 1);
  count("Prefix", "user:", 1);
  assert.deepEqual(noted(), ["0:job", "0:user:1"]);
  count("Key", "job", -1);
  count("Prefix", "user:", -1);
  assert.deepEqual(noted(), ["0:job"]);
  count("Key", "job", -1);
  assert.deepEqual(noted(), []);
});

Deno.test("nothing is noted until somebody listens", () => {
  const space = spaceOfInterest();
  space.set(0, "k", "v");
  assert.deepEqual(notes(space), []);
  space.call.changeLogListen(READER_KEYS, 1);
  space.set(0, "k", "v");
  assert.deepEqual(notes(space), ["0:k"]);
  space.call.changeLogListen(READER_KEYS, 0);
  space.set(0, "k", "v");
  assert.deepEqual(notes(space), []);
});

Deno.test("every change names its key and database", () => {
  const space = spaceOfInterest();
  const { call } = space;
  call.changeLogListen(READER_KEYS, 1);
  const long = "long".repeat(100);
  for (const key of ["", "a", "ab", "abc", "abcd", "abcde", long]) {
    space.set(2, key, "1");
    assert.deepEqual(notes(space), [`2:${key}`]);
    space.set(2, key, "2");
    call.stringAdd(2, space.keyAt(key), key.length, space.entry(2, key), 1n);
    call.stringAppend(2, space.entry(2, key), space.valueAt("x"), 1);
    call.stringSetRange(2, space.entry(2, key), 9, space.valueAt("x"), 1);
    space.expireAt(2, key, 5_000_000);
    space.expireAt(2, key, 6_000_000);
    call.removeExpiry(2, space.entry(2, key));
    assert.deepEqual(notes(space), Array(7).fill(`2:${key}`));
    call.copyEntry(space.entry(2, key), 3, space.keyAt("copy"), 4);
    assert.deepEqual(notes(space), ["3:copy"]);
    call.moveEntry(3, space.entry(3, "copy"), 1, space.keyAt("moved"), 5);
    assert.deepEqual(notes(space), ["3:copy", "1:moved"]);
    space.delete(1, "moved");
    space.delete(2, key);
    assert.deepEqual(notes(space), ["1:moved", `2:${key}`]);
  }
});

Deno.test("reading and missing note nothing", () => {
  const space = spaceOfInterest();
  space.set(0, "k", "text");
  space.call.changeLogListen(READER_KEYS, 1);
  space.call.lookup(0, space.keyAt("k"), 1, 3);
  space.delete(0, "absent");
  const entry = space.entry(0, "k");
  space.call.stringAdd(0, space.keyAt("k"), 1, entry, 1n);
  space.call.removeExpiry(0, entry);
  assert.deepEqual(notes(space), []);
});

Deno.test("changes are counted, expiry and eviction are none", () => {
  const space = spaceOfInterest();
  const { call } = space;
  const before = call.dirtyCount();
  space.set(0, "k", "v");
  space.set(0, "k", "w");
  space.delete(0, "k");
  assert.equal(call.dirtyCount() - before, 3);
  space.set(0, "k", "v");
  call.dropEntry(0, space.entry(0, "k"));
  assert.equal(call.dirtyCount() - before, 4);
  call.dirtyAdd(10);
  assert.equal(call.dirtyCount() - before, 14);
});

Deno.test("a note lost for lack of memory is told, and the change is made", () => {
  const space = spaceOfInterest();
  const { call } = space;
  space.set(0, "k", "v");
  call.changeLogListen(READER_KEYS, 1);
  call.memoryLimitPages(0);
  while (call.changeLogHasLostKeys() === 0) {
    assert.notEqual(space.set(0, "k", "w"), 0);
  }
  assert.equal(space.getText(0, "k"), "w");
  call.changeLogRelease(READER_KEYS);
  assert.equal(call.changeLogHasLostKeys(), 0);
});

/** A key space with all readers, whose observers have subscription 7 to strings. */
function withAllReaders(): KeySpace {
  const space = spaceOfInterest();
  const { call } = space;
  const subscription = call.subscriptionNew(7, 0);
  call.subscriptionAddType(
    subscription,
    call.entryType(space.set(0, "k", "v")),
  );
  call.subscriptionAddPrefix(subscription, 0, 0);
  call.subscriptionsLink();
  call.subscriptionTakeReset(subscription);
  call.changeLogRelease(READER_OBSERVERS);
  for (const reader of [READER_KEYS, READER_OBSERVERS, READER_EVENTS]) {
    call.changeLogListen(reader, 1);
  }
  return space;
}

/** Sets a key and records its event with one call, as a kernel does. */
function setWithEvent(space: KeySpace, key: string): void {
  space.set(0, key, "v");
  const name = space.valueAt("set");
  space.call.changeLogEvent(0, space.keyAt(key), key.length, 2, name, 3, 0);
}

Deno.test("each reader gets its own records, whenever the others read theirs", () => {
  const space = withAllReaders();
  setWithEvent(space, "a");
  assert.deepEqual(notes(space, READER_OBSERVERS), ["7:a"]);
  setWithEvent(space, "bb");
  assert.deepEqual(notes(space, READER_EVENTS), ["0:a 2 set", "0:bb 2 set"]);
  setWithEvent(space, "c");
  assert.deepEqual(notes(space), ["0:a", "0:bb", "0:c"]);
  assert.deepEqual(notes(space, READER_OBSERVERS), ["7:bb", "7:c"]);
  assert.deepEqual(notes(space, READER_EVENTS), ["0:c 2 set"]);
});

Deno.test("a rollback repeats what the observers have read, and nothing else", () => {
  const space = withAllReaders();
  space.call.undoBegin();
  setWithEvent(space, "a");
  for (const reader of [READER_EVENTS, READER_OBSERVERS, READER_KEYS]) {
    assert.equal(notes(space, reader).length, 1);
  }
  space.call.undoRollback(0);
  assert.deepEqual(notes(space, READER_OBSERVERS), ["7:a"]);
  assert.deepEqual([...notes(space), ...notes(space, READER_EVENTS)], []);
});
