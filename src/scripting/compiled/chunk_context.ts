/** Facts about a chunk that all its functions share while it is translated. */

import type { FunctionTree, Variable } from "../lua/ast.ts";
import type { ChunkTrees, LuaClosure, Table } from "../lua/mod.ts";
import { assignedIn, scopesOf } from "./assignments.ts";
import { type StaticType, unsupported } from "./code.ts";
import { FieldSite } from "./field_site.ts";
import type { FindName, LibraryFunction } from "./names.ts";
import { numberVariables } from "./number_variables.ts";
import type { Callable } from "./values.ts";

/** Facts about a local variable that hold for all of its life. */
interface VariableFacts {
  name: string;
  type: StaticType;
  /** It holds a function that always returns one value. */
  isSingle: boolean;
  /** It is another name for something of the library, which is known by this one. */
  path: string | undefined;
  /** It holds a function that is made once, for all runs. */
  isOfAllRuns: boolean;
  /** It is a table that others have, too: it may only be read, and lent to nobody. */
  shared: Table | undefined;
}

export class ChunkContext {
  readonly trees: ChunkTrees;
  readonly find: FindName;
  /** The chunk names `setmetatable`, so indexing or comparing a table may call a function. */
  readonly setsMetatables: boolean;
  /** Values that the code is given, by their names in it. */
  readonly given = new Map<string, unknown>();
  /** Declarations of functions that are made once, for all runs. */
  readonly functionsOfAllRuns: string[] = [];
  /** Names a function that was there before the run, and has it translated. */
  nameOfLoaded: (closure: LuaClosure) => string = () =>
    unsupported("a function of a library");
  /** How often the code so far names KEYS or ARGV. */
  argumentUses = 0;
  readonly #outer: ReadonlyMap<FunctionTree, readonly Variable[]>;
  readonly #assigned: ReadonlySet<Variable>;
  readonly #numbers: ReadonlySet<Variable>;
  readonly #facts = new Map<Variable, VariableFacts>();
  readonly #sites = new Map<string, string>();
  readonly #functions = new Map<Callable, string>();
  #nameCount = 0;

  /** @param hasRun only functions of the chunk are translated; its main function has ended */
  constructor(trees: ChunkTrees, find: FindName, hasRun = false) {
    this.trees = trees;
    this.find = find;
    const scopes = scopesOf(trees);
    this.#outer = new Map(scopes.map(({ tree, outer }) => [tree, outer]));
    this.setsMetatables = scopes.some(({ globals }) =>
      globals.has("setmetatable")
    );
    // The assignments of a main function that has ended change nothing any more.
    this.#assigned = assignedIn(hasRun ? scopes.slice(1) : scopes);
    this.#numbers = numberVariables(scopes, find);
  }

  /** Names that there are so far, of variables. */
  get nameCount(): number {
    return this.#nameCount;
  }

  /** A name that nothing else has. */
  newName(letter: string): string {
    return `${letter}${++this.#nameCount}`;
  }

  factsOf(variable: Variable): VariableFacts {
    return this.#facts.getOrInsertComputed(variable, () => ({
      name: this.newName("v"),
      type: this.#numbers.has(variable) ? "number" : "any",
      isSingle: false,
      path: undefined,
      isOfAllRuns: false,
      shared: undefined,
    }));
  }

  /** Upvalues of the function around this one. */
  outerOf(tree: FunctionTree): readonly Variable[] {
    return this.#outer.get(tree)!;
  }

  isAssigned(variable: Variable): boolean {
    return this.#assigned.has(variable);
  }

  /** Calls of other functions may change it. */
  isVolatile(variable: Variable): boolean {
    return variable.isCaptured && this.isAssigned(variable);
  }

  /** A place that names a field of a variable; of other objects each has its own. */
  nameOfSite(object: string, name: string): string {
    const place = `${object}.${name}`;
    const known = this.#sites.get(place);
    if (known !== undefined) return known;
    const site = this.nameOfValue(new FieldSite(name), "s");
    if (/^[kv]\d+$/.test(object)) this.#sites.set(place, site);
    return site;
  }

  /** Name by which the code knows a value that was there before the run. */
  nameOfValue(value: unknown, letter = "k"): string {
    const name = `${letter}${this.given.size}`;
    this.given.set(name, value);
    return name;
  }

  /** Name by which the code knows a function of the library. */
  nameOfFunction({ run }: LibraryFunction): string {
    return this.#functions.getOrInsertComputed(
      run,
      () => this.nameOfValue(run, "f"),
    );
  }
}
