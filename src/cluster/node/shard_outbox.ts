/**
 * The messages of a shard's member on their way out. Two of them let another copy of the
 * data be destroyed, and so wait for this node's durability watermark (R30).
 */

import type { DiskDemand, Watermark } from "../../persistence/mod.ts";
import type {
  Acknowledgement,
  Decline,
  ShardMessage,
} from "../election/messages.ts";

/** A replica's way into the in-sync set. */
interface Joining {
  phase: "connecting" | "catching up" | "saving";
  readonly demand: DiskDemand;
  /** What the leader had committed when it accepted the replica. */
  readonly offset: number;
  latest?: { readonly to: string; readonly ack: Acknowledgement };
}

/** Marks acknowledgements until the copy may be listed, and delays dismissals. */
export class ShardOutbox {
  readonly #watermark: Pick<Watermark, "whenDurable">;
  readonly #send: (to: string, message: ShardMessage) => void;
  #joining: Joining | undefined = undefined;
  /** By node: the latest dismissal, and whether the disk has allowed it. */
  readonly #dismissals = new Map<
    string,
    { message: Decline; isSafe: boolean }
  >();

  constructor(
    watermark: Pick<Watermark, "whenDurable">,
    send: (to: string, message: ShardMessage) => void,
  ) {
    this.#watermark = watermark;
    this.#send = send;
  }

  /** This node begins to replicate. A new copy is in no earlier snapshot. */
  follow(committedOffset: number, isNewCopy: boolean): void {
    const isUnsaved = isNewCopy || this.#joining?.demand === "saved";
    this.#joining = {
      phase: "connecting",
      demand: isUnsaved ? "saved" : "synced",
      offset: committedOffset,
    };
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
    if (message.kind === "heartbeat") this.#dismissals.delete(to);
    const joining = this.#joining;
    if (message.kind !== "ack" || joining === undefined) {
      return this.#send(to, message);
    }
    joining.latest = { to, ack: message };
    this.#send(to, { ...message, isDetached: true });
    this.#awaitDisk(joining);
  }

  /** R30a. The acknowledgement is repeated, so that joining does not wait for a heartbeat. */
  #awaitDisk(joining: Joining): void {
    const offset = joining.latest?.ack.offset ?? -1;
    if (joining.phase !== "catching up" || offset < joining.offset) return;
    joining.phase = "saving";
    this.#watermark.whenDurable(joining.demand, () => {
      if (this.#joining !== joining) return;
      this.#joining = undefined;
      this.#send(joining.latest!.to, joining.latest!.ack);
    });
  }

  /** R30b. The node keeps asking, and only the answer to its latest request counts. */
  #dismiss(to: string, message: Decline): void {
    const known = this.#dismissals.get(to);
    if (known !== undefined) {
      known.message = message;
      if (known.isSafe) this.#send(to, message);
      return;
    }
    const dismissal = { message, isSafe: false };
    this.#dismissals.set(to, dismissal);
    this.#watermark.whenDurable("saved", () => {
      if (this.#dismissals.get(to) !== dismissal) return;
      dismissal.isSafe = true;
      this.#send(to, dismissal.message);
    });
  }

  close(): void {
    this.#joining = undefined;
    this.#dismissals.clear();
  }
}
