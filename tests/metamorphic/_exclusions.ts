/** The commands that are no part of a workload, with the reasons. Every other one is. */

import type { CommandEntry } from "../../src/framework/entries.ts";

/** Commands by reason. The name of a container covers its subcommands. */
export const EXCLUDED: Readonly<Record<string, string>> = {
  "It administers a node or a cluster, which is left to the events.": `
    acl archive bgrewriteaof bgsave cluster config debug failover ft.config lsm migrate
    module replicaof save shutdown slaveof trimslots wait waitaof`,
  "It describes one process, not the data.": `
    command commandlog hotkeys info lastsave latency lolwut memory monitor pfselftest role
    slowlog time function|stats object|freq object|idletime`,
  "It changes the mode of a connection, which is left to the configuration.": `
    auth client hello quit reset psubscribe punsubscribe ssubscribe subscribe sunsubscribe
    unsubscribe script|debug`,
  "A single server refuses it.": "asking clusterscan readonly readwrite",
  "Only servers send it, to each other.": `
    psync replconf sync restore-asking ft._inspect ft._shard ft._spellcheck ts._labels
    ts._shard _ft._aliasaddifnx _ft._aliasdelifx _ft._alterifnx _ft._createifnx
    _ft._dropifx _ft._dropindexifx _ft.aliasupdate _ft.dictadd _ft.dictdel _ft.synupdate`,
  "It needs a script that is still running.": "function|kill script|kill",
};

export const EXCLUDED_NAMES: readonly string[] = Object.values(EXCLUDED)
  .flatMap((names) => names.trim().split(/\s+/));

export function isExcluded({ fullName, hasHandler }: CommandEntry): boolean {
  return !hasHandler || EXCLUDED_NAMES.includes(fullName) ||
    EXCLUDED_NAMES.includes(fullName.split("|")[0]);
}
