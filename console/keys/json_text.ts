/** Indentation of JSON that is stored in a string. */

import { DEPTH_MAX, ELEMENTS_MAX } from "../decoding/limits.ts";

/** Whether text begins like a JSON object or array. */
export function startsLikeJson(text: string): boolean {
  return /^\s*[[{]/.test(text);
}

/**
 * The text with one member or element per line; undefined unless it is a JSON object
 * or array within the limits.
 * Only white space between tokens changes, so large numbers, escapes, and
 * the order and repetition of names stay as they are stored.
 */
export function indentJson(text: string): string | undefined {
  if (!startsLikeJson(text) || !isJson(text)) return undefined;
  const parts: string[] = [];
  let depth = 0;
  let commaCount = 0;
  let previous = "";
  for (const token of tokensOf(text)) {
    const closes = token === "}" || token === "]";
    const followsOpening = previous === "{" || previous === "[";
    if (closes) depth--;
    // An empty object or array stays on one line.
    if (previous === "," || closes !== followsOpening) {
      parts.push("\n", "  ".repeat(depth));
    }
    parts.push(token === ":" ? ": " : token);
    if (token === "{" || token === "[") depth++;
    if (token === ",") commaCount++;
    if (depth > DEPTH_MAX || commaCount >= ELEMENTS_MAX) return undefined;
    previous = token;
  }
  return parts.join("");
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** The tokens of valid JSON. */
function* tokensOf(json: string): Generator<string> {
  const start = /["{}[\],:]|[^\s"{}[\],:]+/g;
  for (let found; (found = start.exec(json)) !== null;) {
    if (found[0] === '"') {
      let end = start.lastIndex;
      while (json[end] !== '"') end += json[end] === "\\" ? 2 : 1;
      start.lastIndex = end + 1;
    }
    yield json.slice(found.index, start.lastIndex);
  }
}
