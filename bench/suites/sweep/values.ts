/** For each data type, a value of a given size and the typical operations on it. */

import { Buffer } from "node:buffer";
import { type Command, textOf, wordsOf } from "../../load/resp.ts";
import { noise } from "../../load/template.ts";
import { documentOf, JAVASCRIPT, PYTHON, type Writer } from "./documents.ts";

/** Stands for a key of the same length. No text of a value contains it. */
export const KEY = "<~key~>";

/** The longest element that a listpack holds by default. */
const ELEMENT_BYTES = 64;
/** The elements that one command adds. */
const BATCH_ELEMENTS = 1000;
const SAMPLE_BYTES = 16;
const FIRST_SAMPLE_MS = 1.7e12;
const DIMENSIONS = 768;
/** A graph of these settings is quick to build. */
const SPARSE_GRAPH = ["NOQUANT", "M", 4, "EF", 8];
/** A new filter or sketch gets an item for so many bytes, which reaches most of its pages. */
const BYTES_PER_ITEM = 2000;
const DIGEST_BYTES_PER_COMPRESSION = 96;
const DIGEST_COMPRESSION_MAX = 100_000;

/** An operation in RESP. `n` differs each time, and selects the element. */
export type Operation = (n: number) => string;

/** A value, and operations that leave it about as large. */
export interface Value {
  /** The size of its contents, which may differ from the size that was asked for. */
  readonly bytes: number;
  /** The commands that create it, in RESP. */
  readonly write: string;
  readonly edit: Operation;
  /** Further operations by their names, in the order of their measurement. */
  readonly others: Readonly<Record<string, Operation>>;
}

type Words = readonly (string | number)[];

/** Spreads consecutive numbers evenly over those below `count`. */
function scattered(n: number, count: number): number {
  return Math.floor(n * 0.6180339887498949 % 1 * count);
}

let letters: string | undefined;

/** The `n`th text of a length. */
function text(n: number, bytes: number): string {
  letters ??= Buffer.from(noise()).toString("latin1");
  const start = scattered(n, letters.length - bytes);
  return letters.slice(start, start + bytes);
}

/** The `n`th element, which is unique and about half compressible. */
function element(n: number): string {
  return `${text(n, ELEMENT_BYTES / 2)}:${n}`.padEnd(ELEMENT_BYTES, "v");
}

/** The commands that add `count` elements in batches. `start` gets the first one's number. */
function batches(
  count: number,
  start: (first: number) => Words,
  elementOf: (n: number) => Words,
  batchElements: number = BATCH_ELEMENTS,
): string {
  const commands: string[] = [];
  for (let first = 0; first < count; first += batchElements) {
    const words = [...start(first)];
    const end = Math.min(count, first + batchElements);
    for (let n = first; n < end; n++) words.push(...elementOf(n));
    commands.push(textOf(words));
  }
  return commands.join("");
}

/** A value of elements. Its operations get the number of one of them, and `n`. */
function collection(
  describe: (count: number) => {
    readonly write: string;
    readonly edit: (at: number, n: number) => Command[];
    readonly read: (at: number) => Command;
    readonly readAll?: Command;
    readonly append?: (n: number) => Command[];
  },
  elementBytes: number = ELEMENT_BYTES,
): (bytes: number) => Value {
  return (bytes) => {
    const count = Math.max(1, Math.round(bytes / elementBytes));
    const { write, edit, read, readAll, append } = describe(count);
    return {
      bytes: count * elementBytes,
      write,
      edit: (n) => textOf(...edit(scattered(n, count), n)),
      others: {
        "read": (n) => textOf(read(scattered(n, count))),
        ...readAll && { "whole read": () => textOf(readAll) },
        ...append && { "append": (n: number) => textOf(...append(n)) },
      },
    };
  };
}

