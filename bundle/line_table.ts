/** Reduces a source map to the table that bundle/runtime/stack_traces.ts reads. */

const DIGITS =
  "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

/** The numbers of a segment, which are Base64 VLQs (ECMA-426). */
function decodeSegment(segment: string): number[] {
  const numbers: number[] = [];
  let value = 0;
  let shift = 0;
  for (const character of segment) {
    const digit = DIGITS.indexOf(character);
    value |= (digit & 31) << shift;
    shift += 5;
    if (digit >= 32) continue;
    numbers.push(value & 1 ? -(value >>> 1) : value >>> 1);
    value = shift = 0;
  }
  return numbers;
}

/** One row for each place where the code passes to another line of the sources. */
export function lineTable(mappings: string): Uint8Array {
  const rows: number[] = [];
  let [file, sourceLine, sourceColumn] = [0, 0, 0];
  for (const [line, segments] of mappings.split(";").entries()) {
    let column = 0;
    for (const segment of segments.split(",")) {
      const steps = decodeSegment(segment);
      column += steps[0] ?? 0;
      if (steps.length < 4) continue;
      file += steps[1];
      sourceLine += steps[2];
      sourceColumn += steps[3];
      if (rows.length > 0 && steps[1] === 0 && steps[2] === 0) continue;
      rows.push(line, column, file, sourceLine, sourceColumn);
    }
  }
  return new Uint8Array(Uint32Array.from(rows).buffer);
}
