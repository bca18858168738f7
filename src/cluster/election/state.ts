/** State that all parts of a member see. */

import { Decisions } from "../decisions.ts";
import type { ShardAction, ShardSettings } from "./events.ts";
import type { HeldCopy } from "./held_copy.ts";
import { LocalPauses } from "./local_pauses.ts";
import type { ShardMessage } from "./messages.ts";

/** The settings, copy and pending actions that a member's parts share. */
export class MemberState extends Decisions<ShardAction> {
  settings: ShardSettings;
  /** Number of this process, no other's. */
  readonly run: string;
  readonly held: HeldCopy;
  readonly pauses: LocalPauses;
  /** A command is under way whose effects are still to come (R23). */
  hasRunningCommand = false;

  constructor(
    settings: ShardSettings,
    run: string,
    held: HeldCopy,
    nowMs: number,
    pauses = new LocalPauses(),
  ) {
    super(nowMs);
    this.settings = settings;
    this.run = run;
    this.held = held;
    this.pauses = pauses;
  }

  /** Whether this process has listened for so long since a time; its own pauses do not count. */
  hasListened(sinceMs: number, durationMs: number): boolean {
    return this.isPast(sinceMs + durationMs + this.pauses.pausedMs(sinceMs));
  }

  /** Whether a node's last sign is older than T plus the allowance for overload. */
  isOverdue(signMs: number, failoverMs: number): boolean {
    const overloadMs = this.pauses.overloadMs(failoverMs, this.nowMs);
    return this.isPast(signMs + failoverMs + overloadMs);
  }

  send(to: string, message: ShardMessage): void {
    this.act({ kind: "send", to, message });
  }

  /** Writes down what has to live as long as the copy (R2, R3). */
  save(): void {
    this.act({ kind: "save", saved: this.held.saved });
  }
}
