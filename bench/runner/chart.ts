/** Draws panels of grouped bars as an SVG file, with Apache ECharts. */

import { init } from "echarts";

/** The background is transparent, so these are legible on white and on black. */
const TEXT_COLOR = "#768390";
/** Blue, orange and green of the Okabe–Ito palette, which suits color-blind readers. */
const BAR_COLORS = ["#1f83c4", "#e69f00", "#009e73"];

const WIDTH = 880;
const HEADER_HEIGHT = 78;
const BAR_HEIGHT = 14;
const GROUP_GAP = 16;
/** The longest bar is 1, and its label needs the rest. */
const AXIS_MAX = 1.3;

/** One bar. Its length is its value relative to the highest in its group. */
export interface Bar {
  readonly value: number;
  readonly label: string;
}

/** One figure, as a group of bars for each row. */
export interface Panel {
  readonly title: string;
  readonly subtitle: string;
  readonly groups: readonly (readonly Bar[])[];
}

/** Panels side by side. A group has one bar for each of `sides`, or none. */
export interface Chart {
  readonly sides: readonly string[];
  readonly rows: readonly string[];
  readonly labelsWidth: number;
  readonly panels: readonly Panel[];
}

function barOf(group: readonly Bar[], side: number): object {
  const values = group.map(({ value }) => value).filter(Number.isFinite);
  const share = group[side]?.value / Math.max(...values);
  return {
    value: Number.isFinite(share) ? share : 0,
    label: { formatter: group[side]?.label ?? "" },
  };
}

export function drawChart({ sides, rows, labelsWidth, panels }: Chart): string {
  const height = HEADER_HEIGHT +
    rows.length * (sides.length * BAR_HEIGHT + GROUP_GAP);
  const panelWidth = (WIDTH - labelsWidth) / panels.length;
  const leftOf = (panel: number): number => labelsWidth + panel * panelWidth;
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
      left: labelsWidth,
      padding: [4, 0],
      itemGap: 32,
      textStyle,
    },
    title: panels.map(({ title: text, subtitle: subtext }, panel) => ({
      ...{ text, subtext, textStyle, subtextStyle: { color: TEXT_COLOR } },
      ...{ left: leftOf(panel), top: 38, padding: 0, itemGap: 5 },
    })),
    grid: panels.map((_, panel) => ({
      ...{ left: leftOf(panel), width: panelWidth },
      ...{ top: HEADER_HEIGHT, bottom: 0, outerBoundsMode: "none" },
    })),
    xAxis: panels.map((_, gridIndex) => ({
      gridIndex,
      show: false,
      max: AXIS_MAX,
    })),
    yAxis: panels.map((_, gridIndex) => ({
      ...{ gridIndex, type: "category", data: [...rows], inverse: true },
      axisLabel: { show: gridIndex === 0, ...textStyle },
      axisLine: { lineStyle: { color: TEXT_COLOR } },
    })),
    series: panels.flatMap(({ groups }, panel) =>
      sides.map((name, side) => ({
        ...{ type: "bar", name, xAxisIndex: panel, yAxisIndex: panel },
        ...{ barWidth: BAR_HEIGHT - 2, barGap: "16%", silent: true },
        label: { show: true, position: "right", color: TEXT_COLOR },
        data: groups.map((group) => barOf(group, side)),
      }))
    ),
  });
  const svg = chart.renderToSVGString();
  chart.dispose();
  // The styles only describe hovering, and their class names change from run to run.
  return `${svg.replace(/<style\s*>.*<\/style>| class="[^"]*"/gs, "")}\n`;
}
