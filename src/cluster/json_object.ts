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

/** Whether a member is a whole number from 0 up. */
export function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && Number(value) >= 0;
}
