/**
 * `struct` for what scripts mostly do with it: formats without alignment, which are read
 * once, and values of the right types. All else, and every error, is left to the library.
 */

import { newPlaces } from "./items.ts";
import { allocate, announceText, spend } from "./meter.ts";
import { FIELD_BYTES, FIELD_STEPS, shortFormat } from "./struct_format.ts";
import { packNumber, unpackNumber } from "./struct_numbers.ts";

function announce(fieldCount: number): void {
  allocate(fieldCount * FIELD_BYTES);
  spend(fieldCount * FIELD_STEPS);
}

/** `struct.pack` of a format and values; `undefined` if the library has to do it. */
export function packPlain(args: readonly unknown[]): string | undefined {
  const fields = shortFormat(args[0])?.packed;
  if (fields === undefined || args.length <= fields.length) return undefined;
  announce(fields.length);
  let text = "";
  for (let index = 0; index < fields.length; index++) {
    const field = fields[index];
    const { size } = field;
    const value = args[index + 1];
    if (field.kind === "text") {
      if (typeof value !== "string" || value.length < size) return undefined;
      announceText(value);
      text += value.length === size ? value : value.slice(0, size);
    } else if (typeof value !== "number" || value !== value) return undefined;
    else text += packNumber(field, value);
  }
  return text;
}

/** `struct.unpack` of a format and a string; `undefined` if the library has to do it. */
export function unpackPlain(args: readonly unknown[]): unknown[] | undefined {
  const format = shortFormat(args[0]);
  const data = args[1];
  if (format?.packed === undefined || args.length !== 2) return undefined;
  if (typeof data !== "string" || data.length < format.size) return undefined;
  const fields = format.packed;
  announce(fields.length);
  announceText(data);
  const values = newPlaces(fields.length + 1);
  let place = 0;
  for (let index = 0; index < fields.length; index++) {
    const field = fields[index];
    if (field.kind === "text") {
      values[index] = data.slice(place, place + field.size);
    } else values[index] = unpackNumber(field, data, place);
    place += field.size;
  }
  values[fields.length] = place + 1;
  return values;
}
