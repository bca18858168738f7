/**
 * Keys that are used more than others. Redis and Valkey have commands of the same name:
 * `HOTKEYS START` begins a session as in Redis 8.6, of which GET tells until it is reset;
 * without one GET tells what `hotkeys-top-k` asks for, as in Valkey 9.2.
 */

import { ClientError, withClientErrors } from "../../base/client_error.ts";
import { rangesOf, SLOT_COUNT } from "../../base/slot_ranges.ts";
import type {
  HotKeyOptions,
  HotKeySession,
  RunningTotals,
} from "../../monitoring/stats/hot_key_session.ts";
import type { Call } from "../../framework/call.ts";
import { helpSpec } from "../../framework/help.ts";
import {
  block,
  type CommandSpec,
  integer,
  MULTIPLE,
  OPTIONAL,
  token,
} from "../../framework/spec.ts";

/** The facts that most subcommands share. */
const SUBCOMMAND = {
  since: "8.6.0",
  group: "server",
  complexity: "O(1)",
  arity: 2,
  flags: ["admin", "noscript"],
  tips: ["request_policy:special"],
} satisfies Partial<CommandSpec>;

const hotkeysGet: CommandSpec = {
  ...SUBCOMMAND,
  name: "get",
  summary:
    "Reports the hottest keys of the session or, without one, those that hotkeys-top-k tracks.",
  complexity: "O(K log K) for K tracked keys",
  tips: [
    "nondeterministic_output",
    "request_policy:special",
    "response_policy:special",
  ],
  handler: getHandler,
};

const hotkeysReset: CommandSpec = {
  ...SUBCOMMAND,
  name: "reset",
  summary: "Discards what has been measured.",
  handler: resetHandler,
};

const hotkeysStart: CommandSpec = {
  ...SUBCOMMAND,
  name: "start",
  summary: "Begins a session that ranks keys by CPU time or network bytes.",
  arity: -2,
  arguments: [
    block("metrics", [
      integer("count"),
      token("cpu", "CPU", OPTIONAL),
      token("net", "NET", OPTIONAL),
    ], { token: "METRICS" }),
    integer("k", { token: "COUNT", optional: true }),
    integer("seconds", { token: "DURATION", optional: true }),
    integer("ratio", { token: "SAMPLE", optional: true }),
    block("slots", [integer("count"), integer("slot", MULTIPLE)], {
      token: "SLOTS",
      optional: true,
    }),
  ],
  handler: withClientErrors(startHandler),
};

const hotkeysStop: CommandSpec = {
  ...SUBCOMMAND,
  name: "stop",
  summary: "Ends the session and keeps its results.",
  handler: stopHandler,
};

/** `HOTKEYS` */
export const hotkeys: CommandSpec = {
  name: "hotkeys",
  summary: "Finds the most heavily used keys.",
  since: "8.6.0",
  group: "server",
  complexity: "Varies by subcommand",
  arity: -2,
  flags: [],
  traits: { scope: "node" },
  subcommands: [
    hotkeysGet,
    helpSpec("8.6.1", "server"),
    hotkeysReset,
    hotkeysStart,
    hotkeysStop,
  ],
};

const ALL_SLOTS = [{ first: 0, last: SLOT_COUNT - 1 }];
const COUNT_DEFAULT = 10;
const COUNT_MAX = 64;
const DURATION_SECONDS_MAX = 1_000_000;

// ------------------------------------------------------------------- options

function refuse(problem: string): never {
  throw new ClientError(`ERR ${problem}`);
}

/** A whole number within limits. */
function numberAt(
  call: Call,
  index: number,
  [min, max]: readonly [number, number],
  problem: string,
): number {
  const value = call.argInteger(index);
  if (value === undefined || value < min || value > max) refuse(problem);
  return Number(value);
}

/** The metrics in the arguments before `end`; words that are no metrics are those of later versions. */
function metricsOf(call: Call, end: number): ReadonlySet<string> {
  if (end > call.argc) {
    refuse("METRICS count does not match number of metric types provided");
  }
  const metrics = new Set<string>();
  for (let i = 4; i < end; i++) {
    const word = call.argWord(i);
    if (metrics.has(word)) {
      refuse(`METRICS ${word.toUpperCase()} defined more than once!`);
    }
    if (word === "cpu" || word === "net") metrics.add(word);
  }
  if (metrics.size > 0) return metrics;
  refuse("METRICS no valid metrics passed. Supported: CPU|NET");
}

/** The slots from an argument on, their number first. */
function slotsAt(call: Call, index: number): ReadonlySet<number> {
  const { cluster } = call.services;
  if (cluster === undefined) {
    refuse("SLOTS parameter cannot be used in non-cluster mode");
  }
  const badCount = "SLOTS count must be between 1 and 16384";
  const count = numberAt(call, index, [1, SLOT_COUNT], badCount);
  if (index + count >= call.argc) refuse("not enough slot numbers provided");
  const slots = new Set<number>();
  for (let i = index + 1; i <= index + count; i++) {
    const badSlot = "Invalid or out of range slot";
    const slot = numberAt(call, i, [0, SLOT_COUNT - 1], badSlot);
    if (slots.has(slot)) refuse("duplicate slot number");
    const isServed = cluster.ownSlots.some(({ first, last }) =>
      first <= slot && slot <= last
    );
    if (!isServed) refuse(`slot ${slot} not handled by this node`);
    slots.add(slot);
  }
  return slots;
}

