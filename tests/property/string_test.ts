/** Conditional changes of strings beside a map, through random commands. */
import assert from "node:assert/strict";
import { SeededRandom } from "../_support/mod.ts";
import { NOW_MS, type TypeServer } from "../unit/types/_type_server.ts";
import { snapshot, startStrings } from "../unit/types/string/_strings.ts";
import { operations, withSeed } from "./_operations.ts";

const KEYS = ["a", "b", "c"];
/** Few, so that comparisons often hold; one of each encoding. */
const VALUES = ["", "7", "-12", "x", "y".repeat(60), "z".repeat(3000)];
const NULL = "$-1\r\n";

interface Held {
  readonly value: string;
  /** Milliseconds after the server's start; undefined: for ever. */
  readonly expiryMs: number | undefined;
}

/** The strings, and what they are to be. */
class Both {
  readonly server: TypeServer;
  readonly #held = new Map<string, Held>();
  readonly #random: SeededRandom;
  #nowMs = 0;

  constructor(server: TypeServer, random: SeededRandom) {
    this.server = server;
    this.#random = random;
  }

  change(): void {
    this.#random.pickWeighted<() => void>([
      [6, () => this.#set()],
      [2, () => this.#setMany()],
      [3, () => this.#count()],
      [2, () => this.#delete()],
      [1, () => this.#pass()],
    ])();
    this.#check();
  }

  #run(args: string[], reply: string): void {
    assert.equal(this.server.run(...args).reply, reply, args.join(" "));
  }

  /** A comparison as it is written, and whether it holds. */
  #comparison(held: Held | undefined): [words: string[], isMet: boolean] {
    const random = this.#random;
    const other = random.pick(VALUES);
    const isEqual = held !== undefined && held.value === other;
    const isDigest = random.chance(0.4);
    const wantsEqual = random.chance(0.5);
    const word = `IF${isDigest ? "D" : ""}${wantsEqual ? "EQ" : "NE"}`;
    const argument = isDigest ? this.#digest(other) : other;
    return [[word, argument], isEqual === wantsEqual];
  }

  #digest(value: string): string {
    this.server.run("SET", "other", value);
    return this.server.run("DIGEST", "other").reply.split("\r\n")[1];
  }

