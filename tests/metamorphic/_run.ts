/** Runs a plan in lockstep on the servers under test and on the reference. */

import assert from "node:assert/strict";
import { SeededRandom } from "../_support/random.ts";
import { synchronousWasm } from "../_support/simulation/backup_tool.ts";
import { World } from "../_support/simulation/mod.ts";
import { describe, entryOf, keysOf } from "../unit/types/suite/_commands.ts";
import { assertNoAlarm, compare } from "../_support/consistency.ts";
import { type Command } from "../unit/types/suite/_fixture.ts";
import { pipeline } from "../unit/types/suite/_simulated.ts";
import {
  checkData,
  checkMemory,
  checkMessages,
  checkTransactions,
  DATABASES,
  dataOf,
  expectSame,
  hasExpiredElements,
} from "./_checks.ts";
import { type Clients, connect, send } from "./_clients.ts";
import { Deployment } from "./_deployment.ts";
import { DIALOGUES } from "./_dialogues.ts";
import { spansSlots } from "./_differences.ts";
import { EVENTS } from "./_events.ts";
import { START_MS } from "./_grammar.ts";
import type { Plan, Step } from "./_plan.ts";
import { comparable, isError, type Reply } from "./_replies.ts";
import { SECRET } from "./_search.ts";
import { TRANSPORTS, untyped } from "./_transports.ts";
import { LIBRARY, WAYS } from "./_ways.ts";

/** Long enough for any message to arrive, and for the cron to run. */
const QUIET_MS = 50;
const CRON_MS = 150;

/** Commands whose results show whether expired keys or elements have been removed yet. */
const SEES_EXPIRED = /^(DBSIZE|FLUSH|SWAPDB|RANDOMKEY|HLEN|SCARD)/;

class Run {
  /** Those of the subject, and those of the reference. */
  #clients: Clients[] = [];
  #expiredUntilMs = START_MS;
  /** The data since which invalidations are due. */
  #cached = {};
  readonly #spanningKeys = new Set<string>();

  constructor(
    readonly world: World,
    readonly plan: Plan,
    readonly subject: Deployment,
    readonly reference: Deployment,
  ) {}

  #onBoth<T>(act: (clients: Clients) => Promise<T>): Promise<T[]> {
    return Promise.all(this.#clients.map(act));
  }

  async begin(): Promise<void> {
    await this.#connect(this.plan.seed);
    await this.#pipeline("admin", [["FUNCTION", "LOAD", LIBRARY]]);
  }

