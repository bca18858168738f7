/** The parts of `node:process` and `node:util` that the library's calls use. */

export function inspect(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value);
  const isPlain = value === null ||
    !["object", "function"].includes(typeof value);
  return isPlain ? String(value) : Object.prototype.toString.call(value);
}

export default {
  emitWarning: (text: string): void => console.warn(text),
};
