/**
 * Virtual time: tasks in the order of their moments, one after another, each with
 * all microtasks that follow from it. While it is installed, `setTimeout` and its
 * kin make such tasks, so that code under test needs no timers of its own, and
 * the same seed gives the same run.
 */

import { setImmediate } from "node:timers";

/** Time that every task takes, so that tasks without delay do not stop the clock. */
const TASK_MS = 0.001;

/** A process, to which tasks belong. Once dead, nothing of it happens any more. */
export class Actor {
  isAlive = true;
  /** Speed of its timers and clock beside the world's time. */
  clockRate = 1;
  #held: Task[] | undefined = undefined;

  get isStopped(): boolean {
    return this.#held !== undefined;
  }

  /** As SIGSTOP: its tasks wait for {@linkcode VirtualTime.resume}. */
  stop(): void {
    this.#held ??= [];
  }

  /** Whether the task waits, since its process is stopped. */
  holds(task: Task): boolean {
    this.#held?.push(task);
    return this.#held !== undefined;
  }

  takeHeld(): Task[] {
    const held = this.#held ?? [];
    this.#held = undefined;
    return held;
  }
}

/** Something to happen. */
export interface Task {
  readonly atMs: number;
  readonly order: number;
  readonly actor: Actor | undefined;
  /** Timers may be due at any time; a quiet world has nothing else. */
  readonly isTimer: boolean;
  readonly run: () => void;
  isCancelled: boolean;
}

interface Wait {
  readonly isDone: () => boolean;
  readonly untilMs: number;
  readonly resolve: (isDone: boolean) => void;
  readonly reject: (error: unknown) => void;
}

/** Thrown where a process ends itself, so that it does not go on. */
export class ProcessEnded extends Error {
  override readonly name = "ProcessEnded";
}

/** Resolves when no microtask is left. */
function settled(): Promise<void> {
  return new Promise((resolve) => void setImmediate(resolve));
}

export class VirtualTime {
  /** Work takes as long as if it were spread over so many. */
  cores = 1;
  #nowMs = 0;
  /** Latest first. */
  readonly #tasks: Task[] = [];
  #count = 0;
  /** Tasks that are no timers. */
  #workCount = 0;
  #actor: Actor | undefined = undefined;
  readonly #timers = new Map<number, Task>();
  #waits: Wait[] = [];
  #isRunning = false;
  #outside: Promise<unknown> | undefined = undefined;
  #failures: unknown[] = [];

  /** Milliseconds since the world began. */
  get nowMs(): number {
    return this.#nowMs;
  }

  /** The number of tasks so far, as a measure of work that is the same on every computer. */
  get taskCount(): number {
    return this.#count;
  }

  /** Nothing is under way: all that is to come are timers. */
  get isQuiet(): boolean {
    return this.#workCount === 0;
  }

  /** Work that takes this long has been done. */
  spend(durationMs: number): void {
    this.#nowMs += durationMs / this.cores;
  }

  /** The world ends with this error: somebody did what must not be. */
  fail(error: unknown): void {
    if (!(error instanceof ProcessEnded)) this.#failures.push(error);
  }

  schedule(
    delayMs: number,
    actor: Actor | undefined,
    run: () => void,
    isTimer = false,
  ): Task {
    const task: Task = {
      atMs: this.#nowMs + Math.max(0, delayMs) / (actor?.clockRate ?? 1),
      order: this.#count++,
      actor,
      isTimer,
      run,
      isCancelled: false,
    };
    this.#insert(task);
    return task;
  }

