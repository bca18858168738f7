/** Moves of slots that this node takes part in, or has a while ago, as operators see them. */

import { MOVES_REMEMBERED } from "../../../base/limits.ts";
import type { SlotRange } from "../../../base/slot_ranges.ts";
import type { MoveAction } from "../events.ts";

/**
 * How far slots are that move in one step. Those that go elsewhere are `copying`,
 * `following` what is written to them, `paused` for writes, and being given away
 * (`giving`); those that come here are being taken (`taking`).
 */
export type MoveState =
  | "waiting"
  | "copying"
  | "following"
  | "paused"
  | "giving"
  | "taking"
  | "moved"
  | "cancelled"
  | "failed";

/** Slots that move, or have moved. Times are milliseconds of Unix time; -1: not yet. */
export interface MoveTask {
  readonly id: string;
  readonly direction: "here" | "elsewhere";
  /** In order; they do not touch each other. */
  readonly ranges: readonly SlotRange[];
  /** Ids of the nodes that led the two shards when it began. */
  readonly source: string;
  readonly target: string;
  readonly state: MoveState;
  /** The latest problem; empty if there was none. */
  readonly problem: string;
  /** Attempts that came to nothing. */
  readonly retries: number;
  readonly createdMs: number;
  readonly startedMs: number;
  readonly endedMs: number;
  /** When it came into its state. */
  readonly changedMs: number;
  /** For how long writes to the slots waited in the end. */
  readonly pausedMs: number;
}

/** Steps that people are told of. */
export type MoveStep =
  | {
    readonly kind: "copying" | "following" | "paused" | "resumed" | "giving";
    readonly move: string;
  }
  | { readonly kind: "retried"; readonly move: string; readonly reason: string }
  | Extract<MoveAction, { readonly kind: "ended" }>
  /** Slots come here. */
  | {
    readonly kind: "taking";
    readonly move: string;
    readonly slots: readonly number[];
    readonly from: string;
  }
  | { readonly kind: "taken" | "dropped"; readonly slots: readonly number[] }
  /** This node leads, and has read the store since its election. */
  | { readonly kind: "leading" }
  /** This node does not lead any more. */
  | { readonly kind: "stepped down" };

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

/** Facts about a move that stay. */
export type NewMove = Pick<
  MoveTask,
  "id" | "direction" | "ranges" | "source" | "target"
>;

/** The problem of the migrations that a replaced master had. */
export const NO_LONGER_MASTER =
  "this node is no longer the master of its shard";

const ENDED: readonly MoveState[] = ["moved", "cancelled", "failed"];

export const hasEnded = ({ state }: MoveTask) => ENDED.includes(state);

/** The state and history of each slot migration, for CLUSTER MIGRATION STATUS. */
export class MoveTasks {
  readonly #nowMs: () => number;
  /** By id, the latest last. */
  readonly #tasks = new Map<string, Mutable<MoveTask>>();

  /** @param nowMs Unix time */
  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** The latest first. */
  get all(): readonly MoveTask[] {
    return [...this.#tasks.values()].reverse();
  }

  get(id: string): MoveTask | undefined {
    return this.#tasks.get(id);
  }

  add(move: NewMove): void {
    const nowMs = this.#nowMs();
    this.#tasks.delete(move.id);
    this.#tasks.set(move.id, {
      ...move,
      state: "waiting",
      problem: "",
      retries: 0,
      createdMs: nowMs,
      startedMs: -1,
      endedMs: -1,
      changedMs: nowMs,
      pausedMs: 0,
    });
    for (const task of this.#tasks.values()) {
      if (this.#tasks.size <= MOVES_REMEMBERED) break;
      if (hasEnded(task)) this.#tasks.delete(task.id);
    }
  }

  /** A move is in another state; `problem` says what has gone wrong, if anything. */
  become(id: string, state: MoveState, problem?: string): void {
    const task = this.#tasks.get(id);
    if (task === undefined) return;
    const nowMs = this.#nowMs();
    const isPaused = task.state === "paused" || task.state === "giving";
    if (isPaused && state !== "giving") task.pausedMs = nowMs - task.changedMs;
    if (state !== "giving") task.changedMs = nowMs;
    if (state !== "waiting" && task.startedMs < 0) task.startedMs = nowMs;
    task.state = state;
    task.endedMs = hasEnded(task) ? nowMs : -1;
    if (problem !== undefined) task.problem = problem;
  }

  /** An attempt has come to nothing, and there will be another. */
  retry(id: string, problem: string): void {
    const task = this.#tasks.get(id);
    if (task === undefined) return;
    task.retries++;
    this.become(id, "waiting", problem);
  }

  /** Follows the moves in which this node gives slots away. */
  follow(step: MoveStep): void {
    switch (step.kind) {
      case "copying":
      case "following":
      case "paused":
      case "giving":
        return this.become(step.move, step.kind);
      case "resumed":
        return this.become(step.move, "following");
      case "retried":
        // Once the store has been asked, its answer decides. The target may hear that
        // answer first, and then closes the connection.
        if (this.get(step.move)?.state === "giving") return;
        return this.retry(step.move, step.reason);
      case "ended":
        return step.outcome === "not-owned"
          ? this.become(step.move, "failed", "slots configuration updated")
          : this.become(step.move, step.outcome);
      case "stepped down":
        for (const task of this.#tasks.values()) {
          if (hasEnded(task)) continue;
          this.become(task.id, "failed", NO_LONGER_MASTER);
        }
        return;
    }
  }
}
