// The calls of reply_types.test.mjs, separated by semicolons and line ends. `name = call` keeps
// the reply as bytes, and `@name` or `@name.1` passes it on, or one of its elements.

const KEYS_AND_STRINGS = `
set k v; set k v NX; set k v NX EX 100; set k v EX 100 XX; set k v GET; set k v get ex 100
set k v IFEQ other; set k v IFNE other GET; set k v KEEPTTL; set k v IFDEQ 0000000000000000
get k; getex k EX 100; getrange k 0 1; substr k 0 1; getset k w; append k x; strlen k
setrange k 1 y; digest k; setnx k v; setex e 100 v; psetex e 100000 v; getdel e
mset a ohmytext b mynewtext; msetnx a 1 c 2; msetex 1 c 3 EX 100; mget a none
lcs a b; lcs a b LEN; lcs a b IDX; lcs a b WITHMATCHLEN IDX
incr n; incrby n 2; decr n; decrby n 1; incrbyfloat f 1.5; increx n; increx f BYFLOAT 0.5
delex c IFEQ 3; delifeq c 3; copy k k2; rename k2 k3; renamenx k3 k4; move k4 1
exists k; touch k; type k; randomkey; keys *; scan 0 COUNT 100; dbsize
unlinkmatch none:*; unlinkmatch none:* TYPE hash
expire k 100; pexpire k 100000; expireat k 99999999999; pexpireat k 99999999999000 GT
ttl k; pttl k; expiretime k; pexpiretime k; persist k
object ENCODING k; object IDLETIME k; object REFCOUNT k; memory USAGE k
config SET maxmemory-policy allkeys-lfu; object FREQ k; config SET maxmemory-policy noeviction
bless SET k NO-EVICT; bless GET k; bless SCAN 0 NO-EVICT; bless CLEAR k NO-EVICT
dump = dump k; restoreAsking r 0 @dump REPLACE; rpush chunks @dump
restoreChunks r2 0 chunks REPLACE; migrate 127.0.0.1 1 none 0 10; del r; unlink r2
setbit bits 7 1; getbit bits 7; bitcount bits; bitpos bits 1; bitop AND to bits
bitroarop AND to bits; bitconvert bits; bitfield_ro bits GET u4 0
bitfield bits GET u4 0 OVERFLOW FAIL INCRBY u2 0 9
pfadd hll a b; pfcount hll; pfmerge hll2 hll; pfdebug ENCODING hll; pfdebug DECODE hll
pfdebug TODENSE hll2; pfdebug GETREG hll2; pfselftest
`;

