/** Search in a running server. */

import { READ } from "../../acl/mod.ts";
import type { Call } from "../../commands/call.ts";
import type {
  SearchControl,
  SearchIndex,
  WorkOptions,
} from "../../commands/services/search.ts";
import type { Config } from "../../config/mod.ts";
import { SEARCH_OPTIONS, type SearchOptions } from "../catalog/options.ts";
import type { Work } from "../model/work.ts";
import { type DriverParts, WorkDriver } from "./work_driver.ts";

/** Parts of the server that search uses. */
export interface SearchParts extends DriverParts {
  readonly config: Config;
}

/** The indexes and dictionaries of a server. */
export class Search implements SearchControl<Call> {
  readonly #parts: SearchParts;
  readonly #indexes = new Map<string, SearchIndex>();
  readonly #dictionaries = new Map<string, ReadonlySet<string>>();

  constructor(parts: SearchParts) {
    this.#parts = parts;
  }

  get options(): SearchOptions {
    return this.#parts.config.valuesOf(SEARCH_OPTIONS);
  }

  open(_call: Call, name: string): SearchIndex | undefined {
    this.#parts.observers.drain();
    return this.#indexes.get(name);
  }

  dictionary(name: string): ReadonlySet<string> | undefined {
    return this.#dictionaries.get(name);
  }

  keyFilter(call: Call): ((key: string) => boolean) | undefined {
    return call.services.access.usableKeys(call.client, call.entry, READ);
  }

  run<Result>(
    call: Call,
    index: SearchIndex,
    work: Work<Result>,
    options: WorkOptions<Call, Result>,
  ): void {
    new WorkDriver(this.#parts, index, work, options).start(call);
  }
}
