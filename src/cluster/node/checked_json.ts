/**
 * A node's files are JSON objects whose last member is a checksum of the text before
 * it: `{…,"check":"<16 hex digits of the SHA-1>"}`. Files without one are accepted.
 */

import { sha1 } from "../../base/sha1.ts";
import { jsonObject } from "../json_object.ts";

const CHECK_DIGITS = 16;

function checkOf(text: string): string {
  return sha1(new TextEncoder().encode(text)).toHex().slice(0, CHECK_DIGITS);
}

/** The contents of a file for the text of an object that is not empty. */
export function withCheck(json: string): string {
  const members = json.slice(0, -1);
  return `${members},"check":"${checkOf(members)}"}\n`;
}

/** The members of a file's object; none if it is no JSON, or its checksum is wrong. */
export function parseChecked(
  text: string,
): Readonly<Record<string, unknown>> {
  const check = /,"check":"(\w*)"}\s*$/.exec(text);
  const isCorrupt = check !== null &&
    check[1] !== checkOf(text.slice(0, check.index));
  return isCorrupt ? {} : jsonObject(text);
}
