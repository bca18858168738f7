/**
 * The table of all commands: those listed here, and those that the data types list.
 * Nothing registers itself.
 */

import { type CommandOwner, CommandTable, type Rename } from "../framework/entries.ts";
import type { CommandSpec } from "../framework/spec.ts";
import {
  expire,
  expireat,
  persist,
  pexpire,
  pexpireat,
} from "../commands/generic/expire.ts";
import { expiretime, pexpiretime, pttl, ttl } from "../commands/generic/ttl.ts";
import { del, exists, touch, unlink } from "../commands/generic/del.ts";
import { rename, renamenx } from "../commands/generic/rename.ts";
import { keys, randomkey, scan } from "../commands/generic/scan.ts";
import { bless } from "../commands/generic/bless.ts";
import { object } from "../commands/generic/object.ts";
import { copy, move } from "../commands/generic/copy.ts";
import { dump } from "../commands/generic/dump.ts";
import { restore, restoreAsking, restoreChunks } from "../commands/generic/restore.ts";
import { type } from "../commands/generic/type.ts";
import { info } from "../admin/commands/info.ts";
import { config } from "../admin/commands/config.ts";
import { slowlog } from "../admin/commands/slowlog.ts";
import { migrate } from "../migrate/commands/migrate.ts";
import { asking, readonly, readwrite } from "../cluster/commands/redirection.ts";
import { cluster } from "../cluster/commands/cluster.ts";
import { trimslots } from "../cluster/commands/foreign_migration.ts";
import { clusterscan } from "../cluster/commands/scan.ts";
import { failover } from "../replication/commands/failover.ts";
import { replicaof, slaveof } from "../replication/commands/replicaof.ts";
import { role } from "../replication/commands/role.ts";
import { psync, replconf, sync } from "../replication/commands/sync.ts";
import { wait, waitaof } from "../replication/commands/wait.ts";
import { module } from "../commands/server/module.ts";
import { latency } from "../admin/commands/latency.ts";
import { archive } from "../replication/commands/archive.ts";
import { lsm } from "../persistence/commands/lsm.ts";
import { memory } from "../admin/commands/memory.ts";
import { debug } from "../admin/commands/debug.ts";
import { monitor } from "../commands/server/monitor.ts";
import { dbsize, flushall, flushdb, swapdb } from "../commands/server/flush.ts";
import { command } from "../commands/server/command.ts";
import { commandlog } from "../admin/commands/commandlog.ts";
import { hotkeys } from "../admin/commands/hotkeys.ts";
import { bgrewriteaof } from "../persistence/commands/bgrewriteaof.ts";
import { shutdown } from "../admin/commands/shutdown.ts";
import { acl } from "../commands/acl/acl.ts";
import { lolwut, time } from "../commands/server/misc.ts";
import { bgsave, lastsave, save } from "../persistence/commands/save.ts";
import { auth, hello, quit, reset } from "../commands/connection/auth.ts";
import { echo, ping, select } from "../commands/connection/ping.ts";
import { publish, spublish } from "../commands/pubsub/publish.ts";
import { pubsub } from "../commands/pubsub/pubsub.ts";
import {
  psubscribe,
  punsubscribe,
  ssubscribe,
  subscribe,
  sunsubscribe,
  unsubscribe,
} from "../commands/pubsub/subscribe.ts";
import { client } from "../commands/connection/client.ts";
import { evalCommand, evalRo, evalsha, evalshaRo } from "../scripting/commands/eval.ts";
import { fcall, fcallRo } from "../scripting/commands/fcall.ts";
import { functionCommand } from "../scripting/commands/function.ts";
import { script } from "../scripting/commands/script.ts";
import { discard, exec, multi } from "../commands/transactions/multi.ts";
import { unwatch, watch } from "../commands/transactions/watch.ts";
import { sort, sortRo } from "../commands/generic/sort.ts";
import { SEARCH_COMMANDS } from "../search/commands/command_list.ts";
import { DATA_TYPES } from "../types/registry.ts";

/** The commands that belong to no data type. */
const GENERAL_COMMANDS: readonly CommandSpec[] = [
  acl,
  archive,
  asking,
  auth,
  bgrewriteaof,
  bgsave,
  bless,
  client,
  cluster,
  clusterscan,
  command,
  commandlog,
  config,
  copy,
  dbsize,
  debug,
  del,
  discard,
  dump,
  echo,
  evalCommand,
  evalRo,
  evalsha,
  evalshaRo,
  exec,
  exists,
  expire,
  expireat,
  expiretime,
  failover,
  fcall,
  fcallRo,
  flushall,
  flushdb,
  functionCommand,
  hello,
  hotkeys,
  info,
  keys,
  lastsave,
  latency,
  lolwut,
  lsm,
  memory,
  migrate,
  module,
  monitor,
  move,
  multi,
  object,
  persist,
  pexpire,
  pexpireat,
  pexpiretime,
  ping,
  psubscribe,
  psync,
  pttl,
  publish,
  pubsub,
  punsubscribe,
  quit,
  randomkey,
  readonly,
  readwrite,
  rename,
  renamenx,
  replconf,
  replicaof,
  reset,
  restore,
  restoreAsking,
  restoreChunks,
  role,
  save,
  scan,
  script,
  select,
  shutdown,
  slaveof,
  slowlog,
  sort,
  sortRo,
  spublish,
  ssubscribe,
  subscribe,
  sunsubscribe,
  swapdb,
  sync,
  time,
  touch,
  trimslots,
  ttl,
  type,
  unlink,
  unsubscribe,
  unwatch,
  wait,
  waitaof,
  watch,
];

/** The data types and search, each with its commands. */
export const COMMAND_OWNERS: readonly CommandOwner<CommandSpec>[] = [
  ...DATA_TYPES,
  SEARCH_COMMANDS,
];

/** Every top-level command, sorted by name; containers carry their subcommands. */
export const COMMANDS: readonly CommandSpec[] = [
  ...GENERAL_COMMANDS,
  ...COMMAND_OWNERS.flatMap(({ commands }) => commands),
].sort((one, other) => one.name < other.name ? -1 : 1);

/** The table of all commands after some `rename-command` lines. */
export function commandTable(
  renames: readonly Rename[] = [],
): CommandTable<CommandSpec> {
  return new CommandTable(COMMANDS, renames, COMMAND_OWNERS);
}

/** The commands with everything derived from their specs. */
export const COMMAND_TABLE: CommandTable<CommandSpec> = commandTable();
