/** Gathers clients' cross-shard commands and EXECs into transactions that run many at once. */

import type { Client } from "../../../framework/client.ts";
import type { ClusterMap } from "../../forwarding/cluster_map.ts";
import { NO_ROOM } from "../../forwarding/copy_budget.ts";
import { BATCH_WEIGHT_MAX, Batcher } from "../batcher.ts";
import { type Coordinator, Job } from "../coordinator.ts";
import {
  CANCELLED,
  isFailure,
  OutcomeUnknown,
  Refusal,
  TOO_LARGE,
} from "../errors.ts";
import { Gathering, type GatheringParts } from "../gathering.ts";
import { bytesOf, type Statement } from "../statement.ts";

/** A command of an EXEC; a string is the error that it gets instead of being run. */
export type Queued = Statement | string;

/** The replies of queued commands; undefined for one that is left to the client's node. */
export type Replies = (string | undefined)[];

/** The keys that a client watches. */
export interface Watched {
  readonly slots: Iterable<number>;
  /** To be called once, while the slots are locked at the leaders that the map names. */
  isUnchanged(map: ClusterMap): Promise<boolean>;
}

/** The statements of one client's command or EXEC. */
export interface Unit {
  readonly client: Client;
  readonly queue: readonly Queued[];
  /** `onEnd` is called before its commands without keys run, whatever the outcome. */
  readonly exec?: { watched?: Watched | undefined; onEnd?(): void } | undefined;
  /** When its wait for keys ends, on the monotonic clock, if it has waited before. */
  readonly untilMs?: number | undefined;
}

/** Runs units in one transaction, and resolves to the replies of those that are done. */
type UnitRunner = (job: Job, units: Unit[]) => Promise<(Replies | undefined)[]>;

interface PendingUnit extends Unit {
  readonly weight: number;
  readonly resolve: (replies: Replies) => void;
  readonly reject: (error: unknown) => void;
}

/** A read that has been stale so often takes locks. */
const READS_MAX = 3;
const UNIT_WEIGHT = 8;
/** A script weighs more, because its calls take rounds of their own. */
const SCRIPT_WEIGHT = 64;
const BYTES_PER_WEIGHT = 256;

/** One client's consecutive units, which run in order. */
export class Member {
  readonly units: PendingUnit[] = [];
  weight = 0;
  readCount = 0;
  /** The job that has run it last. Until there is one, it takes more units. */
  job: Job | undefined = undefined;
  isCancelled = false;

  constructor(readonly kind: "read" | "run", readonly gathering: Gathering) {}

  /** Whether the client's next command, of this kind, may follow without waiting. */
  takes(kind: Member["kind"] | undefined): boolean {
    return kind === this.kind && this.job === undefined &&
      this.weight < BATCH_WEIGHT_MAX;
  }

  /** Rejects with `Refusal`, `OutOfMemory` and `OutcomeUnknown`. */
  add({ client, queue }: Unit, isScript: boolean): Promise<Replies> {
    let bytes = 0;
    for (const one of queue) {
      if (typeof one !== "string") bytes += bytesOf(one);
    }
    const weight = (isScript ? SCRIPT_WEIGHT : UNIT_WEIGHT) +
      Math.floor(bytes / BYTES_PER_WEIGHT);
    this.weight += weight;
    return new Promise((resolve, reject) =>
      this.units.push({ client, queue, weight, resolve, reject })
    );
  }

  /** The client has gone. The others of its batch run again without it. */
  cancel(): void {
    this.isCancelled = true;
    if (this.units.length > 0) this.job?.cancel();
  }

  /** Takes the first unit away. */
  shift(): PendingUnit {
    const unit = this.units.shift()!;
    this.weight -= unit.weight;
    return unit;
  }

  fail(error: unknown): void {
    while (this.units.length > 0) this.shift().reject(error);
  }
}

/** Has reads run without locks first (T12), and everything else in batches that lock. */
export class Batches {
  readonly #reads: Batcher<Member>;
  readonly #writes: Batcher<Member>;

  constructor(
    timers: GatheringParts,
    coordinator: Coordinator,
    readonly run: UnitRunner,
  ) {
    const parts = { coordinator, together: this.#together.bind(this) };
    this.#reads = new Batcher({
      ...parts,
      kind: "read",
      gathering: new Gathering(timers, "one round trip"),
      alone: (member, reason) =>
        reason?.message === TOO_LARGE || reason?.message === NO_ROOM
          ? this.#alone(member, true)
          : this.#writes.add(member),
    });
    this.#writes = new Batcher({
      ...parts,
      kind: "run",
      gathering: new Gathering(timers, "locks"),
      alone: (member) => this.#alone(member),
    });
  }

  /** A new member, to which the caller adds a unit at once. */
  join(kind: Member["kind"]): Member {
    const batcher = kind === "read" ? this.#reads : this.#writes;
    const member = new Member(kind, batcher.parts.gathering);
    batcher.add(member);
    return member;
  }

  close(): void {
    this.#reads.close();
    this.#writes.close();
  }

  async #together(members: Member[], job: Job): Promise<Member[]> {
    const units: PendingUnit[] = [];
    for (const member of members) {
      member.job = job;
      if (member.isCancelled) member.fail(new Refusal(CANCELLED));
      for (const unit of member.units) units.push(unit);
    }
    if (units.length === 0) return [];
    // A second try would end as the first.
    if (units.length === 1 && job.kind === "run") job.failsFast = false;
    let results: (Replies | undefined)[];
    try {
      results = await this.run(job, units);
    } catch (error) {
      const isFinal = error instanceof OutcomeUnknown ||
        !job.failsFast && isFailure(error);
      if (!isFinal) throw error;
      for (const member of members) member.fail(error);
      return [];
    }
    let at = 0;
    return members.filter((member) => {
      const end = at + member.units.length;
      for (; at < end; at++) {
        if (results[at] === undefined) break;
        member.shift().resolve(results[at]!);
      }
      at = end;
      if (member.units.length === 0) return false;
      if (job.kind === "run" || ++member.readCount < READS_MAX) return true;
      this.#writes.add(member);
      return false;
    });
  }

  async #alone(member: Member, isLong = false): Promise<void> {
    while (member.units.length > 0) {
      if (member.isCancelled) return member.fail(new Refusal(CANCELLED));
      try {
        const job = member.job = new Job();
        job.isLong = isLong;
        const [replies] = await this.run(job, [member.units[0]]);
        member.shift().resolve(replies!);
      } catch (error) {
        if (isFailure(error)) member.shift().reject(error);
        else member.fail(error);
      }
    }
  }
}
