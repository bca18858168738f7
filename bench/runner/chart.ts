/** Draws panels of grouped bars or of curves as an SVG file, with Apache ECharts. */

import { type EChartsCoreOption, init } from "echarts";

/** The background is transparent, so these are legible on white and on black. */
const TEXT_COLOR = "#768390";
/** Blue, orange and green of the Okabe–Ito palette, which suits color-blind readers. */
const BAR_COLORS = ["#1f83c4", "#e69f00", "#009e73"];

const textStyle = { color: TEXT_COLOR, fontSize: 13 };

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
  return svgOf(height, {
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
}

/** One plot, with the points of each side. Its y axis is logarithmic. */
export interface Plot {
  readonly title: string;
  /** Whether its y axis fits its own points, and not those of all plots. */
  readonly hasOwnScale?: boolean;
  readonly curves: readonly (readonly (readonly [x: number, y: number])[])[];
}

/** Plots side by side, with the same x axis. */
export function drawCurves(
  sides: readonly string[],
  [xName, yName]: readonly string[],
  plots: readonly Plot[],
  xScale: "linear" | "log" = "linear",
): string {
  const [margin, plotWidth] = [64, WIDTH / plots.length];
  const points = plots.flatMap(({ curves }) => curves.flat());
  const [xs, ys] = [0, 1].map((axis) => points.map((point) => point[axis]));
  const [xMin, xMax] = [Math.min(...xs), Math.max(...xs)];
  const xRange = xScale === "log"
    ? {
      type: "log",
      min: 10 ** Math.floor(Math.log10(xMin)),
      max: 10 ** Math.ceil(Math.log10(xMax)),
    }
    : {
      splitNumber: 3,
      min: Math.floor(xMin * 20) / 20,
      max: Math.ceil(xMax * 20) / 20,
    };
  const yRangeOf = ({ hasOwnScale, curves }: Plot): object => {
    const values = hasOwnScale ? curves.flat().map(([, y]) => y) : ys;
    return {
      min: 2 ** Math.floor(Math.log2(Math.min(...values))),
      max: 2 ** Math.ceil(Math.log2(Math.max(...values))),
    };
  };
  const axis = {
    nameLocation: "middle",
    nameTextStyle: textStyle,
    axisLabel: { color: TEXT_COLOR },
    splitLine: { lineStyle: { color: TEXT_COLOR, opacity: 0.25 } },
  };
  return svgOf(340, {
    legend: { top: 0, itemGap: 32, textStyle },
    title: plots.map(({ title: text }, at) => ({
      text,
      textStyle,
      top: 32,
      left: at * plotWidth + margin,
    })),
    grid: plots.map((_, at) => ({
      left: at * plotWidth + margin,
      width: plotWidth - margin - 12,
      top: 64,
      bottom: 48,
      outerBoundsMode: "none",
    })),
    xAxis: plots.map((_, gridIndex) => ({
      ...axis,
      gridIndex,
      name: xName,
      nameGap: 28,
      ...xRange,
    })),
    yAxis: plots.map((plot, gridIndex) => ({
      ...axis,
      gridIndex,
      type: "log",
      logBase: 2,
      name: gridIndex === 0 ? yName : "",
      nameGap: 48,
      ...yRangeOf(plot),
    })),
    series: plots.flatMap(({ curves }, at) =>
      sides.map((name, side) => ({
        type: "line",
        name,
        xAxisIndex: at,
        yAxisIndex: at,
        symbol: "circle",
        symbolSize: 7,
        data: curves[side],
      }))
    ),
  });
}

function svgOf(height: number, option: EChartsCoreOption): string {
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
    ...option,
  });
  const svg = chart.renderToSVGString();
  chart.dispose();
  // The styles only describe hovering, and their class names change from run to run.
  return `${svg.replace(/<style\s*>.*<\/style>| class="[^"]*"/gs, "")}\n`;
}