  async #connect(number: number): Promise<void> {
    this.#clients = await Promise.all(
      [this.subject, this.reference]
        .map((side) => connect(side, number, this.plan.configuration)),
    );
    await this.#fillCache();
  }

  #compare(commands: readonly Command[], [found, expected]: Reply[][]): void {
    commands.forEach((command, at) =>
      expectSame(
        `reply to ${entryOf(command).fullName}: ${describe(command)}`,
        comparable(command, found[at]),
        comparable(command, expected[at]),
      )
    );
    if (this.plan.configuration.user !== "some-keys") return;
    assert(!String(found).includes(SECRET), "a reply reveals a forbidden key");
  }

  async #pipeline(who: keyof Clients, commands: readonly Command[]) {
    this.#compare(
      commands,
      await this.#onBoth((all) => send(all[who], commands)),
    );
  }

  async #wrapped(way: string, commands: readonly Command[]): Promise<void> {
    const wrapped = WAYS[way](commands);
    const both = await this.#onBoth(({ worker }) => send(worker, wrapped));
    const isList = (last) =>
      Array.isArray(last) && last.length === commands.length;
    if (both.every((replies) => isList(replies.at(-1)))) {
      this.#compare(commands, both.map((replies) => replies.pop()));
    }
    expectSame(`replies: ${way}`, ...both);
  }

  /** The subject gets the commands through a transport, and the reference on a new connection. */
  async #transported(
    name: string,
    commands: readonly Command[],
  ): Promise<void> {
    const { replaces, arriving, send: transport } = TRANSPORTS[name];
    const { seed, configuration } = this.plan;
    // The default user has no password, and therefore no token.
    const user = configuration.user === "default"
      ? "all-keys"
      : configuration.user;
    const result = transport(this.subject.entry(seed), user, commands);
    let isDone = false;
    result.then(() => isDone = true, () => isDone = true);
    assert(await this.world.time.runUntil(() => isDone, 60_000), "no response");
    const found = await result;

    const client = await this.reference.entry(0).connect();
    await client.call("AUTH", user, "password");
    const sent = arriving(commands);
    const expected = replaces === "pipeline"
      ? await send(client, sent)
      : (await send(client, WAYS.transaction(sent))).at(-1);
    client.close();
    if (!Array.isArray(expected)) return assert(isError(found), String(found));
    assert(Array.isArray(found), String(found));
    this.#compare(
      sent,
      [found, expected].map((all) => all.map((one) => untyped(one))),
    );
  }

  /** The first command waits while the others run, and is then unblocked. */
  async #block([first, ...rest]: readonly Command[]): Promise<void> {
    if (first === undefined) return;
    await this.subject.finish();
    const both = await this.#onBoth(async ({ admin, worker, waiter }) => {
      const id = await waiter.call("CLIENT", "ID");
      let answer: Reply[] | undefined;
      const waiting = send(waiter, [first]).then((all) => answer = all);
      const wait = () => this.world.time.runUntil(() => !!answer, QUIET_MS);
      await wait();
      const replies = await send(worker, rest);
      if (!await wait()) await admin.call("CLIENT", "UNBLOCK", id);
      return [...await waiting, ...replies];
    });
    this.#compare([first, ...rest], both);
  }

  async #elapse(ms: number): Promise<void> {
    this.world.wallClockMs += ms;
    // As in Redis, HSET and EXISTS show whether expired elements have been removed yet.
    if (hasExpiredElements(this.reference)) await this.#expire();
  }

  /** Removes expired keys, which each server otherwise does at a time of its own. */
  async #expire(): Promise<void> {
    if (this.#expiredUntilMs === this.world.wallClockMs) return;
    this.#expiredUntilMs = this.world.wallClockMs;
    await this.subject.finish();
    await this.world.run(CRON_MS);
    const lookups = DATABASES.flatMap((db) => [
      ["SELECT", db],
      ...this.plan.keys.map((key) => ["EXISTS", key]),
    ]);
    for (const side of [this.subject, this.reference]) {
      await pipeline(side.entry(0), lookups);
    }
  }

  async #checkMessages(): Promise<void> {
    await this.#expire();
    await this.subject.finish();
    await this.world.run(QUIET_MS);
    const now = this.#isTracking ? await dataOf(this.reference.nodes) : {};
    await checkMessages(this.#clients, this.#spanningKeys, this.#cached, now);
    this.#spanningKeys.clear();
  }

  /** The worker reads every key, so that the next write to each is due an invalidation. */
  async #fillCache(): Promise<void> {
    if (!this.#isTracking) return;
    this.#cached = await dataOf(this.reference.nodes);
    if (this.plan.configuration.tracking === "broadcast") return;
    await this.#pipeline("worker", this.plan.keys.map((key) => ["TYPE", key]));
  }

  get #isTracking(): boolean {
    return this.plan.configuration.tracking !== "off";
  }

  async #disconnect(): Promise<void> {
    await this.#checkMessages();
    for (const client of this.#clients.flatMap(Object.values)) client.close();
  }

  async #event(name: string, number: number): Promise<void> {
    const event = EVENTS[name];
    if (event.suits?.(this.plan.configuration) === false) return;
    const run = () => event.run(this.subject, new SeededRandom(number));
    if (!event.disconnects) {
      if (this.plan.configuration.tracking === "keys") {
        await this.#checkMessages();
        await this.#fillCache();
      }
      return await run();
    }
    await this.#disconnect();
    await this.subject.settle();
    // No command runs meanwhile, so the wall clock may move.
    const ticking = setInterval(() => this.world.wallClockMs += 10, 10);
    await run();
    await this.subject.settle();
    clearInterval(ticking);
    await this.#checkAndConnect(number);
  }

  async #checkData(keys?: readonly string[]): Promise<void> {
    if (keys === undefined) await this.#expire();
    await this.subject.finish();
    await this.subject.catchUp();
    await checkData(this.subject, this.reference, keys);
    if (!this.subject.isCluster || this.subject.replicas.length === 0) return;
    for (const master of this.subject.masters) {
      await compare(this.subject.world, master);
    }
    assertNoAlarm(this.subject.nodes);
  }

  async #checkAndConnect(number: number): Promise<void> {
    await this.#checkData();
    await checkTransactions(this.subject);
    await this.#connect(number);
  }

  async step(
    { name, commands = [], keys = [], number = 0 }: Step,
  ): Promise<void> {
    if (name === "compare") return await this.#checkData(keys);
    if (commands.some(([word]) => SEES_EXPIRED.test(word))) {
      await this.#expire();
    }
    for (const named of [...commands.map(keysOf), keys]) {
      if (!spansSlots({ ...this.plan.configuration, keys: named })) continue;
      for (const key of named) this.#spanningKeys.add(key);
    }
    // A difference must be found before its key is replaced.
    if (name === "populate") await this.#checkData(commands.flatMap(keysOf));
    if (commands.some(([word]) => /^FLUSH/.test(word))) await this.#checkData();
    // A watched key that migrates counts as changed.
    if (name.includes("watched")) {
      await this.subject.finish();
    }
    if (name === "populate") await this.#pipeline("admin", commands);
    else if (name === "pipeline") await this.#pipeline("worker", commands);
    else if (name === "block") await this.#block(commands);
    else if (name === "elapse") await this.#elapse(number);
    else if (name === "check") {
      await this.#disconnect();
      await this.#checkAndConnect(number);
    } else if (name in WAYS) await this.#wrapped(name, commands);
    else if (name in TRANSPORTS) await this.#transported(name, commands);
    else if (name in EVENTS) await this.#event(name, number);
    else {
      const results = await this.#onBoth(({ worker }) =>
        DIALOGUES[name](
          async (...words) => (await send(worker, [words]))[0],
          ...keys,
        )
      );
      expectSame(name, ...results);
    }
    await checkMemory(this.subject, this.plan.configuration);
  }
}

export interface Failure {
  readonly error: Error;
  /** The number of steps that had begun. */
  readonly stepCount: number;
  /** The last events of the world, and the ends of the servers' logs. */
  readonly logs: string;
}

/** Returns the first failure. Every wait has a limit in virtual time, so a hang is one. */
export async function runPlan(plan: Plan): Promise<Failure | undefined> {
  const world = new World(plan.seed);
  world.wallClockMs = START_MS;
  const uninstall = world.time.install();
  using _ = synchronousWasm();
  let stepCount = 0;
  try {
    const run = new Run(
      world,
      plan,
      await Deployment.subject(world, plan.configuration),
      await Deployment.reference(world, plan.configuration),
    );
    await run.begin();
    for (const step of [...plan.steps, { name: "check" }]) {
      stepCount++;
      await run.step(step);
    }
  } catch (error) {
    return { error, stepCount, logs: world.report() };
  } finally {
    await world.time.stop();
    uninstall();
  }
}
