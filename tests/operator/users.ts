/** The model knows a user as one value, which is both its password and its key pattern. */

import { createHash } from "node:crypto";
import type { Value } from "./model/register.ts";

export function rulesOf(value: string): string[] {
  return ["on", `>${value}`, `~${value}`, "+get"];
}

/** Returns a user's value from `ACL LIST`, or its whole line if no value explains that. */
export function userIn(list: readonly string[], name: string): Value {
  const line = list.find((one) => one.startsWith(`user ${name} `));
  if (line === undefined) return null;
  const [, hash, value = ""] =
    / on [^#]*#(\w+) ~(\w+) [^~]*\+get$/.exec(line) ?? [];
  const isWhole = hash === createHash("sha256").update(value).digest("hex");
  return isWhole ? value : line;
}