function json(write: Writer): (bytes: number) => Value {
  return (bytes) => {
    const { text, records } = documentOf(bytes, write);
    const record = (n: number): string => `$.records[${scattered(n, records)}]`;
    return {
      bytes: text.length,
      write: textOf(["JSON.SET", KEY, "$", text]),
      edit: (n) => textOf(`JSON.NUMINCRBY ${KEY} ${record(n)}.n 1`),
      others: {
        "read": (n) => textOf(`JSON.GET ${KEY} ${record(n)}.score`),
        "whole read": () => textOf(`JSON.GET ${KEY}`),
        "append": (n) =>
          textOf(
            ["JSON.ARRAPPEND", KEY, "$.log", write({ n, score: 5.1e-5 })],
            `JSON.ARRPOP ${KEY} $.log`,
          ),
      },
    };
  };
}

/** A filter or a sketch, which has its size from the start. `ITEM` in a command stands for one. */
function sketch(
  create: (bytes: number) => string,
  commands: Readonly<Record<"addAll" | "add" | "read", string>>,
): (bytes: number) => Value {
  const [start, each] = commands.addAll.split(/ (?=ITEM\b)/);
  return (bytes) => {
    const items = Math.ceil(bytes / BYTES_PER_ITEM);
    // Operations use so few items that a filter does not grow.
    const withItem = (text: string, n: number): string =>
      text.replaceAll(/\bITEM\b/g, `item:${n % (bytes >> 1)}`);
    const operation = (text: string): Operation => (n) =>
      textOf(...withItem(text, n).split("; "));
    return {
      bytes,
      write: textOf(create(bytes)) +
        batches(items, () => wordsOf(start), (n) => wordsOf(withItem(each, n))),
      edit: operation(commands.add),
      others: { read: operation(commands.read) },
    };
  };
}

function digest(bytes: number): Value {
  const compression = Math.min(
    Math.ceil(bytes / DIGEST_BYTES_PER_COMPRESSION),
    DIGEST_COMPRESSION_MAX,
  );
  const sample = (n: number): Words => [scattered(n, 1e6)];
  return {
    bytes: compression * DIGEST_BYTES_PER_COMPRESSION,
    write: textOf(`TDIGEST.CREATE ${KEY} COMPRESSION ${compression}`) +
      batches(compression, () => ["TDIGEST.ADD", KEY], sample),
    edit: (n) => textOf(["TDIGEST.ADD", KEY, ...sample(n)]),
    others: { read: () => textOf(`TDIGEST.QUANTILE ${KEY} 0.99`) },
  };
}

function addVector(n: number): Words {
  const vector = new Float32Array(DIMENSIONS).map(() => Math.random() - 0.5);
  const bytes = Buffer.from(vector.buffer).toString("latin1");
  return ["VADD", KEY, "FP32", bytes, `e${n}`, ...SPARSE_GRAPH];
}