  /** A time or KEEPTTL as it is written, and the expiry that the key has then. */
  #expiry(held: Held | undefined): [words: string[], expiryMs?: number] {
    const random = this.#random;
    const ms = random.integer(1, 50) * 1000;
    const at = this.#nowMs + ms;
    return random.pick<[string[], number?]>([
      [[]],
      [["KEEPTTL"], held?.expiryMs],
      [["EX", String(ms / 1000)], at],
      [["PX", String(ms)], at],
      [["PXAT", String(NOW_MS + at)], at],
    ]);
  }

  #set(): void {
    const random = this.#random;
    const key = random.pick(KEYS);
    const value = random.pick(VALUES);
    const held = this.#held.get(key);
    const [condition, isMet] = random.pick<() => [string[], boolean]>([
      () => [[], true],
      () => [["NX"], held === undefined],
      () => [["XX"], held !== undefined],
      () => this.#comparison(held),
      () => this.#comparison(held),
      () => this.#comparison(held),
    ])();
    const [time, expiryMs] = this.#expiry(held);
    const isRead = random.chance(0.3);
    const options = random.chance(0.5)
      ? [...condition, ...time]
      : [...time, ...condition];
    this.#run(
      ["SET", key, value, ...options, ...isRead ? ["GET"] : []],
      isRead ? bulk(held?.value) : isMet ? "+OK\r\n" : NULL,
    );
    if (isMet) this.#held.set(key, { value, expiryMs });
  }

  #setMany(): void {
    const random = this.#random;
    const keys = [random.pick(KEYS), random.pick(KEYS), random.pick(KEYS)]
      .slice(random.integer(0, 2));
    const pairs = keys.map((key) => [key, random.pick(VALUES)]);
    const [time, expiryMs] = this.#expiry(undefined);
    const condition = random.pick([[], ["NX"], ["XX"]]);
    const isMet = condition.length === 0 ||
      keys.every((key) => this.#held.has(key) === (condition[0] === "XX"));
    this.#run(
      ["MSETEX", `${keys.length}`, ...pairs.flat(), ...condition, ...time],
      isMet ? ":1\r\n" : ":0\r\n",
    );
    for (const [key, value] of isMet ? pairs : []) {
      const kept = time[0] === "KEEPTTL"
        ? this.#held.get(key)?.expiryMs
        : expiryMs;
      this.#held.set(key, { value, expiryMs: kept });
    }
  }

  #count(): void {
    const random = this.#random;
    const key = random.pick(KEYS);
    const held = this.#held.get(key);
    const increment = random.integer(-20, 20);
    const lower = random.integer(-40, 10);
    const upper = random.integer(lower, 40);
    const saturates = random.chance(0.5);
    const [time, expiryMs] = random.pick<[string[], number?]>([
      [[], held?.expiryMs],
      [["PERSIST"], undefined],
      [["EX", "30"], this.#nowMs + 30_000],
      [["EX", "30", "ENX"], held?.expiryMs ?? this.#nowMs + 30_000],
    ]);
    const command = ["INCREX", key, ...saturates ? ["SATURATE"] : []];
    command.push("BYINT", `${increment}`, "LBOUND", `${lower}`);
    command.push("UBOUND", `${upper}`, ...time);
    const current = Number(held?.value ?? 0);
    if (held?.value === "" || Number.isNaN(current)) {
      const error = "-ERR value is not an integer or out of range\r\n";
      return this.#run(command, error);
    }
    const sum = current + increment;
    const within = Math.min(Math.max(sum, lower), upper);
    const isRefused = sum !== within && !saturates;
    const value = isRefused ? current : within;
    this.#run(command, `*2\r\n:${value}\r\n:${value - current}\r\n`);
    if (!isRefused) this.#held.set(key, { value: `${value}`, expiryMs });
  }

  #delete(): void {
    const random = this.#random;
    const key = random.pick(KEYS);
    const held = this.#held.get(key);
    const [comparison, isMet] = this.#comparison(held);
    const command = comparison[0] === "IFEQ" && random.chance(0.5)
      ? ["DELIFEQ", key, comparison[1]]
      : ["DELEX", key, ...comparison];
    const isDeleted = held !== undefined && isMet;
    this.#run(command, isDeleted ? ":1\r\n" : ":0\r\n");
    if (isDeleted) this.#held.delete(key);
  }

  #pass(): void {
    this.#nowMs += this.#random.integer(1, 20_000);
    this.server.setTime(this.#nowMs);
    for (const [key, { expiryMs }] of this.#held) {
      if (expiryMs === undefined || expiryMs > this.#nowMs) continue;
      this.#held.delete(key);
      this.#run(["GET", key], NULL);
    }
  }

  #check(): void {
    const found = [...snapshot(this.server, KEYS)].map(([key, text]) =>
      `${key} ${text.slice(text.indexOf(" ") + 1)}`
    );
    const wanted = KEYS.filter((key) => this.#held.has(key)).map((key) => {
      const { value, expiryMs } = this.#held.get(key)!;
      const expiry = expiryMs === undefined ? "never" : `after ${expiryMs} ms`;
      return `${key} ${expiry} ${value}`;
    });
    assert.deepEqual(found, wanted);
  }
}

function bulk(value: string | undefined): string {
  return value === undefined ? NULL : `$${value.length}\r\n${value}\r\n`;
}

Deno.test("strings change when, and only when, their condition holds", async () => {
  const server = await startStrings();
  withSeed((random) => {
    const both = new Both(server, random);
    for (let i = operations(5_000); i > 0; i--) both.change();
  });
});
