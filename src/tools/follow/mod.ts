/**
 * The parts of `aikv-follow` that `aikv-backup` uses too: they read snapshots and streams.
 *
 * @module
 */

export { seriesLinksOf } from "./cluster/source/series_links.ts";
export { RdbCodec } from "./cluster/snapshot/codec.ts";
export { payloadKind, SERIES_TYPE } from "./cluster/snapshot/payload_kind.ts";
export {
  blessingOf,
  RdbProblem,
  type SnapshotKey,
  writingCommands,
} from "./cluster/snapshot/snapshot_reader.ts";
export {
  CommandSplitter,
  type StreamCommand,
  StreamError,
} from "./cluster/source/stream_command.ts";
