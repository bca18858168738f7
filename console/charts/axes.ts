/// <reference lib="dom" />
/** The axes that all charts share: their colours, and room for their labels. */

import type UPlot from "uplot";

const FONT = "11px system-ui, sans-serif";
const GAP_PX = 4;
/** Charts with short labels are aligned with each other. */
const VALUE_AXIS_PX_MIN = 62;

let ruler: CanvasRenderingContext2D | undefined;

/** The width of the widest label with a gap on each side, in CSS pixels. */
export function labelWidth(labels: readonly (string | null)[]): number {
  const context = ruler ??= document.createElement("canvas").getContext("2d")!;
  context.font = FONT;
  const widths = labels.map((label) => context.measureText(label ?? "").width);
  return Math.ceil(Math.max(0, ...widths)) + 2 * GAP_PX;
}

/** An axis in the colours of a `.plot` element. */
function themedAxis(element: HTMLElement): UPlot.Axis {
  // Colours are asked for as they are when it draws: the theme may have changed.
  return {
    stroke: () => getComputedStyle(element).color,
    font: FONT,
    grid: { stroke: () => getComputedStyle(element).borderColor, width: 1 },
    ticks: { show: false },
  };
}

/** The horizontal axis, with room for labels such as `14:05:09`. */
export function timeAxis(element: HTMLElement): UPlot.Axis {
  return {
    ...themedAxis(element),
    // Below the lowest label of the other axis, which may stand beside the first time.
    gap: 7,
    space: 70,
    grid: { show: false },
  };
}

/** The vertical axis, as wide as its labels need. */
export function valueAxis(element: HTMLElement): UPlot.Axis {
  return {
    ...themedAxis(element),
    gap: GAP_PX,
    // The first call comes before there are labels.
    size: (_plot, labels: string[] | null) =>
      Math.max(VALUE_AXIS_PX_MIN, labelWidth(labels ?? [])),
  };
}
