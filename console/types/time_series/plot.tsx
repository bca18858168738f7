/// <reference lib="dom" />
/** The chart of a time series, with the values of the point under the pointer. */

import { useEffect, useRef, useState } from "preact/hooks";
import UPlot from "uplot";
import { formatDateTime } from "../../keys/format.ts";
import { themedAxis } from "../../overview/chart.tsx";
import type { Series } from "./series.ts";

const HEIGHT = 260;
/** The last time that has a year of four digits. Later timestamps are shown as numbers. */
const DATE_MS_MAX = 253_402_000_000_000;

function formatValue(value: number): string {
  return String(Number(value.toPrecision(10)));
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
    const axis = themedAxis(element);
    const [times, ...lines] = points[0].map((_, column) =>
      points.map((point) =>
        Number.isFinite(point[column]) ? point[column] : null
      )
    );
    const plot = new UPlot(
      {
        width: element.clientWidth,
        height: HEIGHT,
        ms: 1,
        legend: { show: false },
        scales: { x: { time: hasDates } },
        axes: [{ ...axis, grid: { show: false } }, { ...axis, size: 72 }],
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
      [times as number[], ...lines],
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
  return (
    <section class="chart">
      <ul ref={legend} aria-label="Values">
        {names.map((name, index) => (
          <li key={name}>
            <span>{name}</span> <b>{formatValue(values[index])}</b>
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
