/**
 * Kills a master or its replica under load, at random moments. The one that was
 * killed comes back, or the replica takes over and the old master follows it.
 * What a replica had acknowledged is there whoever is killed, and in the end both
 * servers have the same data.
 *
 * `AIKV_CRASH_ROUNDS` sets how often for each pair (1) and prints how they came
 * together again, `AIKV_TEST_SEED` repeats the moments.
 */

import { strict as assert } from "node:assert";
import {
  type Argument,
  scaled,
  SeededRandom,
  sleep,
  testSeed,
} from "../_support/mod.ts";
import { Server, settled, type Setup, SETUPS } from "./_pairs.ts";
import { untilWritten, verify, Writer } from "./_writers.ts";

const ROUNDS = scaled(1, "AIKV_CRASH_ROUNDS");
const IS_REPORTED = Deno.env.has("AIKV_CRASH_ROUNDS");
const CLIENTS = 3;
const LIFE_MS_MAX = 700;
const PAUSE_MS_MAX = 300;
const WAIT_MS = 100;

/** Questions that tell whether a replica has, or has on its disk, what was written. */
const WAIT: readonly Argument[] = ["WAIT", 1, WAIT_MS];
const WAITAOF: readonly Argument[] = ["WAITAOF", 0, 1, 2 * WAIT_MS];

class Pair {
  master: Server;
  replica: Server;
  /** How the replica has got the data, by how often. */
  readonly syncs = { full: 0, partial: 0 };
  readonly #setup: Setup;
  readonly #random: SeededRandom;
  readonly #writers = Array.from(
    { length: CLIENTS },
    (_, index) => new Writer(`w${index}`),
  );
  #running: Promise<void>[] = [];

  constructor(setup: Setup, directory: string, random: SeededRandom) {
    this.#setup = setup;
    this.#random = random;
    const [master, replica] = setup.stores.map((store, index) => {
      const own = `${directory}/${index}`;
      Deno.mkdirSync(own);
      return new Server(own, store, setup.options, random.fork());
    });
    this.master = master;
    this.replica = replica;
  }

  get written(): number {
    return this.#writers.reduce((sum, { sent }) => sum + sent, 0);
  }

  async start(): Promise<void> {
    await this.master.launch();
    await this.replica.launch(this.master);
    await settled(this.master, this.replica);
  }

  /** Has the clients write to the master. */
  #write(): void {
    const keepsLog = !this.replica.store.options.includes("no");
    const wait = this.#setup.isGated
      ? undefined
      : keepsLog && this.#random.chance(0.3)
      ? WAITAOF
      : WAIT;
    this.#running = this.#writers.map((one) => one.run(this.master, wait));
  }

  async #stopWriting(): Promise<void> {
    for (const writer of this.#writers) writer.stop();
    await Promise.all(this.#running);
  }

  #pause(msMax: number): Promise<void> {
    return sleep(this.#random.integer(0, msMax));
  }

  /** @param turn selects the faults, so that six turns in a row have them all */
  async round(turn: number): Promise<string> {
    this.#write();
    await untilWritten(this.master.store, this.#writers);
    await this.#pause(LIFE_MS_MAX);
    const restarts = this.master.store.keeps !== Infinity;
    const kind = [
      restarts ? "the master is killed" : "the replica takes over",
      "the replica takes over",
      "the replica is killed",
    ][turn % 3];
    const isKilledAgain = turn % 4 === 1;
    if (kind === "the replica is killed") {
      await this.#loseReplica(isKilledAgain);
    } else if (kind === "the master is killed") await this.#loseMaster();
    else await this.#takeOver(isKilledAgain);
    await this.#pause(LIFE_MS_MAX);
    await this.#stopWriting();
    return kind;
  }

  async #loseReplica(isKilledAgain: boolean): Promise<void> {
    await this.replica.kill();
    await this.#pause(PAUSE_MS_MAX);
    await this.#bringBack(this.replica, isKilledAgain);
  }

  /** Starts a replica, which may be killed again while it gets its data. */
  async #bringBack(server: Server, isKilledAgain: boolean): Promise<void> {
    if (isKilledAgain) {
      const delayMs = this.#random.integer(0, PAUSE_MS_MAX);
      await server.interruptStart(delayMs, ...this.master.asOption);
    }
    await server.launch(this.master);
  }

  async #loseMaster(): Promise<void> {
    const killedMs = performance.now();
    await this.master.kill();
    await Promise.all(this.#running);
    await this.#pause(PAUSE_MS_MAX);
    await this.master.launch();
    await this.#verify((one) => one.mustKeep(this.master.store, killedMs));
    this.#write();
  }

  async #takeOver(isKilledAgain: boolean): Promise<void> {
    await this.master.kill();
    await Promise.all(this.#running);
    await this.#pause(PAUSE_MS_MAX);
    await this.replica.ask("REPLICAOF", "NO", "ONE");
    [this.master, this.replica] = [this.replica, this.master];
    const { isGated } = this.#setup;
    await this.#verify((one) => isGated ? one.lastAcknowledged : one.copied);
    if (this.#random.chance(0.5)) this.#write();
    await this.#bringBack(this.replica, isKilledAgain);
  }

  /** The master has all steps that it must have, each of them whole. */
  async #verify(mustKeep: (writer: Writer) => number): Promise<void> {
    using client = await this.master.connect();
    for (const writer of this.#writers) {
      await verify(client, writer, mustKeep(writer));
    }
  }

  /** Both have the same data, which are all that was written. */
  async compare(): Promise<void> {
    await settled(this.master, this.replica);
    const [ofMaster, ofReplica] = await Promise.all(
      [this.master, this.replica].map((one) => one.ask("DEBUG", "DIGEST")),
    );
    assert.equal(ofReplica, ofMaster, "the data differ");
    await this.#verify((one) => one.lastAcknowledged);
    const { full, partial } = await this.master.newSyncs();
    this.syncs.full += full;
    this.syncs.partial += partial;
  }

  async kill(): Promise<void> {
    await Promise.all([this.master.kill(), this.replica.kill()]);
  }
}

for (const [index, setup] of SETUPS.entries()) {
  Deno.test(`a master and its replica agree again when one was killed (${setup.name})`, async () => {
    const seed = testSeed();
    const directory = await Deno.makeTempDir({ prefix: "aikv-crash-" });
    const pair = new Pair(setup, directory, new SeededRandom(seed + index));
    const kinds = new Map<string, number>();
    let number = 1;
    try {
      await pair.start();
      for (; number <= ROUNDS; number++) {
        const kind = await pair.round(index + number - 1);
        await pair.compare();
        kinds.set(kind, (kinds.get(kind) ?? 0) + 1);
      }
      assert.ok(pair.written > 0, "nothing was written");
    } catch (error) {
      throw new Error(
        `seed ${seed}, round ${number}: ${(error as Error).message}
master:
${pair.master.log}
replica:
${pair.replica.log}`,
      );
    } finally {
      await pair.kill();
      await Deno.remove(directory, { recursive: true });
    }
    if (IS_REPORTED) {
      console.log(Object.fromEntries(kinds), pair.written, pair.syncs);
    }
  });
}
