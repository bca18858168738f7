/** RESP2 as byte strings, parsed without loss. */

import type { Reply } from "./_fixture.ts";

/** All the replies, or commands, in a text. */
export function parseReplies(text: string): Reply[] {
  let at = 0;
  const next = (): Reply => {
    const end = text.indexOf("\r\n", at);
    if (end < 0) {
      throw new Error(`incomplete reply: ${text.slice(at, at + 99)}`);
    }
    const kind = text[at];
    const line = text.slice(at + 1, end);
    at = end + 2;
    if (kind === "-") return new Error(line);
    if (kind === "+" || kind === ":") return line;
    const length = Number(line);
    if (length < 0) return null;
    if (kind === "*") {
      const items: Reply[] = [];
      while (items.length < length) items.push(next());
      return items;
    }
    at += length + 2;
    return text.slice(end + 2, at - 2);
  };
  const replies: Reply[] = [];
  while (at < text.length) replies.push(next());
  return replies;
}
