/**
 * A master's comparison with some replicas, one batch of probes at a time. Equal digests settle
 * a probe, whenever they were taken. Unequal ones may be due to a write in between, so that probe
 * is repeated in a marker, which replicas evaluate at exactly the master's offset.
 */

import { fromBytes } from "../../../base/byte_string.ts";
import { frameOf } from "../../../base/resp/encoder.ts";
import { sleep } from "../../../base/sleep.ts";
import { runSlice } from "../../../base/work.ts";
import { Replication } from "../../../replication/node/replication.ts";
import type { LocalNode } from "../../node/local_node.ts";
import {
  type Answer,
  type Marker,
  MARKER_PREFIX,
  type Probe,
  QUESTION,
  type Request,
  type Sample,
} from "../messages.ts";
import { Digests } from "./digests.ts";
import type { SlotWalk } from "./slot_walk.ts";
import { WorkTimer } from "./work_timer.ts";

/** A batch ends after so much work, or at about so many bytes. */
const BATCH_MS = 4;
const BATCH_BYTES = 64 * 1024;
const PROBE_BYTES = 64;
/** A replica evaluates a marker without yielding, and may have to read its disk for each probe. */
const MARKER_PROBES_MAX = 16;
/** The time after which a marker is tried again while writes are paused. */
const PAUSED_MS = 100;

/** It lasts until the leadership ends or a replica has to be compared from the start. */
export class Comparison {
  /** The replicas that have answered every request, with the slots in which they differ. */
  readonly replicas = new Map<string, Set<number>>();
  /** Replicas whose options allow them to differ. */
  readonly declined = new Set<string>();
  /** Slots in which two or more replicas all agree against this master. */
  readonly outvotedSlots = new Set<number>();
  /** Slots of which some node could not read a part. */
  readonly skippedSlots = new Set<number>();
  readonly #node: LocalNode;
  readonly #epoch: number | undefined;
  readonly #replication: Replication;
  readonly #digests: Digests;
  readonly #timer: WorkTimer;
  #replicaMs = 0;

  constructor(node: LocalNode) {
    this.#node = node;
    this.#epoch = node.shard.leadingEpoch;
    this.#replication = node.server.get(Replication);
    this.#digests = new Digests(node.server);
    this.#timer = new WorkTimer(node.server);
  }

  get isCurrent(): boolean {
    const { server: { state }, shard } = this.#node;
    return shard.leadingEpoch === this.#epoch && !state.followsMaster &&
      !state.isEnding && !state.isLoading;
  }

