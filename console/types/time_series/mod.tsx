/** Time series: their settings, a chart, and a form that adds a sample. */

import { useEffect, useState } from "preact/hooks";
import { formatCount, formatDuration } from "../../keys/format.ts";
import { type Argument, textOf } from "../../resp.ts";
import { Problem } from "../../screens/keys/string_value.tsx";
import { useAction } from "../../screens/keys/use_action.ts";
import { Fact } from "../../screens/storage/parts.tsx";
import { AddForm } from "../_add_form.tsx";
import type { KeyType, ValueProps } from "../key_type.ts";
import { SeriesPlot } from "./plot.tsx";
import { readSeries, type Series } from "./series.ts";

export const TIME_SERIES: KeyType = {
  name: "TSDB-TYPE",
  title: "time series",
  length: undefined,
  inputs: ["Value"],
  create: (key, [value]) => ["TS.ADD", key, "*", value],
  View: TimeSeriesValue,
};

const HOUR_MS = 3_600_000;
/** The ranges to choose from. Each ends at the last sample. */
const SPANS_MS: Readonly<Record<string, number>> = {
  "All samples": Infinity,
  "Last 30 days": 30 * 24 * HOUR_MS,
  "Last day": 24 * HOUR_MS,
  "Last hour": HOUR_MS,
  "Last minute": 60_000,
};

function formatMs(ms: number): string {
  return ms < 10_000 ? `${ms} ms` : formatDuration(Math.round(ms / 1000));
}

function TimeSeriesValue({ session, name, onChange }: ValueProps) {
  const [series, setSeries] = useState<Series>();
  const [span, setSpan] = useState("All samples");
  const action = useAction();
  const load = async () =>
    setSeries(await readSeries(session, name, SPANS_MS[span]));
  useEffect(() => void action.run(load), [session, name, span]);
  const add = async (value: string, clear: () => void) => {
    await session.call("TS.ADD", name, "*", value);
    clear();
    onChange();
    await load();
  };
  if (series === undefined) return <Problem text={action.problem} />;
  const { sampleCount, retentionMs, bucketMs, labels, points } = series;
  const labelTexts = labels.map((label) =>
    label.map((part) => textOf(part as Argument)).join("=")
  );
  return (
    <>
      <dl class="facts">
        <Fact name="Samples">{formatCount(sampleCount)}</Fact>
        <Fact name="Retention">
          {retentionMs === 0 ? "unlimited" : formatMs(retentionMs)}
        </Fact>
        <Fact name="Resolution">
          {bucketMs === 0 ? "every sample" : formatMs(bucketMs)}
        </Fact>
        <Fact name="Labels">{labelTexts.join(", ") || "none"}</Fact>
      </dl>
      <AddForm
        action={action}
        isReadOnly={session.isReadOnly}
        label="New value"
        placeholder="Value"
        inputClass="mono"
        button="Add sample"
        onAdd={add}
      >
        <select
          aria-label="Range"
          value={span}
          onChange={(event) => setSpan(event.currentTarget.value)}
        >
          {Object.keys(SPANS_MS).map((title) => (
            <option key={title}>{title}</option>
          ))}
        </select>
      </AddForm>
      {points.length > 0 && <SeriesPlot series={series} />}
    </>
  );
}
