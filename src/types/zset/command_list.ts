/** The commands on sorted sets and geospatial indexes. */

import type { CommandSpec } from "../../framework/spec.ts";
import { zadd, zincrby } from "./commands/add.ts";
import {
  zdiff,
  zdiffstore,
  zinter,
  zintercard,
  zinterstore,
  zunion,
  zunionstore,
} from "./commands/combine.ts";
import { bzmove, zmove, zmovemember } from "./commands/move.ts";
import {
  bzmpop,
  bzpopmax,
  bzpopmin,
  zmpop,
  zpopmax,
  zpopmin,
} from "./commands/pop.ts";
import { zrandmember, zscan } from "./commands/random.ts";
import {
  zrange,
  zrangebylex,
  zrangebyscore,
  zrangestore,
  zrevrange,
  zrevrangebylex,
  zrevrangebyscore,
} from "./commands/range.ts";
import {
  zcard,
  zcount,
  zlexcount,
  zmscore,
  zrank,
  zrevrank,
  zscore,
} from "./commands/read.ts";
import {
  zrem,
  zremrangebylex,
  zremrangebyrank,
  zremrangebyscore,
} from "./commands/remove.ts";
import { geoadd } from "./geo/add.ts";
import {
  georadius,
  georadiusbymember,
  georadiusbymemberRo,
  georadiusRo,
} from "./geo/radius.ts";
import { geodist, geohash, geopos } from "./geo/read.ts";
import { geosearch, geosearchstore } from "./geo/search.ts";

export const ZSET_COMMANDS: readonly CommandSpec[] = [
  bzmove,
  bzmpop,
  bzpopmax,
  bzpopmin,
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
