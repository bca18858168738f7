/**
 * Hashes, lists, sets, sorted sets, arrays and vector sets as tables that are read a page
 * at a time, so that one view serves them all.
 */

import type { Argument, Reply, Session } from "../session.ts";
import { compareBytes, toBytes, toText } from "./bytes.ts";
import { CHANGED_MEANWHILE } from "./conflict.ts";

const PAGE_ENTRIES = 100;

/** An element as the cells of a row. */
export interface Entry {
  /** The place in a list; elsewhere of no meaning but to tell entries apart. */
  readonly id: string;
  readonly cells: readonly Uint8Array[];
  /** Seconds until a field of a hash expires. */
  readonly expiresIn?: number;
}

export interface Page {
  readonly entries: readonly Entry[];
  /** For the next page; undefined after the last. */
  readonly next: string | undefined;
}

export interface Collection {
  readonly columns: readonly string[];
  /** The cells that `add` takes, if they are not all columns. */
  readonly inputs?: readonly string[];
  /** The cell that can be changed in place: others are what the element is known by. */
  readonly editable: number | undefined;
  readonly hasExpiries: boolean;
  /** Whether a pattern can choose entries. */
  readonly canSearch: boolean;
  count(): Promise<number>;
  load(cursor: string | undefined, pattern?: Uint8Array): Promise<Page>;
  add(cells: readonly Uint8Array[]): Promise<void>;
  change(entry: Entry, value: Uint8Array): Promise<void>;
  remove(entry: Entry): Promise<void>;
}

export type CollectionType =
  | "hash"
  | "list"
  | "set"
  | "zset"
  | "array"
  | "vectorset";

export function openCollection(
  session: Session,
  key: Uint8Array,
  type: CollectionType,
): Collection {
  return COLLECTIONS[type](session, key);
}

const COLLECTIONS: Record<
  CollectionType,
  (session: Session, key: Uint8Array) => Collection
> = {
  hash: hashOf,
  list: listOf,
  set: setOf,
  zset: sortedSetOf,
  array: arrayOf,
  vectorset: vectorSetOf,
};

/** Numbers between spaces or commas as VADD takes them. */
export function vectorArguments(text: Uint8Array): string[] {
  const numbers = new TextDecoder().decode(text).match(/[^\s,[\]]+/g) ?? [];
  return ["VALUES", String(numbers.length), ...numbers];
}

/** A page of HSCAN, SSCAN or ZSCAN: a cursor and what it has found. */
async function scanPage(
  session: Session,
  command: string,
  key: Uint8Array,
  cursor: string | undefined,
  pattern: Uint8Array | undefined,
): Promise<{ found: Uint8Array[]; next: string | undefined }> {
  const match = pattern === undefined ? [] : ["MATCH", pattern];
  const found: Uint8Array[] = [];
  let next = cursor ?? "0";
  // With a pattern most slices are empty; a page is what there is something to see of.
  do {
    const reply = await session.call(
      command,
      key,
      next,
      ...match,
      "COUNT",
      pattern === undefined ? PAGE_ENTRIES : 10 * PAGE_ENTRIES,
    );
    const [after, items] = reply as [Reply, Reply[]];
    found.push(...items.map(toBytes));
    next = toText(after);
  } while (next !== "0" && found.length < PAGE_ENTRIES);
  return { found, next: next === "0" ? undefined : next };
}

function pairs(items: readonly Uint8Array[]): Uint8Array[][] {
  return Array.from(
    { length: items.length / 2 },
    (_, i) => [items[2 * i], items[2 * i + 1]],
  );
}

function hashOf(session: Session, key: Uint8Array): Collection {
  return {
    columns: ["Field", "Value"],
    editable: 1,
    hasExpiries: true,
    canSearch: true,
    count: async () => Number(await session.call("HLEN", key)),
    async load(cursor, pattern) {
      const { found, next } = await scanPage(
        session,
        "HSCAN",
        key,
        cursor,
        pattern,
      );
      const cells = pairs(found);
      const times = await fieldTimes(session, key, cells.map(([name]) => name));
      const entries = cells.map((each, i) => ({
        id: String(each[0]),
        cells: each,
        expiresIn: times[i] < 0 ? undefined : times[i] / 1000,
      }));
      return { entries, next };
    },
    async add([field, value]) {
      if (Number(await session.call("HSETNX", key, field, value)) === 0) {
        throw new Error("That field already exists.");
      }
    },
    async change({ cells: [field, known] }, value) {
      // HSET would forget when the field expires.
      const [time] = await fieldTimes(session, key, [field]);
      await inTransaction(session, key, async ({ call }) => {
        const found = await call("HGET", key, field);
        return found !== null && compareBytes(toBytes(found), known) === 0;
      }, [
        ["HSET", key, field, value],
        ...(time > 0 ? [["HPEXPIRE", key, time, "FIELDS", 1, field]] : []),
      ]);
    },
    async remove({ cells: [field] }) {
      await session.call("HDEL", key, field);
    },
  };
}

