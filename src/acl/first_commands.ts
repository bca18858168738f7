/**
 * The commands of the first release, which saved ACL rules in Redis 7.0's form (see
 * widened.ts). The list is frozen.
 */

const NAMES = `
acl acl|cat acl|deluser acl|dryrun acl|genpass acl|getuser acl|help acl|list
acl|load acl|log acl|save acl|setuser acl|users acl|whoami append auth
bgrewriteaof bgsave bitcount bitfield bitfield_ro bitop bitpos blmove blmpop
blpop brpop brpoplpush bzmpop bzpopmax bzpopmin client client|caching
client|getname client|getredir client|help client|id client|info client|kill
client|list client|no-evict client|no-touch client|pause client|reply
client|setinfo client|setname client|tracking client|trackinginfo client|unblock
client|unpause command command|count command|docs command|getkeys
command|getkeysandflags command|help command|info command|list config config|get
config|help config|resetstat config|rewrite config|set copy dbsize debug decr
decrby del discard dump echo eval eval_ro evalsha evalsha_ro exec exists expire
expireat expiretime fcall fcall_ro flushall flushdb function function|delete
function|dump function|flush function|help function|kill function|list
function|load function|restore function|stats geoadd geodist geohash geopos
georadius georadius_ro georadiusbymember georadiusbymember_ro geosearch
geosearchstore get getbit getdel getex getrange getset hdel hello hexists
hexpire hexpireat hexpiretime hget hgetall hincrby hincrbyfloat hkeys hlen hmget
hmset hpersist hpexpire hpexpireat hpexpiretime hpttl hrandfield hscan hset
hsetnx hstrlen httl hvals incr incrby incrbyfloat info json.arrappend
json.arrindex json.arrinsert json.arrlen json.arrpop json.arrtrim json.clear
json.debug json.del json.forget json.get json.merge json.mget json.mset
json.numincrby json.nummultby json.numpowby json.objkeys json.objlen json.resp
json.set json.strappend json.strlen json.toggle json.type keys lastsave latency
latency|doctor latency|graph latency|help latency|histogram latency|history
latency|latest latency|reset lcs lindex linsert llen lmove lmpop lolwut lpop
lpos lpush lpushx lrange lrem lset lsm lsm|backup lsm|checkpoint lsm|compact
lsm|evict lsm|help lsm|scrub lsm|stats ltrim memory memory|doctor memory|help
memory|malloc-stats memory|purge memory|stats memory|usage mget monitor move
mset msetnx multi object object|encoding object|freq object|help object|idletime
object|refcount persist pexpire pexpireat pexpiretime pfadd pfcount pfdebug
pfmerge pfselftest ping psetex psubscribe pttl publish pubsub pubsub|channels
pubsub|help pubsub|numpat pubsub|numsub pubsub|shardchannels pubsub|shardnumsub
punsubscribe quit randomkey rename renamenx reset restore restore-asking role
rpop rpoplpush rpush rpushx sadd save scan scard script script|debug
script|exists script|flush script|help script|kill script|load sdiff sdiffstore
select set setbit setex setnx setrange shutdown sinter sintercard sinterstore
sismember slowlog slowlog|get slowlog|help slowlog|len slowlog|reset smembers
smismember smove sort sort_ro spop spublish srandmember srem sscan ssubscribe
strlen subscribe substr sunion sunionstore sunsubscribe swapdb time touch ttl
type unlink unsubscribe unwatch watch xack xadd xautoclaim xclaim xdel xgroup
xgroup|create xgroup|createconsumer xgroup|delconsumer xgroup|destroy
xgroup|help xgroup|setid xinfo xinfo|consumers xinfo|groups xinfo|help
xinfo|stream xlen xpending xrange xread xreadgroup xrevrange xsetid xtrim zadd
zcard zcount zdiff zdiffstore zincrby zinter zintercard zinterstore zlexcount
zmpop zmscore zpopmax zpopmin zrandmember zrange zrangebylex zrangebyscore
zrangestore zrank zrem zremrangebylex zremrangebyrank zremrangebyscore zrevrange
zrevrangebylex zrevrangebyscore zrevrank zscan zscore zunion zunionstore
`;

/** Full names of its commands and subcommands. */
export const FIRST_COMMANDS: ReadonlySet<string> = new Set(
  NAMES.trim().split(/\s+/),
);
