/**
 * The messages of a shard's member on their way out. Two of them let another copy of the
 * data be destroyed, and so wait for this node's durability watermark (R30).
 * An acknowledgement's offset also waits for the log, as a reply does (R36), unless it is
 * given on receipt (R38).
 */

import type { DiskDemand, Watermark } from "../../persistence/mod.ts";
import type { ReplyGate } from "../../server/clients/reply_gate.ts";
import {
  type Acknowledgement,
  type Decline,
  type ShardMessage,
  withProgress,
} from "../election/messages.ts";

/** A replica's way into the in-sync set. */
interface Joining {
  phase: "connecting" | "catching up" | "saving";
  readonly demand: DiskDemand;
  /** What the leader had committed when it accepted the replica. */
  readonly offset: number;
  latest?: { readonly to: string; readonly ack: Acknowledgement };
}

/** The acknowledgements of one attempt to follow. */
interface Progress {
  readonly to: string;
  /** The member's latest, whose offset may be ahead of the log. */
  latest: Acknowledgement;
  /** The one that the last report was made from. */
  reported: Acknowledgement | undefined;
  reportedOffset: number;
  /** The end of what was acknowledged on receipt; -1 before that. */
  receivedOffset: number;
}

/** Dependencies of {@linkcode ShardOutbox}. */
export interface OutboxParts {
  readonly watermark: Pick<Watermark, "whenDurable">;
  readonly gate: ReplyGate;
  send(node: string, message: ShardMessage): void;
  /** Sends the last acknowledgement again with another offset; false if `send` has to. */
  readonly repeat?: (offset: number) => boolean;
}

/** Marks acknowledgements until the copy may be listed, and delays dismissals. */
export class ShardOutbox {
  readonly #parts: OutboxParts;
  #joining: Joining | undefined = undefined;
  #progress: Progress | undefined = undefined;
  /** By node: the latest dismissal, and whether the disk has allowed it. */
  readonly #dismissals = new Map<
    string,
    { message: Decline; isSafe: boolean }
  >();

  constructor(parts: OutboxParts) {
    this.#parts = parts;
  }

  /** This node begins to replicate. A new copy is in no earlier snapshot. */
  follow(committedOffset: number, isNewCopy: boolean): void {
    const isUnsaved = isNewCopy || this.#joining?.demand === "saved";
    this.#joining = {
      phase: "connecting",
      demand: isUnsaved ? "saved" : "synced",
      offset: committedOffset,
    };
    this.#progress = undefined;
    this.#dismissals.clear();
  }

  /** The leader has begun to send its stream. */
  noteConnected(): void {
    const joining = this.#joining;
    if (joining?.phase !== "connecting") return;
    joining.phase = "catching up";
    this.#awaitDisk(joining);
  }

  send(to: string, message: ShardMessage): void {
    if (message.kind === "dismissed") return this.#dismiss(to, message);
    if (message.kind === "heartbeat") {
      this.#dismissals.delete(to);
      // It leads now, and has nothing to acknowledge.
      this.#progress = undefined;
    }
    if (message.kind === "ack") this.#awaitLog(to, message);
    else this.#parts.send(to, message);
  }

  /** R38. Repeats the latest acknowledgement of a copy with a later offset, if it may. */
  acknowledgeReceipt(copy: string, offset: number): boolean {
    const progress = this.#progress;
    if (progress?.latest.copy !== copy || this.#joining !== undefined) {
      return false;
    }
    // A log that is behind holds up its acknowledgements.
    if (!this.#parts.gate.isOpen) return false;
    progress.receivedOffset = offset;
    if (progress.reported === progress.latest && this.#parts.repeat?.(offset)) {
      progress.reportedOffset = offset;
    } else this.#report(progress, offset);
    return true;
  }

  /** R36. A new promise leaves at once, with the offset that the log has so far. */
  #awaitLog(to: string, ack: Acknowledgement): void {
    const isNewPromise = ack.sentMs !== this.#progress?.latest.sentMs;
    const progress = this.#progress ??= {
      to,
      latest: ack,
      reported: undefined,
      reportedOffset: 0,
      receivedOffset: -1,
    };
    progress.latest = ack;
    const isReported = ack.offset <= progress.receivedOffset;
    if (!isReported && this.#parts.gate.isOpen) {
      return this.#report(progress, ack.offset);
    }
    if (isNewPromise) this.#report(progress, progress.reportedOffset);
    if (isReported) return;
    // If the log is given up, the next heartbeat's answer takes this one's place.
    this.#parts.gate.whenCommitted(
      () => this.#report(progress, ack.offset),
      () => {},
    );
  }

  #report(progress: Progress, offset: number): void {
    if (this.#progress !== progress) return;
    progress.reported = progress.latest;
    progress.reportedOffset = offset;
    const { to, latest } = progress;
    this.#acknowledge(to, withProgress(latest, offset, latest.sentMs));
  }

  #acknowledge(to: string, ack: Acknowledgement): void {
    const joining = this.#joining;
    if (joining === undefined) return this.#parts.send(to, ack);
    joining.latest = { to, ack };
    // A copy that was replaced in place is listed, but its log has no base yet (R36).
    const offset = joining.demand === "saved" ? 0 : ack.offset;
    this.#parts.send(to, { ...ack, offset, isDetached: true });
    this.#awaitDisk(joining);
  }

  /** R30a. The acknowledgement is repeated, so that joining does not wait for a heartbeat. */
  #awaitDisk(joining: Joining): void {
    const offset = joining.latest?.ack.offset ?? -1;
    if (joining.phase !== "catching up" || offset < joining.offset) return;
    joining.phase = "saving";
    this.#parts.watermark.whenDurable(joining.demand, () => {
      if (this.#joining !== joining) return;
      this.#joining = undefined;
      this.#parts.send(joining.latest!.to, joining.latest!.ack);
    });
  }

  /** R30b. The node keeps asking, and only the answer to its latest request counts. */
  #dismiss(to: string, message: Decline): void {
    const known = this.#dismissals.get(to);
    if (known !== undefined) {
      known.message = message;
      if (known.isSafe) this.#parts.send(to, message);
      return;
    }
    const dismissal = { message, isSafe: false };
    this.#dismissals.set(to, dismissal);
    this.#parts.watermark.whenDurable("saved", () => {
      if (this.#dismissals.get(to) !== dismissal) return;
      dismissal.isSafe = true;
      this.#parts.send(to, dismissal.message);
    });
  }

  close(): void {
    this.#joining = this.#progress = undefined;
    this.#dismissals.clear();
  }
}
