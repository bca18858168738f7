/** Reading of the JSON that the store, a node's files and other nodes supply. */

/** The members of a JSON object, which the caller must check. It has none if the text is corrupt. */
export function jsonObject<Shape = Record<string, unknown>>(
  text: string,
): Partial<Shape> {
  try {
    return Object(JSON.parse(text));
  } catch {
    return {};
  }
}
