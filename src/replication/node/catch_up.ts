/**
 * Time for replicas to get everything before this server ends: nothing is written
 * meanwhile. SHUTDOWN and signals wait for that (`shutdown-timeout`).
 */

import type { Clock } from "../../base/interfaces.ts";
import type { Logs } from "../../monitoring/log/log.ts";
import type { ReplicaLink, ReplicationStream } from "../protocol/mod.ts";
import type { Pause } from "../../server/execution/pause.ts";

/** Parts of the server that catching up uses. */
export interface CatchUpParts {
  readonly clock: Clock;
  readonly log: Logs;
  readonly pause: Pause;
  readonly stream: ReplicationStream;
  readonly replicas: {
    readonly links: readonly ReplicaLink[];
    requestAcknowledgements(): void;
  };
}

/** Replicas, which are given time to get everything. */
export interface LateReplicas {
  readonly isDone: boolean;
  /** Nothing is written any more, until `end`. */
  begin(): void;
  end(): void;
  /** Tells the log who is left behind. */
  report(): void;
}

/** See the top of the file. */
export class CatchUp {
  readonly #parts: CatchUpParts;
  /** End of what was written, once nothing is written any more. */
  #end: number | undefined = undefined;

  constructor(parts: CatchUpParts) {
    this.#parts = parts;
  }

  /** How many bytes of what was written a replica may lack. */
  #lackOf({ offset }: ReplicaLink): number {
    const end = this.#end ?? this.#parts.stream.offset;
    return Math.max(0, end - offset);
  }

  /** Whether all replicas have said that they have everything. */
  get isDone(): boolean {
    return this.#parts.replicas.links.every((one) => this.#lackOf(one) === 0);
  }

  /** Holds up writes, and asks the replicas how far they are. */
  begin(): void {
    const { pause, replicas, stream } = this.#parts;
    this.#end = stream.offset;
    replicas.requestAcknowledgements();
    pause.pause("write", Infinity, "shutdown");
  }

  /** Writes go on. */
  end(): void {
    this.#end = undefined;
    this.#parts.pause.unpause("shutdown");
  }

  /** Tells the log which replicas are left behind. */
  report(): void {
    const { clock, log, replicas: { links } } = this.#parts;
    if (links.length === 0) return;
    const lagging = links.filter((one) => this.#lackOf(one) > 0);
    for (const one of lagging) {
      const lagMs = one.state === "online" ? clock.nowMs() - one.heardMs : 0;
      log.replication.notice(
        `Lagging replica ${one.name} reported offset ${
          this.#lackOf(one)
        } behind master, lag=${Math.floor(lagMs / 1000)}, state=${one.state}.`,
      );
    }
    log.replication.notice(
      `${
        links.length - lagging.length
      } of ${links.length} replicas are in sync when shutting down.`,
    );
  }
}