/** Milliseconds until fields expire, negative for those that do not. */
async function fieldTimes(
  session: Session,
  key: Uint8Array,
  fields: readonly Uint8Array[],
): Promise<readonly number[]> {
  if (fields.length === 0) return [];
  try {
    const times = await session.call(
      ...["HPTTL", key, "FIELDS", fields.length, ...fields] as Argument[],
    );
    return (times as Reply[]).map(Number);
  } catch {
    // A server before 7.4, or a user who may not ask.
    return fields.map(() => -1);
  }
}

/** Sets when a field expires; `undefined` for never. */
export async function setFieldExpiry(
  session: Session,
  key: Uint8Array,
  field: Uint8Array,
  seconds: number | undefined,
): Promise<void> {
  if (seconds === undefined) {
    await session.call("HPERSIST", key, "FIELDS", 1, field);
  } else {
    const time = Math.round(seconds * 1000);
    await session.call("HPEXPIRE", key, time, "FIELDS", 1, field);
  }
}

function listOf(session: Session, key: Uint8Array): Collection {
  /** The list may have moved since it was read: then it is not touched. */
  const edit = (entry: Entry, commands: readonly Argument[][]) =>
    inTransaction(
      session,
      key,
      async ({ call }) => {
        const found = await call("LINDEX", key, entry.id);
        return found !== null &&
          compareBytes(toBytes(found), entry.cells[0]) === 0;
      },
      commands,
    );
  return {
    columns: ["Element"],
    editable: 0,
    hasExpiries: false,
    canSearch: false,
    count: async () => Number(await session.call("LLEN", key)),
    async load(cursor) {
      const start = Number(cursor ?? 0);
      const end = start + PAGE_ENTRIES;
      const found = await session.call(
        "LRANGE",
        key,
        start,
        end - 1,
      ) as Reply[];
      return {
        entries: found.map((item, i) => ({
          id: String(start + i),
          cells: [toBytes(item)],
        })),
        next: found.length < PAGE_ENTRIES ? undefined : String(end),
      };
    },
    async add([element]) {
      await session.call("RPUSH", key, element);
    },
    change: (entry, value) => edit(entry, [["LSET", key, entry.id, value]]),
    remove(entry) {
      // Redis removes elements by value only, so the one gets a value of its own.
      const mark = `deleted:${crypto.randomUUID()}`;
      return edit(entry, [
        ["LSET", key, entry.id, mark],
        ["LREM", key, 1, mark],
      ]);
    },
  };
}

function setOf(session: Session, key: Uint8Array): Collection {
  return {
    columns: ["Member"],
    editable: undefined,
    hasExpiries: false,
    canSearch: true,
    count: async () => Number(await session.call("SCARD", key)),
    async load(cursor, pattern) {
      const { found, next } = await scanPage(
        session,
        "SSCAN",
        key,
        cursor,
        pattern,
      );
      const entries = found.map((member) => ({
        id: String(member),
        cells: [member],
      }));
      return { entries, next };
    },
    async add([member]) {
      await session.call("SADD", key, member);
    },
    change: () => Promise.reject(new Error("A set member cannot be edited.")),
    async remove({ cells: [member] }) {
      await session.call("SREM", key, member);
    },
  };
}

function sortedSetOf(session: Session, key: Uint8Array): Collection {
  const entryOf = ([member, score]: readonly Uint8Array[]) => ({
    id: String(member),
    cells: [member, score],
  });
  return {
    columns: ["Member", "Score"],
    editable: 1,
    hasExpiries: false,
    canSearch: true,
    count: async () => Number(await session.call("ZCARD", key)),
    async load(cursor, pattern) {
      if (pattern !== undefined) {
        const page = await scanPage(session, "ZSCAN", key, cursor, pattern);
        return { entries: pairs(page.found).map(entryOf), next: page.next };
      }
      const start = Number(cursor ?? 0);
      const end = start + PAGE_ENTRIES;
      const reply = await session.call(
        ...["ZRANGE", key, start, end - 1, "REV", "WITHSCORES"] as Argument[],
      );
      // RESP3 has an array for each member with its score.
      const found = (reply as Reply[]).flat().map(toBytes);
      return {
        entries: pairs(found).map(entryOf),
        next: found.length < 2 * PAGE_ENTRIES ? undefined : String(end),
      };
    },
    async add([member, score]) {
      await session.call("ZADD", key, score, member);
    },
    async change({ cells: [member] }, score) {
      await session.call("ZADD", key, "XX", score, member);
    },
    async remove({ cells: [member] }) {
      await session.call("ZREM", key, member);
    },
  };
}

/** The greatest index there is. */
const INDEX_MAX = 2n ** 64n - 2n;

