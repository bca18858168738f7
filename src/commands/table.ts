/**
 * The one list of all commands. Nothing registers itself: a command that is
 * not named here does not exist. Sorted by name.
 */

import { CommandTable } from "./entries.ts";
import type { CommandSpec } from "./spec.ts";
import { psetex, set, setex, setnx } from "../types/string/commands/set.ts";
import { get, getdel, getex, getset } from "../types/string/commands/get.ts";
import { delex, delifeq, digest } from "../types/string/commands/compare.ts";
import {
  decr,
  decrby,
  incr,
  incrby,
  incrbyfloat,
} from "../types/string/commands/incr.ts";
import { increx } from "../types/string/commands/increx.ts";
import {
  append,
  getrange,
  setrange,
  strlen,
  substr,
} from "../types/string/commands/range.ts";
import { mget, mset, msetnx } from "../types/string/commands/multi.ts";
import { msetex } from "../types/string/commands/msetex.ts";
import { lcs } from "../types/string/commands/lcs.ts";
import {
  bitcount,
  bitpos,
  getbit,
  setbit,
} from "../types/string/bitmap/bits.ts";
import { bitfield, bitfieldRo } from "../types/string/bitmap/bitfield.ts";
import { bitop } from "../types/string/bitmap/bitop.ts";
import {
  pfadd,
  pfcount,
  pfmerge,
} from "../types/string/hyperloglog/hyperloglog.ts";
import { pfdebug, pfselftest } from "../types/string/hyperloglog/debug.ts";
import { lpush, lpushx, rpush, rpushx } from "../types/list/commands/push.ts";
import { lmpop, lpop, rpop } from "../types/list/commands/pop.ts";
import { blmpop, blpop, brpop } from "../types/list/commands/block.ts";
import {
  blmove,
  brpoplpush,
  lmove,
  rpoplpush,
} from "../types/list/commands/move.ts";
import { blmovem, lmovem } from "../types/list/commands/move_many.ts";
import { lindex, llen, lrange, ltrim } from "../types/list/commands/range.ts";
import { linsert, lrem, lset } from "../types/list/commands/edit.ts";
import { lpos } from "../types/list/commands/position.ts";
import { ardel, ardelrange } from "../types/array/commands/delete.ts";
import {
  arget,
  argetrange,
  arlastitems,
  armget,
  arscan,
} from "../types/array/commands/get.ts";
import { argrep } from "../types/array/commands/grep.ts";
import { arcount, arinfo, arlen } from "../types/array/commands/info.ts";
import {
  arinsert,
  arnext,
  arring,
  arseek,
} from "../types/array/commands/insert.ts";
import { arop } from "../types/array/commands/op.ts";
import { armset, arset } from "../types/array/commands/set.ts";
import {
  expire,
  expireat,
  persist,
  pexpire,
  pexpireat,
} from "./generic/expire.ts";
import { expiretime, pexpiretime, pttl, ttl } from "./generic/ttl.ts";
import { del, exists, touch, unlink } from "./generic/del.ts";
import { rename, renamenx } from "./generic/rename.ts";
import { keys, randomkey, scan } from "./generic/scan.ts";
import { bless } from "./generic/bless.ts";
import { object } from "./generic/object.ts";
import {
  jsonArrappend,
  jsonArrinsert,
  jsonArrpop,
  jsonArrtrim,
} from "../types/json/commands/array.ts";
import { jsonDebug, jsonResp } from "../types/json/commands/debug.ts";
import { jsonClear, jsonDel, jsonForget } from "../types/json/commands/del.ts";
import { jsonGet, jsonMget } from "../types/json/commands/get.ts";
import {
  jsonArrindex,
  jsonArrlen,
  jsonObjkeys,
  jsonObjlen,
} from "../types/json/commands/inspect.ts";
import {
  jsonNumincrby,
  jsonNummultby,
  jsonNumpowby,
} from "../types/json/commands/number.ts";
import {
  jsonStrappend,
  jsonStrlen,
  jsonToggle,
  jsonType,
} from "../types/json/commands/scalar.ts";
import { jsonMerge, jsonMset, jsonSet } from "../types/json/commands/set.ts";
import { copy, move } from "./generic/copy.ts";
import { dump, restore, restoreAsking } from "./generic/dump.ts";
import { type } from "./generic/type.ts";
import { hdel, hmset, hset, hsetnx } from "../types/hash/commands/set.ts";
import {
  hexists,
  hget,
  hgetall,
  hkeys,
  hlen,
  hmget,
  hstrlen,
  hvals,
} from "../types/hash/commands/get.ts";
import { hgetdel, hgetex } from "../types/hash/commands/getex.ts";
import { hsetex } from "../types/hash/commands/setex.ts";
import { hincrby, hincrbyfloat } from "../types/hash/commands/incr.ts";
import { hrandfield } from "../types/hash/commands/random.ts";
import { hscan } from "../types/hash/commands/scan.ts";
import {
  hexpire,
  hexpireat,
  hpersist,
  hpexpire,
  hpexpireat,
} from "../types/hash/commands/expire.ts";
import {
  hexpiretime,
  hpexpiretime,
  hpttl,
  httl,
} from "../types/hash/commands/ttl.ts";
import { info } from "./server/info.ts";
import { config } from "./server/config.ts";
import { slowlog } from "./server/slowlog.ts";
import { migrate } from "./generic/migrate.ts";
import { asking, readonly, readwrite } from "./cluster/redirection.ts";
import { cluster } from "./cluster/cluster.ts";
import { trimslots } from "./cluster/foreign_migration.ts";
import { clusterscan } from "./cluster/scan.ts";
import { failover } from "./replication/failover.ts";
import { replicaof, slaveof } from "./replication/replicaof.ts";
import { role } from "./replication/role.ts";
import { psync, replconf, sync } from "./replication/sync.ts";
import { wait, waitaof } from "./replication/wait.ts";
import { module } from "./server/module.ts";
import { latency } from "./server/latency.ts";
import { lsm } from "./server/lsm.ts";
import { memory } from "./server/memory.ts";
import { debug } from "./server/debug.ts";
import { monitor } from "./server/monitor.ts";
import { dbsize, flushall, flushdb, swapdb } from "./server/flush.ts";
import { command } from "./server/command.ts";
import { commandlog } from "./server/commandlog.ts";
import { hotkeys } from "./server/hotkeys.ts";
import { bgrewriteaof } from "./server/bgrewriteaof.ts";
import { shutdown } from "./server/shutdown.ts";
import { acl } from "./acl/acl.ts";
import { lolwut, time } from "./server/misc.ts";
import { bgsave, lastsave, save } from "./server/save.ts";
import { auth, hello, quit, reset } from "./connection/auth.ts";
import { echo, ping, select } from "./connection/ping.ts";
import { publish, spublish } from "./pubsub/publish.ts";
import { pubsub } from "./pubsub/pubsub.ts";
import {
  psubscribe,
  punsubscribe,
  ssubscribe,
  subscribe,
  sunsubscribe,
  unsubscribe,
} from "./pubsub/subscribe.ts";
import { client } from "./connection/client.ts";
import { evalCommand, evalRo, evalsha, evalshaRo } from "./scripting/eval.ts";
import { fcall, fcallRo } from "./scripting/fcall.ts";
import { functionCommand } from "./scripting/function.ts";
import { script } from "./scripting/script.ts";
import { xadd, xtrim } from "../types/stream/commands/add.ts";
import { xautoclaim, xclaim } from "../types/stream/commands/claim.ts";
import { xackdel, xdelex } from "../types/stream/commands/delete.ts";
import { xdel, xsetid } from "../types/stream/commands/edit.ts";
import { xgroup } from "../types/stream/commands/group.ts";
import { xinfo } from "../types/stream/commands/info.ts";
import { xnack } from "../types/stream/commands/nack.ts";
import { xack, xpending } from "../types/stream/commands/pending.ts";
import { xcfgset, xidmprecord } from "../types/stream/commands/producers.ts";
import { xlen, xrange, xrevrange } from "../types/stream/commands/range.ts";
import { xread, xreadgroup } from "../types/stream/commands/read.ts";
import { discard, exec, multi } from "./transactions/multi.ts";
import { unwatch, watch } from "./transactions/watch.ts";
import {
  sadd,
  scard,
  sismember,
  smembers,
  smismember,
  smove,
  srem,
} from "../types/set/commands/members.ts";
import { saddex } from "../types/set/commands/addex.ts";
import {
  sexpire,
  sexpireat,
  sexpiretime,
  spersist,
  spexpire,
  spexpireat,
  spexpiretime,
  spttl,
  sttl,
} from "../types/set/commands/expire.ts";
import {
  sdiffcard,
  sintercard,
  sunioncard,
} from "../types/set/commands/card.ts";
import { spop, srandmember } from "../types/set/commands/random.ts";
import {
  sdiff,
  sdiffstore,
  sinter,
  sinterstore,
  sunion,
  sunionstore,
} from "../types/set/commands/algebra.ts";
import { sscan } from "../types/set/commands/scan.ts";
import { sort, sortRo } from "./generic/sort.ts";
import { geoadd } from "../types/zset/geo/add.ts";
import {
  georadius,
  georadiusbymember,
  georadiusbymemberRo,
  georadiusRo,
} from "../types/zset/geo/radius.ts";
import { geodist, geohash, geopos } from "../types/zset/geo/read.ts";
import { geosearch, geosearchstore } from "../types/zset/geo/search.ts";
import { vadd } from "../types/vector_set/commands/add.ts";
import { vgetattr, vsetattr } from "../types/vector_set/commands/attributes.ts";
import {
  vismember,
  vrandmember,
  vrange,
  vrem,
} from "../types/vector_set/commands/elements.ts";
import {
  vcard,
  vdim,
  vemb,
  vinfo,
  vlinks,
} from "../types/vector_set/commands/info.ts";
import { vsim } from "../types/vector_set/commands/search.ts";
import { zadd, zincrby } from "../types/zset/commands/add.ts";
import {
  zdiff,
  zdiffstore,
  zinter,
  zintercard,
  zinterstore,
  zunion,
  zunionstore,
} from "../types/zset/commands/combine.ts";
import { bzmove, zmove, zmovemember } from "../types/zset/commands/move.ts";
import {
  bzmpop,
  bzpopmax,
  bzpopmin,
  zmpop,
  zpopmax,
  zpopmin,
} from "../types/zset/commands/pop.ts";
import { zrandmember, zscan } from "../types/zset/commands/random.ts";
import {
  zrange,
  zrangebylex,
  zrangebyscore,
  zrangestore,
  zrevrange,
  zrevrangebylex,
  zrevrangebyscore,
} from "../types/zset/commands/range.ts";
import {
  zcard,
  zcount,
  zlexcount,
  zmscore,
  zrank,
  zrevrank,
  zscore,
} from "../types/zset/commands/read.ts";
import {
  zrem,
  zremrangebylex,
  zremrangebyrank,
  zremrangebyscore,
} from "../types/zset/commands/remove.ts";