/** `METRICS count [CPU] [NET]`, and the options behind that. */
function optionsOf(call: Call): HotKeyOptions {
  if (call.argc < 4 || !call.argIs(2, "metrics")) {
    refuse("METRICS parameter is required");
  }
  const badCount = "METRICS count must be > 0 and <= 2";
  const metricsEnd = 4 + numberAt(call, 3, [1, 2], badCount);
  const metrics = metricsOf(call, metricsEnd);
  let count = COUNT_DEFAULT;
  let seconds = 0;
  let ratio = 1;
  let slots: ReadonlySet<number> | undefined = undefined;
  for (let i = metricsEnd; i < call.argc; i += 2) {
    if (i + 1 >= call.argc) refuse("syntax error");
    if (call.argIs(i, "count")) {
      const problem = `COUNT must be between 1 and ${COUNT_MAX}`;
      count = numberAt(call, i + 1, [1, COUNT_MAX], problem);
    } else if (call.argIs(i, "duration")) {
      const problem = `DURATION must be between 1 and ${DURATION_SECONDS_MAX}`;
      seconds = numberAt(call, i + 1, [0, DURATION_SECONDS_MAX], problem);
    } else if (call.argIs(i, "sample")) {
      const problem = "SAMPLE ratio must be positive";
      ratio = numberAt(call, i + 1, [1, 2 ** 31 - 1], problem);
    } else if (call.argIs(i, "slots")) {
      if (slots !== undefined) refuse("SLOTS parameter already specified");
      slots = slotsAt(call, i + 1);
      i += slots.size;
    } else refuse("syntax error");
  }
  const hasCpu = metrics.has("cpu");
  const hasNet = metrics.has("net");
  return { hasCpu, hasNet, count, durationMs: seconds * 1000, ratio, slots };
}

// ------------------------------------------------------------------ handlers

function startHandler(call: Call): void {
  const { hotKeys } = call.services;
  if (hotKeys.session?.isActive) {
    return call.reply.error("ERR hotkey tracking session already in progress");
  }
  hotKeys.start(optionsOf(call));
  call.reply.ok();
}

function stopHandler(call: Call): void {
  const { hotKeys } = call.services;
  if (!hotKeys.session?.isActive) return call.reply.null();
  hotKeys.stop();
  call.reply.ok();
}

function resetHandler(call: Call): void {
  const { hotKeys } = call.services;
  if (hotKeys.session?.isActive) {
    return call.reply.error(
      "ERR hotkey tracking session in progress, stop tracking first",
    );
  }
  hotKeys.reset();
  call.reply.ok();
}

function getHandler(call: Call): void {
  const { hotKeys: { session, windows, totals }, clock } = call.services;
  if (session !== undefined) replySession(call, session, totals);
  else if (windows.isOn) {
    windows.tick(clock.nowMs());
    replyWindow(call);
  } else call.reply.null();
}

/** As in Valkey: each key with its database and its accesses a second. */
function replyWindow({ reply, services }: Call): void {
  const { last } = services.hotKeys.windows;
  reply.array(last.length);
  for (const { key, db, accessesASecond } of last) {
    reply.map(3);
    reply.text("key");
    reply.text(key);
    reply.text("db");
    reply.integer(db);
    reply.text("qps");
    reply.integer(accessesASecond);
  }
}

/** As in Redis. */
function replySession(
  { reply, services }: Call,
  session: HotKeySession,
  now: RunningTotals,
): void {
  const { options: { ratio, slots, hasCpu, hasNet, count } } = session;
  const totals = session.totals(now);
  const figures = new Map<string, number>();
  const addOfSlots = (prefix: string, suffix: string, sum: number): void => {
    if (slots === undefined) return;
    if (ratio > 1) {
      figures.set(`${prefix}sampled-commands-selected-slots${suffix}`, sum);
    }
    figures.set(`${prefix}all-commands-selected-slots${suffix}`, sum * ratio);
  };
  addOfSlots("", "-us", session.microseconds);
  figures.set("all-commands-all-slots-us", totals.microseconds);
  addOfSlots("net-bytes-", "", session.netBytes);
  figures.set("net-bytes-all-commands-all-slots", totals.netBytes);
  figures.set("collection-start-time-unix-ms", session.startMs);
  figures.set("collection-duration-ms", totals.nowMs);
  if (hasCpu) {
    figures.set("total-cpu-time-user-ms", totals.userSeconds * 1000);
    figures.set("total-cpu-time-sys-ms", totals.systemSeconds * 1000);
  }
  if (hasNet) figures.set("total-net-bytes", session.netBytes * ratio);
  reply.array(1);
  reply.map(3 + figures.size + Number(hasCpu) + Number(hasNet));
  reply.text("tracking-active");
  reply.integer(session.isActive ? 1 : 0);
  reply.text("sample-ratio");
  reply.integer(ratio);
  reply.text("selected-slots");
  const ranges = slots === undefined
    ? services.cluster?.ownSlots ?? ALL_SLOTS
    : rangesOf(slots);
  reply.array(ranges.length);
  for (const { first, last } of ranges) {
    reply.array(first === last ? 1 : 2);
    reply.integer(first);
    if (first !== last) reply.integer(last);
  }
  for (const [name, value] of figures) {
    reply.text(name);
    reply.integer(Math.round(value));
  }
  const replyKeys = (name: string, keys: readonly [string, number][]) => {
    reply.text(name);
    reply.array(2 * keys.length);
    for (const [key, amount] of keys) {
      reply.text(key);
      reply.integer(Math.round(amount));
    }
  };
  if (hasCpu) replyKeys("by-cpu-time-us", session.byCpu.top(count));
  if (hasNet) replyKeys("by-net-bytes", session.byNet.top(count));
}
