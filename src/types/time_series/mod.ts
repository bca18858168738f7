/** Time series: compressed samples in order of time, with labels and compaction rules. */

import { TYPE_TIME_SERIES } from "../../core/mod.ts";
import type { DataType } from "../data_type.ts";
import { tsAdd, tsDecrby, tsIncrby, tsMadd } from "./commands/add.ts";
import { tsAlter, tsCreate, tsLoadchunk } from "./commands/create.ts";
import { tsDel } from "./commands/delete.ts";
import { tsInfo } from "./commands/info.ts";
import { tsNrange, tsNrevrange } from "./commands/joined_range.ts";
import { tsGet, tsRange, tsRevrange } from "./commands/read.ts";
import { tsCreaterule, tsDeleterule } from "./commands/rules.ts";
import { tsRead } from "./commands/tail.ts";
import {
  copySeries,
  linkedSeries,
  namedSeries,
  renameSeries,
} from "./links.ts";
import { MULTI_COMMANDS } from "./multi/commands.ts";
import { tsQuerylabels, tsShardLabels } from "./multi/label_query.ts";
import { TIME_SERIES_OPTIONS } from "./options.ts";

export const TIME_SERIES: DataType = {
  tag: TYPE_TIME_SERIES,
  name: "TSDB-TYPE",
  nouns: ["time series", "time series"],
  encodings: "raw",
  eventClass: "module",
  module: {
    name: "timeseries",
    version: 80800,
    isOptional: true,
    valkeyName: undefined,
    typeNames: ["TSDB-TYPE"],
  },
  oldestServer: {
    form: "redis-8.8",
    release: "Redis 8.8",
    infoField: "time_series",
    count: (x) => x.timeSeriesTotal(),
  },
  isReplicatedAsText: false,
  commands: [
    ...[tsAdd, tsAlter, tsCreate, tsCreaterule, tsDecrby, tsDel, tsDeleterule],
    ...[tsGet, tsIncrby, tsInfo, tsLoadchunk, tsMadd, tsRange, tsRevrange],
    ...MULTI_COMMANDS,
    ...[tsNrange, tsNrevrange, tsQuerylabels, tsRead, tsShardLabels],
  ],
  groups: { timeseries: "Time series" },
  aclCategories: ["timeseries"],
  options: TIME_SERIES_OPTIONS,
  copy: copySeries,
  rename: renameSeries,
  linkedKeys: linkedSeries,
  namedKeys: namedSeries,
};