const COLLECTIONS = `
rpush l 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24
lpush l 0; lpushx l 0; rpushx l 0; linsert l BEFORE 1 0; lset l 0 0; llen l; lindex l 0
lrange l 0 2; lpos l 0; lpos l 0 COUNT 2; lpos l 0 COUNT 2 RANK 1; lrem l 1 0; ltrim l 0 -1
sort l; sort l GET none* GET #; sort l STORE sorted DESC; sort_ro l ALPHA; sort_ro l GET none*
lpop l; lpop l 2; rpop l; rpop l 2; blpop l 0.001; brpop l 0.001; lmpop 1 l LEFT
blmpop 0.001 1 l LEFT COUNT 2; lmove l m LEFT RIGHT; blmove l m LEFT RIGHT 0.001
rpoplpush l m; brpoplpush l m 0.001; lmovem l m LEFT LEFT; lmovem l m LEFT LEFT COUNT 2 OBO
blmovem l m LEFT LEFT 0.001; blmovem l m LEFT LEFT 0.001 EXACTLY 2 BULK

hset h a 1 b 2; hsetnx h c 3; hmset h d 4; hget h a; hmget h a none; hgetall h; hkeys h; hvals h
hlen h; hstrlen h a; hexists h a; hincrby h a 1; hincrbyfloat h b 0.5; hscan h 0
hscan h 0 NOVALUES; hrandfield h; hrandfield h 2; hrandfield h 2 WITHVALUES
hexpire h 100 FIELDS 2 a none; hpexpire h 100000 FIELDS 1 a; hexpireat h 9999999999 FIELDS 1 a
hpexpireat h 9999999999000 FIELDS 1 a; httl h FIELDS 1 a; hpttl h FIELDS 1 a
hexpiretime h FIELDS 1 a; hpexpiretime h FIELDS 1 a; hpersist h FIELDS 1 a
hsetex h EX 100 FIELDS 1 e 5; hgetex h PERSIST FIELDS 2 e none; hgetdel h FIELDS 2 e none; hdel h d
himport PREPARE names a b; himport SET imported names 1 2; himport DISCARD names; himport DISCARDALL

sadd s a b c d e f g; sadd t a z; saddex s EX 100 MEMBERS 1 h; scard s; smembers s; sscan s 0
sismember s a; smismember s a none; srandmember s; srandmember s 2
sdiff s t; sinter s t; sunion s t; sdiffstore u s t; sinterstore u s t; sunionstore u s t
sdiffcard 2 s t; sintercard 2 s t; sunioncard 2 s t
sexpire s 100 MEMBERS 2 a none; spexpire s 100000 MEMBERS 1 a; sexpireat s 9999999999 MEMBERS 1 a
spexpireat s 9999999999000 MEMBERS 1 a; sttl s MEMBERS 1 a; spttl s MEMBERS 1 a
sexpiretime s MEMBERS 1 a; spexpiretime s MEMBERS 1 a; spersist s MEMBERS 1 a
smove s t b; srem s c; spop s; spop s 2

zadd z 1 a 2 b 3 c 4 d 5 e 6 f 7 g 8 h 9 i 10 j 11 k 12 l 13 m 14 n 15 o 16 p 17 q 18 r 19 s
zadd z CH NX 1 a; zadd z INCR 1 a; zadd z INCR NX 1 a; zadd z CH GT INCR -1 a; zadd z 20 incr
zincrby z 1 a; zcard z; zcount z 0 5; zlexcount z - +; zscore z a; zmscore z a none; zscan z 0
zrank z a; zrank z a WITHSCORE; zrevrank z a; zrevrank z a WITHSCORE
zrange z 0 1; zrange z 9 0 WITHSCORES LIMIT 0 2 REV BYSCORE; zrevrange z 0 1 WITHSCORES
zrangebyscore z 0 5; zrevrangebyscore z 5 0; zrangebylex z - +; zrevrangebylex z + -
zrandmember z; zrandmember z 2 WITHSCORES; zrangestore y z 0 1; zintercard 2 z y
zdiff 2 z y WITHSCORES; zinter 2 z y; zunion 2 z y WITHSCORES
zdiffstore x 2 z y; zinterstore x 2 z y; zunionstore x 2 z y
zmovemember z y MEMBERS 2 a none; zmove z y MIN; zmove z y BYSCORE 3 4 COUNT 2; bzmove z y MAX 0.001
zpopmin z; zpopmax z 2; bzpopmin z 0.001; bzpopmax z 0.001; zmpop 1 z MIN; bzmpop 0.001 1 z MAX COUNT 2
zrem z j; zremrangebyrank z 0 0; zremrangebyscore z 0 1; zremrangebylex z [a [b

geoadd g 13.36 38.11 a 15.08 37.5 b; geodist g a b km; geohash g a none; geopos g a none
georadius g 15 37 500 km; georadius g 15 37 500 km WITHHASH WITHCOORD WITHDIST
georadius g 15 37 500 km STORE near; georadius_ro g 15 37 500 km; georadius_ro g 15 37 500 km WITHDIST
georadiusbymember g a 500 km WITHCOORD; georadiusbymember g a 500 km STOREDIST near
georadiusbymember_ro g a 500 km; geosearch g FROMLONLAT 15 37 BYRADIUS 500 km
geosearch g WITHDIST BYBOX 900 900 km FROMMEMBER a; geosearchstore near g FROMMEMBER a BYRADIUS 9 km

arset ar 0 1 2 3; armset ar 9 4; arinsert ar 5; arring ring 2 a b c; arget ar 0; armget ar 0 7
argetrange ar 0 9; arlen ar; arcount ar; arnext ar; arseek ar 4; arlastitems ring 2; arscan ar 0 9
arinfo ar; arinfo ar FULL; argrep ar - + MATCH 2; argrep ar - + MATCH 2 WITHVALUES
arop ar 0 9 SUM; arop ar 0 9 MIN; arop ar 0 9 XOR; arop ar 0 9 USED; arop ar 0 9 MATCH 2
ardel ar 0; ardelrange ar 1 1

vadd v VALUES 2 1 0 a; vadd v VALUES 2 0 1 b; vsetattr v a {"n":1}; vgetattr v a; vgetattr v b
vcard v; vdim v; vinfo v; vemb v a; vemb v a RAW; vismember v a; vlinks v a; vlinks v a WITHSCORES
vrandmember v; vrandmember v 2; vrange v - +; vsim v VALUES 2 1 1; vsim v ELE a WITHSCORES
vsim v ELE a WITHATTRIBS WITHSCORES; vrem v b
`;

