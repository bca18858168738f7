/** Numbers and tables as the reports write them. */

/** Three significant digits. A figure of no operations is not finite, or null once saved. */
export function rounded(value: number): string {
  if (!Number.isFinite(value)) return "none";
  if (value === 0) return "0";
  return Math.abs(value) >= 99.95 ? count(value) : value.toPrecision(3);
}

/** A whole number such as `1,000`. */
export function count(value: number): string {
  return Math.round(value).toLocaleString("en");
}

/** A rate such as `850`, `2.31k` or `220k`. */
export function rate(perSecond: number): string {
  return perSecond >= 1000
    ? `${rounded(perSecond / 1000)}k`
    : rounded(perSecond);
}

/** A Markdown table with aligned columns, whose first row is the heading. */
export function markdownTable(rows: readonly (readonly string[])[]): string {
  const [head, ...body] = rows;
  const widths = head.map((_, column) =>
    Math.max(3, ...rows.map((row) => row[column].length))
  );
  return [head, widths.map((width) => "-".repeat(width)), ...body]
    .map((row) => row.map((cell, column) => cell.padEnd(widths[column])))
    .map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}
