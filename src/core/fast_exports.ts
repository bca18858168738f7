/**
 * A module's exports as an object whose calls V8 can cache. An object with more than
 * 1,020 properties is a hash table, which is searched at every call. The exports are
 * therefore spread over a chain of prototypes, each of them below that limit.
 */

const PROPERTIES_PER_OBJECT = 1000;

/** The exports of an instance, however many it has. */
export function fastExports<Exports>(
  { exports }: WebAssembly.Instance,
): Exports {
  const entries = Object.entries(exports);
  let chain: object = Object.prototype;
  for (let at = 0; at < entries.length; at += PROPERTIES_PER_OBJECT) {
    // This begins as a hash table. Adding so many fast properties takes quadratic time.
    const part: Record<string, unknown> = Object.create(null);
    for (const [name, value] of entries.slice(at, at + PROPERTIES_PER_OBJECT)) {
      part[name] = value;
    }
    chain = Object.setPrototypeOf(part, chain);
  }
  // V8 gives an object fast properties when it is used as a prototype.
  return Object.create(chain);
}
