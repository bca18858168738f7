/// <reference lib="dom" />
/** A chart of the last minutes, with the names and present values of its lines. */

import { useEffect, useRef } from "preact/hooks";
import UPlot from "uplot";
import { labelWidth, timeAxis, valueAxis } from "../charts/axes.ts";
import type { History, Sample } from "./history.ts";

/** A line of a chart. */
export interface Line {
  readonly label: string;
  /** Its value in a sample; null leaves a gap. */
  of(sample: Sample): number | null;
}

/** Where lines of the grid may be: numbers that are round in their unit. */
const STEPS = {
  counts: powers(10).flatMap((power) => [power, 2 * power, 5 * power]),
  bytes: powers(2),
  /** Each ten times the one before: for values that differ by orders of magnitude. */
  orders: undefined,
} as const;

function powers(base: number): number[] {
  const powers = [1];
  while (powers.at(-1)! < 1e13) powers.push(powers.at(-1)! * base);
  return powers;
}

const HEIGHT = 133;
/** A history that has just begun is shown over this time. */
const SECONDS_MIN = 60;
/** Pointing at a moment in one chart shows it in all. */
const CURSORS = "overview";

export function Chart({ title, lines, format, steps, history, seconds }: {
  title: string;
  /** At most six: there are no more colours to tell apart. */
  lines: readonly Line[];
  /** A value with its unit. */
  format: (value: number) => string;
  steps: keyof typeof STEPS;
  history: History;
  /** Time that the chart covers. */
  seconds: number;
}) {
  const host = useRef<HTMLDivElement>(null);
  const legend = useRef<HTMLUListElement>(null);
  const labels = lines.map(({ label }) => label).join();
  useEffect(() => {
    const element = host.current!;
    const items = [...legend.current!.children] as HTMLElement[];
    const color = (index: number) => () => getComputedStyle(items[index]).color;
    const plot = new UPlot(
      options(element, lines, { format, steps, color }),
      [[]],
      element,
    );
    const showValues = () => {
      const at = plot.cursor.idx ?? plot.data[0].length - 1;
      items.forEach((item, index) => {
        const value = plot.data[index + 1]?.[at];
        item.lastElementChild!.textContent = value === null ||
            value === undefined
          ? "–"
          : format(value);
      });
    };
    plot.hooks.setCursor = [showValues];
    let frame = 0;
    const draw = () => {
      frame = 0;
      const end = history.samples.at(-1)?.time ?? 0;
      const samples = history.samples.filter(({ time }) =>
        time >= end - seconds
      );
      const times = samples.map(({ time }) => time);
      const values = lines.map((line) => samples.map((each) => line.of(each)));
      plot.setData([times, ...values], false);
      const shown = Math.max(end - (times[0] ?? end), SECONDS_MIN);
      plot.setScale("x", { min: end - shown, max: end });
      showValues();
    };
    // However often there is something new, it is drawn once a frame.
    const ask = () => frame ||= requestAnimationFrame(draw);
    const unfollow = history.follow(ask);
    const observer = new ResizeObserver(() => {
      plot.setSize({ width: element.clientWidth, height: HEIGHT });
    });
    observer.observe(element);
    ask();
    return () => {
      unfollow();
      observer.disconnect();
      cancelAnimationFrame(frame);
      plot.destroy();
    };
  }, [history, seconds, labels]);
  return (
    <section class="chart">
      <h2>{title}</h2>
      <ul ref={legend}>
        {lines.map(({ label }) => (
          <li key={label}>
            <span>{label}</span> <b></b>
          </li>
        ))}
      </ul>
      <div ref={host} class="plot" aria-hidden="true" />
    </section>
  );
}

function options(
  element: HTMLElement,
  lines: readonly Line[],
  { format, steps, color }: {
    format: (value: number) => string;
    steps: keyof typeof STEPS;
    color: (index: number) => () => string;
  },
): UPlot.Options {
  return {
    width: element.clientWidth,
    height: HEIGHT,
    padding: [null, Math.ceil(labelWidth(["00:00:00"]) / 2), null, null],
    legend: { show: false },
    cursor: {
      sync: { key: CURSORS },
      drag: { x: false, y: false },
      points: { size: 5 },
    },
    scales: {
      x: { time: true },
      y: steps === "orders"
        ? {
          distr: 3,
          range: (_plot, _min, max) => [1, Math.max(max * 2, 1000)],
        }
        : { range: (_plot, _min, max) => [0, max > 0 ? max * 1.1 : 1] },
    },
    axes: [
      {
        ...timeAxis(element),
        size: 25,
        values: (_plot, times) => times.map(formatTime),
      },
      {
        ...valueAxis(element),
        space: 28,
        ...(STEPS[steps] === undefined
          ? {
            splits: (_plot, _axis, _min, max) => decades(max),
            // uPlot would leave some of these lines without a label.
            filter: (_plot, splits) => splits,
          }
          : { incrs: [...STEPS[steps]] }),
        values: (_plot, values) =>
          values.map((value) => value === null ? null : format(value)),
      },
    ],
    series: [
      {},
      ...lines.map(({ label }, index) => ({
        label,
        stroke: color(index),
        width: 1.25,
        points: { show: false },
      })),
    ],
  };
}

function formatTime(seconds: number): string {
  const time = new Date(seconds * 1000).toTimeString();
  return time.slice(0, seconds % 60 === 0 ? 5 : 8);
}

/** Every other power of ten, so that there is room for their names. */
function decades(max: number): number[] {
  return powers(100).filter((power) => power <= max);
}
