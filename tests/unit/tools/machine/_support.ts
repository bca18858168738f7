/** Programs that end when a test wants them to, and time that passes when somebody sleeps. */

import type {
  Clock,
  ProgramEnd,
  Programs,
  ProgramSettings,
  RunningProgram,
} from "../../../../src/base/interfaces.ts";
import { MachineFolder } from "../../../../src/tools/machine/folder.ts";
import { applySetup, planStart } from "../../../../src/tools/machine/setup.ts";

export class FakeClock implements Clock {
  /** Durations that somebody slept, in order. */
  readonly pausesMs: number[] = [];
  timeMs = 0;

  nowMs(): number {
    return this.timeMs;
  }

  monotonicMs(): number {
    return this.timeMs;
  }

  readonly sleep = (durationMs: number): Promise<void> => {
    this.pausesMs.push(durationMs);
    this.timeMs += durationMs;
    return new Promise((resolve) => setTimeout(resolve));
  };
}

export class FakeProgram implements RunningProgram {
  readonly end: Promise<ProgramEnd>;
  readonly signals: string[] = [];
  #finish: (end: ProgramEnd) => void = () => {};

  constructor(readonly id: number, readonly settings: ProgramSettings) {
    this.end = new Promise((resolve) => this.#finish = resolve);
  }

  finish(end: Partial<ProgramEnd>): void {
    this.#finish({ code: 0, signal: undefined, errorText: "", ...end });
  }

  signal(name: string): void {
    this.signals.push(name);
    this.finish({});
  }
}

/** A process is there for a moment, or for good. */
export class FakePrograms implements Programs {
  readonly started: FakeProgram[] = [];
  readonly #live: (program: FakeProgram) => void;

  constructor(live: (program: FakeProgram) => void = () => {}) {
    this.#live = live;
  }

  start(_path: string, settings: ProgramSettings): RunningProgram {
    const program = new FakeProgram(this.started.length + 1, settings);
    this.started.push(program);
    this.#live(program);
    return program;
  }
}

/** Writes a folder as `aikv-cluster start` does on a machine with two cores. */
export function startIn(files, options = {}, path = "/c"): MachineFolder {
  const folder = new MachineFolder(files, path);
  const parts = { files, network: {}, warn: () => {} };
  const setup = planStart(parts, folder, { directives: [], ...options }, 2);
  applySetup(parts, folder, setup);
  return folder;
}
