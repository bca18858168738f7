/** A plain model of everything that a deployment has promised to keep. */

import { scopeOf } from "../options.ts";
import { type Period, type Register, Registers } from "./register.ts";
import { Setting } from "./settings.ts";

export class Model {
  readonly keys: Registers;
  /** Functions, search indexes and dictionaries. */
  readonly definitions: Registers;
  readonly users: readonly Setting[];
  readonly options: readonly Setting[];
  /** No loss so far was allowed to split a cross-shard write. */
  isAtomic = true;
  #valueCount = 0;
  #restoredMs = -1;

  constructor(
    clock: { readonly nowMs: number },
    readonly isCluster: boolean,
    users: readonly string[],
    options: readonly string[],
  ) {
    this.keys = new Registers(clock);
    this.definitions = new Registers(clock);
    this.users = users.map((name) => new Setting(name, "cluster"));
    this.options = options.map((name) => new Setting(name, scopeOf(name)));
  }

  get settings(): Setting[] {
    return [...this.users, ...this.options];
  }

  get data(): Register[] {
    return [...this.keys.values(), ...this.definitions.values()];
  }

  /** Returns a value that nothing has had before. */
  newValue(): string {
    return `v${++this.#valueCount}`;
  }

  /** Begins a restore of some moment of a period. Call the result when it has succeeded. */
  restore(period: Period): () => void {
    const begun = this.data.map((register) => register.restore(period));
    return () => {
      for (const acknowledge of begun) acknowledge();
      this.#restoredMs = this.keys.clock.nowMs;
    };
  }

  /** Allows the loss of a period's writes. A cluster keeps its definitions in the catalog. */
  mayLose(period: Period, sinceMs: number): void {
    // A restore writes key by key.
    if (period.fromMs <= this.#restoredMs) this.isAtomic = false;
    for (const register of this.isCluster ? this.keys.values() : this.data) {
      register.mayReturnTo(period, sinceMs);
    }
  }
}
