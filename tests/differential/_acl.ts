/** How replies about users compare, given that AiKv has commands that Redis lacks. */

import { COMMAND_TABLE } from "../../src/composition/mod.ts";
import { REFERENCE_VERSION, type RespValue } from "../_support/mod.ts";
import { textOf } from "./_intended.ts";
import { DATA_TYPES } from "../../src/types/registry.ts";
import { ACL_CATEGORIES } from "../../src/framework/spec.ts";

const REFERENCE_MAJOR = REFERENCE_VERSION.split(".").map(Number);

const MODULE_TYPES = DATA_TYPES.filter(({ module }) => module?.isOptional);

/**
 * Groups of commands that the reference has not: those of modules, as it loads
 * none, and those of AiKv's own store and backups.
 */
export const OTHER_GROUPS: readonly string[] = [
  ...MODULE_TYPES.flatMap(({ groups }) => Object.keys(groups)),
  "search",
  "lsm",
  "archive",
];

/** Categories that the reference has, too. */
export const COMMON_CATEGORIES: readonly string[] = ACL_CATEGORIES;

/** Commands whose version is one of Valkey. */
const OF_VALKEY = /^(commandlog|client\|(capa|import-source)|script\|show)/;

/** Full names of the commands that both servers have, in the same categories. */
export const COMMON_COMMANDS: readonly string[] = COMMAND_TABLE.entries
  .filter(({ spec }) => !OTHER_GROUPS.includes(spec.group))
  .filter(({ spec, parent }) => isOld(spec.since) && isOld(parent?.spec.since))
  .filter(({ spec }) => spec.group !== "vector_set")
  .map(({ fullName }) => fullName)
  .filter((name) => !OF_VALKEY.test(name));

const COMMON = new Set(COMMON_COMMANDS);

function isOld(since = "1.0.0"): boolean {
  // AiKv's own commands have its version.
  if (since.startsWith("0.")) return false;
  const version = since.split(".").map(Number);
  const at = REFERENCE_MAJOR.findIndex((part, i) => part !== version[i]);
  return at < 0 || version[at] < REFERENCE_MAJOR[at];
}

function compared(expected: string, got: string): string | undefined {
  return expected === got ? undefined : `expected ${expected}, got ${got}`;
}

/** ACL CAT: names of categories, or of commands in no order. */
export function sameCommandNames(
  reference: RespValue,
  subject: RespValue,
): string | undefined {
  const normal = (value: RespValue) => {
    const names = "items" in value
      ? (value.items ?? []).map((item) => textOf(item) ?? item.kind)
      : [];
    return names[0] === "keyspace"
      ? names.filter((name) => COMMON_CATEGORIES.includes(name)).join(" ")
      : names.filter((name) => COMMON.has(name)).sort().join(" ");
  };
  return compared(normal(reference), normal(subject));
}

/** ACL LOG: fields up to the name of the user; the others are each server's own. */
export function sameAclLog(
  reference: RespValue,
  subject: RespValue,
): string | undefined {
  const normal = (value: RespValue) =>
    "items" in value
      ? (value.items ?? []).map((entry) =>
        "items" in entry
          ? `${entry.kind} ${
            entry.items!.slice(0, 10).map((item) =>
              item.kind === "integer"
                ? String(item.value)
                : textOf(item) ?? item.kind
            ).join(" ")
          }`
          : entry.kind
      ).join("\n")
      : value.kind;
  return compared(normal(reference), normal(subject));
}
