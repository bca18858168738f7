/** The state that the parts of a cluster copy share. */

import type { Clock, Stream } from "../../../../base/interfaces.ts";
import type { RdbForm } from "../../../../replication/protocol/mod.ts";
import type { Endpoint } from "../../../common/address.ts";
import type { Definition } from "../../../common/cluster/definitions.ts";
import type { RdbCodec } from "../snapshot/codec.ts";
import type { TargetLimits } from "../../../common/cluster/target_limits.ts";
import type { CommandKinds } from "../source/command_kinds.ts";
import type { Risk } from "../../options.ts";
import type { Target } from "../target/target.ts";
import type { Doubts } from "./doubts.ts";
import type { Writes } from "./writes.ts";

/** The facts about both clusters, and the means to copy from one to the other. */
export interface CopySettings {
  readonly clock: Clock;
  readonly codec: RdbCodec;
  readonly limits: TargetLimits;
  /** Whether source and target read what AiKv alone has. */
  readonly isAikv: boolean;
  /** The form in which an AiKv is asked for data that go to another kind of server. */
  readonly form?: RdbForm;
  /** Whether the source may have other databases than the first. */
  readonly hasDatabases: boolean;
  open(endpoint: Endpoint): Promise<Stream>;
}

/** The state and the callbacks that the followers of all shards share. */
export interface CopyContext extends CopySettings {
  readonly kinds: CommandKinds;
  readonly target: Target;
  /** The target is no cluster, so it cannot list the keys of a slot. */
  readonly isTargetSingle: boolean;
  /**
   * Present if the source cannot list the keys of slots, as it is no cluster: deletes all
   * keys of the target, so that a snapshot can take their place.
   */
  readonly emptyTarget: (() => Promise<void>) | undefined;
  /** Databases that may have keys, at the source or the target. */
  readonly databases: Set<number>;

  onFunctions(): void;
  /** The source's snapshot or stream has a search definition. */
  onDefinition(command: Definition): void;
  /** Slots may have moved at the source or the target. */
  onConfusion(): void;
  /** A follower has ended, as it should not. */
  onCrash(error: unknown): void;
  /** Something does not get on by itself. */
  onProblem(problem: string): void;
  /** The target will differ from the source. */
  onOmission(text: string, ...risks: Risk[]): void;
}

/** That, and the state of one shard. */
export interface ShardContext extends CopyContext {
  readonly doubts: Doubts;
  readonly writes: Writes;
}
