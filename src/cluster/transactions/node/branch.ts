/** A transaction's part in this shard. */

import type { LockOwner, LockWaiter } from "../lock_table.ts";
import { type Header, type LockSet, replyOf } from "../messages.ts";
import { RedoLog } from "../redo_log.ts";
import type { PipelineHold } from "./pipeline_holds.ts";
import type { Session } from "./session.ts";

/** A request that waits for its locks. */
type Waiting = LockWaiter & { readonly number: number };

/** Its locks, its redo log, and how far its commit has come. */
export class Branch implements LockOwner {
  readonly locks: LockSet[] = [];
  readonly redo: RedoLog = new RedoLog();
  /** The Unix time in milliseconds that all its commands see. */
  nowMs = 0;
  /** It has run a command that may write. Otherwise its effects are only expiry. */
  mayHaveWritten = false;
  /** Present if the locks are those of pipelines. */
  hold: PipelineHold | undefined = undefined;
  anchor = -1;
  waiting: Waiting | undefined = undefined;
  /** `committed`: that is known, but could not be applied yet. */
  state: "running" | "prepared" | "in doubt" | "committed" = "running";
  /** It has asked for an exclusive lock. */
  isWriter = false;
  isWounded = false;
  hasWarned = false;

  /** @param session undefined if an earlier leader has prepared it */
  constructor(
    readonly header: Header,
    readonly session: Session | undefined,
    readonly untilMs: number,
  ) {}

  get id(): string {
    return this.header.id;
  }

  get pins(): boolean {
    return this.hold === undefined;
  }

  get hasWrites(): boolean {
    return this.mayHaveWritten && !this.redo.isEmpty;
  }

  /** T2b. */
  wound(): void {
    if (this.isWounded) return;
    this.isWounded = true;
    this.session?.reply(0, replyOf("wounded", { text: this.id }));
  }
}
