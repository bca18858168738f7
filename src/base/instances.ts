/** Objects that are found by their class, which lets a module keep state in a layer below it. */

import { assert } from "./assert.ts";

/** A class, as the key of its instance. A base class finds nothing. */
export type ClassOf<Instance> = new (...args: never) => Instance;

/** At most one instance of each class. There are few, so a search beats a hash table. */
export class Instances<Base extends object = object> {
  readonly #all: Base[] = [];
  /** Their classes, in the same order. */
  readonly #classes: unknown[] = [];

  get all(): readonly Base[] {
    return this.#all;
  }

  /** Returns its argument. */
  add<Instance extends Base>(instance: Instance): Instance {
    const kind = instance.constructor;
    assert(!this.#classes.includes(kind), `a second instance of ${kind.name}`);
    this.#classes.push(kind);
    this.#all.push(instance);
    return instance;
  }

  find<Instance extends Base>(kind: ClassOf<Instance>): Instance | undefined {
    const index = this.#classes.indexOf(kind);
    return index < 0 ? undefined : this.#all[index] as Instance;
  }
}
