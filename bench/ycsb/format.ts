/** Numbers as the report and its charts write them. */

/** Three significant digits. A figure of no operations is not finite, or null once saved. */
export function rounded(value: number): string {
  if (!Number.isFinite(value)) return "none";
  return value >= 99.95 ? count(value) : value.toPrecision(3);
}

/** A whole number such as `1,000`. */
export function count(value: number): string {
  return Math.round(value).toLocaleString("en");
}

/** A rate such as `850`, `2.31k` or `220k`. */
export function rate(perSecond: number): string {
  if (!Number.isFinite(perSecond)) return "none";
  return perSecond < 1000 ? count(perSecond) : `${rounded(perSecond / 1000)}k`;
}
