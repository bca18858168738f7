/**
 * The configuration: one typed table of options, `redis.conf`, the command
 * line, and what `CONFIG` does.
 *
 * @module
 */
export { fromBytes, fromText, toBytes, toText } from "../base/byte_string.ts";
export { absolutePath, parseCommandLine } from "./command_line.ts";
export type { CommandLine } from "./command_line.ts";
export { Config } from "./config.ts";
export type { Apply } from "./config.ts";
export { databasePoliciesProblem } from "./eviction_policies.ts";
export { globMatches } from "./glob_match.ts";
export {
  formatKeyspaceEvents,
  KeyspaceEvent,
  parseKeyspaceEvents,
} from "./keyspace_events.ts";
export { Loader, StartupError } from "./load.ts";
export type { Directives, LoadHooks } from "./load.ts";
export { LOG_SUBSYSTEMS } from "./log_levels.ts";
export type { LogLevels, LogSubsystem, LogThreshold } from "./log_levels.ts";
export {
  INT_MAX,
  INT_MIN,
  LONG_MAX,
  parseDouble,
  parseMemory,
  ULONG_MAX,
} from "./numbers.ts";
export { describeOptions } from "./option_descriptions.ts";
export * as option from "./option_types.ts";
export type { Option } from "./option_types.ts";
export { type OptionGroup, OptionTable } from "./options.ts";
export type { ConfigValues, OptionName, OptionValues } from "./options.ts";
export type {
  MasterAddress,
  OutputBufferLimit,
  SavePoint,
} from "./options_special.ts";
export { quoteArgument, splitArguments } from "./split_arguments.ts";
export { startUp } from "./startup.ts";
export { parsePeers, type PeerAddress } from "./peers.ts";
export { SEARCH_OPTION_NAMES, searchOptionValue } from "./bundled_modules.ts";
export { REWRITE_SIGNATURE } from "./rewrite.ts";
export type { PasswordLine } from "./rewrite.ts";
