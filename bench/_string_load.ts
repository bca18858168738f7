/** GET and SET of numbered keys, for data sets that are larger than memory. */

import type { RawClient } from "./_client.ts";
import { Zipfian } from "./_zipfian.ts";

const KEY_DIGITS = 12;
const KEY = `$16\r\nkey:${"0".repeat(KEY_DIGITS)}`;
const OK_BYTES = 5;
const LINE_END_BYTES = 2;
const LOADING_PIPELINE = 64;

const encoder = new TextEncoder();
const GET = encoder.encode(`*2\r\n$3\r\nGET\r\n${KEY}\r\n`);
/** The offset behind the key's last digit, in a GET and in a SET. */
const KEY_END = GET.length - LINE_END_BYTES;

/** Random letters that values are cut from, too many for a block to repeat them. */
export const NOISE: Uint8Array = new Uint8Array(8 * 1024 * 1024).map(() =>
  65 + Math.floor(Math.random() * 58)
);

/** Chooses keys by number. */
export type Choice = () => number;

/** Chooses each of `keys` keys equally often. */
export function uniform(keys: number): Choice {
  return () => Math.floor(Math.random() * keys);
}

/** Zipf's distribution, its ranks scattered over the keys. */
export function zipf(
  keys: number,
  theta: number,
  random: () => number = Math.random,
): Choice {
  const ranks = new Zipfian(keys, theta);
  // A prime that does not divide the number of keys reaches each of them.
  const step = keys % 1_000_003 === 0 ? 1_000_033 : 1_000_003;
  return () => ranks.rank(random()) * step % keys;
}

/** The commands that each client sends. */
export interface Mix {
  readonly pipeline: number;
  /** The share of GET, from 0 to 1. The other commands are SET. */
  readonly readShare: number;
  readonly choose: Choice;
}

/** A server that accepts connections. */
export interface Target {
  connect(): Promise<RawClient>;
}

/** Builds the pipelines of one client. */
class Requests {
  readonly #mix: Mix;
  readonly #valueBytes: number;
  readonly #set: Uint8Array;
  readonly #buffer: Uint8Array;
  /** The length of the replies to the last pipeline. */
  replyBytes = 0;

  constructor(mix: Mix, valueBytes: number) {
    this.#mix = mix;
    this.#valueBytes = valueBytes;
    this.#set = encoder.encode(
      `*3\r\n$3\r\nSET\r\n${KEY}\r\n` +
        `$${valueBytes}\r\n${"v".repeat(valueBytes)}\r\n`,
    );
    this.#buffer = new Uint8Array(mix.pipeline * this.#set.length);
  }

  next(): Uint8Array {
    const { pipeline, readShare, choose } = this.#mix;
    const valueReplyBytes = this.#set.length - GET.length;
    let at = 0;
    this.replyBytes = 0;
    for (let i = 0; i < pipeline; i++) {
      const isRead = Math.random() < readShare;
      const command = isRead ? GET : this.#set;
      this.#buffer.set(command, at);
      let digit = at + KEY_END;
      for (let key = choose(); key > 0; key = Math.floor(key / 10)) {
        this.#buffer[--digit] = 48 + key % 10;
      }
      at += command.length;
      if (!isRead) this.#putNoise(at - LINE_END_BYTES - this.#valueBytes);
      this.replyBytes += isRead ? valueReplyBytes : OK_BYTES;
    }
    return this.#buffer.subarray(0, at);
  }

  /** Half of a value is noise: as compressible as those of RocksDB's `db_bench`. */
  #putNoise(at: number): void {
    const bytes = Math.min(this.#valueBytes >> 1, NOISE.length);
    const from = Math.floor(Math.random() * (NOISE.length - bytes));
    this.#buffer.set(NOISE.subarray(from, from + bytes), at);
  }
}

/** A data set of strings, and the clients that read and write it. */
export class StringLoad {
  constructor(
    readonly keys: number,
    readonly valueBytes: number,
    readonly clients: number,
  ) {}

  /** Writes every key from `first` on; returns the number of commands. */
  fill(server: Target, first = 0): Promise<number> {
    let next = first;
    const choose = (): number => next++ % this.keys;
    const mix = { pipeline: LOADING_PIPELINE, readShare: 0, choose };
    return this.#run(server, mix, () => next >= this.keys);
  }

  /**
   * Sends commands for this long; returns how many were answered.
   * @throws {Error} for an error reply or a missing key
   */
  run(server: Target, mix: Mix, seconds: number): Promise<number> {
    const endMs = performance.now() + seconds * 1000;
    return this.#run(server, mix, () => performance.now() >= endMs);
  }

  async #run(server: Target, mix: Mix, isOver: () => boolean): Promise<number> {
    let commands = 0;
    await Promise.all(Array.from({ length: this.clients }, async () => {
      using client = await server.connect();
      const requests = new Requests(mix, this.valueBytes);
      while (!isOver()) {
        await client.write(requests.next());
        await client.readReplyBytes(requests.replyBytes);
        commands += mix.pipeline;
      }
    }));
    return commands;
  }
}
