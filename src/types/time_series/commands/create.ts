/** `TS.CREATE` and `TS.ALTER`, and `TS.LOADCHUNK`, with which AiKv recreates a long series. */

import { allOrNone } from "../../../framework/all_or_none.ts";
import type { Call } from "../../../framework/call.ts";
import {
  type CommandSpec,
  key,
  keyAt,
  string,
} from "../../../framework/spec.ts";
import { configure, setLabels, settingsOf } from "../settings.ts";
import { announce, create, type Created, planSeries } from "./_creation.ts";
import {
  ENCODING_ARGUMENT,
  parseDefinition,
  SETTING_ARGUMENTS,
} from "./_definition.ts";
import { needSeries } from "./_series.ts";

/** `TS.CREATE` */
export const tsCreate: CommandSpec = {
  name: "ts.create",
  summary: "Makes an empty time series.",
  since: "1.0.0",
  group: "timeseries",
  complexity: "O(1)",
  arity: -2,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "insert")],
  acl: ["fast", "slow"],
  arguments: [key("key"), ENCODING_ARGUMENT, ...SETTING_ARGUMENTS],
  handler: createHandler,
};

/** `TS.ALTER` */
export const tsAlter: CommandSpec = {
  name: "ts.alter",
  summary: "Changes a series' settings or labels.",
  since: "1.0.0",
  group: "timeseries",
  complexity: "O(N) for N labels",
  arity: -2,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "update")],
  arguments: [key("key"), ...SETTING_ARGUMENTS],
  handler: alterHandler,
};

/** `TS.LOADCHUNK` */
export const tsLoadchunk: CommandSpec = {
  name: "ts.loadchunk",
  summary:
    "Adds an encoded chunk of older samples to a time series. AOF rewrites and slot migration use it.",
  since: "0.3.0",
  group: "timeseries",
  complexity: "O(N) for N samples",
  arity: 3,
  flags: ["write", "denyoom"],
  keys: [keyAt(1, "RW", "insert")],
  arguments: [key("key"), string("chunk")],
  handler: loadchunkHandler,
};

function createHandler(call: Call): void {
  const definition = parseDefinition(call, 2);
  if (typeof definition === "string") return call.reply.error(definition);
  if (call.lookupWrite(1) !== 0) {
    return call.reply.error("ERR TSDB: key already exists");
  }
  const plan = planSeries(call, definition);
  let created!: Created;
  allOrNone(call, () => {
    created = create(call, plan);
    return 0;
  });
  announce(call, plan, created);
  call.notify("module", "ts.create", 1);
  call.reply.ok();
}

function alterHandler(call: Call): void {
  const { x } = call;
  const definition = parseDefinition(call, 2);
  if (typeof definition === "string") return call.reply.error(definition);
  const entry = needSeries(call, call.lookupWrite(1));
  if (entry === undefined) return;
  const { settings, labels } = definition;
  allOrNone(call, () => {
    configure(x, entry, { ...settingsOf(x, entry), ...settings });
    if (labels !== undefined) setLabels(call, entry, labels);
    return 0;
  });
  x.touched(call.db, entry, 1);
  call.notify("module", "ts.alter", 1);
  call.reply.ok();
}

function loadchunkHandler(call: Call): void {
  const { x } = call;
  const entry = needSeries(call, call.lookupWrite(1));
  if (entry === undefined) return;
  const load = (): number =>
    x.tsLoadChunk(entry, call.argPtr(2), call.argLength(2));
  if (allOrNone(call, load) === 0) {
    return call.reply.error(
      "ERR TSDB: the chunk is corrupt or does not fit the series",
    );
  }
  x.touched(call.db, entry, 1);
  // No Redis has the command.
  call.translate();
  call.reply.ok();
}
