/// <reference lib="dom" />
/** The chart of a time series, with the values of the point under the pointer. */

import { useEffect, useRef, useState } from "preact/hooks";
import UPlot from "uplot";
import { labelWidth, timeAxis, valueAxis } from "../../charts/axes.ts";
import { type Scale, scaleOf } from "../../charts/scale.ts";
import { formatDateTime, formatNumber } from "../../keys/format.ts";
import type { Series } from "./series.ts";

const HEIGHT = 260;
/** The last time that has a year of four digits. Later timestamps are shown as numbers. */
const DATE_MS_MAX = 253_402_000_000_000;

/** Half of the widest label of a date. */
const DATE_OVERHANG_PX = 48;
const VALUE_STEPS = 6;
/** The width of a step between timestamps that are shown as numbers. */
const TIMESTAMP_STEP_PX = 300;
/** The last digits of an average are rounding errors. */
const AVERAGE_DIGITS = 15;

/** The range and the ticks with which uPlot draws the positions of a scale. */
function ticksOf({ labels }: Scale): { scale: UPlot.Scale; axis: UPlot.Axis } {
  return {
    scale: { time: false, range: [0, labels.length - 1] },
    axis: {
      splits: () => [...labels.keys()],
      values: (_plot, positions) => positions.map((at) => labels[at]),
    },
  };
}

/** The positions of the points, and the scales and axes that label them. */
function layOut(
  element: HTMLElement,
  { points }: Series,
  hasDates: boolean,
): { data: UPlot.AlignedData; options: Partial<UPlot.Options> } {
  const [times, ...lines] = points[0].map((_, column) =>
    points.map((point) => point[column])
  );
  const values = scaleOf(lines.flat(), VALUE_STEPS);
  const stamps = hasDates ? undefined : scaleOf(
    times,
    Math.max(1, Math.floor(element.clientWidth / TIMESTAMP_STEP_PX)),
  );
  const [x, y] = [stamps && ticksOf(stamps), ticksOf(values)];
  // Labels are centered on their ticks, so the outer ones overhang the plot.
  const overhang = stamps ? Math.ceil(labelWidth(stamps.labels) / 2) : null;
  return {
    data: [
      stamps ? times.map(stamps.positionOf) : times,
      ...lines.map((line) =>
        line.map((value) =>
          Number.isFinite(value) ? values.positionOf(value) : null
        )
      ),
    ],
    options: {
      padding: [null, overhang ?? DATE_OVERHANG_PX, null, overhang],
      cursor: { drag: { x: hasDates } },
      scales: { x: x?.scale ?? { time: true }, y: y.scale },
      axes: [
        { ...timeAxis(element), ...x?.axis },
        { ...valueAxis(element), ...y.axis },
      ],
    },
  };
}

export function SeriesPlot({ series }: { series: Series }) {
  const { points, bucketMs } = series;
  const names = bucketMs === 0 ? ["value"] : ["average", "minimum", "maximum"];
  const host = useRef<HTMLDivElement>(null);
  const legend = useRef<HTMLUListElement>(null);
  const [pointed, setPointed] = useState<number>();
  const hasDates = points.at(-1)![0] <= DATE_MS_MAX;
  useEffect(() => {
    const element = host.current!;
    const { data, options } = layOut(element, series, hasDates);
    const plot = new UPlot(
      {
        width: element.clientWidth,
        height: HEIGHT,
        ms: 1,
        legend: { show: false },
        ...options,
        series: [
          {},
          ...names.map((label, index) => ({
            label,
            stroke: () =>
              getComputedStyle(legend.current?.children[index] ?? element)
                .color,
            width: index === 0 ? 1.5 : 0.75,
          })),
        ],
        hooks: {
          setCursor: [({ cursor }) => setPointed(cursor.idx ?? undefined)],
        },
      },
      data,
      element,
    );
    const observer = new ResizeObserver(() =>
      plot.setSize({ width: element.clientWidth, height: HEIGHT })
    );
    observer.observe(element);
    return () => {
      observer.disconnect();
      plot.destroy();
    };
  }, [series]);
  const [timeMs, ...values] = points[pointed ?? -1] ?? points.at(-1)!;
  if (bucketMs > 0) values[0] = +values[0].toPrecision(AVERAGE_DIGITS);
  return (
    <section class="chart">
      <ul ref={legend} aria-label="Values">
        {names.map((name, index) => (
          <li key={name}>
            <span>{name}</span> <b>{formatNumber(values[index])}</b>
          </li>
        ))}
        <li>
          <span>at {hasDates ? formatDateTime(new Date(timeMs)) : timeMs}</span>
        </li>
      </ul>
      <div ref={host} class="plot" aria-hidden="true" />
    </section>
  );
}
