/** Turns clauses into steps: checks the properties that they name, and adds implicit loads. */

import { MATCHED_TERMS } from "../expression/mod.ts";
import { excerpt } from "../expression/value.ts";
import { duplicateProperty, SearchError } from "../model/errors.ts";
import type { Schema } from "../model/schema.ts";
import type { ArrangeClause, Clause, NamedPath } from "./clauses.ts";
import {
  DEFAULT_COUNT,
  type GroupStep,
  type Load,
  type Step,
} from "./steps.ts";

/** The load of a path, which may be the name of a field. */
export function loadOf(schema: Schema, { path, name }: NamedPath): Load {
  const field = schema.fields.find((field) => field.name === path);
  return { name, selector: field?.selector ?? path, field, form: "value" };
}

/** `given` are the properties that rows have at the start. Throws `SearchError`. */
export function planSteps(
  clauses: readonly Clause[],
  schema: Schema,
  given: readonly string[],
): Step[] {
  const planner = new Planner(schema, given);
  for (const clause of clauses) planner.add(clause);
  return planner.steps;
}

class Planner {
  readonly steps: Step[] = [];
  readonly #schema: Schema;
  /** The properties so far, which a load does not replace. */
  #names: Set<string>;
  /** Sortable fields that were read from the index, which a load does replace. */
  readonly #sortValues = new Set<string>();
  #isGrouped = false;
  #hasAllFields = false;

  constructor(schema: Schema, given: readonly string[]) {
    this.#schema = schema;
    this.#names = new Set(given);
  }

  add(clause: Clause): void {
    if (clause.kind === "load") return this.#load(clause.paths);
    if (clause.kind === "arrange") return this.#arrange(clause);
    if (clause.kind === "group") return this.#group(clause);
    this.#need(
      clause.expression.properties.filter((name) => name !== MATCHED_TERMS),
      this.#hasAllFields,
      (name) => `Property not loaded nor in pipeline: \`${name}\``,
    );
    this.steps.push(clause);
    if (clause.kind === "apply") this.#names.add(clause.name);
  }

  #load(paths: readonly NamedPath[] | "*"): void {
    if (this.#isGrouped) {
      throw new SearchError(
        "LOAD cannot be applied after projectors or reducers",
      );
    }
    const names = this.#names;
    if (paths === "*") {
      this.steps.push({ kind: "load", loads: [], allExcept: new Set(names) });
      // A JSON document is loaded as one property.
      if (this.#schema.on === "HASH") this.#hasAllFields = true;
      else names.add("$");
      return;
    }
    const loads = paths
      .filter(({ name }) => !names.has(name) && names.add(name))
      .map((path) => loadOf(this.#schema, path));
    this.#addLoads(loads);
  }

  #arrange({ keys = [], offset, count }: ArrangeClause): void {
    this.#need(
      keys.flatMap(({ name }) => name ?? []),
      true,
      (name) => `Property \`${name}\` not loaded nor in schema`,
    );
    if (keys.length > 0) count ??= DEFAULT_COUNT;
    if (count === undefined) return;
    this.steps.push({ kind: "arrange", keys, offset, count });
  }

  #group(step: GroupStep): void {
    const { properties, reducers } = step;
    this.#need(properties, true, (name) => `No such property \`${name}\``);
    this.#need(
      reducers.flatMap(({ inputs }) => inputs),
      true,
      (name) => `Property not loaded nor in pipeline: \`${name}\``,
    );
    this.#names = new Set();
    for (const name of [...properties, ...reducers.map(({ alias }) => alias)]) {
      if (this.#names.has(name)) throw duplicateProperty(excerpt(name));
      this.#names.add(name);
    }
    this.#isGrouped = true;
    this.steps.push(step);
  }

  /** Provides properties: sortable fields from the index, and others from keys if `mayLoad`. */
  #need(
    names: readonly string[],
    mayLoad: boolean,
    error: (name: string) => string,
  ): void {
    const loads: Load[] = [];
    for (const name of names) {
      if (this.#names.has(name)) continue;
      const load = loadOf(this.#schema, { path: name, name });
      const { field } = load;
      if (this.#isGrouped || !field || !(mayLoad || field.isSortable)) {
        throw new SearchError(error(excerpt(name)), "PROP_NOT_FOUND");
      }
      const isSortValue = field.isSortable && !this.#hasAllFields;
      const known = isSortValue ? this.#sortValues : this.#names;
      if (!known.has(name)) {
        loads.push(isSortValue ? { ...load, form: "sort value" } : load);
      }
      known.add(name);
    }
    this.#addLoads(loads);
  }

  /** Joins consecutive loads, so that a key is looked up once. */
  #addLoads(loads: readonly Load[]): void {
    if (loads.length === 0) return;
    const last = this.steps.at(-1);
    if (last?.kind !== "load") this.steps.push({ kind: "load", loads });
    else this.steps.splice(-1, 1, { ...last, loads: last.loads.concat(loads) });
  }
}
