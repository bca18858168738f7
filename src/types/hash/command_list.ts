/** The commands on hashes. */

import type { CommandSpec } from "../../framework/spec.ts";
import {
  hexists,
  hget,
  hgetall,
  hkeys,
  hlen,
  hmget,
  hstrlen,
  hvals,
} from "./commands/get.ts";
import { hgetdel, hgetex } from "./commands/getex.ts";
import { himport } from "./commands/import.ts";
import { hincrby, hincrbyfloat } from "./commands/incr.ts";
import { hrandfield } from "./commands/random.ts";
import { hscan } from "./commands/scan.ts";
import { hdel, hmset, hset, hsetnx } from "./commands/set.ts";
import { hsetex } from "./commands/setex.ts";
import { expireCommands } from "./commands/expire.ts";
import { ttlCommands } from "./commands/ttl.ts";
import { FIELDS } from "./commands/_kinds.ts";

export const HASH_COMMANDS: readonly CommandSpec[] = [
  hdel,
  hexists,
  hget,
  hgetall,
  hgetdel,
  hgetex,
  himport,
  hincrby,
  hincrbyfloat,
  hkeys,
  hlen,
  hmget,
  hmset,
  hrandfield,
  hscan,
  hset,
  hsetex,
  hsetnx,
  hstrlen,
  hvals,
  ...expireCommands(FIELDS),
  ...ttlCommands(FIELDS),
];