const STREAMS = `
xadd st 1-1 a 1; xadd st 2-1 a 2; xadd st 3-1 a 3; xadd st NOMKSTREAM * a 4; xlen st
xrange st - +; xrevrange st + - COUNT 1; xread STREAMS st 0; xread BLOCK 1 COUNT 1 STREAMS st $
xgroup CREATE st g 0 MKSTREAM; xinfo GROUPS st; xpending st g; xgroup CREATECONSUMER st g c
xreadgroup GROUP g c STREAMS st >; xreadgroup GROUP g c STREAMS st >
xreadgroup GROUP g c CLAIM 0 STREAMS st >; xpending st g; xpending st g - + 10
xinfo STREAM st; xinfo STREAM st FULL; xinfo GROUPS st; xinfo CONSUMERS st g
xdel st 1-1; xreadgroup GROUP g c STREAMS st 0; xclaim st g d 0 2-1; xclaim st g d 0 2-1 JUSTID
xautoclaim st g c 0 0; xautoclaim st g c 0 0 JUSTID; xnack st g FAIL IDS 1 2-1; xpending st g - + 10
xcfgset st IDMP-DURATION 50; xidmprecord st p i 3-1; xack st g 2-1; xackdel st g IDS 1 3-1
xdelex st IDS 1 2-1; xtrim st MAXLEN 0; xinfo STREAM st; xsetid st 99999999999999-0
xgroup SETID st g $; xgroup DELCONSUMER st g c; xgroup DESTROY st g
`;

/** Each of these is called with a JSONPath and with an older path, which fit and which do not. */
const JSON_CALLS = [
  ...["Get j P", "Type j P", "Resp j P", "Mget j none P", "Debug MEMORY j P"],
  ...["Arrappend j P 1", "Arrinsert j P 0 1", "Arrindex j P 1", "Arrlen j P"],
  ...["Arrtrim j P 0 9", "Arrpop j P", "Objkeys j P", "Objlen j P"],
  ...['Strappend j P "x"', "Strlen j P", "Toggle j P", "Numincrby j P 1"],
  ...["Nummultby j P 2", "Numpowby j P 1"],
].flatMap((call) =>
  ["$.*", "$.none", ".a", ".o", ".s", ".b", ".n", ".none"]
    .map((path) => `json${call.replace(/ P\b/, ` ${path}`)}`)
).join("\n");

const JSON_DOCUMENTS = `
jsonSet j $ {"a":[1,2.5],"o":{"k":null},"s":"x","b":true,"n":1}; jsonSet j $ 1 NX
${JSON_CALLS}
jsonGet j; jsonGet j INDENT _ $.a $.s; jsonType j; jsonResp j; jsonObjkeys j; jsonObjlen j
jsonMset ja $ [1] js $ "x"; jsonArrlen ja; jsonArrpop ja; jsonArrpop ja; jsonStrlen js
jsonStrappend js "y"; jsonDebug HELP; jsonMerge j $ {"n":null}; jsonMerge j $.x.y 1
jsonClear j $.a; jsonDel j $.o; jsonForget j
`;

