/** The statistics of a server's queries, for `INFO`. */

import { SearchError } from "../model/errors.ts";

/** The errors and warnings of queries in one role. */
export class Problems {
  readonly errors = { syntax: 0, arguments: 0, timeout: 0 };
  readonly warnings = { timeout: 0, max_prefix_expansions: 0 };

  noteRefusal(error: unknown): void {
    if (!(error instanceof SearchError)) return;
    if (error.code === "SYNTAX") this.errors.syntax++;
    else if (error.code === "PARSE_ARGS" || error.code === "ARG_UNRECOGNIZED") {
      this.errors.arguments++;
    }
  }
}

export class Activity {
  queryCount = 0;
  /** Each read of a cursor counts too. */
  commandCount = 0;
  elapsedMs = 0;
  /** Those of clients' queries, and those of the parts that other nodes ask for. */
  readonly coordinator: Problems = new Problems();
  readonly shard: Problems = new Problems();
}
