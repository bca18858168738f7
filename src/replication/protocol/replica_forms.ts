/**
 * Forms of the data that replicas can read. AiKv and Valkey say what they are. A
 * Redis does not, so nobody knows whether it has fields that expire (7.4), or arrays
 * and vector sets (8.8). That shows when it has loaded a snapshot in the form of that
 * version, which an older one refuses at its first bytes, whatever is in it. A Redis
 * that has only loaded another must do so before it is sent commands about such data.
 */

import type { Clock } from "../../base/interfaces.ts";
import type { RdbForm } from "../../persistence/mod.ts";
import { declaredForm, knowsCommandsOf } from "./declared_form.ts";
import type { ReplicaLink } from "./replica_link.ts";

/** Forms of Redis, each of which has all that the one before has. */
const FORMS: readonly RdbForm[] = ["redis-7.0", "redis-7.4", "redis-8.8"];
const HASH_FIELDS = 1;

/** Addresses that are remembered; forgetting one costs a full sync. */
const ADDRESSES_MAX = 1000;

/**
 * A replica that comes back within this time, and has not loaded the snapshot that
 * it was sent, is taken for one that cannot: it would ask for the next at once.
 */
const FAILURE_MS = 60_000;

interface Trial {
  /** Index of the form. */
  readonly form: number;
  readonly clientId: number;
  readonly sinceMs: number;
}

/** Dependencies of {@linkcode ReplicaForms}. */
export interface FormParts {
  readonly clock: Clock;
  /** The oldest form that has a place for all data. */
  neededForm(): RdbForm;
  /** Whether streams may have producers, or entries that XNACK has given back, which forms before 8.8 lose. */
  hasNewStreams(): boolean;
}

/** Remembers which RDB forms each replica has proved or declared that it reads. */
export class ReplicaForms {
  readonly #parts: FormParts;
  /** The last ones that were sent a newer form, and have not said that they have loaded it. */
  readonly #trials = new Map<string, Trial>();
  /** Indexes of the newest forms that servers have loaded. */
  readonly #proven = new Map<string, number>();
  /**
   * Indexes of forms that servers are to load, since they were closed for lack of a
   * proof. The data that were in their way may have gone when they come back, and may
   * be there again soon.
   */
  readonly #wanted = new Map<string, number>();
  /** Forms that servers have declared: Valkey does not repeat its version on a second connection. */
  readonly #declared = new Map<string, RdbForm>();

  constructor(parts: FormParts) {
    this.#parts = parts;
  }

  /** Whether a replica has a place for all data, or is a backup of them. */
  isAikv({ traits }: ReplicaLink): boolean {
    const { capabilities, isSnapshotOnly, isSnapshotChannel } = traits;
    return capabilities.has("aikv") || traits.isClusterBackup ||
      isSnapshotOnly && !isSnapshotChannel;
  }

  /** The form that a replica can read, or that will show whether it can. */
  formOf(link: ReplicaLink): RdbForm {
    if (this.isAikv(link)) return "aikv";
    const declared = this.#declaredBy(link);
    if (declared !== undefined) return declared;
    const wanted = this.#wanted.get(link.name) ?? 0;
    const needed = Math.max(wanted, FORMS.indexOf(this.#parts.neededForm()));
    const best = Math.max(needed, this.#preferredFor(link));
    return FORMS[Math.min(best, this.#latestFor(link))];
  }

  /** A replica has asked for data on its first connection. */
  noteAsked({ name, traits }: ReplicaLink): void {
    const form = declaredForm(traits);
    if (form !== undefined) remember(this.#declared, name, form);
  }

  #declaredBy({ name, traits }: ReplicaLink): RdbForm | undefined {
    if (!traits.isSnapshotChannel) return declaredForm(traits);
    return this.#declared.get(name) ?? FORMS[0];
  }

  /** Index of the form that keeps most of the streams, as far as it is worth a try. */
  #preferredFor({ traits }: ReplicaLink): number {
    if (!traits.capabilities.has("rdb-channel-repl")) return 0;
    return this.#parts.hasNewStreams() ? FORMS.length - 1 : HASH_FIELDS;
  }

  /** Index of the newest form that it has not just failed to load. */
  #latestFor({ name, clientId, traits }: ReplicaLink): number {
    const trial = this.#trials.get(name);
    const hasFailed = trial !== undefined && trial.clientId !== clientId &&
      trial.clientId !== traits.snapshotClientId &&
      this.#parts.clock.nowMs() - trial.sinceMs < FAILURE_MS;
    return hasFailed ? trial.form - 1 : FORMS.length - 1;
  }

  /** Index of the newest form that it is known to read. */
  #provenOf({ name, traits }: ReplicaLink): number {
    // Redis has this capability since 8.0.
    const least = traits.capabilities.has("rdb-channel-repl") ? HASH_FIELDS : 0;
    return Math.max(least, this.#proven.get(name) ?? 0);
  }

  /** A replica has been sent a whole snapshot. */
  noteSent(link: ReplicaLink): void {
    const { name, clientId } = link;
    const form = FORMS.indexOf(link.form!);
    if (form <= this.#provenOf(link)) return;
    const sinceMs = this.#parts.clock.nowMs();
    remember(this.#trials, name, { form, clientId, sinceMs });
  }

  /** A replica has loaded the snapshot that it was sent. */
  noteLoaded(link: ReplicaLink): void {
    const form = FORMS.indexOf(link.form!);
    if (form <= this.#provenOf(link)) return;
    remember(this.#proven, link.name, form);
    this.#trials.delete(link.name);
  }

  /** Whether it reads what has been added in a version of Redis. */
  knows(link: ReplicaLink, form: RdbForm): boolean {
    if (this.isAikv(link)) return true;
    const declared = this.#declaredBy(link);
    if (declared !== undefined) return knowsCommandsOf(declared, form);
    return form !== "aikv" && this.#provenOf(link) >= FORMS.indexOf(form);
  }

  /**
   * Whether a replica may be too old for what is written now. It has to show then
   * that it is not, when it comes back.
   */
  isInDoubt(link: ReplicaLink): boolean {
    // No server, but a tool that reads the stream.
    if (link.isTool || this.#declaredBy(link) !== undefined) return false;
    // The form of its snapshot is yet to be chosen.
    if (link.state === "wait_bgsave" && link.form === undefined) return false;
    const needed = FORMS.indexOf(this.#parts.neededForm());
    const isInDoubt = FORMS.indexOf(link.form ?? FORMS[0]) < needed &&
      this.#provenOf(link) < needed &&
      FORMS.indexOf(this.formOf(link)) >= needed;
    if (isInDoubt) remember(this.#wanted, link.name, needed);
    return isInDoubt;
  }
}

function remember<T>(map: Map<string, T>, name: string, value: T): void {
  if (map.size === ADDRESSES_MAX && !map.has(name)) map.clear();
  map.set(name, value);
}
