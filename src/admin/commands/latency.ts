/** Latency events and histograms. */

import { untilNul } from "../../base/byte_string.ts";
import type { Call } from "../../framework/call.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import { helpSpec } from "../../framework/help.ts";
import { type CommandSpec, string } from "../../framework/spec.ts";
import { commandsInOrder } from "../../framework/info_text.ts";
import { latencyReport } from "./latency_doctor.ts";
import { latencyGraphText } from "./latency_graph.ts";

/** The facts of a subcommand to which each node has its own answer. */
const REPORT = {
  since: "2.8.13",
  group: "server",
  complexity: "O(1)",
  flags: ["admin", "noscript", "loading", "stale"],
  tips: [
    "nondeterministic_output",
    "request_policy:all_nodes",
    "response_policy:special",
  ],
} satisfies Partial<CommandSpec>;

const latencyDoctor: CommandSpec = {
  ...REPORT,
  name: "doctor",
  summary: "Explains the recorded spikes and suggests remedies.",
  arity: 2,
  handler: ({ reply, services }) => reply.verbatim(latencyReport(services)),
};

const latencyGraph: CommandSpec = {
  ...REPORT,
  name: "graph",
  summary: "Draws an event's spikes as a text chart.",
  arity: 3,
  arguments: [string("event")],
  handler: latencyGraphHandler,
};

const latencyHistogram: CommandSpec = {
  ...REPORT,
  name: "histogram",
  summary: "Reports cumulative histograms of execution time, per command.",
  since: "7.0.0",
  complexity: "O(N) for N commands",
  arity: -2,
  arguments: [string("command", { optional: true, multiple: true })],
  handler: latencyHistogramHandler,
};

const latencyHistory: CommandSpec = {
  ...REPORT,
  name: "history",
  summary: "Lists the time and duration of an event's spikes.",
  arity: 3,
  arguments: [string("event")],
  handler: latencyHistoryHandler,
};

const latencyLatest: CommandSpec = {
  ...REPORT,
  name: "latest",
  summary: "Lists each event's newest and longest spike.",
  arity: 2,
  handler: latencyLatestHandler,
};

const latencyReset: CommandSpec = {
  ...REPORT,
  name: "reset",
  summary: "Discards the spikes of the given events, or of all.",
  arity: -2,
  tips: ["request_policy:all_nodes", "response_policy:agg_sum"],
  arguments: [string("event", { optional: true, multiple: true })],
  handler: latencyResetHandler,
};

/** `LATENCY` */
export const latency: CommandSpec = {
  name: "latency",
  summary: "Inspects latency spikes and command timings.",
  since: "2.8.13",
  group: "server",
  complexity: "Varies by subcommand",
  arity: -2,
  flags: [],
  traits: { scope: "node" },
  subcommands: [
    latencyDoctor,
    latencyGraph,
    helpSpec("2.8.13", "server"),
    latencyHistogram,
    latencyHistory,
    latencyLatest,
    latencyReset,
  ],
};

function latencyGraphHandler(call: Call): void {
  const event = call.argText(2);
  const series = call.services.latency.events.get(event);
  if (series === undefined) {
    return call.reply.error(
      `ERR No samples available for event '${untilNul(event)}'`,
    );
  }
  const nowMs = call.services.clock.nowMs();
  call.reply.verbatim(latencyGraphText(event, series, nowMs));
}

function latencyHistogramHandler(call: Call): void {
  const { services, reply } = call;
  const { figures } = services.commandStats;
  services.figures.settle();
  const asked = call.argc === 2 ? commandsInOrder(services) : askedFor(call);
  const tracked = [...asked].filter(({ id }) =>
    figures[id].histogram !== undefined
  );
  reply.map(tracked.length);
  for (const { id, fullName } of tracked) {
    const histogram = figures[id].histogram!;
    reply.text(fullName);
    reply.map(2);
    reply.text("calls");
    reply.integer(histogram.total);
    reply.text("histogram_usec");
    const steps = histogram.distribution();
    reply.map(steps.length);
    for (const { microseconds, count } of steps) {
      reply.integer(microseconds);
      reply.integer(count);
    }
  }
}

/** The commands named in the arguments, each with its subcommands; unknown ones are passed over. */
function* askedFor(call: Call): Iterable<CommandEntry> {
  for (let i = 2; i < call.argc; i++) {
    const entry = call.services.table.find(call.argText(i));
    if (entry === undefined) continue;
    yield entry;
    yield* entry.subcommands;
  }
}

function latencyHistoryHandler(call: Call): void {
  const { reply, services } = call;
  const series = services.latency.events.get(call.argText(2));
  const samples = series?.samples ?? [];
  reply.array(samples.length);
  for (const { time, milliseconds } of samples) {
    reply.array(2);
    reply.integer(time);
    reply.integer(milliseconds);
  }
}

function latencyLatestHandler(call: Call): void {
  const { reply, services } = call;
  reply.array(services.latency.events.size);
  for (const [event, { max, samples }] of services.latency.events) {
    const latest = samples[samples.length - 1];
    reply.array(4);
    reply.text(event);
    reply.integer(latest.time);
    reply.integer(latest.milliseconds);
    reply.integer(max);
  }
}

function latencyResetHandler(call: Call): void {
  const { latency: monitor } = call.services;
  let events = 0;
  if (call.argc === 2) events = monitor.reset();
  for (let i = 2; i < call.argc; i++) events += monitor.reset(call.argText(i));
  call.reply.integer(events);
}
