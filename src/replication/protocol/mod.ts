/** Redis's replication: masters, replicas and the stream between them. @module */
export { type BacklogReader, ReplicationBacklog } from "./backlog.ts";
export { formCapability, requestedForm } from "./declared_form.ts";
export type { RdbForm } from "../../persistence/mod.ts";
export type { DirectedCopy, Direction } from "./direction.ts";
export { Failover } from "./failover_command.ts";
export type { FailoverRequest, FailoverState } from "./failover_command.ts";
export type { SnapshotRequest } from "./full_sync.ts";
export {
  emptyStartId,
  emptyStartOf,
  History,
  lineageOf,
  NO_ID,
  relatedId,
} from "./history.ts";
export type { PastHistory } from "./history.ts";
export { LinkLost } from "./link_lost.ts";
export { MasterLink } from "./master_link.ts";
export type {
  Copy,
  LinkHistory,
  MasterAddress,
  MasterLinkOptions,
  MasterLinkState,
  Takeover,
} from "./master_link.ts";
export { MasterSession, originWords } from "./master_session.ts";
export type { Introduction, Position, Restart } from "./master_session.ts";
export type { Log } from "./parts.ts";
export {
  ARCHIVE_CAPABILITY,
  OWN_NAMES_CAPABILITY,
  RELAY_CAPABILITY,
  ReplicaTraits,
} from "./replica.ts";
export type { ReplicaFigures } from "./replica.ts";
export type { ReplicaLink, ReplicaPort } from "./replica_link.ts";
export { Replicas } from "./replicas.ts";
export { ReplicationStream } from "./stream.ts";
export { ReconnectBackoff } from "./reconnect_backoff.ts";
export { Transfer } from "./transfer.ts";
export {
  AIKV_CAPABILITIES,
  isOutdatedAikv,
  REDIS_REPLICA_WARNING,
} from "./announced_types.ts";
export { SETBACK_MS_MAX } from "./stream_times.ts";
export { isWholeEffects } from "./whole_effects.ts";
