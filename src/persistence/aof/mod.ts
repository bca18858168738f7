/** Append-only files in Redis 7's format of several files. @module */

export { Aof } from "./aof.ts";
export { AofChecker } from "./check.ts";
export type { Repair } from "./check.ts";
export type { AofFigures, RewriteStart } from "./aof.ts";
export type { AofSettings, BaseFile, BaseOptions } from "./aof_parts.ts";
export { CommandFile } from "./command_file.ts";
export { AofDirectory, AofError } from "./directory.ts";
export { loadAof, sizeToLoad } from "./load.ts";
export type { LoadResult } from "./load.ts";
export type { LogRunner, RunFailure, RunStop } from "./log_reader.ts";
export type { AofLog } from "./directory.ts";
export { Manifest } from "./manifest.ts";
export { Provenance } from "./provenance.ts";
export { StateLines } from "./annotation.ts";
