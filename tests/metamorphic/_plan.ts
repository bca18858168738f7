/** A seed's configuration and steps, as plain data that can be shrunk and printed. */

import { SeededRandom } from "../_support/random.ts";
import { entryOf, keysOf } from "../unit/types/suite/_commands.ts";
import { type Command, times } from "../unit/types/suite/_fixture.ts";
import {
  type Configuration,
  drawConfiguration,
  STRATA,
  TIGHT_BYTES,
} from "./_configuration.ts";
import { DIALOGUES } from "./_dialogues.ts";
import { DIFFERENCES } from "./_differences.ts";
import { EVENTS } from "./_events.ts";
import { callOf } from "./_grammar.ts";
import { drawFor, GENERAL, keysFor, type Topic, TOPICS } from "./_topics.ts";
import { TRANSPORTS } from "./_transports.ts";
import { WAYS } from "./_ways.ts";

export interface Step {
  /** `populate`, `pipeline`, `block`, `elapse`, `compare`, `check`, or a way, a transport, a dialogue or an event. */
  readonly name: string;
  readonly commands?: readonly Command[];
  /** The keys of a dialogue, or to compare. */
  readonly keys?: readonly string[];
  /** The milliseconds of `elapse`, or the seed of an event's choices. */
  readonly number?: number;
}

export interface Plan {
  readonly seed: number;
  readonly configuration: Configuration;
  /** The keys that commands draw from. */
  readonly keys: readonly string[];
  readonly steps: readonly Step[];
}

/** The number of fixed seeds. Consecutive seeds take turns through the topics, in rounds. */
export const RUNS = STRATA * TOPICS.length;
/** A step costs several times as much in a cluster. */
const STEPS = { cluster: 100, single: 150 };
/** A maker whose call is left out draws again, up to so many times. */
const DRAWS_MAX = 8;
const BURST_ROUNDS = 3;
/** The data is compared after so many writes of a burst, before later ones hide a difference. */
const WRITES_PER_COMPARISON = 10;
/** These leave the commands after them without data, so most are dropped. */
const EMPTYING = /^(FLUSH|SWAPDB|SELECT)/;

/** Reads and writes more data than `TIGHT_BYTES`, in one slot of a database of its own. */
const BALLAST: Step = {
  name: "populate",
  commands: [
    ["SELECT", "2"],
    ...times(80, (at) => [
      ["BITCOUNT", `{b}ballast${at}`],
      ["SETRANGE", `{b}ballast${at}`, `${TIGHT_BYTES / 64}`, `${at}`],
    ]).flat(),
    ["SELECT", "0"],
  ],
};

const mayBlock = (command: Command) =>
  entryOf(command).spec.flags.includes("blocking");

/** As in swarm testing, a seed omits most features, so that the others meet often. */
class Planner {
  readonly random: SeededRandom;
  readonly configuration: Configuration;
  readonly topics: readonly Topic[];
  readonly folders: readonly string[];
  readonly events: readonly string[];
  /** Makers are dealt like cards, so that each gets its turn. */
  #deck: (() => Command)[] = [];
  #eventCount = 0;

  constructor(seed: number) {
    const random = this.random = new SeededRandom(seed).fork();
    this.configuration = drawConfiguration(
      random,
      Math.floor(seed / TOPICS.length),
    );
    this.topics = TOPICS.filter((_, index) =>
      index === seed % TOPICS.length || random.chance(0.15)
    );
    this.folders = [...new Set(this.topics.flatMap(({ folders }) => folders))];
    // An event that needs a certain configuration has fewer seeds, so it gets more of them.
    this.events = random.shuffle(Object.keys(EVENTS)).filter((name) => {
      const suits = EVENTS[name].suits?.(this.configuration);
      return suits !== false && random.chance(suits ? 0.7 : 0.4);
    });
  }

