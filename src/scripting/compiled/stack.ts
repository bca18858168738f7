/** Counts how much of V8's stack compiled functions take. */

import { spend } from "../lua/mod.ts";
import { Bail, bail } from "./bail.ts";
import { CommandFailure } from "./redis_library.ts";
import type { Callable } from "./values.ts";

/**
 * So many places on V8's stack may compiled functions take. There has to be room for the
 * server's own, wherever a script calls a command: nothing of it may end half-way.
 */
export const PLACES_MAX = 20_000;

/** Values that a compiled function may be given by one that gives several. */
const PASSED_MAX = 100;

/** Steps that calling a function from the library counts for. */
const CALL_STEPS = 16;

/** Places on V8's stack that a function of the library takes which calls others. */
const LIBRARY_PLACES = 400;

/** Places that the running function and those around it have taken. */
const stack = { places: 0 };

/** A compiled run begins. */
export function begin(): void {
  stack.places = 0;
}

/** A function begins, which takes so many places; returns how many are taken now. */
export function enter(places: number): number {
  stack.places += places;
  if (stack.places > PLACES_MAX) bail("much within each other");
  return stack.places;
}

/** A function goes on, with the result of another. */
export function back(result: unknown, places: number): unknown {
  stack.places = places;
  return result;
}

/** Values for a compiled function, each of which takes a place. */
export function passed(values: readonly unknown[]): readonly unknown[] {
  return values.length > PASSED_MAX ? bail("many arguments") : values;
}

/**
 * Runs a metamethod, or a function that one of the library calls. A command that fails
 * in it does not end the script.
 */
export function runInside(run: Callable, args: readonly unknown[]): unknown {
  const places = enter(LIBRARY_PLACES + args.length);
  spend(CALL_STEPS);
  try {
    return back(run(...args), places - LIBRARY_PLACES - args.length);
  } catch (error) {
    throw error instanceof CommandFailure
      ? new Bail("a command failed within a function of the library")
      : error;
  }
}
