/**
 * Elects the supervisor that carries out a change. The leader counts a beat in the plan, and
 * another takes over when that has stood still on its own clock for longer than the lease.
 */

import { carryOut } from "./change.ts";
import type { MachineFolder } from "./folder.ts";
import { type Host, type Lease, QUIET_MS, waitingLine } from "./parts.ts";
import { type MachineName, type Plan, withProgress } from "./plan.ts";
import type { PlanStore } from "./plan_store.ts";

const BEAT_MS = 1000;
/** A leader sends no command when its latest beat is older. */
const LEASE_MS = 7000;
const TAKEOVER_MS = 10_000;
const RETRY_MS = 250;

/** Another machine leads, the request has changed, or this machine is stopping. */
class LeaseLost extends Error {}

/** Stands for election whenever the plan has a change. */
export class Leader {
  readonly #host: Host;
  readonly #folder: MachineFolder;
  readonly #plans: PlanStore;
  #seen = { leader: "", sinceMs: 0 };
  #term: Term | undefined = undefined;
  #isEnding = false;

  constructor(host: Host, folder: MachineFolder, plans: PlanStore) {
    this.#host = host;
    this.#folder = folder;
    this.#plans = plans;
  }

  /** Begins to carry out the plan's change, unless this or another machine does. */
  async consider(own: MachineName, plan: Plan): Promise<void> {
    const { change, leader, machines } = plan;
    if (this.#term !== undefined || !change || !machines.includes(own)) return;
    const nowMs = this.#host.clock.monotonicMs();
    const text = JSON.stringify(leader ?? null);
    if (text !== this.#seen.leader) {
      this.#seen = { leader: text, sinceMs: nowMs };
    }
    const isVacant = leader === undefined || leader.machine === own ||
      nowMs - this.#seen.sinceMs > TAKEOVER_MS;
    if (!isVacant) return;
    const claim = { machine: own, beat: (leader?.beat ?? 0) + 1 };
    const claimed = await this.#plans.update((now) =>
      now.change && JSON.stringify(now.leader ?? null) === text
        ? { ...now, leader: claim }
        : now
    );
    if (claimed.leader?.machine !== own || this.#isEnding) return;
    const term = this.#term = new Term(this.#host, this.#plans, claimed, nowMs);
    void term.run(this.#folder).finally(() => this.#term = undefined);
  }

  end(): void {
    this.#isEnding = true;
    this.#term?.end();
  }
}

/** The time in which one machine works on one change. */
class Term implements Lease {
  plan: Plan;
  readonly #host: Host;
  readonly #plans: PlanStore;
  readonly #own: MachineName;
  readonly #id: number;
  readonly #said = new Set<string>();
  #unsent: string[] = [];
  #beatMs: number;
  #progressMs: number;
  /** Edits are made one at a time. */
  #editing: Promise<unknown> = Promise.resolve();
  #isOver = false;

  constructor(host: Host, plans: PlanStore, plan: Plan, beatMs: number) {
    this.#host = host;
    this.#plans = plans;
    this.plan = plan;
    this.#own = plan.leader!.machine;
    this.#id = plan.change!.id;
    this.#beatMs = this.#progressMs = beatMs;
  }

  async run(folder: MachineFolder): Promise<void> {
    const { clock, sleep } = this.#host;
    const beating = this.#beat();
    while (!this.#isOver) {
      try {
        await carryOut(this.#host, folder, this);
        this.end();
      } catch (error) {
        if (error instanceof LeaseLost) break;
        const line = waitingLine(error);
        if (clock.monotonicMs() - this.#progressMs > QUIET_MS) this.say(line);
        await sleep(RETRY_MS);
      }
    }
    this.end();
    await beating;
  }

  async #beat(): Promise<void> {
    const { clock, sleep } = this.#host;
    for (; !this.#isOver; await sleep(RETRY_MS)) {
      if (clock.monotonicMs() - this.#beatMs < BEAT_MS) continue;
      await this.update((plan) => plan).catch((error) => {
        if (!(error instanceof LeaseLost)) waitingLine(error);
      });
    }
  }

  end(): void {
    this.#isOver = true;
  }

  check(): void {
    const ageMs = this.#host.clock.monotonicMs() - this.#beatMs;
    if (this.#isOver || ageMs > LEASE_MS) throw new LeaseLost();
  }

  /** Says each thing once, but an obstacle again after another line. */
  say(line: string): void {
    const isWait = line.startsWith("Waiting");
    const last = this.#unsent.at(-1) ?? this.plan.progress.lines.at(-1);
    const isNews = !this.#said.has(line) ||
      isWait && last?.startsWith("Waiting") === false;
    if (!isNews) return;
    if (!isWait) this.#progressMs = this.#host.clock.monotonicMs();
    this.#said.add(line);
    this.#unsent.push(line);
  }

  update(edit: (plan: Plan) => Plan): Promise<void> {
    const done = this.#editing.then(() => this.#update(edit));
    this.#editing = done.catch(() => {});
    return done;
  }

  async #update(edit: (plan: Plan) => Plan): Promise<void> {
    const startMs = this.#host.clock.monotonicMs();
    const lines = [...this.#unsent];
    this.plan = await this.#plans.update((plan) => {
      const { change, leader, machines } = plan;
      const isOwn = leader?.machine === this.#own && change?.id === this.#id &&
        machines.includes(this.#own);
      if (this.#isOver || !isOwn) {
        this.end();
        throw new LeaseLost();
      }
      const beaten = { ...plan, leader: { ...leader, beat: leader.beat + 1 } };
      return edit(withProgress(beaten, lines));
    });
    this.#unsent = this.#unsent.slice(lines.length);
    this.#beatMs = startMs;
    if (this.plan.change === undefined) this.end();
  }
}