  #draw(topic: Topic) {
    return drawFor(this.random, topic, this.folders);
  }

  #shuffle(): void {
    const cardsOf = (topic: Topic) =>
      topic.makers.map((make) => () => make(this.#draw(topic)));
    const own = this.topics.flatMap(cardsOf);
    const general = this.random.shuffle(cardsOf(GENERAL));
    this.#deck = this.random.shuffle([
      ...own,
      ...general.slice(0, own.length / 4),
    ]);
  }

  #isComparable(command: Command, isNested: boolean): boolean {
    const use = {
      ...this.configuration,
      text: command.join(" "),
      keys: keysOf(command),
      isNested,
      topics: this.topics.map(({ name }) => name),
      events: this.events,
    };
    return !Object.values(DIFFERENCES).some((applies) => applies(use));
  }

  #comparable(make: () => Command, isNested: boolean): Command[] {
    for (let attempt = 0; attempt < DRAWS_MAX; attempt++) {
      const command = make();
      if (this.#isComparable(command, isNested)) return [command];
    }
    return [];
  }

  #commands(count: number, isNested: boolean): Command[] {
    return times(count, () => {
      if (this.#deck.length === 0) this.#shuffle();
      return this.#comparable(this.#deck.pop()!, isNested);
    }).flat().filter(([name]) =>
      !EMPTYING.test(name) || this.random.chance(0.3)
    );
  }

  /** A pipeline. If one of its commands may block, another client sends that one first. */
  #pipeline(): Step {
    const all = this.#commands(this.random.pick([1, 4, 16]), false);
    const commands = all.filter((command) => !mayBlock(command));
    const blocking = all.find(mayBlock);
    if (blocking === undefined) return { name: "pipeline", commands };
    // Calls that are made from the specs have no timeout.
    const [folder] = (keysOf(blocking)[0] ?? "").split(":");
    const draw = this.#draw({ ...GENERAL, folders: [folder] });
    return {
      name: "block",
      commands: [callOf(entryOf(blocking), draw), ...commands],
    };
  }

  /** Fresh values, and a burst of each of their writes, so that writes build on each other. */
  populate(topic: Topic): Step[] {
    const draw = this.#draw(topic);
    const writes = this.random.shuffle(
      times(BURST_ROUNDS, () => topic.writes ?? []).flat(),
    )
      .flatMap((make) => this.#comparable(() => make(draw), false));
    const steps: Step[] = [{
      name: "populate",
      commands: topic.populate(draw),
    }];
    do {
      const some = writes.splice(0, WRITES_PER_COMPARISON);
      steps.push(
        { name: "pipeline", commands: [["SELECT", "0"], ...some] },
        { name: "compare", keys: topic.folders.flatMap(keysFor) },
      );
    } while (writes.length > 0);
    return steps;
  }

  /** Now and then, a step finds some of its keys expired but not yet removed. */
  expiryBefore({ commands = [] }: Step): Step[] {
    if (!this.random.chance(0.1)) return [];
    const keys = this.random.shuffle(commands.flatMap(keysOf)).slice(0, 2);
    return [
      { name: "pipeline", commands: keys.map((key) => ["PEXPIRE", key, "1"]) },
      { name: "elapse", number: 2 },
    ];
  }

  step(): Step | Step[] {
    const { random } = this;
    return random.pickWeighted<() => Step | Step[]>([
      [45, () => this.#pipeline()],
      [35, () => ({
        name: random.chance(0.25)
          ? "transaction"
          : random.pick(Object.keys(WAYS)),
        commands: this.#commands(random.integer(1, 6), true),
      })],
      [4, () => ({
        name: random.pick(Object.keys(DIALOGUES)),
        keys: times(2, () => this.#draw(GENERAL).key()),
      })],
      [3, () => this.populate(random.pick(this.topics))],
      [4, () => ({ name: "elapse", number: random.pick([3, 5000, 400_000]) })],
      [1, () => ({ name: "check", number: random.integer(0, 5) })],
      [this.configuration.memory === "tight" ? 1 : 0, () => BALLAST],
      [Math.min(3, this.events.length), () => ({
        name: this.events[this.#eventCount++ % this.events.length],
        number: random.integer(0, 999),
      })],
    ])();
  }
}

/** Every fourth pipeline or transaction takes another transport, each in turn. */
function transported(step: Step, index: number): Step {
  const names = Object.keys(TRANSPORTS)
    .filter((name) => TRANSPORTS[name].replaces === step.name);
  if (index % 4 !== 0 || names.length === 0 || !step.commands?.length) {
    return step;
  }
  return { ...step, name: names[index / 4 % names.length] };
}

export function planOf(seed: number): Plan {
  const planner = new Planner(seed);
  const { configuration, topics, folders } = planner;
  const steps = [
    ...topics.flatMap((topic) => planner.populate(topic)),
    ...configuration.memory === "tight" ? [BALLAST] : [],
    ...times(
      configuration.shards > 0 ? STEPS.cluster : STEPS.single,
      () => planner.step(),
    ).flat().map(transported).flatMap((
      step,
    ) => [...planner.expiryBefore(step), step]),
  ];
  return { seed, configuration, keys: folders.flatMap(keysFor), steps };
}
