/**
 * Creating a series at argument 1, with the compactions of `ts-compaction-policy`. It is
 * propagated as `TS.CREATE` and `TS.CREATERULE` with every setting, so that no option of a
 * replica or of a restarted server can change it.
 */

import { doubleText } from "../../../base/double_text.ts";
import { INT64_MAX } from "../../../base/int64.ts";
import type { Call } from "../../../framework/call.ts";
import type { EffectArgument } from "../../../effects/mod.ts";
import { aggregatorNumber } from "../aggregators.ts";
import type { Label } from "../label.ts";
import { type Link, notifyEntry } from "../links.ts";
import { type PolicyRule, TIME_SERIES_OPTIONS } from "../options.ts";
import {
  configure,
  type PolicyName,
  putText,
  setLabels,
  type Settings,
} from "../settings.ts";
import type { Definition } from "./_definition.ts";

/** A series that is to be created. */
interface NewSeries {
  readonly key: string;
  readonly settings: Settings & { readonly policy: PolicyName };
  readonly isUncompressed: boolean;
  readonly labels: readonly Label[];
}

interface NewCompaction extends NewSeries {
  readonly rule: PolicyRule;
}

/** The series that a command creates. */
export interface Plan {
  readonly series: NewSeries;
  readonly compactions: readonly NewCompaction[];
}

/** The entry of a new series, and its links. */
export interface Created {
  readonly entry: number;
  readonly links: readonly Link[];
}

/** An option's value, which a double may have rounded up. */
function duration(ms: number): bigint {
  return ms >= 2 ** 63 ? INT64_MAX : BigInt(ms);
}

export function defaultSettings(call: Call): NewSeries["settings"] {
  const values = call.services.config.valuesOf(TIME_SERIES_OPTIONS);
  return {
    retentionMs: duration(values.tsRetentionPolicy),
    chunkSize: values.tsChunkSizeBytes,
    policy: values.tsDuplicatePolicy,
    ignoreMs: duration(values.tsIgnoreMaxTimeDiff),
    ignoreValue: values.tsIgnoreMaxValDiff.value,
  };
}

/** The plan for a series without compactions. */
export function planSeries(call: Call, definition: Definition): Plan {
  const { settings: given, isUncompressed, labels = [] } = definition;
  const defaults = defaultSettings(call);
  const settings = {
    ...defaults,
    ...given,
    policy: given.policy ?? defaults.policy,
  };
  const series = { key: call.argText(1), settings, isUncompressed, labels };
  return { series, compactions: [] };
}

/** The key of a compaction. In a cluster, the source's key becomes its hash tag if need be. */
function compactionKey(
  call: Call,
  source: string,
  rule: PolicyRule,
): string | undefined {
  const { aggregator, bucketMs, alignMs } = rule;
  const alignment = alignMs === 0n ? "" : `_${alignMs}`;
  const suffix = `_${aggregator.toUpperCase()}_${bucketMs}${alignment}`;
  if (call.services.cluster === undefined) return source + suffix;
  const slotOf = (key: string): number =>
    call.x.keySlot(putText(call, key), key.length);
  return [source + suffix, `{${source}}${suffix}`]
    .find((key) => slotOf(key) === slotOf(source));
}

/** The plan with the compactions whose keys are free. It looks them up, so it precedes any change. */
export function planWithCompactions(call: Call, definition: Definition): Plan {
  const { db, keyspace, services: { config } } = call;
  const { series } = planSeries(call, definition);
  const { tsCompactionPolicy, tsEncoding } = config.valuesOf(
    TIME_SERIES_OPTIONS,
  );
  const compactions: NewCompaction[] = [];
  for (const rule of tsCompactionPolicy.value) {
    const key = compactionKey(call, series.key, rule);
    if (key === undefined || compactions.some((other) => other.key === key)) {
      continue;
    }
    if (keyspace.lookupWrite(db, putText(call, key), key.length) !== 0) {
      continue;
    }
    const { retentionMs, aggregator, bucketMs } = rule;
    compactions.push({
      key,
      rule,
      settings: {
        ...defaultSettings(call),
        retentionMs,
        ignoreMs: 0n,
        ignoreValue: 0,
      },
      isUncompressed: tsEncoding === "uncompressed",
      labels: [
        ...series.labels,
        ["aggregation", aggregator.toUpperCase()],
        ["time_bucket", String(bucketMs)],
      ],
    });
  }
  return { series, compactions };
}

function createOne(call: Call, series: NewSeries): number {
  const { db, x } = call;
  const { key, settings, isUncompressed, labels } = series;
  const entry = x.tsCreate(
    db,
    putText(call, key),
    key.length,
    isUncompressed ? 1 : 0,
  );
  configure(x, entry, settings);
  if (labels.length > 0) setLabels(call, entry, labels);
  return entry;
}

/** Carries out a plan, within `allOrNone`. */
export function create(call: Call, plan: Plan): Created {
  const { x } = call;
  const entry = createOne(call, plan.series);
  const links = plan.compactions.map((compaction): Link => {
    const { key, rule: { aggregator, bucketMs, alignMs } } = compaction;
    const other = createOne(call, compaction);
    x.tsSetSource(other, call.argPtr(1), call.argLength(1));
    const number = aggregatorNumber(aggregator);
    const rule = x.tsAddRule(
      entry,
      putText(call, key),
      key.length,
      number,
      bucketMs,
      alignMs,
    );
    return { rule, other };
  });
  return { entry, links };
}

function creatingCommand(series: NewSeries): EffectArgument[] {
  const { key, settings, isUncompressed, labels } = series;
  return [
    ...["TS.CREATE", key, "RETENTION", settings.retentionMs],
    ...["ENCODING", isUncompressed ? "UNCOMPRESSED" : "COMPRESSED"],
    ...["CHUNK_SIZE", settings.chunkSize],
    ...["DUPLICATE_POLICY", settings.policy.toUpperCase()],
    ...["IGNORE", settings.ignoreMs, doubleText(settings.ignoreValue)],
    ...labels.length === 0 ? [] : ["LABELS", ...labels.flat()],
  ];
}

/** Reports and propagates the keys that `create` has made. */
export function announce(
  call: Call,
  plan: Plan,
  { entry, links }: Created,
): void {
  for (const one of [entry, ...links.map(({ other }) => other)]) {
    call.x.touched(call.db, one, 1);
    notifyEntry(call, "new", one);
  }
  if (!call.services.effects.isRecording) return;
  call.rewrite(creatingCommand(plan.series));
  for (const compaction of plan.compactions) {
    const { aggregator, bucketMs, alignMs } = compaction.rule;
    call.rewrite(creatingCommand(compaction));
    call.rewrite([
      ...["TS.CREATERULE", plan.series.key, compaction.key],
      ...["AGGREGATION", aggregator, bucketMs, alignMs],
    ]);
  }
}