const SKETCHES = `
bfReserve bf 0.01 2 NONSCALING; bfAdd bf a; bfMadd bf b c d e; bfInsert bf ITEMS a f g; bfCard bf
bfExists bf a; bfMexists bf a z; bfInfo bf; bfInfo bf CAPACITY; bfInfo bf EXPANSION; bfDebug bf
head = bfScandump bf 0; bfScandump bf 99999; bfLoadchunk bf2 @head.0 @head.1
cfReserve cf 100; cfAdd cf a; cfAddnx cf a; cfInsert cf ITEMS b; cfInsertnx cf ITEMS b; cfCount cf a
cfExists cf a; cfMexists cf a z; cfInfo cf; cfDebug cf; cfDel cf a; cfCompact cf
head = cfScandump cf 0; cfScandump cf 99999; cfLoadchunk cf2 @head.0 @head.1
cmsInitbydim cms 10 2; cmsInitbyprob cms2 0.1 0.1; cmsIncrby cms a 1; cmsQuery cms a; cmsInfo cms
cmsMerge cms 1 cms; cmsIncrby cms b 4294967295 b 1
topkReserve top 1; topkAdd top a; topkIncrby top b 9 a 1; topkIncrby top a -1; topkCount top a
topkQuery top a; topkList top; topkList top WITHCOUNT; topkInfo top
tdigestCreate td; tdigestMin td; tdigestAdd td 1 2.5; tdigestMin td; tdigestMax td; tdigestInfo td
tdigestByrank td 0; tdigestByrevrank td 0; tdigestRank td 1; tdigestRevrank td 1; tdigestCdf td 1
tdigestQuantile td 0.5; tdigestTrimmed_mean td 0.1 0.9; tdigestMerge td2 1 td; tdigestReset td
`;

const TIME_SERIES = `
tsCreate ts LABELS kind a; tsGet ts; tsMget FILTER kind=a; tsCreate sums; tsAlter ts RETENTION 0
tsCreaterule ts sums AGGREGATION sum 10; tsAdd ts 1 1.5; tsMadd ts 2 2 none 1 1
tsIncrby ts 1 TIMESTAMP 30; tsDecrby ts 1 TIMESTAMP 40; tsGet ts; tsInfo ts; tsInfo sums DEBUG
tsRange ts - +; tsRange ts - + AGGREGATION min,max 10; tsRevrange ts - +; tsRead ts -
tsRead ts 999 BLOCK 1 1; tsNrange 2 ts sums - +; tsNrevrange 2 ts sums - +; tsMget WITHLABELS FILTER kind=a
tsMrange - + SELECTED_LABELS kind none FILTER kind=a; tsMrevrange - + FILTER kind=a
tsMrange - + WITHLABELS FILTER kind=a GROUPBY kind REDUCE sum
tsQueryindex kind=a; tsQuerylabels LABELS; tsDel ts 0 1; tsDeleterule ts sums
`;

const SEARCH = `
ftCreate i PREFIX 1 doc: SCHEMA t TEXT SORTABLE g TAG v VECTOR FLAT 6 TYPE INT8 DIM 2 DISTANCE_METRIC L2
ftCreate ij ON JSON PREFIX 1 json: SCHEMA $.t AS t TEXT; ftAlter i SCHEMA ADD n NUMERIC
hset doc:1 t 'red dogs' g x v ab n 1; ftAdd i doc:2 1 FIELDS t red; ftSafeadd i doc:3 1 FIELDS t cat
ftAdd i doc:2 1 REPLACE PARTIAL IF 0 FIELDS t blue; jsonSet json:1 $ {"t":"red"}
ftSearch i red; ftSearch i red NOCONTENT; ftSearch i nothing; ftSearch ij red; ftSearch ij red DIALECT 3
ftSearch i red WITHSORTKEYS WITHPAYLOADS WITHSCORES; ftSearch i red WITHSCORES EXPLAINSCORE
ftAggregate i * GROUPBY 1 @g REDUCE TOLIST 1 @t AS all; ftAggregate i * LOAD *
page = ftAggregate i * LOAD 1 t WITHCURSOR COUNT 1; ftCursor READ i @page.1; ftCursor DEL i @page.1
ftCursor GC i 0; ftHybrid i SEARCH red VSIM @v $q PARAMS 2 q ab
ftProfile i HYBRID QUERY SEARCH red VSIM @v $q PARAMS 2 q ab
ftProfile i SEARCH QUERY red; ftProfile i AGGREGATE QUERY red; ftExplain i red; ftExplaincli i red
ftInfo i; ft_list; ft_dump; ftTagvals i g; ftGet i doc:1; ftGet i none; ftMget i doc:1 none
ftSpellcheck i 'dogz qqqq'; ftDictadd d a b; ftDictdump d; ftDictdel d a; ftSynupdate i 1 a b; ftSyndump i
ftAliasadd al i; ftAliasupdate al i; ftAliaslist i; ftAliasdel al; ft_aliasaddifnx al i; ft_aliasdelifx al
ftConfig SET TIMEOUT 500; ftConfig GET *; ftConfig HELP TIMEOUT; ftDel i doc:3
ft_createifnx i SCHEMA t TEXT; ft_alterifnx i SCHEMA ADD n NUMERIC
ftDropindex ij; ftDrop i; ft_dropifx i; ft_dropindexifx i
ftSugadd sug hello 1; ftSugadd sug help 1 PAYLOAD p; ftSugget sug he; ftSuglen sug
ftSugget sug he WITHPAYLOADS WITHSCORES; ftSugdel sug hello
`;

