/** Clients of crash tests: what each has sent, what it was told when, and whether all of it is there. */

import { strict as assert } from "node:assert";
import { until } from "../_support/contents.ts";
import { type Argument, type RespClient, sleep } from "../_support/mod.ts";
import { lastStep, type Ledger, SMALL_LEDGER } from "./_ledger.ts";
import type { Store } from "./_stores.ts";
import type { Victim } from "./_victim.ts";

/** After a refusal, a client tries again so much later. */
const RETRY_MS = 5;

/** A client, and what it was told when. */
export class Writer {
  readonly owner: string;
  /** The last step that was sent. */
  sent = 0;
  acknowledged: { readonly step: number; readonly atMs: number }[] = [];
  /** The last step of which a save that succeeded must know. */
  saved = 0;
  /** The last step that a replica has, as the server has said (`WAIT`, `WAITAOF`). */
  copied = 0;
  /** Steps that the server would not take. */
  refusals = 0;
  #isStopping = false;

  constructor(owner: string, readonly ledger: Ledger = SMALL_LEDGER) {
    this.owner = owner;
  }

  get lastAcknowledged(): number {
    return this.acknowledged.at(-1)?.step ?? 0;
  }

  /** After a start, `step` is the last one there is. */
  goOnFrom(step: number): void {
    this.sent = step;
    this.saved = step;
    this.copied = step;
    this.acknowledged = [{ step, atMs: performance.now() }];
  }

  /**
   * Writes until the connection breaks, or it is to stop.
   *
   * @param wait a command that tells, last of all, how many replicas have a step
   */
  async run(victim: Victim, wait?: readonly Argument[]): Promise<void> {
    this.#isStopping = false;
    try {
      using client = await victim.connect();
      while (!this.#isStopping) {
        const step = this.lastAcknowledged + 1;
        this.sent = step;
        const replies = await client.pipeline(
          this.ledger.stepCommands(this.owner, step),
        );
        if (replies.at(-1)!.value.kind === "array") {
          this.acknowledged.push({ step, atMs: performance.now() });
          if (wait === undefined) continue;
          const copies = [await client.call(...wait)].flat().at(-1);
          if (Number(copies) > 0) this.copied = step;
        } else {
          this.refusals++;
          await sleep(RETRY_MS);
        }
      }
    } catch {
      // Killed.
    }
  }

  /** Has it end with the step that it is at. */
  stop(): void {
    this.#isStopping = true;
  }

  /**
   * The last step that must be there after a kill; `sureMs` is when the disk has
   * last taken everything, where that is what matters.
   */
  mustKeep({ keeps }: Store, sureMs: number): number {
    if (keeps === "saved") return this.saved;
    if (keeps === 0) return this.lastAcknowledged;
    return this.acknowledged.findLast(({ atMs }) => atMs <= sureMs - keeps)
      ?.step ?? 0;
  }
}

/** Resolves when each writer has a new step that the store has taken. */
export function untilWritten(
  { keeps }: Store,
  writers: readonly Writer[],
): Promise<void> {
  const stepOf = (writer: Writer) =>
    keeps === "saved" ? writer.saved : writer.lastAcknowledged;
  const before = writers.map(stepOf);
  return until(
    "all have written",
    () => writers.every((writer, index) => stepOf(writer) > before[index]),
  );
}

/** Runs the store's disturbance until the connection breaks. */
export async function disturb(
  victim: Victim,
  store: Store,
  random: Parameters<Store["disturb"]>[1],
  writers: readonly Writer[],
): Promise<void> {
  try {
    using client = await victim.connect();
    await store.disturb(client, random, () => {
      const steps = writers.map((writer) => writer.lastAcknowledged);
      return () => writers.forEach((writer, i) => writer.saved = steps[i]);
    });
  } catch {
    // Killed.
  }
}

/** All that a writer has written must be there, at the first look and at the second. */
export async function verify(
  client: RespClient,
  writer: Writer,
  mustKeep: number,
): Promise<void> {
  const { owner, sent, ledger } = writer;
  const step = await lastStep(client, owner);
  assert.ok(
    step >= mustKeep && step <= sent,
    `${owner}: step ${step} is the last there is; ${mustKeep} was to be kept, ${sent} was sent`,
  );
  for (const look of ["first", "second"]) {
    assert.equal(await lastStep(client, owner), step, `${owner}, ${look} look`);
    assert.deepEqual(
      await ledger.actualState(client, owner),
      ledger.expectedState(step),
      `${owner} at step ${step}, ${look} look`,
    );
  }
  writer.goOnFrom(step);
}
