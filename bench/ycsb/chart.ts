/** Draws a comparison as an SVG file, with Apache ECharts. */

import { type BarSeriesOption, init } from "echarts";
import { rate, rounded } from "./format.ts";
import { type Comparison, failuresOf, type Measurement } from "./results.ts";

/** The background is transparent, so these are legible on white and on black. */
const TEXT_COLOR = "#768390";
/** Blue, orange and green of the Okabe–Ito palette, which suits color-blind readers. */
const BAR_COLORS = ["#1f83c4", "#e69f00", "#009e73"];

const WIDTH = 880;
const LABELS_WIDTH = 90;
const HEADER_HEIGHT = 78;
const BAR_HEIGHT = 14;
const GROUP_GAP = 16;
/** The longest bar is 1, and its label needs the rest. */
const AXIS_MAX = 1.3;

const PANELS = [
  ["Operations per second", "higher is better", "perSecond", rate],
  ["p99 latency, ms", "lower is better", "p99Ms", rounded],
  ["CPU µs per operation", "lower is better", "cpuUs", rounded],
] as const;

/** The bars of one server in one panel, each relative to the longest of its workload. */
function barsOf(
  rows: readonly (readonly Measurement[])[],
  side: number,
  panel: number,
): BarSeriesOption["data"] {
  const [, , figure, format] = PANELS[panel];
  return rows.map((row) => {
    const values = row.map((measurement) => measurement[figure]);
    const share = values[side] / Math.max(...values.filter(Number.isFinite));
    const note = failuresOf(row[side]) > 0 ? " (failures)" : "";
    return {
      value: Number.isFinite(share) ? share : 0,
      label: { formatter: format(values[side]) + note },
    };
  });
}

/** Throughput, p99 and CPU time in three panels, with a group of bars per workload. */
export function chartOf(
  { titles, rows }: Comparison,
  names: readonly string[],
): string {
  const height = HEADER_HEIGHT +
    names.length * (titles.length * BAR_HEIGHT + GROUP_GAP);
  const panelWidth = (WIDTH - LABELS_WIDTH) / PANELS.length;
  const leftOf = (panel: number): number => LABELS_WIDTH + panel * panelWidth;
  const textStyle = { color: TEXT_COLOR, fontSize: 13 };
  const chart = init(null, null, {
    renderer: "svg",
    ssr: true,
    width: WIDTH,
    height,
  });
  chart.setOption({
    animation: false,
    color: BAR_COLORS,
    textStyle: { fontFamily: "sans-serif" },
    legend: {
      top: 0,
      left: LABELS_WIDTH,
      padding: [4, 0],
      itemGap: 32,
      textStyle,
    },
    title: PANELS.map(([text, subtext], panel) => ({
      ...{ text, subtext, textStyle, subtextStyle: { color: TEXT_COLOR } },
      ...{ left: leftOf(panel), top: 38, padding: 0, itemGap: 5 },
    })),
    grid: PANELS.map((_, panel) => ({
      ...{ left: leftOf(panel), width: panelWidth },
      ...{ top: HEADER_HEIGHT, bottom: 0, outerBoundsMode: "none" },
    })),
    xAxis: PANELS.map((_, gridIndex) => ({
      gridIndex,
      show: false,
      max: AXIS_MAX,
    })),
    yAxis: PANELS.map((_, gridIndex) => ({
      ...{ gridIndex, type: "category", data: [...names], inverse: true },
      axisLabel: { show: gridIndex === 0, ...textStyle },
      axisLine: { lineStyle: { color: TEXT_COLOR } },
    })),
    series: PANELS.flatMap((_, panel) =>
      titles.map((name, side) => ({
        ...{ type: "bar", name, xAxisIndex: panel, yAxisIndex: panel },
        ...{ barWidth: BAR_HEIGHT - 2, barGap: "16%", silent: true },
        label: { show: true, position: "right", color: TEXT_COLOR },
        data: barsOf(names.map((name) => rows[name]), side, panel),
      }))
    ),
  });
  const svg = chart.renderToSVGString();
  chart.dispose();
  // The styles only describe hovering, and their class names change from run to run.
  return `${svg.replace(/<style\s*>.*<\/style>| class="[^"]*"/gs, "")}\n`;
}
