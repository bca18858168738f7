/** Replies with a query's rows: all at once, or page by page as a cursor. */

import type { Call } from "../../../framework/call.ts";
import type { Cursor } from "../../aggregate/cursors.ts";
import { readInto } from "../../aggregate/pipeline.ts";
import type { Row, Rows } from "../../aggregate/rows.ts";
import { SearchError } from "../../model/errors.ts";
import type { Work } from "../../../base/work.ts";
import type { Execution } from "./_execution.ts";
import { isResp3, replyReport } from "./_replies.ts";
import type { Page, Request } from "./_request.ts";
import { TIMED_OUT } from "../../node/work_driver.ts";
import type { Services } from "../../../framework/services.ts";
import type { LiveIndex } from "../../node/live_index.ts";
import { Search } from "../../node/search.ts";

/** Runs work that collects rows, and calls `reply` at its end, or at its time limit if so configured. */
export function runToReply(
  call: Call,
  execution: Execution,
  work: Work<void>,
  limits: { readonly timeoutMs: number; readonly scope?: string },
  reply: (call: Call) => void,
): void {
  const search = call.services.get(Search);
  const { activity } = search;
  const { errors, warnings } =
    activity[limits.scope === undefined ? "coordinator" : "shard"];
  const isLenient = returnsOnTimeout(call);
  const startMs = call.services.clock.monotonicMs();
  const onDone = (call: Call): void => {
    reply(call);
    activity.commandCount++;
    activity.elapsedMs += call.services.clock.monotonicMs() - startMs;
    if (execution.isTruncated) warnings.max_prefix_expansions++;
  };
  const onTimeout = (call: Call): void => {
    (isLenient ? warnings : errors).timeout++;
    if (!isLenient) throw new SearchError(TIMED_OUT, "TIMEOUT");
    execution.warnings.add(TIMED_OUT);
    onDone(call);
  };
  const onUnbuilt = (): void => {
    execution.warnings.add("The index is still being built");
  };
  search.run(call, execution.index, work, {
    timeoutMs: limits.timeoutMs,
    scope: limits.scope,
    onDone,
    onTimeout,
    onUnbuilt: isLenient ? onUnbuilt : undefined,
  });
}

function returnsOnTimeout(call: Call): boolean {
  return call.services.get(Search).options.searchOnTimeout === "return";
}

/** Owns the rows of a query, and closes them after the last page or an error. */
export class Pages implements Cursor<Call> {
  readonly index: LiveIndex;
  readonly idleMsMax: number;
  readonly userName: string;
  readonly #keyPatterns: readonly string[];
  readonly #request: Request;
  readonly #execution: Execution;
  readonly #rows: Rows;
  #count: number;
  /** The id among the server's cursors; 0 before the first page and after the last. */
  #id = 0;
  #isClosed = false;

  constructor(call: Call, request: Request, execution: Execution, rows: Rows) {
    this.index = execution.index;
    this.idleMsMax = request.cursor?.idleMsMax ?? 0;
    this.userName = call.client.user.name;
    this.#keyPatterns = request.cursor
      ? call.client.user.readablePatterns()
      : [];
    this.#request = request;
    this.#execution = execution;
    this.#rows = rows;
    this.#count = request.cursor?.count ?? Infinity;
  }

  get heldBytes(): number {
    return this.#execution.budget.usedBytes;
  }

  isReadable({ client }: Call): boolean {
    return client.user.stillReads(
      this.#keyPatterns,
      this.index.schema.prefixes,
    );
  }

  read(call: Call, count: number | undefined): void {
    const { clock } = call.services;
    const execution = this.#execution;
    const startMs = clock.monotonicMs();
    const rows: Row[] = [];
    this.#count = count ?? this.#count;
    const work = this.#request.cursor === undefined
      ? this.#readAll(rows)
      : this.#readPage(rows, call.services, returnsOnTimeout(call));
    runToReply(call, execution, work, this.#request.options, (call) => {
      const total = Math.max(0, execution.total);
      const elapsedMs = clock.monotonicMs() - startMs;
      const warnings = [...execution.warnings];
      this.#reply(call, { rows, total, warnings, elapsedMs });
      execution.total = 0;
      // The other warnings hold for every page.
      execution.warnings.delete(TIMED_OUT);
    });
  }

  close(): void {
    this.#id = 0;
    this.#isClosed = true;
    this.#rows.return();
    this.#execution.budget.close();
  }

  *#readAll(page: Row[]): Work<void> {
    try {
      yield* readInto(page, this.#rows, Infinity, this.#execution);
    } finally {
      this.close();
    }
  }

  /** With `outlivesTimeout`, a page that is cut short leaves the cursor open. */
  *#readPage(
    page: Row[],
    services: Services,
    outlivesTimeout: boolean,
  ): Work<void> {
    const { clock } = services;
    const search = services.get(Search);
    const { cursors } = search;
    const execution = this.#execution;
    if (this.#id === 0 && !this.#isClosed) {
      this.#id = cursors.add(
        this,
        execution.random,
        Number(search.options.searchIndexCursorLimit),
      );
    } else if (cursors.find(this.#id) === this) cursors.take(this.#id);
    else throw new SearchError("Cursor not found", null);
    let hasMore = outlivesTimeout;
    try {
      hasMore = !(yield* readInto(page, this.#rows, this.#count, execution));
    } catch (error) {
      hasMore = false;
      throw error;
    } finally {
      execution.budget.release(page.reduce((sum, row) => sum + row.bytes, 0));
      if (hasMore) cursors.putBack(this.#id, clock.monotonicMs());
      else cursors.delete(this.#id);
    }
  }

  #reply(call: Call, page: Page): void {
    const { reply } = call;
    const { profiler } = this.#execution;
    if (this.#request.cursor !== undefined) {
      reply.array(2);
      this.#request.reply(call, page);
      return reply.integer(this.#id);
    }
    if (profiler === undefined) return this.#request.reply(call, page);
    const label = (name: string) => isResp3(call) && reply.simple(name);
    if (isResp3(call)) reply.map(2);
    else reply.array(2);
    label("Results");
    this.#request.reply(call, page);
    label("Profile");
    const own = profiler.report(page.warnings);
    replyReport(
      reply,
      profiler.shards.length === 0
        ? { Shards: [own], Coordinator: {} }
        : { Shards: profiler.shards, Coordinator: own },
    );
  }
}
