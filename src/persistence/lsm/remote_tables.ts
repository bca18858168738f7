/** Work on tables in another thread: messages there, results back. */

import { FileError } from "../../base/file_error.ts";
import { LsmCorruption } from "./errors.ts";
import type {
  BuildJob,
  CompactJob,
  MeasureJob,
  TablesWritten,
  TableWorker,
  VerifyJob,
} from "./table_worker.ts";

/** One end of a line to another thread. */
export interface Line {
  send(message: unknown, transfer?: ArrayBuffer[]): void;
  /** Sets who hears what comes, and that nothing will any more, because the other end failed. */
  listen(
    hear: (message: unknown) => void,
    failed: (reason: string) => void,
  ): void;
  close(): void;
}

type Kind = "build" | "compact" | "verify" | "measure";

interface Request {
  readonly id: number;
  readonly kind: Kind;
  readonly job: BuildJob & CompactJob & VerifyJob & MeasureJob;
}

interface Answer {
  readonly id: number;
  readonly result?: unknown;
  readonly failure?: Failure;
}

/** An error in a form that survives the way between threads. */
type Failure =
  | {
    readonly kind: "file";
    readonly code: string;
    readonly path: string;
    readonly message: string;
  }
  | {
    readonly kind: "corrupt";
    readonly file: string;
    readonly offset: number;
    readonly reason: string;
  }
  | { readonly kind: "other"; readonly name: string; readonly message: string };

function toFailure(error: unknown): Failure {
  if (error instanceof FileError) {
    const { code, path, message } = error;
    return { kind: "file", code, path, message };
  }
  if (error instanceof LsmCorruption) {
    const { file, offset, reason } = error;
    return { kind: "corrupt", file, offset, reason };
  }
  const name = error instanceof Error ? error.name : "Error";
  const message = error instanceof Error ? error.message : String(error);
  return { kind: "other", name, message };
}

function toError(failure: Failure): Error {
  if (failure.kind === "file") {
    return new FileError(failure.code, failure.path, failure.message);
  }
  if (failure.kind === "corrupt") {
    return new LsmCorruption(failure.file, failure.offset, failure.reason);
  }
  return failure.name === "RangeError"
    ? new RangeError(failure.message)
    : new Error(failure.message);
}

/** Does in this thread what comes over the line. */
export function serveTables(line: Line, tables: TableWorker): void {
  line.listen(async (message) => {
    const { id, kind, job } = message as Request;
    try {
      line.send({ id, result: await tables[kind](job) });
    } catch (error) {
      line.send({ id, failure: toFailure(error) });
    }
  }, () => tables.close());
}

/** Lets the other end of a line do the work. */
export class RemoteTables implements TableWorker {
  readonly #line: Line;
  readonly #waiting = new Map<number, PromiseWithResolvers<unknown>>();
  #lastId = 0;
  /** Why there will be no answer any more. */
  #failure: string | null = null;

  constructor(line: Line) {
    this.#line = line;
    line.listen(
      (message) => this.#answer(message as Answer),
      (reason) => this.#end(`the LSM worker thread failed: ${reason}`),
    );
  }

  #end(failure: string): void {
    this.#failure ??= failure;
    for (const { reject } of this.#waiting.values()) reject(new Error(failure));
    this.#waiting.clear();
  }

  #answer({ id, result, failure }: Answer): void {
    const waiting = this.#waiting.get(id);
    if (waiting === undefined) return;
    this.#waiting.delete(id);
    if (failure === undefined) waiting.resolve(result);
    else waiting.reject(toError(failure));
  }

  #ask(kind: Kind, job: unknown, transfer?: ArrayBuffer[]): Promise<unknown> {
    if (this.#failure !== null) return Promise.reject(new Error(this.#failure));
    const id = ++this.#lastId;
    const answer = Promise.withResolvers();
    this.#waiting.set(id, answer);
    this.#line.send({ id, kind, job }, transfer);
    return answer.promise;
  }

  async build(job: BuildJob): Promise<TablesWritten> {
    const transfer = job.chunks.map((chunk) => chunk.buffer);
    return await this.#ask("build", job, transfer) as TablesWritten;
  }

  async compact(job: CompactJob): Promise<TablesWritten> {
    return await this.#ask("compact", job) as TablesWritten;
  }

  async verify(job: VerifyJob): Promise<void> {
    await this.#ask("verify", job);
  }

  async measure(job: MeasureJob): Promise<number> {
    return await this.#ask("measure", job) as number;
  }

  close(): void {
    this.#line.close();
    this.#end("closed");
  }
}
