/** Generated code, as V8 compiles it. */

/** Makes a function of the values that its code names. */
export type Factory<Made> = (names: Readonly<Record<string, unknown>>) => Made;

/**
 * V8 keeps what `new Function` compiles in its compilation cache, long after the function
 * is gone. It cannot cache code with a tagged template, because each evaluation must have
 * its own template object. This one follows the `return`, and never runs.
 */
const NOT_CACHED = "\nnames``;";

/** Compiles the body of a function. The code is collected with the functions that it makes. */
export function newFactory<Made>(text: string): Factory<Made> {
  return new Function("names", text + NOT_CACHED) as Factory<Made>;
}
