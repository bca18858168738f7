/** The list of all suites. */

import type { Suite } from "../runner/suite.ts";
import { AGING } from "./aging/mod.ts";
import { APPLICATIONS } from "./applications.ts";
import { BUFFERS } from "./buffers.ts";
import { BULLMQ } from "./bullmq.ts";
import { CAPACITY } from "./capacity.ts";
import { FORWARDING, REPLICATION } from "./cluster.ts";
import { COMMANDS } from "./commands/mod.ts";
import { COMPRESSION } from "./compression/mod.ts";
import { EMBEDDED } from "./embedded/mod.ts";
import { FILTERS } from "./filters.ts";
import { JSON_SUITE } from "./json.ts";
import { JSON_PATHS } from "./json_paths.ts";
import { LATENCY } from "./latency.ts";
import { LIBRARIES } from "./libraries.ts";
import { LSM, LSM_DEVICE } from "./lsm.ts";
import { LSM_SCALE } from "./lsm_scale.ts";
import { LSM_TYPES } from "./lsm_types.ts";
import { MEMBERS, MEMORY } from "./memory.ts";
import { BACKUP, PERSISTENCE } from "./persistence.ts";
import { RATES } from "./rates.ts";
import { DEFRAG, RELEASE } from "./release.ts";
import { REPLICAS_SUITE } from "./replicas.ts";
import { SCRIPTS } from "./scripts.ts";
import {
  LSM_SEARCH,
  SEARCH_SERVERS,
  SEARCH_TEXT,
  SEARCH_VECTORS,
  SEARCH_WRITES,
} from "./search/mod.ts";
import { SETTINGS } from "./settings.ts";
import { SHARDS } from "./shards.ts";
import { FOOTPRINT, STARTUP } from "./startup.ts";
import { SWEEP } from "./sweep/mod.ts";
import { THROUGHPUT } from "./throughput.ts";
import { TIME_SERIES } from "./time_series.ts";

/** The suites that run when none is named. */
export const DEFAULT_SUITES: readonly Suite[] = [APPLICATIONS, SETTINGS];

export const SUITES: readonly Suite[] = [
  ...DEFAULT_SUITES,
  ...[RATES, LIBRARIES],
  ...[COMMANDS, THROUGHPUT, SCRIPTS, BULLMQ, LATENCY, EMBEDDED],
  ...[STARTUP, FOOTPRINT, MEMORY, MEMBERS, RELEASE, DEFRAG, CAPACITY, AGING],
  COMPRESSION,
  ...[
    PERSISTENCE,
    BACKUP,
    LSM,
    LSM_DEVICE,
    LSM_SCALE,
    LSM_TYPES,
    LSM_SEARCH,
    REPLICATION,
    REPLICAS_SUITE,
    FORWARDING,
    SHARDS,
  ],
  ...[JSON_SUITE, JSON_PATHS, FILTERS, TIME_SERIES, SWEEP, BUFFERS],
  ...[SEARCH_VECTORS, SEARCH_TEXT, SEARCH_SERVERS, SEARCH_WRITES],
];
