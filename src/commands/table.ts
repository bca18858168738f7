/**
 * The one list of all commands. Nothing registers itself: a command that is
 * not named here does not exist. Sorted by name.
 */

import { CommandTable } from "./entries.ts";
import type { CommandSpec } from "./spec.ts";
import { psetex, set, setex, setnx } from "./string/set.ts";
import { get, getdel, getex, getset } from "./string/get.ts";
import { delex, delifeq, digest } from "./string/compare.ts";
import { decr, decrby, incr, incrby, incrbyfloat } from "./string/incr.ts";
import { increx } from "./string/increx.ts";
import { append, getrange, setrange, strlen, substr } from "./string/range.ts";
import { mget, mset, msetnx } from "./string/multi.ts";
import { msetex } from "./string/msetex.ts";
import { lcs } from "./string/lcs.ts";
import { bitcount, bitpos, getbit, setbit } from "./bitmap/bits.ts";
import { bitfield, bitfieldRo } from "./bitmap/bitfield.ts";
import { bitop } from "./bitmap/bitop.ts";
import { pfadd, pfcount, pfmerge } from "./hyperloglog/hyperloglog.ts";
import { pfdebug, pfselftest } from "./hyperloglog/debug.ts";
import { lpush, lpushx, rpush, rpushx } from "./list/push.ts";
import { lmpop, lpop, rpop } from "./list/pop.ts";
import { blmpop, blpop, brpop } from "./list/block.ts";
import { blmove, brpoplpush, lmove, rpoplpush } from "./list/move.ts";
import { blmovem, lmovem } from "./list/move_many.ts";
import { lindex, llen, lrange, ltrim } from "./list/range.ts";
import { linsert, lrem, lset } from "./list/edit.ts";
import { lpos } from "./list/position.ts";
import { ardel, ardelrange } from "./array/delete.ts";
import { arget, argetrange, arlastitems, armget, arscan } from "./array/get.ts";
import { argrep } from "./array/grep.ts";
import { arcount, arinfo, arlen } from "./array/info.ts";
import { arinsert, arnext, arring, arseek } from "./array/insert.ts";
import { arop } from "./array/op.ts";
import { armset, arset } from "./array/set.ts";
import {
  expire,
  expireat,
  persist,
  pexpire,
  pexpireat,
} from "./keys/expire.ts";
import { expiretime, pexpiretime, pttl, ttl } from "./keys/ttl.ts";
import { del, exists, touch, unlink } from "./keys/del.ts";
import { rename, renamenx } from "./keys/rename.ts";
import { keys, randomkey, scan } from "./keys/scan.ts";
import { bless } from "./keys/bless.ts";
import { object } from "./keys/object.ts";
import {
  jsonArrappend,
  jsonArrinsert,
  jsonArrpop,
  jsonArrtrim,
} from "./json/array.ts";
import { jsonDebug, jsonResp } from "./json/debug.ts";
import { jsonClear, jsonDel, jsonForget } from "./json/del.ts";
import { jsonGet, jsonMget } from "./json/get.ts";
import {
  jsonArrindex,
  jsonArrlen,
  jsonObjkeys,
  jsonObjlen,
} from "./json/inspect.ts";
import { jsonNumincrby, jsonNummultby, jsonNumpowby } from "./json/number.ts";
import {
  jsonStrappend,
  jsonStrlen,
  jsonToggle,
  jsonType,
} from "./json/scalar.ts";
import { jsonMerge, jsonMset, jsonSet } from "./json/set.ts";
import { copy, move } from "./keys/copy.ts";
import { dump, restore, restoreAsking } from "./keys/dump.ts";
import { type } from "./keys/type.ts";
import { hdel, hmset, hset, hsetnx } from "./hash/set.ts";
import {
  hexists,
  hget,
  hgetall,
  hkeys,
  hlen,
  hmget,
  hstrlen,
  hvals,
} from "./hash/get.ts";
import { hgetdel, hgetex } from "./hash/getex.ts";
import { hsetex } from "./hash/setex.ts";
import { hincrby, hincrbyfloat } from "./hash/incr.ts";
import { hrandfield } from "./hash/random.ts";
import { hscan } from "./hash/scan.ts";
import {
  hexpire,
  hexpireat,
  hpersist,
  hpexpire,
  hpexpireat,
} from "./hash/expire.ts";
import { hexpiretime, hpexpiretime, hpttl, httl } from "./hash/ttl.ts";
import { info } from "./server/info.ts";
import { config } from "./server/config.ts";
import { slowlog } from "./server/slowlog.ts";
import { migrate } from "./keys/migrate.ts";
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
import { xadd, xtrim } from "./stream/add.ts";
import { xautoclaim, xclaim } from "./stream/claim.ts";
import { xackdel, xdelex } from "./stream/delete.ts";
import { xdel, xsetid } from "./stream/edit.ts";
import { xgroup } from "./stream/group.ts";
import { xinfo } from "./stream/info.ts";
import { xnack } from "./stream/nack.ts";
import { xack, xpending } from "./stream/pending.ts";
import { xcfgset, xidmprecord } from "./stream/producers.ts";
import { xlen, xrange, xrevrange } from "./stream/range.ts";
import { xread, xreadgroup } from "./stream/read.ts";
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
} from "./set/members.ts";
import { saddex } from "./set/addex.ts";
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
} from "./set/expire.ts";
import { sdiffcard, sintercard, sunioncard } from "./set/card.ts";
import { spop, srandmember } from "./set/random.ts";
import {
  sdiff,
  sdiffstore,
  sinter,
  sinterstore,
  sunion,
  sunionstore,
} from "./set/algebra.ts";
import { sscan } from "./set/scan.ts";
import { sort, sortRo } from "./keys/sort.ts";
import { geoadd } from "./geo/add.ts";
import {
  georadius,
  georadiusbymember,
  georadiusbymemberRo,
  georadiusRo,
} from "./geo/radius.ts";
import { geodist, geohash, geopos } from "./geo/read.ts";
import { geosearch, geosearchstore } from "./geo/search.ts";
import { vadd } from "./vector_set/add.ts";
import { vgetattr, vsetattr } from "./vector_set/attributes.ts";
import { vismember, vrandmember, vrange, vrem } from "./vector_set/elements.ts";
import { vcard, vdim, vemb, vinfo, vlinks } from "./vector_set/info.ts";
import { vsim } from "./vector_set/search.ts";
import { zadd, zincrby } from "./zset/add.ts";
import {
  zdiff,
  zdiffstore,
  zinter,
  zintercard,
  zinterstore,
  zunion,
  zunionstore,
} from "./zset/combine.ts";
import { bzmove, zmove, zmovemember } from "./zset/move.ts";
import {
  bzmpop,
  bzpopmax,
  bzpopmin,
  zmpop,
  zpopmax,
  zpopmin,
} from "./zset/pop.ts";
import { zrandmember, zscan } from "./zset/random.ts";
import {
  zrange,
  zrangebylex,
  zrangebyscore,
  zrangestore,
  zrevrange,
  zrevrangebylex,
  zrevrangebyscore,
} from "./zset/range.ts";
import {
  zcard,
  zcount,
  zlexcount,
  zmscore,
  zrank,
  zrevrank,
  zscore,
} from "./zset/read.ts";
import {
  zrem,
  zremrangebylex,
  zremrangebyrank,
  zremrangebyscore,
} from "./zset/remove.ts";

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
export const COMMAND_TABLE: CommandTable = new CommandTable(COMMANDS);
