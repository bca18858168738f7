/** Builds the bytes of RDB files and payloads from the format. */

export type Bytes = readonly number[];

/** `count` bytes of a number, the lowest first. */
export function little(value: number | bigint, count: number): number[] {
  return Array.from(
    { length: count },
    (_, i) => Number(BigInt(value) >> BigInt(8 * i) & 255n),
  );
}

export function length(value: number | bigint): number[] {
  if (value >= 0 && value < 64) return [Number(value)];
  return [0x81, ...little(value, 8).reverse()];
}

export function utf8(text: string): number[] {
  return [...new TextEncoder().encode(text)];
}

export function string(contents: string | Bytes): number[] {
  const bytes = typeof contents === "string" ? utf8(contents) : contents;
  return [...length(bytes.length), ...bytes];
}

function element(value: string | number): number[] {
  const bytes = typeof value === "number"
    ? [0xf4, ...little(value, 8)]
    : [0xf0, ...little(value.length, 4), ...utf8(value)];
  // As short as it can be, as Redis 8.8 writes it.
  const back = [];
  for (let rest = bytes.length; rest > 0; rest >>= 7) {
    back.unshift(rest & 127 | (rest > 127 ? 128 : 0));
  }
  return [...bytes, ...back];
}

/** A listpack, as a string of RDB. */
export function listpack(...values: (string | number)[]): number[] {
  const body = values.flatMap(element);
  const header = [...little(body.length + 7, 4), ...little(values.length, 2)];
  return string([...header, ...body, 255]);
}

const ALPHABET =
  "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

function packName(name: string): bigint {
  return [...name].reduce(
    (bits, letter) => bits << 6n | BigInt(ALPHABET.indexOf(letter)),
    0n,
  );
}

/** The ID of a module's type, what the module has written, and the end. */
export function moduleData(name: string, version: number, ...parts: Bytes[]) {
  const id = packName(name) << 10n | BigInt(version);
  return [...length(id), ...parts.flat(), 0];
}

export const unsignedPart = (value: number) => [2, ...length(value)];
export const stringPart = (contents: string | Bytes) => [
  5,
  ...string(contents),
];

export function doublePart(value: number): number[] {
  return [4, ...new Uint8Array(Float64Array.of(value).buffer)];
}

/** Metadata of one class, in front of a key's type. */
export function keyMetadata(name: string, isOptional: boolean): number[] {
  const spec = packName(name) << 8n | (isOptional ? 1n : 0n);
  return [243, 1, ...little(spec, 4), ...unsignedPart(7), 0];
}

const NO_CHECKSUM = little(0, 8);

export function file(magic: string, ...records: Bytes[]) {
  const body = records.flat();
  return Uint8Array.from([...utf8(magic), ...body, 255, ...NO_CHECKSUM]);
}

export function payload(version: number, ...parts: Bytes[]) {
  const body = parts.flat();
  return Uint8Array.from([...body, ...little(version, 2), ...NO_CHECKSUM]);
}