const SERVER = `
eval 'return {1,"a",{false}}' 0; eval_ro 'return 1' 0; sha = script LOAD 'return 1'
evalsha @sha 0; evalsha_ro @sha 0; script EXISTS @sha; script SHOW @sha; script DEBUG NO; script FLUSH
function LOAD @library; fcall f 0; fcall_ro f 0; function LIST; function LIST WITHCODE; function STATS
functions = function DUMP; function DELETE lib; function RESTORE @functions; function FLUSH
publish c m; spublish c m; pubsub CHANNELS; pubsub NUMPAT; pubsub NUMSUB c
pubsub SHARDCHANNELS; pubsub SHARDNUMSUB c
watch k; unwatch; multi; discard; multi; exec; watch k; set k changed; multi; exec
ping; ping text; echo text; select 0; hello; hello 2; time; role; info; lolwut; lastsave; wait 0 1; waitaof 0 0 1
client ID; client GETNAME; client SETNAME me; client GETNAME; client INFO; client LIST; client CAPA redirect
client SETINFO LIB-NAME test; client TRACKINGINFO; client TRACKING ON OPTIN; client CACHING YES
client GETREDIR; client TRACKING OFF; client NO-EVICT OFF; client NO-TOUCH OFF; client IMPORT-SOURCE OFF
client PAUSE 0; client UNPAUSE; client UNBLOCK 99999; client KILL ID 99999
acl SETUSER ada on >secret +ping '(+get ~a)'; acl GETUSER ada; acl GETUSER none; acl USERS; acl LIST
acl DRYRUN ada ping; acl DRYRUN ada set k v; acl CAT; acl GENPASS; acl WHOAMI
auth ada wrong; acl LOG; acl LOG RESET; acl DELUSER ada; auth default any; acl SAVE; acl LOAD
command COUNT; command DOCS get; command INFO object none; command LIST FILTERBY PATTERN z*
command GETKEYS get k; command GETKEYSANDFLAGS get k; command
config SET slowlog-log-slower-than 0 latency-monitor-threshold 1; debug SLEEP 0.005; slowlog GET 2; slowlog LEN
commandlog GET 2 slow; commandlog LEN slow; commandlog RESET slow; slowlog RESET
latency LATEST; latency HISTORY command; latency GRAPH command; latency DOCTOR; latency HISTOGRAM get
latency RESET; config GET maxmemory; config RESETSTAT; module LIST
memory DOCTOR; memory MALLOC-STATS; memory PURGE; memory STATS
hotkeys GET; hotkeys START METRICS 1 NET; hotkeys STOP; hotkeys GET; hotkeys RESET; hotkeys STOP
archive STATUS; position = archive BEGIN a; archive HOLD a @position.1
set k v; archive READ @position.0 @position.1 @position.2; archive READ other 0 0
archive RECEIPT a r @position.0; archive LINEAGE @position.0 @position.1 none
archive REPORT 1 ONCE; archive RELEASE a
lsm BACKUP copy; lsm STATS; lsm EVICT; lsm SCRUB; lsm COMPACT; lsm CHECKPOINT; archive CHECKPOINT
save; bgsave SCHEDULE; bgrewriteaof; replicaof NO ONE; slaveof NO ONE; swapdb 2 3; flushdb; flushall
reset; quit
`;

const TEXT = [
  ...[KEYS_AND_STRINGS, COLLECTIONS, STREAMS, JSON_DOCUMENTS, SKETCHES],
  ...[TIME_SERIES, SEARCH, SERVER],
].join("");

/** Each is the words of a call. Quotes hold spaces together. */
export const CALLS = TEXT.split(/[;\n]/).filter((call) => call.trim() !== "")
  .map((call) =>
    call.match(/'[^']*'|\S+/g).map((word) =>
      /^-?\d{1,15}$/.test(word) ? Number(word) : word.replace(/^'|'$/g, "")
    )
  );
