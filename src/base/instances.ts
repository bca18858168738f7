/** Objects that are found by their class, which lets a module keep state in a layer below it. */

import { strict as assert } from "node:assert";

/** A class, as the key of its instance. */
export type ClassOf<Instance> = abstract new (...args: never) => Instance;

/** At most one instance of each class. There are few, so a search beats a hash table. */
export class Instances<Base extends object = object> {
  readonly #all: Base[] = [];

  get all(): readonly Base[] {
    return this.#all;
  }

  /** Returns its argument. */
  add<Instance extends Base>(instance: Instance): Instance {
    const kind = instance.constructor;
    assert(
      this.#all.every((other) => other.constructor !== kind),
      `a second instance of ${kind.name}`,
    );
    this.#all.push(instance);
    return instance;
  }

  find<Instance extends Base>(kind: ClassOf<Instance>): Instance | undefined {
    for (const instance of this.#all) {
      if (instance instanceof kind) return instance;
    }
    return undefined;
  }
}
