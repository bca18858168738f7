/**
 * Makes the options of `start` win over what overrides a directive in a node's file: a
 * definition of the default user, and the cluster's catalog.
 */

import { DEFAULT_USER, hashPassword } from "../../acl/mod.ts";
import { trimAscii } from "../../base/byte_string.ts";
import type { Files } from "../../base/interfaces.ts";
import { readTextFile } from "../../base/text_file.ts";
import {
  catalogPathOf,
  vouchForEdits,
} from "../../cluster/catalog/node/copy_file.ts";
import { idOf } from "../../cluster/catalog/entries.ts";
import {
  type Directive,
  directivesIn,
  loadConfiguration,
  type NodeSettings,
  readConfiguration,
  withDirectives,
} from "./configuration.ts";
import { ConfigurationError } from "./errors.ts";

const PASSWORD_RULE = /^[<>#!]|^(?:nopass|resetpass)$/i;

function isDefaultUser([name, user]: Directive): boolean {
  return name === "user" && user === DEFAULT_USER;
}

function ruleOf(password: string | null): string {
  return password === null ? "nopass" : `#${hashPassword(password)}`;
}

function hasPassword(
  rules: readonly string[],
  password: string | null,
): boolean {
  return rules.includes(ruleOf(password)) ||
    password !== null && rules.includes(`>${password}`);
}

/**
 * The further directives without which `--requirepass` would have no effect on a node's
 * configuration. Throws {@linkcode ConfigurationError} if an ACL file contradicts it.
 */
export function passwordDirectives(
  files: Files,
  directory: string,
  oldText: string,
  directives: readonly Directive[],
): Directive[] {
  const has = (option: string): boolean =>
    directives.some(([name]) => name === option);
  if (!has("requirepass")) return [];
  const text = withDirectives(oldText, directives);
  const { aclfile, masteruser, requirepass } = readConfiguration(files, text);
  const isChanged = (requirepass ?? "") !==
    (directivesIn(oldText).findLast(([name]) => name === "requirepass")
      ?.[1] ?? "");
  if (isChanged && aclfile !== "") {
    checkAclFile(
      files,
      aclfile.startsWith("/") ? aclfile : `${directory}/${aclfile}`,
      requirepass,
    );
  }
  const further: Directive[] = [];
  if (
    isChanged && requirepass === null && masteruser === null &&
    !has("masterauth")
  ) {
    further.push(["masterauth", ""]);
  }
  // CONFIG REWRITE defines the default user, with the passwords of that time.
  for (const line of has("user") ? [] : directivesIn(text)) {
    if (line[0] !== "user") continue;
    const isStale = isDefaultUser(line) &&
      (isChanged || !hasPassword(line, requirepass));
    const rules = line.slice(1).filter((rule) => !PASSWORD_RULE.test(rule));
    further.push(isStale ? ["user", ...rules, ruleOf(requirepass)] : line);
  }
  return further;
}

function checkAclFile(
  files: Files,
  path: string,
  password: string | null,
): void {
  // The node reports a file that is missing.
  if (files.stat(path) === null) return;
  const lines = readTextFile(files, path).split("\n");
  const rules = lines.map((line) => trimAscii(line).split(" ") as [string])
    .find(
      isDefaultUser,
    );
  if (rules === undefined || hasPassword(rules, password)) return;
  throw new ConfigurationError(
    `--requirepass contradicts the default user in ${path}. Give it that password there first.`,
  );
}

/** An item of the catalog that an option sets. */
interface Wish {
  readonly option: string;
  isMetBy(value: string | null): boolean;
}

function wishesOf(
  files: Files,
  directives: readonly Directive[],
): Map<string, Wish> {
  const { config } = loadConfiguration(files, withDirectives("", directives));
  const wishes = new Map<string, Wish>();
  for (const [option] of directives) {
    const spec = config.table.find(option)?.option;
    if (option === "requirepass") {
      wishes.set(idOf({ part: "users", name: DEFAULT_USER }), {
        option,
        isMetBy: (value) =>
          hasPassword(value?.split(" ") ?? [], config.values.requirepass),
      });
    } else if (spec !== undefined) {
      wishes.set(idOf({ part: "options", name: spec.name }), {
        option,
        isMetBy: (value) => value === config.exactText(spec),
      });
    }
  }
  return wishes;
}

/**
 * Lets the options that have changed the files of stopped nodes replace the catalog's values.
 * An option that repeats what the files had does not undo a later command; each such option
 * gets one of the returned warnings.
 */
export function overrideCatalog(
  files: Files,
  nodes: readonly { directory: string; settings: NodeSettings }[],
  directives: readonly Directive[],
): string[] {
  const wishes = wishesOf(files, directives);
  const copies = nodes.flatMap(({ directory, settings }) =>
    vouchForEdits(
      files,
      `${directory}/${catalogPathOf(settings.clusterConfigFile)}`,
      (item) =>
        wishes.get(idOf(item))?.isMetBy(item.configured ?? null) === false,
    )
  );
  return [...wishes].filter(([id, { isMetBy }]) => {
    const known = copies.filter((item) => idOf(item) === id);
    return known.some(({ entry, isSaved }) =>
      !isSaved && !isMetBy(entry!.value)
    ) &&
      known.every(({ configured }) => isMetBy(configured ?? null));
  }).map(([, { option }]) =>
    `Ignoring --${option}, because a command has since changed it for the whole cluster. Change it with CONFIG SET.`
  );
}
