/** The commands on strings, bitmaps and HyperLogLogs. */

import type { CommandSpec } from "../../framework/spec.ts";
import { bitfield, bitfieldRo } from "./bitmap/bitfield.ts";
import { bitop } from "./bitmap/bitop.ts";
import { bitcount, bitpos, getbit, setbit } from "./bitmap/bits.ts";
import { bitconvert, bitroarop } from "./bitmap/replicated.ts";
import { delex, delifeq, digest } from "./commands/compare.ts";
import { get, getdel, getex, getset } from "./commands/get.ts";
import { decr, decrby, incr, incrby, incrbyfloat } from "./commands/incr.ts";
import { increx } from "./commands/increx.ts";
import { lcs } from "./commands/lcs.ts";
import { msetex } from "./commands/msetex.ts";
import { mget, mset, msetnx } from "./commands/multi.ts";
import {
  append,
  getrange,
  setrange,
  strlen,
  substr,
} from "./commands/range.ts";
import { psetex, set, setex, setnx } from "./commands/set.ts";
import { pfdebug, pfselftest } from "./hyperloglog/debug.ts";
import { pfadd, pfcount, pfmerge } from "./hyperloglog/hyperloglog.ts";

export const STRING_COMMANDS: readonly CommandSpec[] = [
  append,
  bitconvert,
  bitcount,
  bitfield,
  bitfieldRo,
  bitop,
  bitpos,
  bitroarop,
  decr,
  decrby,
  delex,
  delifeq,
  digest,
  get,
  getbit,
  getdel,
  getex,
  getrange,
  getset,
  incr,
  incrby,
  incrbyfloat,
  increx,
  lcs,
  mget,
  mset,
  msetex,
  msetnx,
  pfadd,
  pfcount,
  pfdebug,
  pfmerge,
  pfselftest,
  psetex,
  set,
  setbit,
  setex,
  setnx,
  setrange,
  strlen,
  substr,
];