/** Makes a value of about so many bytes, by the name of its type. */
export const VALUES: Readonly<Record<string, (bytes: number) => Value>> = {
  "string": collection((count) => ({
    write: textOf([
      "SET",
      KEY,
      Array.from({ length: count }, (_, n) => element(n)).join(""),
    ]),
    edit: (at, n) => [["SETRANGE", KEY, at * ELEMENT_BYTES, element(n)]],
    read: (at) => ["GETRANGE", KEY, at * ELEMENT_BYTES, at * ELEMENT_BYTES + 9],
    readAll: ["GET", KEY],
    append: () => [["APPEND", KEY, "v"]],
  })),
  "hash": collection((count) => ({
    write: batches(count, () => ["HSET", KEY], (n) => [`f${n}`, element(n)]),
    edit: (at, n) => [["HSET", KEY, `f${at}`, element(n)]],
    read: (at) => ["HGET", KEY, `f${at}`],
    readAll: ["HGETALL", KEY],
    append: (n) => [["HSET", KEY, `g${n}`, element(n)], ["HDEL", KEY, `g${n}`]],
  })),
  "list": collection((count) => ({
    write: batches(count, () => ["RPUSH", KEY], (n) => [element(n)]),
    edit: (at, n) => [["LSET", KEY, at, element(n)]],
    read: (at) => ["LINDEX", KEY, at],
    readAll: ["LRANGE", KEY, 0, -1],
    append: (n) => [["RPUSH", KEY, element(n)], ["LPOP", KEY]],
  })),
  "set": collection((count) => ({
    write: batches(count, () => ["SADD", KEY], (n) => [element(n)]),
    edit: (_, n) => [["SADD", KEY, `m${n}`], ["SREM", KEY, `m${n}`]],
    read: (at) => ["SISMEMBER", KEY, element(at)],
    readAll: ["SMEMBERS", KEY],
  })),
  "zset": collection((count) => ({
    write: batches(
      count,
      () => ["ZADD", KEY],
      (n) => [scattered(n, 1e9), element(n)],
    ),
    edit: (at, n) => [["ZADD", KEY, scattered(n * 7, 1e9), element(at)]],
    read: (at) => ["ZRANK", KEY, element(at)],
    readAll: ["ZRANGE", KEY, 0, -1, "WITHSCORES"],
  })),
  "stream": collection((count) => ({
    write: batches(
      count,
      (n) => ["XADD", KEY, `${n + 1}-0`],
      (n) => ["f", element(n)],
      1,
    ),
    edit: (_, n) => [["XADD", KEY, "MAXLEN", count, "*", "f", element(n)]],
    read: (at) => ["XRANGE", KEY, at, "+", "COUNT", 1],
    readAll: ["XRANGE", KEY, "-", "+"],
  })),
  "array": collection((count) => ({
    write: batches(count, (n) => ["ARSET", KEY, n], (n) => [element(n)]),
    edit: (at, n) => [["ARSET", KEY, at, element(n)]],
    read: (at) => ["ARGET", KEY, at],
    readAll: ["ARGETRANGE", KEY, 0, count - 1],
  })),
  "json-javascript": json(JAVASCRIPT),
  "json-python": json(PYTHON),
  "time-series": collection((count) => {
    const timeOf = (n: number): number => FIRST_SAMPLE_MS + 1000 * n;
    const sample = (at: number, n = at): Words => [
      KEY,
      timeOf(at),
      scattered(n, 1e5) / 100,
    ];
    return {
      write: textOf(`TS.CREATE ${KEY} DUPLICATE_POLICY LAST`) +
        batches(count, () => ["TS.MADD"], sample),
      edit: (at, n) => [["TS.ADD", ...sample(at, n)]],
      read: (at) => ["TS.RANGE", KEY, timeOf(at), timeOf(at)],
      readAll: ["TS.RANGE", KEY, "-", "+"],
      append: (n) => [["TS.ADD", ...sample(count + n)]],
    };
  }, SAMPLE_BYTES),
  "vector-set": collection((count) => ({
    write: batches(count, addVector, () => [], 1),
    edit: (at) => [addVector(at)],
    read: (at) => ["VSIM", KEY, "ELE", `e${at}`, "COUNT", 4, "EF", 8],
  }), DIMENSIONS * Float32Array.BYTES_PER_ELEMENT),
  "bloom": sketch(
    (bytes) => `BF.RESERVE ${KEY} 0.01 ${Math.ceil(bytes / 1.38)}`,
    {
      addAll: `BF.MADD ${KEY} ITEM`,
      add: `BF.ADD ${KEY} ITEM`,
      read: `BF.EXISTS ${KEY} ITEM`,
    },
  ),
  "cuckoo": sketch((bytes) => `CF.RESERVE ${KEY} ${bytes}`, {
    addAll: `CF.INSERT ${KEY} ITEMS ITEM`,
    add: `CF.ADD ${KEY} ITEM; CF.DEL ${KEY} ITEM`,
    read: `CF.EXISTS ${KEY} ITEM`,
  }),
  "count-min": sketch(
    (bytes) => `CMS.INITBYDIM ${KEY} ${Math.ceil(bytes / 16)} 4`,
    {
      addAll: `CMS.INCRBY ${KEY} ITEM 1`,
      add: `CMS.INCRBY ${KEY} ITEM 1`,
      read: `CMS.QUERY ${KEY} ITEM`,
    },
  ),
  "top-k": sketch(
    (bytes) => `TOPK.RESERVE ${KEY} 10 ${Math.ceil(bytes / 32)} 4 0.9`,
    {
      addAll: `TOPK.ADD ${KEY} ITEM`,
      add: `TOPK.ADD ${KEY} ITEM`,
      read: `TOPK.COUNT ${KEY} ITEM`,
    },
  ),
  "t-digest": digest,
};
