/** The reconciliation loop: survey the nodes, take one step towards the goal, and repeat. */

import type { NodeLine } from "../common/node_lines.ts";
import {
  byteStringsOf,
  ignoreServerError,
  ServerError,
} from "../common/server.ts";
import type { Action, Goal, Step } from "./goal.ts";
import { anchorOf } from "./layout.ts";
import { addressOf, AdminError, type AdminParts } from "./parts.ts";
import { nextStep } from "./plan.ts";
import { ask, isReport, type ProbeFailure, type Report } from "./survey.ts";

const POLL_MS_MIN = 20;
const POLL_MS_MAX = 500;
/** An obstacle must last this long, since it may be an artefact of a change in progress. */
const REFUSAL_MS = 2000;
/** A command that has had no effect is sent again after this time. */
const REPEAT_MS = 2000;
/** Shorter waits are not worth a line. */
const QUIET_MS = 2000;
/** Clients with an old slot map get this long to be redirected by a drained shard. */
export const REDIRECT_MS = 2000;
const FOLLOWS_SLOTS = "cluster-allow-replica-migration";
/** Errors that no repetition cures. A node that has not reached the store yet seems to use another. */
const FINAL =
  /NOPERM|unknown (?:sub)?command|different cluster(?!-store)|both clusters/;

/**
 * Brings the cluster to the goal, and resolves to the names of the nodes that stay in it
 * although the goal does not list them. Rejects with {@linkcode AdminError}.
 */
export function reconcile(
  parts: AdminParts,
  goal: Goal,
): Promise<readonly string[]> {
  if (goal.shards.length === 0) {
    return Promise.reject(new AdminError("No shard has a running node."));
  }
  return new Reconciler(parts, goal).run();
}

class Reconciler {
  readonly #parts: AdminParts;
  readonly #goal: Goal;
  /** When each action was last sent, by its text. */
  readonly #sentMs = new Map<string, number>();
  /** Drained nodes on which {@linkcode FOLLOWS_SLOTS} was turned off, by ID. */
  readonly #pinned = new Map<string, Report>();
  /** Time without progress since the latest new action. */
  #stalledMs = 0;
  #slotsToMove = 0;
  #hasJustDrained = false;
  #lastError = "";

  constructor(parts: AdminParts, goal: Goal) {
    this.#parts = parts;
    this.#goal = goal;
  }

  async run(): Promise<readonly string[]> {
    const { clock, screen, sleep, waitMs } = this.#parts;
    let lastMs = clock.monotonicMs();
    let [actedMs, unrefusedMs] = [lastMs, lastMs];
    for (;;) {
      let step = await this.#plan();
      this.#parts.checkLease?.();
      if (step.kind === "done") {
        await this.#unpin();
        return step.notes;
      }
      if (step.kind === "act") {
        const sentCount = this.#sentMs.size;
        const problem = await this.#act(step);
        if (this.#sentMs.size > sentCount) {
          this.#stalledMs = 0;
          lastMs = actedMs = unrefusedMs = clock.monotonicMs();
        }
        if (problem === undefined) continue;
        step = problem;
      }
      const nowMs = clock.monotonicMs();
      if (step.kind !== "refuse") unrefusedMs = nowMs;
      else if (nowMs - unrefusedMs >= Math.min(REFUSAL_MS, waitMs)) {
        throw new AdminError(`${step.text}.`);
      }
      if (step.kind !== "copy") this.#stalledMs += nowMs - lastMs;
      lastMs = nowMs;
      if (this.#stalledMs > waitMs) {
        throw new AdminError(
          `No progress for ${waitMs / 1000} s: ${step.text}.`,
        );
      }
      if (step.kind !== "refuse" && nowMs - actedMs > QUIET_MS) {
        screen.status("waiting", `Waiting: ${step.text}.`);
      }
      const pauseMs = (nowMs - actedMs) / 4;
      await sleep(Math.min(Math.max(pauseMs, POLL_MS_MIN), POLL_MS_MAX));
    }
  }

