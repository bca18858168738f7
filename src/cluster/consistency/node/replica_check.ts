/** A replica's part in a comparison: it answers its master's probes, and judges itself at markers. */

import { sleep } from "../../../base/sleep.ts";
import type { Call } from "../../../framework/call.ts";
import { Replication } from "../../../replication/node/replication.ts";
import type { LocalNode } from "../../node/local_node.ts";
import {
  type Answer,
  type Digest,
  type Marker,
  MARKER_PREFIX,
  QUESTION,
  type Request,
} from "../messages.ts";
import { Digests } from "./digests.ts";
import { WorkTimer } from "./work_timer.ts";

/** The pauses in which a replica waits for its master's offset double up to this. */
const PAUSE_MS_MAX = 2048;

/** Knows the slots in which this copy has differed from its master's. */
export class ReplicaCheck {
  readonly #node: LocalNode;
  readonly #digests: Digests;
  readonly #timer: WorkTimer;
  readonly #found = new Map<number, string>();

  constructor(node: LocalNode) {
    this.#node = node;
    this.#digests = new Digests(node.server);
    this.#timer = new WorkTimer(node.server);
    node.links.answer(
      QUESTION,
      async (text) => JSON.stringify(await this.#answer(JSON.parse(text))),
    );
  }

  /** A full sync ends the differences. */
  get #differences(): Map<number, string> {
    if (!this.#node.shard.isInconsistent) this.#found.clear();
    return this.#found;
  }

  /** After a restart, the slots are unknown until they have been compared again. */
  get differingSlots(): Iterable<number> {
    return this.#differences.keys();
  }

  /** Whether its options let it take writes, or evict keys by itself. */
  get #mayDiffer(): boolean {
    const { config: { values }, engine } = this.#node.server;
    return !values.replicaReadOnly ||
      !values.replicaIgnoreMaxmemory && values.maxmemory > 0 &&
        !engine.evictsToDisk;
  }

  #hasReached({ historyId, offset }: Request): boolean {
    const { server } = this.#node;
    const { master, stream } = server.get(Replication);
    return master?.state === "connected" && !server.state.isEnding &&
      stream.id === historyId && stream.offset >= offset;
  }

  async #answer(request: Request): Promise<Answer | null> {
    if (this.#mayDiffer) return null;
    for (
      let ms = 1;
      ms <= PAUSE_MS_MAX && !this.#hasReached(request);
      ms *= 2
    ) await sleep(ms);
    const { probes, slots } = request;
    const digests: Digest[] = [];
    let hasReached = false;
    await this.#timer.repeat(() => {
      hasReached = this.#hasReached(request);
      if (!hasReached || digests.length === probes.length) return false;
      digests.push(this.#digests.read(probes[digests.length]).digest);
      return true;
    });
    if (!hasReached) throw new Error("the replica is behind");
    const differences = slots.map((slot) =>
      this.#differences.get(slot) ?? null
    );
    return { digests, differences, workMs: this.#timer.takeWorkMs() };
  }

  /** Takes a replayed `REPLCONF capa`, which may be a marker. */
  takeRemark(call: Call): void {
    if (!call.client.isMaster || call.argc !== 3) return;
    const text = call.argText(2);
    if (!text.startsWith(MARKER_PREFIX) || this.#mayDiffer) return;
    const { offset, samples }: Marker = JSON.parse(
      text.slice(MARKER_PREFIX.length),
    );
    this.#timer.measure(() => {
      for (const [at, [probe, expected]] of samples.entries()) {
        const { digest } = this.#digests.read(probe);
        if (digest === null || digest === expected) continue;
        this.#markInconsistent(probe.slot, offset);
        this.#found.set(probe.slot, `${offset} ${at} ${digest}`);
      }
    });
  }

  #markInconsistent(slot: number, offset: number): void {
    if (this.#differences.size > 0) return;
    const { server, shard } = this.#node;
    shard.setInconsistent(true);
    server.log.cluster.warning(
      `This replica differs from its master in slot ${slot} at offset ${offset}, and will not be elected. INFO cluster lists all such slots. If the master's data is right, send CLUSTER RESYNC to this node`,
    );
  }
}