/** Every top-level command, sorted by name; containers carry their subcommands. */
export const COMMANDS: readonly CommandSpec[] = [
  acl,
  append,
  arcount,
  ardel,
  ardelrange,
  arget,
  argetrange,
  argrep,
  arinfo,
  arinsert,
  arlastitems,
  arlen,
  armget,
  armset,
  arnext,
  arop,
  arring,
  arscan,
  arseek,
  arset,
  asking,
  auth,
  bgrewriteaof,
  bgsave,
  bitcount,
  bitfield,
  bitfieldRo,
  bitop,
  bitpos,
  bless,
  blmove,
  blmovem,
  blmpop,
  blpop,
  brpop,
  brpoplpush,
  bzmove,
  bzmpop,
  bzpopmax,
  bzpopmin,
  client,
  cluster,
  clusterscan,
  command,
  commandlog,
  config,
  copy,
  dbsize,
  debug,
  decr,
  decrby,
  del,
  delex,
  delifeq,
  digest,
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
  geoadd,
  geodist,
  geohash,
  geopos,
  georadius,
  georadiusRo,
  georadiusbymember,
  georadiusbymemberRo,
  geosearch,
  geosearchstore,
  get,
  getbit,
  getdel,
  getex,
  getrange,
  getset,
  hdel,
  hello,
  hexists,
  hexpire,
  hexpireat,
  hexpiretime,
  hget,
  hgetall,
  hgetdel,
  hgetex,
  hincrby,
  hincrbyfloat,
  hkeys,
  hlen,
  hmget,
  hmset,
  hotkeys,
  hpersist,
  hpexpire,
  hpexpireat,
  hpexpiretime,
  hpttl,
  hrandfield,
  hscan,
  hset,
  hsetex,
  hsetnx,
  hstrlen,
  httl,
  hvals,
  incr,
  incrby,
  incrbyfloat,
  increx,
  info,
  jsonArrappend,
  jsonArrindex,
  jsonArrinsert,
  jsonArrlen,
  jsonArrpop,
  jsonArrtrim,
  jsonClear,
  jsonDebug,
  jsonDel,
  jsonForget,
  jsonGet,
  jsonMerge,
  jsonMget,
  jsonMset,
  jsonNumincrby,
  jsonNummultby,
  jsonNumpowby,
  jsonObjkeys,
  jsonObjlen,
  jsonResp,
  jsonSet,
  jsonStrappend,
  jsonStrlen,
  jsonToggle,
  jsonType,
  keys,
  lastsave,
  latency,
  lcs,
  lindex,
  linsert,
  llen,
  lmove,
  lmovem,
  lmpop,
  lolwut,
  lpop,
  lpos,
  lpush,
  lpushx,
  lrange,
  lrem,
  lset,
  lsm,
  ltrim,
  memory,
  mget,
  migrate,
  module,
  monitor,
  move,
  mset,
  msetex,
  msetnx,
  multi,
  object,
  persist,
  pexpire,
  pexpireat,
  pexpiretime,
  pfadd,
  pfcount,
  pfdebug,
  pfmerge,
  pfselftest,
  ping,
  psetex,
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
  role,
  rpop,
  rpoplpush,
  rpush,
  rpushx,
  sadd,
  saddex,
  save,
  scan,
  scard,
  script,
  sdiff,
  sdiffcard,
  sdiffstore,
  select,
  set,
  setbit,
  setex,
  setnx,
  setrange,
  sexpire,
  sexpireat,
  sexpiretime,
  shutdown,
  sinter,
  sintercard,
  sinterstore,
  sismember,
  slaveof,
  slowlog,
  smembers,
  smismember,
  smove,
  sort,
  sortRo,
  spersist,
  spexpire,
  spexpireat,
  spexpiretime,
  spop,
  spttl,
  spublish,
  srandmember,
  srem,
  sscan,
  ssubscribe,
  strlen,
  sttl,
  subscribe,
  substr,
  sunion,
  sunioncard,
  sunionstore,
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
  vadd,
  vcard,
  vdim,
  vemb,
  vgetattr,
  vinfo,
  vismember,
  vlinks,
  vrandmember,
  vrange,
  vrem,
  vsetattr,
  vsim,
  wait,
  waitaof,
  watch,
  xack,
  xackdel,
  xadd,
  xautoclaim,
  xcfgset,
  xclaim,
  xdel,
  xdelex,
  xgroup,
  xidmprecord,
  xinfo,
  xlen,
  xnack,
  xpending,
  xrange,
  xread,
  xreadgroup,
  xrevrange,
  xsetid,
  xtrim,
  zadd,
  zcard,
  zcount,
  zdiff,
  zdiffstore,
  zincrby,
  zinter,
  zintercard,
  zinterstore,
  zlexcount,
  zmove,
  zmovemember,
  zmpop,
  zmscore,
  zpopmax,
  zpopmin,
  zrandmember,
  zrange,
  zrangebylex,
  zrangebyscore,
  zrangestore,
  zrank,
  zrem,
  zremrangebylex,
  zremrangebyrank,
  zremrangebyscore,
  zrevrange,
  zrevrangebylex,
  zrevrangebyscore,
  zrevrank,
  zscan,
  zscore,
  zunion,
  zunionstore,
];

/** The commands with everything derived from their specs. */
export const COMMAND_TABLE: CommandTable<CommandSpec> = new CommandTable(
  COMMANDS,
);
