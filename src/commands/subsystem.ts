/** The commands for keys of any type, connections, transactions, Pub/Sub and ACL. */

import type { Subsystem } from "../server/server.ts";
import { acl } from "./acl/acl.ts";
import { auth, hello, quit, reset } from "./connection/auth.ts";
import { bless } from "./generic/bless.ts";
import { client } from "./connection/client.ts";
import { command } from "./server/command.ts";
import { copy, move } from "./generic/copy.ts";
import { dbsize, flushall, flushdb, swapdb } from "./server/flush.ts";
import { del, exists, touch, unlink } from "./generic/del.ts";
import { discard, exec, multi } from "./transactions/multi.ts";
import { dump } from "./generic/dump.ts";
import { echo, ping, select } from "./connection/ping.ts";
import {
  expire,
  expireat,
  persist,
  pexpire,
  pexpireat,
} from "./generic/expire.ts";
import { expiretime, pexpiretime, pttl, ttl } from "./generic/ttl.ts";
import { keys, randomkey, scan } from "./generic/scan.ts";
import { lolwut, time } from "./server/misc.ts";
import { module } from "./server/module.ts";
import { monitor } from "./server/monitor.ts";
import { object } from "./generic/object.ts";
import { PatternDeleter } from "./generic/_pattern_deleter.ts";
import {
  psubscribe,
  punsubscribe,
  ssubscribe,
  subscribe,
  sunsubscribe,
  unsubscribe,
} from "./pubsub/subscribe.ts";
import { publish, spublish } from "./pubsub/publish.ts";
import { pubsub } from "./pubsub/pubsub.ts";
import { rename, renamenx } from "./generic/rename.ts";
import { restore, restoreAsking, restoreChunks } from "./generic/restore.ts";
import { sort, sortRo } from "./generic/sort.ts";
import { type } from "./generic/type.ts";
import { unlinkmatch } from "./generic/unlink_match.ts";
import { unwatch, watch } from "./transactions/watch.ts";

export const GENERAL: Subsystem = {
  commands: [
    acl,
    auth,
    bless,
    client,
    command,
    copy,
    dbsize,
    del,
    discard,
    dump,
    echo,
    exec,
    exists,
    expire,
    expireat,
    expiretime,
    flushall,
    flushdb,
    hello,
    keys,
    lolwut,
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
    pttl,
    publish,
    pubsub,
    punsubscribe,
    quit,
    randomkey,
    rename,
    renamenx,
    reset,
    restore,
    restoreAsking,
    restoreChunks,
    scan,
    select,
    sort,
    sortRo,
    spublish,
    ssubscribe,
    subscribe,
    sunsubscribe,
    swapdb,
    time,
    touch,
    ttl,
    type,
    unlink,
    unlinkmatch,
    unsubscribe,
    unwatch,
    watch,
  ],
  attach(server): void {
    server.provide(new PatternDeleter(server));
  },
};
