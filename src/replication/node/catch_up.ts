/**
 * Time for replicas to get everything before this server ends: nothing is written
 * meanwhile. SHUTDOWN and signals wait for that (`shutdown-timeout`).
 */

import type { LateReplicas } from "../../server/lifecycle.ts";
import type { Server } from "../../server/server.ts";
import type {
  ReplicaLink,
  Replicas,
  ReplicationStream,
} from "../protocol/mod.ts";

/** Pauses writes at shutdown, and tracks which replicas still lag. */
export class CatchUp implements LateReplicas {
  readonly #server: Server;
  readonly #stream: ReplicationStream;
  readonly #replicas: Replicas;
  /** End of what was written, once nothing is written any more. */
  #end: number | undefined = undefined;

  constructor(server: Server, stream: ReplicationStream, replicas: Replicas) {
    this.#server = server;
    this.#stream = stream;
    this.#replicas = replicas;
  }

  /** How many bytes of what was written a replica may lack. */
  #lackOf({ offset }: ReplicaLink): number {
    const end = this.#end ?? this.#stream.offset;
    return Math.max(0, end - offset);
  }

  /** Whether all replicas have said that they have everything. */
  get isDone(): boolean {
    return this.#replicas.links.every((one) => this.#lackOf(one) === 0);
  }

  /** Holds up writes, and asks the replicas how far they are. */
  begin(): void {
    this.#end = this.#stream.offset;
    this.#replicas.requestAcknowledgements();
    this.#server.pause.pause("write", Infinity, "shutdown");
  }

  /** Writes go on. */
  end(): void {
    this.#end = undefined;
    this.#server.pause.unpause("shutdown");
  }

  /** Tells the log which replicas are left behind. */
  report(): void {
    const { clock, log } = this.#server;
    const { links } = this.#replicas;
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
      } of ${links.length} replicas are in sync at shutdown.`,
    );
  }
}