  /** The time that the busiest node has worked since the last call. */
  takeWorkMs(): number {
    const workMs = Math.max(this.#timer.takeWorkMs(), this.#replicaMs);
    this.#replicaMs = 0;
    return workMs;
  }

  /** Adds those of the replicas that can be compared now; false if there is none. */
  async invite(ids: readonly string[]): Promise<boolean> {
    const answers = await this.#ask(ids, [], []);
    for (const id of answers.keys()) this.replicas.set(id, new Set());
    return answers.size > 0;
  }

  /** Compares the next batch of a walk. */
  async advance(walk: SlotWalk): Promise<void> {
    const samples: Sample[] = [];
    let bytes = 0;
    await this.#timer.repeat(() => {
      if (!this.isCurrent) return false;
      const { done, value } = walk.steps.next();
      if (value) {
        samples.push(value);
        bytes += bytesOf(value[0]);
      }
      return !done && bytes < BATCH_BYTES && this.#timer.workMs < BATCH_MS;
    });
    if (samples.length === 0) return;
    const probes = samples.map(([probe]) => probe);
    const suspects = new Set<Probe>();
    const answers = await this.#ask([...this.replicas.keys()], probes, []);
    for (const [id, { digests }] of answers) {
      for (const [index, [probe, digest]] of samples.entries()) {
        if (digest === null || digests[index] === null) {
          for (const { slot } of bySlot(probe)) this.skippedSlots.add(slot);
        } else if (digest !== digests[index]) {
          const isKnown = "key" in probe &&
            this.replicas.get(id)!.has(probe.slot);
          if (!isKnown) suspects.add(probe);
        }
      }
    }
    if (suspects.size > 0) await this.#decide([...suspects].flatMap(bySlot));
  }

  async #decide(suspects: Probe[]): Promise<void> {
    const slots = [...new Set(suspects.map(({ slot }) => slot))];
    for (;;) {
      await this.#timer.repeat(() => this.#writeMarker(suspects));
      if (!this.isCurrent) return;
      if (suspects.length === 0) break;
      await sleep(PAUSED_MS);
    }
    const answers = await this.#ask([...this.replicas.keys()], [], slots);
    for (const [index, slot] of slots.entries()) {
      const ways = new Set<string | null>();
      for (const [id, { differences }] of answers) {
        ways.add(differences[index]);
        if (differences[index] !== null) this.#noteDifference(id, slot);
      }
      if (answers.size > 1 && ways.size === 1 && !ways.has(null)) {
        this.#noteOutvoted(slot);
      }
    }
  }

  /** Moves some of the suspects into a marker; true if another can follow at once. */
  #writeMarker(suspects: Probe[]): boolean {
    const { server: { clock, effects, pause }, view } = this.#node;
    // During a handover, a marker would leave this copy ahead of its successor's.
    if (!this.isCurrent || pause.mode !== undefined) return false;
    effects.close();
    const samples: Sample[] = [];
    runSlice(clock, () => {
      const probe = suspects.pop()!;
      if (view.ownerOf(probe.slot) === view.myShard) {
        const { digest } = this.#digests.read(probe);
        if (digest === null) this.skippedSlots.add(probe.slot);
        else samples.push([probe, digest]);
      }
      return suspects.length > 0 && samples.length < MARKER_PROBES_MAX;
    });
    const { output } = this.#replication;
    const marker: Marker = { offset: output.offset, samples };
    const words = ["REPLCONF", "capa", MARKER_PREFIX + JSON.stringify(marker)];
    if (samples.length > 0) output.write(fromBytes(frameOf(words)));
    return suspects.length > 0;
  }

  /** The answers by replica. One that gives none has missed a part, and leaves the comparison. */
  async #ask(
    ids: readonly string[],
    probes: readonly Probe[],
    slots: readonly number[],
  ): Promise<Map<string, Answer>> {
    const answers = new Map<string, Answer>();
    if (!this.isCurrent) return answers;
    const { id: historyId, offset } = this.#replication.stream;
    const text = JSON.stringify(
      { historyId, offset, probes, slots } satisfies Request,
    );
    await Promise.all(ids.map(async (id) => {
      const answer: Answer | null | undefined = await this.#node.links
        .ask(id, QUESTION, text)
        .then(JSON.parse, () => undefined);
      if (answer === null) this.declined.add(id);
      if (answer) answers.set(id, answer);
      else this.replicas.delete(id);
    }));
    this.#replicaMs += Math.max(
      0,
      ...Array.from(answers.values(), ({ workMs }) => workMs),
    );
    return answers;
  }

  #noteDifference(id: string, slot: number): void {
    const slots = this.replicas.get(id)!;
    if (slots.size === 0) {
      this.#node.server.log.cluster.warning(
        `Replica ${id} differs from its master in slot ${slot}, and will not be elected. aikv-cluster status says what to do`,
      );
    }
    slots.add(slot);
  }

  #noteOutvoted(slot: number): void {
    if (this.outvotedSlots.size === 0) {
      this.#node.server.log.cluster.warning(
        `All replicas agree against this master in slot ${slot}, so this node's data is probably the wrong one`,
      );
    }
    this.outvotedSlots.add(slot);
  }
}

/** The same probe as one for each slot. */
function bySlot(probe: Probe): Probe[] {
  if ("key" in probe) return [probe];
  return Array.from({ length: probe.last - probe.slot + 1 }, (_, index) => ({
    slot: probe.slot + index,
    last: probe.slot + index,
  }));
}

function bytesOf(probe: Probe): number {
  if (!("key" in probe)) return PROBE_BYTES;
  const { key, names = [] } = probe;
  return names.reduce(
    (sum, name) => sum + name.length,
    PROBE_BYTES + key.length,
  );
}