function arrayOf(session: Session, key: Uint8Array): Collection {
  return {
    columns: ["Index", "Value"],
    editable: 1,
    hasExpiries: false,
    canSearch: false,
    count: async () => Number(await session.call("ARCOUNT", key)),
    async load(cursor) {
      const range = [cursor ?? "0", String(INDEX_MAX)];
      const limit = ["LIMIT", PAGE_ENTRIES] as const;
      const found = await session.call("ARSCAN", key, ...range, ...limit);
      const entries = (found as Reply[][]).map(([index, value]) => ({
        id: toText(index),
        cells: [toBytes(index), toBytes(value)],
      }));
      const last = BigInt(entries.at(-1)?.id ?? INDEX_MAX);
      const isOver = entries.length < PAGE_ENTRIES || last === INDEX_MAX;
      return { entries, next: isOver ? undefined : String(last + 1n) };
    },
    async add([index, value]) {
      await session.call("ARSET", key, index, value);
    },
    change: ({ id, cells: [, known] }, value) =>
      inTransaction(session, key, async ({ call }) => {
        const found = await call("ARGET", key, id);
        return found !== null && compareBytes(toBytes(found), known) === 0;
      }, [["ARSET", key, id, value]]),
    async remove({ id }) {
      await session.call("ARDEL", key, id);
    },
  };
}

/** Vectors are long. */
const PAGE_VECTORS = 25;
/** Digits that 32 bits have. */
const VECTOR_DIGITS = 7;

function vectorSetOf(session: Session, key: Uint8Array): Collection {
  return {
    columns: ["Element", "Vector", "Attributes"],
    editable: 2,
    hasExpiries: false,
    canSearch: false,
    count: async () => Number(await session.call("VCARD", key)),
    async load(cursor) {
      const start = cursor === undefined
        ? "-"
        : Uint8Array.from(cursor.split(","), Number);
      const range = ["VRANGE", key, start, "+", PAGE_VECTORS] as const;
      const names = (await session.call(...range) as Reply[]).map(toBytes);
      const entries = await Promise.all(names.map(async (name) => {
        const [vector, attributes] = await Promise.all([
          session.call("VEMB", key, name),
          session.call("VGETATTR", key, name),
        ]);
        return {
          id: String(name),
          cells: [name, vectorText(vector), toBytes(attributes ?? "")],
        };
      }));
      const last = entries.at(-1);
      const isOver = last === undefined || entries.length < PAGE_VECTORS;
      return { entries, next: isOver ? undefined : `${BRACKET},${last.id}` };
    },
    async add([name, vector, attributes]) {
      if (Number(await session.call("VISMEMBER", key, name)) > 0) {
        throw new Error("That element already exists.");
      }
      const facts = await session.call("VINFO", key) as Map<string, Reply>;
      await session.call(
        "VADD",
        key,
        ...(facts.get("projection-input-dim") === 0
          ? []
          : ["REDUCE", Number(facts.get("vector-dim"))]),
        ...vectorArguments(vector),
        name,
        QUANTISATIONS[String(facts.get("quant-type"))],
        ...["M", Number(facts.get("hnsw-m")), "SETATTR", attributes],
      );
    },
    change: ({ cells: [name, , known] }, value) =>
      inTransaction(session, key, async ({ call }) => {
        const found = await call("VGETATTR", key, name);
        return compareBytes(toBytes(found ?? ""), known) === 0;
      }, [["VSETATTR", key, name, value]]),
    async remove({ cells: [name] }) {
      await session.call("VREM", key, name);
    },
  };
}

/** `(`, behind which VRANGE goes on. */
const BRACKET = 0x28;

/** Options of VADD by what VINFO says. */
const QUANTISATIONS: Readonly<Record<string, string>> = {
  f32: "NOQUANT",
  int8: "Q8",
  bin: "BIN",
};

function vectorText(vector: Reply): Uint8Array {
  const numbers = (vector as Reply[] | null) ?? [];
  const texts = numbers.map((number) =>
    String(Number(Number(number).toPrecision(VECTOR_DIGITS)))
  );
  return new TextEncoder().encode(texts.join(" "));
}

/** Runs commands together if a check holds and nobody changes the key meanwhile. */
async function inTransaction(
  session: Session,
  key: Uint8Array,
  check: (own: Pick<Session, "call">) => boolean | Promise<boolean>,
  commands: readonly Argument[][],
): Promise<void> {
  const own = await session.connect();
  try {
    await own.call("WATCH", key);
    if (await check(own)) {
      const sent = [["MULTI"], ...commands, ["EXEC"]]
        .map((command) => own.call(...command));
      const replies = (await Promise.all(sent)).at(-1);
      if (Array.isArray(replies)) {
        const problem = replies.find((reply) => reply instanceof Error);
        if (problem !== undefined) throw problem;
        return;
      }
    }
    throw new Error(CHANGED_MEANWHILE);
  } finally {
    own.close();
  }
}
