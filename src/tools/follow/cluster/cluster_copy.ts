/**
 * Keeps one cluster like another: looks after both as nodes fail and slots move, and
 * after the followers that do the work.
 */

import { lowerCase } from "../../../base/byte_string.ts";
import type { RespReply } from "../../../base/resp/client.ts";
import { sleep } from "../../../base/sleep.ts";
import {
  byteStringOf,
  ignoreServerError,
  refusalText,
  type Server,
} from "../../common/server.ts";
import type { Cluster } from "../../common/cluster/cluster.ts";
import {
  copyDefinitions,
  define,
  type Definition,
  definitionsOf,
} from "../../common/cluster/definitions.ts";
import type { Risk } from "../options.ts";
import { copyBlessings } from "./blessings.ts";
import { copyLibraries, librariesOf } from "./functions.ts";
import type { Order } from "./orders.ts";
import type { CopySettings } from "./shard/context.ts";
import { Shards } from "./shards.ts";
import { Signal } from "./signal.ts";
import { CommandKinds, type KeyRange } from "./source/command_kinds.ts";
import { Target } from "./target/target.ts";

/** Both clusters are looked at so often, and when something is strange. */
const PERIOD_MS = 1000;
const PERIOD_MS_MIN = 100;

/** The clusters to copy between, and the state in which the copy begins. */
export interface CopyOptions extends CopySettings {
  readonly from: Cluster;
  readonly to: Cluster;

  /** Number of the last database with keys in either cluster; -1 if there are none. */
  readonly highestDatabase: number;

  /** Another run of the program wants something. */
  onOrder(order: Order): void;
}

/** The followers of all shards, the target, and the definitions and functions that go with the keys. */
export class ClusterCopy {
  readonly target: Target;
  readonly shards: Shards;
  readonly #options: CopyOptions;
  readonly #signal = new Signal();
  #areFunctionsStale = true;
  /** Target masters that have the functions, by their ids. */
  readonly #haveFunctions = new Set<string>();
  /** Search definitions from a Redis that the target has not been sent. */
  readonly #definitions: Definition[] = [];
  /** The problems with search definitions that the target has refused. */
  #refusals: string[] = [];
  readonly #omissions = new Map<string, readonly Risk[]>();
  /** The last task that copies functions and definitions. */
  #turn: Promise<unknown> = Promise.resolve();
  #isClosed = false;
  #crash: unknown = undefined;
  /** The latest reason why something does not get on by itself. */
  problem: string | undefined = undefined;
  /** The target has taken the source's place. */
  isSwitched = false;

  private constructor(options: CopyOptions, kinds: CommandKinds) {
    this.#options = options;
    const { clock, from, to, open } = options;
    this.target = new Target(to, {
      clock,
      open,
      onOrder: options.onOrder,
      onExpired: (slot, id) => {
        for (const follower of this.shards.followers) {
          follower.noteExpired(slot, id);
        }
      },
      onChange: () => this.#signal.notify(),
    });
    this.shards = new Shards(from, {
      ...options,
      kinds,
      target: this.target,
      isTargetSingle: to.isSingle,
      emptyTarget: from.isSingle ? () => emptied(to) : undefined,
      databases: new Set(
        Array.from({ length: options.highestDatabase + 1 }, (_, db) => db),
      ).add(0),
      onFunctions: () => {
        this.#areFunctionsStale = true;
        this.#signal.notify();
      },
      onDefinition: (command) => {
        if (!options.isAikv) this.#definitions.push(command);
        this.#signal.notify();
      },
      onConfusion: () => this.#signal.notify(),
      onProblem: (problem) => this.problem = problem,
      onOmission: (text, ...risks) => this.#omissions.set(text, risks),
      onCrash: (error) => {
        this.#crash = error;
        this.#signal.notify();
      },
    });
  }

  /** Begins; both clusters must have been asked for their maps, and the new one must be empty. */
  static async start(options: CopyOptions): Promise<ClusterCopy> {
    const { from } = options;
    const answers = await from.ask(from.map.masters, newerCommands);
    const newer = new Map([...answers.values()].flatMap((one) => [...one]));
    return new ClusterCopy(options, new CommandKinds(newer));
  }

