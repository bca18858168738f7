/** The application: clients that write while the operator acts, and record each write in the model. */

import type { SeededRandom } from "../_support/random.ts";
import type { Value } from "./model/register.ts";
import type { Site } from "./site.ts";

const CLIENT_COUNT = 2;
const PAUSE_MS_MAX = 1_000;
/** The LSM engine stores a value of this size in pages. */
const LARGE_BYTES = 20_000;

interface Write {
  readonly keys: readonly string[];
  readonly value: Value;
  readonly commands: string[][];
}

/** `left:N` and `right:N` are always written together, and are often in different shards. */
export function drawWrite(random: SeededRandom, value: string): Write {
  // Many keys are written only once, so that no later write hides their loss.
  const id = random.chance(0.3) ? value : random.integer(1, 8);
  const pair = [`left:${id}`, `right:${id}`];
  const large = value.padEnd(LARGE_BYTES, ".");
  const [keys, result, ...commands] = random.pickWeighted([
    // A write that is applied twice shows in an appended value.
    [4, [[`once:${value}`], value, ["APPEND", `once:${value}`, value]]],
    [3, [[`doc:${id}`], value, ["HSET", `doc:${id}`, "field", value]]],
    [1, [[`doc:${id}`], null, ["DEL", `doc:${id}`]]],
    [0.2, [["large"], large, ["SET", "large", large]]],
    [3, [pair, value, ["MSET", pair[0], value, pair[1], value]]],
    [1, [pair, null, ["DEL", ...pair]]],
    [1, [pair, value, ["MULTI"], ...pair.map((key) => ["SET", key, value]), [
      "EXEC",
    ]]],
  ]);
  return { keys, value: result, commands };
}

export class Load {
  readonly #site: Site;
  readonly #random: SeededRandom;
  #clients: Promise<void>[] = [];
  #isRunning = false;
  #pauseMs = 0;

  constructor(site: Site) {
    this.#site = site;
    this.#random = site.random.fork();
  }

  /** Writes come quickly at first and then ever more slowly, so that long actions stay cheap. */
  start(): void {
    this.#pauseMs = 2;
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#clients = Array.from({ length: CLIENT_COUNT }, () => this.#run());
  }

  /** Resolves when no write is under way. */
  async stop(): Promise<void> {
    this.#isRunning = false;
    await Promise.all(this.#clients);
  }

  async #run(): Promise<void> {
    const { time } = this.#site.world;
    while (this.#isRunning) {
      await this.write();
      this.#pauseMs = Math.min(1.2 * this.#pauseMs, PAUSE_MS_MAX);
      const pauseMs = this.#random.integer(0, Math.ceil(2 * this.#pauseMs));
      await time.runUntil(() => !this.#isRunning, pauseMs);
    }
  }

  /** Returns whether the write was acknowledged. */
  async write(): Promise<boolean> {
    const { model, members } = this.#site;
    const node = this.#random.pick(members.filter(({ isDown }) => !isDown));
    if (node === undefined) return false;
    const { keys, value, commands } = drawWrite(this.#random, model.newValue());
    const writes = keys.map((key) => model.keys.of(key).write(value));
    const replies = await node.pipeline(commands);
    if (replies.flat().some((one) => one instanceof Error || one === null)) {
      return false;
    }
    for (const acknowledge of writes) acknowledge();
    return true;
  }
}
