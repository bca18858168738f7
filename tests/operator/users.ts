/** The model knows a user by its password. All have the same permissions. */

import { createHash } from "node:crypto";
import type { Value } from "./model/register.ts";

const passwordByHash = new Map<string, string>();

export function rulesOf(password: string): string[] {
  const hash = createHash("sha256").update(password).digest("hex");
  passwordByHash.set(hash, password);
  return ["on", `>${password}`, "~doc:*", "+hget"];
}

/** Returns a user's password from `ACL LIST`, or its whole line if it has other rules. */
export function userIn(list: readonly string[], name: string): Value {
  const line = list.find((one) => one.startsWith(`user ${name} `));
  if (line === undefined) return null;
  const [, hash] = / on [^#]*#(\w+) ~doc:\* [^~]*-@all \+hget$/.exec(line) ??
    [];
  return passwordByHash.get(hash) ?? line;
}
