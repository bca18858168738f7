/** The annotations by which a log file says where replication stands. */

import type { Feed } from "../../effects/mod.ts";
import type { ReplicationPosition } from "../rdb/bytes.ts";
import { LINE_BYTES_MAX, writePositionLine } from "./annotation.ts";

/** Has annotations of its own in the log, at the end of each write that they are about. */
export interface Annotator {
  /** Takes each annotation of a log that is loaded. */
  read(line: string): void;
  /** What was read is void, since the log is loaded again or ends in a torn write. */
  distrust(): void;
  /** Whether it has lines although there may be no effects. */
  hasLines(): boolean;
  /** @param isFirst they are the first in their file */
  takeLines(isFirst: boolean): string;
}

/** The facts that {@linkcode PositionNotes} records. */
export interface PositionSources {
  /** Where replication stands between turns; undefined where that is of no use later. */
  position(): ReplicationPosition | undefined;
  /** The annotation about the files before the current one; empty if there is none. */
  predecessors?(): string;
  annotator?(): Annotator | undefined;
}

/** Writes the position, and leaves out what the current file has said already. */
export class PositionNotes {
  readonly #sources: PositionSources;
  #position: ReplicationPosition | undefined = undefined;
  #predecessors = "";
  #isAnnotated = false;

  constructor(sources: PositionSources) {
    this.#sources = sources;
  }

  /** Whether the file has no position yet. */
  get isEmpty(): boolean {
    return this.#position === undefined;
  }

  /** Whether the file does not say where replication stands. */
  get hasMoved(): boolean {
    const position = this.#sources.position();
    const last = this.#position;
    return position !== undefined &&
      (position.offset !== last?.offset || position.id !== last.id);
  }

  /** Adds the position behind the buffered effects, so that it holds after a kill too. */
  addTo(feed: Feed): void {
    const position = this.#sources.position();
    if (position === undefined) return;
    // The position holds only as long as the earlier files are whole.
    const predecessors = this.#sources.predecessors?.() ?? "";
    const isKnown = !this.isEmpty && predecessors === this.#predecessors;
    if (!isKnown && predecessors !== "" && !feed.write(predecessors)) return;
    const { id, offset, db } = position;
    const line = { id: id === this.#position?.id ? "" : id, offset, db };
    if (!feed.writeEncoded(line, writePositionLine, LINE_BYTES_MAX)) return;
    this.#position = position;
    this.#predecessors = predecessors;
  }

  /** Whether `annotate` would add lines although there are no effects. */
  get hasAnnotations(): boolean {
    const annotator = this.#sources.annotator?.();
    return annotator !== undefined &&
      (!this.#isAnnotated || annotator.hasLines());
  }

  /** Adds the annotator's lines behind the buffered effects; false if there is no memory. */
  annotate(feed: Feed): boolean {
    const lines = this.#sources.annotator?.()?.takeLines(!this.#isAnnotated);
    this.#isAnnotated = true;
    return !lines || feed.write(lines);
  }

  /** Another file begins. */
  clear(): void {
    this.#isAnnotated = false;
    this.#position = undefined;
  }
}
