/** Vectors: arrays of numbers in JSON, and little-endian components in hashes. */

import { formatCount } from "../keys/format.ts";
import { ExactNumber, type JsonValue } from "../keys/json.ts";

export interface ComponentType {
  readonly bytes: number;
  /** Undefined in a browser that lacks the type. */
  read(view: DataView, offset: number): number | undefined;
}

/** The types of components, by their names in `FT.CREATE`. */
export const COMPONENT_TYPES: Readonly<Record<string, ComponentType>> = {
  FLOAT32: { bytes: 4, read: (view, at) => view.getFloat32(at, true) },
  FLOAT64: { bytes: 8, read: (view, at) => view.getFloat64(at, true) },
  FLOAT16: { bytes: 2, read: (view, at) => view.getFloat16?.(at, true) },
  BFLOAT16: { bytes: 2, read: readBfloat16 },
  INT8: { bytes: 1, read: (view, at) => view.getInt8(at) },
  UINT8: { bytes: 1, read: (view, at) => view.getUint8(at) },
};

const PREVIEW_COMPONENTS = 4;
const PREVIEW_DIGITS = 4;

/** A bfloat16 is the upper half of a 32-bit float. */
function readBfloat16(view: DataView, offset: number): number {
  const bits = Uint32Array.of(view.getUint16(offset, true) << 16);
  return new Float32Array(bits.buffer)[0];
}

/** The components; undefined if the type is unknown or the length does not fit it. */
export function readVector(
  bytes: Uint8Array,
  typeName: string,
): number[] | undefined {
  const type: ComponentType | undefined = COMPONENT_TYPES[typeName];
  if (type === undefined || bytes.length % type.bytes !== 0) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const components = Array.from(
    { length: bytes.length / type.bytes },
    (_, index) => type.read(view, index * type.bytes),
  );
  return components.every((each) => each !== undefined)
    ? components
    : undefined;
}

/** `[0.1235, -1, 0.5, 2, … 384 numbers]`. */
export function previewVector(components: readonly number[]): string {
  const first = components.slice(0, PREVIEW_COMPONENTS)
    .map((each) =>
      Number.isInteger(each) ? each : +each.toPrecision(PREVIEW_DIGITS)
    );
  const rest = components.length > first.length
    ? [`… ${formatCount(components.length)} numbers`]
    : [];
  return `[${[...first, ...rest].join(", ")}]`;
}

/** The elements of a JSON array that has numbers and nothing else. */
export function numbersOf(value: JsonValue): number[] | undefined {
  if (!Array.isArray(value) || value.length === 0) return undefined;
  const numbers = value.map((each) =>
    each instanceof ExactNumber ? Number(each.digits) : each
  );
  return numbers.every((each) => typeof each === "number")
    ? numbers
    : undefined;
}