  async #plan(): Promise<Step> {
    const { connections } = this.#parts;
    const answers = await Promise.all(
      this.#goal.shards.map(({ nodes }) =>
        Promise.all(nodes.map((address) => ask(connections, address)))
      ),
    );
    const silent = answers.flat().filter((one): one is ProbeFailure =>
      !isReport(one)
    );
    if (silent.length > 0) {
      const final = silent.find(({ isTemporary }) => !isTemporary);
      return final === undefined
        ? { kind: "wait", text: silent[0].problem }
        : { kind: "refuse", text: final.problem };
    }
    const wanted = answers as Report[][];
    const ids = new Set(wanted.flat().map(({ self }) => self.id));
    const unlisted = anchorOf(wanted.flat()).lines
      .filter(({ id, ip, isFailed }) => !ids.has(id) && !isFailed && ip !== "");
    const others: Report[] = [];
    // One at a time, because two of them may claim the same address.
    for (const line of unlisted) {
      const answer = await ask(connections, addressOf(this.#parts, line));
      if (isReport(answer) && answer.self.id === line.id) others.push(answer);
    }
    return nextStep({ wanted, others }, this.#goal);
  }

  /** Sends an action's command; resolves to what is in the way, if anything. */
  async #act(
    { text, node, command, migration, removed }: Action,
  ): Promise<{ kind: "wait"; text: string } | undefined> {
    const { clock, connections, screen, sleep } = this.#parts;
    const nowMs = clock.monotonicMs();
    const sentMs = this.#sentMs.get(text);
    if (removed !== undefined && this.#hasJustDrained) {
      this.#hasJustDrained = false;
      await sleep(REDIRECT_MS);
      return undefined;
    }
    if (migration?.leaving.length) this.#hasJustDrained = true;
    if (sentMs === undefined || nowMs - sentMs >= REPEAT_MS) {
      this.#sentMs.set(text, nowMs);
      if (sentMs === undefined) {
        screen.line(`${text}${this.#progress(migration?.slotsLeft)}.`);
      }
      try {
        for (const leaving of migration?.leaving ?? []) {
          await this.#pin(leaving);
        }
        if (removed !== undefined) await this.#noteRemoval(removed);
        await connections.at(node.address).call(...command);
        this.#lastError = "";
        if (sentMs === undefined) return undefined;
      } catch (error) {
        if (!(error instanceof ServerError)) throw error;
        if (FINAL.test(error.message)) throw new AdminError(error.message);
        this.#lastError = error.message;
      }
    }
    const noEffect = `${node.name} has accepted CLUSTER ${
      command[1]
    }, but it has had no effect; the node's log says why`;
    return { kind: "wait", text: this.#lastError || noEffect };
  }

  /** A local cluster must not start the node again, unless it has returned under another ID. */
  async #noteRemoval(line: NodeLine): Promise<void> {
    const { local } = this.#parts;
    const node = local?.nodeOf(line);
    const isWanted = this.#goal.shards.some(({ nodes }) =>
      nodes.some(({ name }) => name === node?.name)
    );
    if (node !== undefined && !isWanted) await local!.remove?.(node);
  }

  #progress(slotsLeft: number | undefined): string {
    if (slotsLeft === undefined) return "";
    const total = this.#slotsToMove = Math.max(this.#slotsToMove, slotsLeft);
    const done = total - slotsLeft;
    return ` (${done} of ${total} moved, ${Math.floor(100 * done / total)}%)`;
  }

  /** Keeps a node that loses its last slot from becoming a replica of the new owner. */
  async #pin(node: Report): Promise<void> {
    const server = this.#parts.connections.at(node.address);
    const reply = await server.call("CONFIG", "GET", FOLLOWS_SLOTS);
    if (byteStringsOf(reply)[1] === "no") return;
    this.#pinned.set(node.self.id, node);
    await server.call("CONFIG", "SET", FOLLOWS_SLOTS, "no");
  }

  async #unpin(): Promise<void> {
    for (const { address } of this.#pinned.values()) {
      // A node that was stopped meanwhile starts with its configured value.
      await this.#parts.connections.at(address).call(
        "CONFIG",
        "SET",
        FOLLOWS_SLOTS,
        "yes",
      ).catch(ignoreServerError);
    }
  }
}
