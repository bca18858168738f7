/** All forms of the benchmark of every command, and the commands that it leaves out. */

import { commandSpecs } from "../../../src/composition/mod.ts";
import { commandNames, type Form } from "./form.ts";
import { COLLECTION_FORMS } from "./collections.ts";
import { MODULE_FORMS } from "./modules.ts";
import { STRING_FORMS } from "./strings.ts";

/** Every form, in the order of a run. */
export const FORMS: readonly Form[] = [
  ...STRING_FORMS,
  ...COLLECTION_FORMS,
  ...MODULE_FORMS,
];

/** The groups of the command table whose commands need no form. */
const ADMINISTRATIVE_GROUPS: ReadonlySet<string> = new Set([
  "archive",
  "cluster",
  "connection",
  "lsm",
  "server",
]);

/** The names of the commands that need a form or a reason. */
export const DATA_COMMANDS: readonly string[] = commandSpecs()
  .filter(({ group }) => !ADMINISTRATIVE_GROUPS.has(group))
  // Search has benchmarks of its own.
  .filter(({ name }) => !/^_?ft\./.test(name))
  .map(({ name }) => name);

/** Why a data command has no form. */
export const LEFT_OUT: Readonly<Record<string, string>> = {
  "bf.debug": "It is a debugging aid.",
  "bf.loadchunk": "It takes the output of BF.SCANDUMP, to restore a backup.",
  bitconvert: "Only the logs and replication streams of Redis have it.",
  bitroarop: "It is BITOP in the logs and replication streams of Redis.",
  "cf.debug": "It is a debugging aid.",
  "cf.loadchunk": "It takes the output of CF.SCANDUMP, to restore a backup.",
  migrate: "It waits for a second server.",
  pfdebug: "It is a debugging aid.",
  pfselftest: "It is a debugging aid.",
  "restore-chunks": "Restores and migrations send it, for the largest values.",
  script: "It administers scripts.",
  function: "It administers functions.",
  "ts._labels": "Only the nodes of a cluster send it.",
  "ts._shard": "Only the nodes of a cluster send it.",
  "ts.loadchunk": "AOF rewrites and slot migration send it.",
  wait: "It waits for replicas.",
  waitaof: "It waits for the disk.",
};

const GROUPS: ReadonlyMap<string, string> = new Map(
  commandSpecs().map(({ name, group }) => [name, group]),
);

/**
 * The group of a form's first command in the command table.
 * @throws {Error} when the table lacks the command
 */
export function groupOf(form: Form): string {
  const [name] = commandNames(form);
  const group = GROUPS.get(name);
  if (group === undefined) throw new Error(`unknown command ${name}`);
  return group;
}
