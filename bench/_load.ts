/**
 * A load of prepared commands: the requests of `redis-benchmark`'s tests, made
 * before the clock runs, over connections that each send a pipeline, wait for
 * its replies and send the next. It costs less a request than `redis-benchmark`,
 * which at deep pipelines is often slower than the servers it measures.
 */

import { ReplyCounter } from "./_reply_counter.ts";

const KEY_SPACE = 100_000;
const KEY_DIGITS = 12;
/** Pipelines prepared for each connection; it sends them in turn. */
const PIPELINES_PREPARED = 32;
const READ_BUFFER_BYTES = 64 * 1024;
/** Stand for a random number, and for a value, as in `redis-benchmark`. */
const RANDOM = "__rand_int__";
const DATA = "__data__";
const VALUE_BYTES = 3;

const MSET = ["MSET"].concat(
  Array.from({ length: 10 }, () => [`key:${RANDOM}`, DATA]).flat(),
);

/** The commands of the tests as `redis-benchmark -r` sends them. */
const COMMANDS: Readonly<Record<string, readonly string[]>> = {
  ping_inline: [],
  ping_mbulk: ["PING"],
  set: ["SET", `key:${RANDOM}`, DATA],
  get: ["GET", `key:${RANDOM}`],
  incr: ["INCR", `counter:${RANDOM}`],
  lpush: ["LPUSH", "mylist", DATA],
  rpush: ["RPUSH", "mylist", DATA],
  lpop: ["LPOP", "mylist"],
  rpop: ["RPOP", "mylist"],
  sadd: ["SADD", "myset", `element:${RANDOM}`],
  hset: ["HSET", "myhash", `element:${RANDOM}`, DATA],
  spop: ["SPOP", "myset"],
  zadd: ["ZADD", "myzset", RANDOM, `element:${RANDOM}`],
  zpopmin: ["ZPOPMIN", "myzset"],
  lrange_100: ["LRANGE", "mylist", "0", "99"],
  lrange_300: ["LRANGE", "mylist", "0", "299"],
  lrange_500: ["LRANGE", "mylist", "0", "499"],
  lrange_600: ["LRANGE", "mylist", "0", "599"],
  mset: MSET,
  xadd: ["XADD", "mystream", "*", "myfield", DATA],
};

/** Names of the tests, as `redis-benchmark -t` has them, and `xadd`. */
export const TESTS = Object.keys(COMMANDS);

function randomDigits(): string {
  const number = Math.floor(Math.random() * KEY_SPACE);
  return String(number).padStart(KEY_DIGITS, "0");
}

/** A command of a test, with random keys, as RESP. */
export function commandText(
  test: string,
  valueBytes = VALUE_BYTES,
  command = COMMANDS[test],
): string {
  if (test === "ping_inline") return "PING\r\n";
  const words = command.map((word) =>
    word === DATA ? "x".repeat(valueBytes) : word.replace(RANDOM, randomDigits)
  );
  return `*${words.length}\r\n` +
    words.map((word) => `$${word.length}\r\n${word}\r\n`).join("");
}

/** What a load is made of. */
export interface LoadShape {
  readonly test: string;
  readonly pipeline: number;
  readonly clients: number;
  readonly valueBytes?: number;
  /** Sent instead of the test's own command. */
  readonly words?: readonly string[];
  /** Makes each command, as RESP, instead of both. */
  readonly make?: (index: number) => string;
  /** Sent behind each pipeline, and not counted: `WAIT 1 0`, for example. */
  readonly ending?: string;
}

/** One connection of a load. */
class Sender {
  readonly #conn: Deno.Conn;
  readonly #pipelines: readonly Uint8Array[];
  /** Replies to a pipeline. */
  readonly #replyCount: number;
  readonly #replies = new ReplyCounter();
  readonly #buffer = new Uint8Array(READ_BUFFER_BYTES);
  #next = 0;

  constructor(conn: Deno.Conn, shape: LoadShape) {
    const { test, pipeline, valueBytes, words, make, ending = "" } = shape;
    this.#conn = conn;
    this.#replyCount = pipeline + (ending === "" ? 0 : 1);
    this.#pipelines = Array.from(
      { length: PIPELINES_PREPARED },
      () =>
        new TextEncoder().encode(
          Array.from({ length: pipeline }, (_, index) =>
            make?.(index) ?? commandText(test, valueBytes, words))
            .join("") + ending,
        ),
    );
  }

  async run(turns: number): Promise<void> {
    for (let turn = 0; turn < turns; turn++) {
      const bytes = this.#pipelines[this.#next++ % PIPELINES_PREPARED];
      for (let sent = 0; sent < bytes.length;) {
        sent += await this.#conn.write(
          sent === 0 ? bytes : bytes.subarray(sent),
        );
      }
      for (let missing = this.#replyCount; missing > 0;) {
        const length = await this.#conn.read(this.#buffer);
        if (length === null) throw new Error("the server closed a connection");
        missing -= this.#replies.count(this.#buffer, length);
      }
    }
  }

  close(): void {
    this.#conn.close();
  }
}

/** See the top of the file. `using` closes the connections. */
export class Load {
  readonly #senders: readonly Sender[];
  readonly #pipeline: number;

  private constructor(senders: readonly Sender[], pipeline: number) {
    this.#senders = senders;
    this.#pipeline = pipeline;
  }

  /** Connects to a server on the loopback interface. */
  static async connect(port: number, shape: LoadShape): Promise<Load> {
    const senders: Sender[] = [];
    for (let client = 0; client < shape.clients; client++) {
      const conn = await Deno.connect({ hostname: "127.0.0.1", port });
      conn.setNoDelay(true);
      senders.push(new Sender(conn, shape));
    }
    return new Load(senders, shape.pipeline);
  }

  /** Every connection sends `turns` pipelines; resolves to the requests a second. */
  async run(turns: number): Promise<number> {
    const startMs = performance.now();
    await Promise.all(this.#senders.map((sender) => sender.run(turns)));
    const seconds = (performance.now() - startMs) / 1000;
    return this.#senders.length * turns * this.#pipeline / seconds;
  }

  [Symbol.dispose](): void {
    for (const sender of this.#senders) sender.close();
  }
}

const FILLED_ELEMENTS = 100_000;
const FILLING_PIPELINE = 100;

/** The test that puts in what this one takes out or reads, if it needs any. */
export function fillingOf(test: string): string | undefined {
  if (test === "get") return "set";
  if (test === "spop") return "sadd";
  if (test === "zpopmin") return "zadd";
  return test.startsWith("lrange") || test.endsWith("pop")
    ? "lpush"
    : undefined;
}

/** Puts in what a test takes out or reads. */
export async function fillFor(port: number, test: string): Promise<void> {
  const filling = fillingOf(test);
  if (filling === undefined) return;
  const shape = { test: filling, pipeline: FILLING_PIPELINE, clients: 1 };
  using load = await Load.connect(port, shape);
  await load.run(FILLED_ELEMENTS / FILLING_PIPELINE);
}