  /** Looks after everything until it is closed. */
  async run(): Promise<void> {
    const { from, to, clock } = this.#options;
    // An index with SKIPINITIALSCAN would miss the keys that arrive before it.
    await this.#copyDefinitions("ask");
    while (!this.#isClosed) {
      const startMs = clock.monotonicMs();
      await Promise.all(
        [from, to].map((one) => one.refresh().catch(ignoreServerError)),
      );
      if (this.#isClosed) return;
      await this.target.maintain();
      this.shards.update();
      for (const follower of this.shards.followers) follower.cron();
      await this.#inTurn(async () => {
        await this.#copyFunctions();
        await this.#copyDefinitions("ask");
      });
      if (this.#crash !== undefined) throw this.#crash;
      await this.#signal.wait(PERIOD_MS);
      const restMs = PERIOD_MS_MIN - (clock.monotonicMs() - startMs);
      if (restMs > 0) await sleep(restMs);
    }
  }

  async #copyFunctions(): Promise<void> {
    const { from, to } = this.#options;
    const have = this.#haveFunctions;
    if (this.#areFunctionsStale) have.clear();
    const masters = to.map.masters.filter(({ id }) => !have.has(id));
    if (masters.length === 0) return;
    this.#areFunctionsStale = false;
    const [libraries] = (await from.ask(from.map.masters, librariesOf))
      .values();
    if (libraries === undefined) return;
    const copied = await to.ask(
      masters,
      (server) => copyLibraries(libraries, server),
    );
    for (const { id } of copied.keys()) have.add(id);
  }

  /**
   * An AiKv is asked for its search definitions. Those of a Redis come in its snapshot and stream.
   *
   * @param how `ask` gives up on a node that fails or is slow, and `tell` rejects
   */
  async #copyDefinitions(how: "ask" | "tell"): Promise<void> {
    const { from, to, isAikv } = this.#options;
    const [wanted] = isAikv
      ? (await from[how](from.map.masters.slice(0, 1), definitionsOf)).values()
      : [];
    if (wanted === undefined && this.#definitions.length === 0) return;
    await to[how](to.map.masters.slice(0, 1), async (server) => {
      if (wanted !== undefined) {
        this.#refusals = await copyDefinitions(wanted, server);
      }
      // One at a time, so that none that has been answered is sent again.
      for (const queue = this.#definitions; queue.length > 0; queue.shift()) {
        this.#refusals.push(...await define(server, [queue[0]]));
      }
    });
  }

  #inTurn<Result>(task: () => Promise<Result>): Promise<Result> {
    const done = this.#turn.then(task);
    this.#turn = done.catch(() => {});
    return done;
  }

  /** What the target lacks, with the warnings of which any accepts that. The keys are copied all the same. */
  get omissions(): ReadonlyMap<string, readonly Risk[]> {
    return new Map([
      ...this.#omissions,
      ...this.#refusals.map((text) => [text, ["indexes"]] as const),
    ]);
  }

  /** Copies what lags behind the keys, once writes are paused. Resolves to what a server has refused, and rejects with `ServerError` if one is gone. */
  finish(): Promise<string | undefined> {
    const { from, to } = this.#options;
    return this.#inTurn(async () => {
      await this.#copyDefinitions("tell");
      try {
        const libraries = await from.tellOne(librariesOf);
        // One at a time, because a node may pass the change on to the others.
        for (const master of to.map.masters) {
          await to.tell([master], (server) => copyLibraries(libraries, server));
        }
        await copyBlessings(from, to);
        return undefined;
      } catch (error) {
        return `Functions or BLESS flags were not copied: ${
          refusalText(error)
        }`;
      }
    });
  }

  /** Nothing changes at the source at the moment. */
  set isFinal(isFinal: boolean) {
    for (const follower of this.shards.followers) follower.isFinal = isFinal;
  }

  /** Gives the target the settings back that it had. */
  async restoreTarget(): Promise<void> {
    const { to } = this.#options;
    await to.ask(to.map.masters, (server) => this.target.restore(server));
  }

  close(): void {
    this.#isClosed = true;
    this.shards.close();
    this.target.close();
    this.#signal.notify();
  }
}

/** Deletes all keys of a cluster. */
export async function emptied(cluster: Cluster): Promise<void> {
  await cluster.tellMasters((server) => server.call("FLUSHALL", "ASYNC"));
}

/** Where the keys are of a server's commands, by their names. */
async function newerCommands(
  server: Server,
): Promise<ReadonlyMap<string, KeyRange>> {
  const commands = await server.call("COMMAND") as readonly RespReply[][];
  return new Map(commands.map(([name, , , firstKey, lastKey, keyStep]) => [
    lowerCase(byteStringOf(name)),
    {
      firstKey: Number(firstKey),
      lastKey: Number(lastKey),
      keyStep: Number(keyStep),
    },
  ]));
}
