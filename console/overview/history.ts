/**
 * The last minutes of a server: rates from counters, and states as they were. It
 * goes on while other screens are shown, so that they are there to go back to.
 */

import type { Reply, Session } from "../session.ts";
import {
  callsByCommand,
  type Durations,
  durationsOf,
  type Info,
  numberOf,
  parseInfo,
  percentiles,
} from "./info.ts";

/** Choices of the time between two looks at the server. */
export const PACES_MS = [1000, 100, 10] as const;
/** Older samples are forgotten. */
const KEPT_SECONDS = 600;
/** At a fast pace there is less to keep. */
const SAMPLES_MAX = 6000;

/** One look at the server. Rates are those since the look before. */
export interface Sample {
  /** Seconds of Unix time. */
  readonly time: number;
  readonly commands: number;
  /** Calls a second by command. */
  readonly byCommand: ReadonlyMap<string, number>;
  /** Microseconds within which half, 99 % and all calls were done; null without calls. */
  readonly latency: readonly (number | null)[];
  readonly memory: number;
  readonly memoryRss: number;
  readonly clients: number;
  readonly blockedClients: number;
  readonly hits: number;
  readonly misses: number;
  readonly inputBytes: number;
  readonly outputBytes: number;
}

/** Replies of one look. */
export interface Look {
  /** Seconds of Unix time when they came. */
  readonly time: number;
  readonly info: Info;
  readonly durations: Durations;
}

/** Sections of INFO that are looked at once a second. */
const SECTIONS = [
  ...["server", "clients", "memory", "stats", "commandstats", "keyspace"],
  ...[
    "replication",
    "persistence",
    "errorstats",
    "cluster",
    "cluster_info",
    "lsm",
  ],
];
/** Looks between those ask for counters only, so that they cost the server next to nothing. */
export const QUICK_SECTIONS = ["stats"];
const WHOLE_LOOK_MS = 1000;

/** Facts that only whole looks have. */
type Details = Pick<Sample, "byCommand" | "latency">;

const NO_DETAILS: Details = {
  byCommand: new Map(),
  latency: [null, null, null],
};

/** Calls and times of commands between two whole looks. */
export function detailsBetween(before: Look, after: Look): Details {
  const seconds = secondsBetween(before, after);
  const callsBefore = callsByCommand(before.info);
  const byCommand = new Map<string, number>();
  for (const [name, calls] of callsByCommand(after.info)) {
    const rate = Math.max(0, calls - (callsBefore.get(name) ?? 0)) / seconds;
    if (rate > 0) byCommand.set(name, rate);
  }
  const latency = percentiles(before.durations, after.durations, [
    0.5,
    0.99,
    1,
  ]);
  return { byCommand, latency };
}

/** Rates between two looks, and how things are after the second. */
export function sampleBetween(
  before: Look,
  after: Look,
  details: Details,
): Sample {
  const seconds = secondsBetween(before, after);
  const now = (name: string) => numberOf(after.info, name);
  // After CONFIG RESETSTAT counters begin again.
  const rate = (name: string) =>
    Math.max(0, now(name) - numberOf(before.info, name)) / seconds;
  return {
    ...details,
    time: after.time,
    commands: rate("total_commands_processed"),
    memory: now("used_memory"),
    memoryRss: now("used_memory_rss"),
    clients: now("connected_clients"),
    blockedClients: now("blocked_clients"),
    hits: rate("keyspace_hits"),
    misses: rate("keyspace_misses"),
    inputBytes: rate("total_net_input_bytes"),
    outputBytes: rate("total_net_output_bytes"),
  };
}

function secondsBetween(before: Look, after: Look): number {
  return Math.max(after.time - before.time, 0.001);
}

export class History {
  readonly samples: Sample[] = [];
  /** The last INFO; undefined before the first. */
  info: Info | undefined = undefined;
  /** Milliseconds between two looks. */
  paceMs: number = PACES_MS[0];
  /** Why there is nothing new. */
  problem = "";
  readonly #session: Session;
  readonly #listeners = new Set<() => void>();
  #last: Look | undefined = undefined;
  #lastWhole: Look | undefined = undefined;
  #details: Details = NO_DETAILS;
  #hasAnswer = false;
  #askedMs: number | undefined = undefined;

  constructor(session: Session) {
    this.#session = session;
  }

  /** How long the current request has been waiting for its reply; 0 if there is none. */
  get waitingMs(): number {
    return this.#askedMs === undefined ? 0 : performance.now() - this.#askedMs;
  }

  /** Calls `listener` after each look; returns how to end that. */
  follow(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Looks at the server, and adds a sample if it is not the first look. */
  async look(): Promise<void> {
    this.#askedMs = performance.now();
    try {
      const look = await this.#ask();
      this.info = look.info;
      this.problem = "";
      if (this.#last !== undefined) {
        this.add(sampleBetween(this.#last, look, this.#details));
      }
      // The first reply waits while the page is being made, which falsifies a rate.
      if (this.#hasAnswer) this.#last = look;
      this.#hasAnswer = true;
    } catch (error) {
      this.problem = (error as Error).message;
      // After a pause a rate would be that of the whole pause.
      this.#last = this.#lastWhole = undefined;
      this.#hasAnswer = false;
      this.#details = NO_DETAILS;
    }
    this.#askedMs = undefined;
    for (const listener of this.#listeners) listener();
  }

  async #ask(): Promise<Look> {
    const whole = this.#lastWhole;
    // A little early is better than a look too late.
    const isWhole = whole === undefined ||
      now() - whole.time > 0.9 * WHOLE_LOOK_MS / 1000;
    if (!isWhole) {
      const reply = await this.#session.call("INFO", ...QUICK_SECTIONS);
      const info = new Map([...whole.info, ...parseInfo(String(reply))]);
      return { time: now(), info, durations: whole.durations };
    }
    const [reply, histogram] = await Promise.all([
      this.#session.call("INFO", ...SECTIONS),
      // Not everybody may ask for that.
      this.#session.call("LATENCY", "HISTOGRAM").catch((): Reply => null),
    ]);
    const look = {
      time: now(),
      info: parseInfo(String(reply)),
      durations: durationsOf(histogram),
    };
    if (whole !== undefined) this.#details = detailsBetween(whole, look);
    this.#lastWhole = look;
    return look;
  }

  add(sample: Sample): void {
    this.samples.push(sample);
    const oldest = this.samples[0];
    if (
      this.samples.length > SAMPLES_MAX ||
      oldest.time < sample.time - KEPT_SECONDS
    ) this.samples.shift();
  }

  /** Looks again and again, until the function returned is called. */
  start(): () => void {
    let isOn = true;
    const again = async () => {
      const startMs = performance.now();
      await this.look();
      const spentMs = performance.now() - startMs;
      if (isOn) setTimeout(again, Math.max(0, this.paceMs - spentMs));
    };
    again();
    return () => isOn = false;
  }
}

function now(): number {
  return (performance.timeOrigin + performance.now()) / 1000;
}

const histories = new WeakMap<Session, History>();

/** The one history of a session. */
export function historyOf(session: Session): History {
  const known = histories.get(session);
  if (known !== undefined) return known;
  const history = new History(session);
  histories.set(session, history);
  return history;
}
