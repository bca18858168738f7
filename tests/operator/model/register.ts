/** The values that one key or definition may have, at each moment of the world's time. */

import assert from "node:assert/strict";

/** Null stands for something that does not exist. */
export type Value = string | null;

/** A span of the world's time, with both ends. */
export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}

interface Version {
  readonly value: Value;
  readonly fromMs: number;
  toMs: number;
  /** The write has no reply, so it may even take effect after a later one. */
  isInDoubt: boolean;
}

/** Several values are possible after a write without a reply, or a loss that the manual allows. */
export class Register {
  readonly #clock: { readonly nowMs: number };
  readonly #versions: Version[] = [];

  constructor(readonly name: string, clock: { readonly nowMs: number }) {
    this.#clock = clock;
    this.#add(null, 0);
  }

  #add(value: Value, fromMs: number, isInDoubt = false): Version {
    const version = { value, fromMs, toMs: Infinity, isInDoubt };
    this.#versions.push(version);
    return version;
  }

  get #open(): Version[] {
    return this.#versions.filter(({ toMs }) => toMs === Infinity);
  }

  /** The value, which is certain after {@linkcode observe}. */
  get value(): Value {
    return this.#open[0].value;
  }

  during({ fromMs, toMs }: Period): Value[] {
    const versions = this.#versions
      .filter((one) => one.fromMs <= toMs && one.toMs >= fromMs);
    return [...new Set(versions.map(({ value }) => value))];
  }

  /** Begins a write of one of the values. Call the result when it is acknowledged. */
  write(...values: Value[]): () => void {
    const replaced = this.#open.filter(({ isInDoubt }) => !isInDoubt);
    const added = values.map((one) => this.#add(one, this.#clock.nowMs, true));
    return () => {
      for (const one of replaced) {
        one.toMs = Math.min(one.toMs, this.#clock.nowMs);
      }
      for (const one of added) one.isInDoubt = false;
    };
  }

  /** Like {@linkcode write} of the period's values, but the register is emptied first. */
  restore(period: Period): () => void {
    this.#add(null, this.#clock.nowMs);
    for (const one of this.#open) one.isInDoubt = false;
    return this.write(...this.during(period));
  }

  /** From `sinceMs` on, the register may also have any value that it had in the period. */
  mayReturnTo(period: Period, sinceMs: number): void {
    for (const value of this.during(period)) this.#add(value, sinceMs);
  }

  /** Checks a value that was read while nothing was written, and rules out the others. */
  observe(found: Value, where: string): void {
    const open = this.#open;
    const show = (value: Value) => value?.slice(0, 20) ?? "missing";
    if (!open.some(({ value }) => value === found)) {
      const expected = open.map(({ value, fromMs }) =>
        `${show(value)} (since ${fromMs.toFixed()} ms)`
      ).join(" or ");
      assert.fail(
        `${this.name} is ${show(found)} at ${where}, not ${expected}`,
      );
    }
    for (const one of open) {
      one.isInDoubt = false;
      if (one.value !== found) one.toMs = this.#clock.nowMs;
    }
  }
}

/** Registers by name. Each begins as missing. */
export class Registers extends Map<string, Register> {
  constructor(readonly clock: { readonly nowMs: number }) {
    super();
  }

  of(name: string): Register {
    if (!this.has(name)) this.set(name, new Register(name, this.clock));
    return this.get(name)!;
  }
}
