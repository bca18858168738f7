/** All data types of the core. A type has three lines here; table.ts says what its folder holds. */
import { registerString } from "./string/operations";
import { registerList } from "./list/operations";
import { registerSet } from "./set/operations";
import { registerZset } from "./zset/operations";
import { registerHash } from "./hash/operations";
import { registerJson } from "./json/operations";
import { registerStream } from "./stream/operations";
import { registerArray } from "./array/operations";
import { registerVectorSet } from "./vector_set/operations";
import { registerBloom } from "./bloom/operations";
import { registerSuggestions } from "./suggestions/operations";
import { registerTimeSeries } from "./time_series/operations";

export * from "./string/exports";
export * from "./list/exports";
export * from "./set/exports";
export * from "./zset/exports";
export * from "./hash/exports";
export * from "./json/exports";
export * from "./stream/exports";
export * from "./array/exports";
export * from "./vector_set/exports";
export * from "./bloom/exports";
export * from "./suggestions/exports";
export * from "./time_series/exports";

// These run once, when the core is instantiated.
registerString();
registerList();
registerSet();
registerZset();
registerHash();
registerJson();
registerStream();
registerArray();
registerVectorSet();
registerBloom();
registerSuggestions();
registerTimeSeries();