  #insert(task: Task): void {
    let low = 0;
    let high = this.#tasks.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const other = this.#tasks[middle];
      const isLater = other.atMs > task.atMs ||
        (other.atMs === task.atMs && other.order > task.order);
      if (isLater) low = middle + 1;
      else high = middle;
    }
    this.#tasks.splice(low, 0, task);
    if (!task.isTimer) this.#workCount++;
  }

  /** A stopped process goes on, with everything that was due meanwhile. */
  resume(actor: Actor): void {
    for (const task of actor.takeHeld()) {
      if (task.isCancelled) continue;
      // An earlier one of these tasks may yet clear a timer.
      const run = () => task.isCancelled || task.run();
      this.schedule(0, actor, run, task.isTimer);
    }
  }

  // ----------------------------------------------------------------- running

  /** Lets time pass until something is so; false if it was not within the limit. */
  runUntil(isDone: () => boolean, limitMs: number): Promise<boolean> {
    return new Promise((resolve, reject) => {
      const untilMs = this.#nowMs + limitMs;
      this.#waits.push({ isDone, untilMs, resolve, reject });
      if (!this.#isRunning) this.#run();
    });
  }

  /** Abandons all waits, so that nothing of this world runs in the next one. */
  async stop(): Promise<void> {
    do {
      this.#waits = [];
      await this.#settle();
    } while (this.#isRunning);
  }

  /** Waits for something that happens in real time, such as compiling, while nothing else does. */
  async outside<T>(work: () => Promise<T>): Promise<T> {
    const before = this.#outside;
    const result = (async () => {
      await before;
      return await work();
    })();
    this.#outside = result.catch(() => {});
    return await result;
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    while (this.#waits.length > 0) {
      await this.#settle();
      if (this.#answerWaits() || this.#waits.length === 0) continue;
      const untilMs = Math.min(...this.#waits.map((wait) => wait.untilMs));
      const task = this.#tasks.at(-1);
      if (task === undefined || task.atMs > untilMs) this.#nowMs = untilMs;
      else this.#runTask(this.#tasks.pop()!);
    }
    this.#isRunning = false;
  }

  async #settle(): Promise<void> {
    await settled();
    this.#actor = undefined;
    while (this.#outside !== undefined) {
      const outside = this.#outside;
      await outside;
      await settled();
      if (this.#outside === outside) this.#outside = undefined;
    }
  }

  /** Ends the waits that are over; true if there were any. */
  #answerWaits(): boolean {
    const waits = this.#waits;
    this.#waits = [];
    if (this.#failures.length > 0) {
      const [failure] = this.#failures;
      for (const { reject } of waits) reject(failure);
      return waits.length > 0;
    }
    for (const wait of waits) {
      if (wait.isDone()) wait.resolve(true);
      else if (this.#nowMs >= wait.untilMs) wait.resolve(false);
      else this.#waits.push(wait);
    }
    return this.#waits.length < waits.length;
  }

  #runTask(task: Task): void {
    if (!task.isTimer) this.#workCount--;
    const { actor } = task;
    if (task.isCancelled || actor?.isAlive === false) return;
    if (actor?.holds(task)) return;
    this.#nowMs = Math.max(this.#nowMs, task.atMs) + TASK_MS / this.cores;
    this.#actor = actor;
    try {
      task.run();
    } catch (error) {
      this.fail(error);
    }
  }

  // ------------------------------------------------------------------ timers

  /** Takes the place of the runtime's timers; returns what puts them back. */
  install(): () => void {
    const { setTimeout, clearTimeout, setInterval, clearInterval } = globalThis;
    type Callback = (...args: unknown[]) => void;
    const clear = (timer?: number) => this.#clear(timer);
    const onRejection = (event: PromiseRejectionEvent) => {
      event.preventDefault();
      this.fail(event.reason);
    };
    const onError = (event: ErrorEvent) => {
      event.preventDefault();
      this.fail(event.error);
    };
    globalThis.addEventListener("unhandledrejection", onRejection);
    // Of microtasks, which nobody waits for.
    globalThis.addEventListener("error", onError);
    Object.assign(globalThis, {
      setTimeout: (callback: Callback, delayMs = 0, ...args: unknown[]) =>
        this.#setTimer(() => callback(...args), delayMs, false),
      setInterval: (callback: Callback, delayMs = 0, ...args: unknown[]) =>
        this.#setTimer(() => callback(...args), delayMs, true),
      clearTimeout: clear,
      clearInterval: clear,
    });
    return () => {
      globalThis.removeEventListener("unhandledrejection", onRejection);
      globalThis.removeEventListener("error", onError);
      Object.assign(globalThis, {
        setTimeout,
        clearTimeout,
        setInterval,
        clearInterval,
      });
    };
  }

  #setTimer(run: () => void, delayMs: number, isRepeated: boolean): number {
    const id = this.#count++;
    const actor = this.#actor;
    const start = () =>
      this.#timers.set(id, this.schedule(delayMs, actor, onTime, true));
    const onTime = () => {
      this.#timers.delete(id);
      if (isRepeated) start();
      run();
    };
    start();
    return id;
  }

  #clear(id: number | undefined): void {
    if (id === undefined) return;
    const task = this.#timers.get(id);
    if (task !== undefined) task.isCancelled = true;
    this.#timers.delete(id);
  }
}
