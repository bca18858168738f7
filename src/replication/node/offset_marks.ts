/**
 * Ends of batches in both ways of counting: the gate for replies counts positions in
 * the stream of effects, replicas count bytes of the replication stream.
 */

import { Queue } from "../../base/queue.ts";

interface Mark {
  readonly position: number;
  readonly offset: number;
}

/** Ends of batches that are not confirmed, in order. */
export class OffsetMarks {
  #marks = new Queue<Mark>();

  get isEmpty(): boolean {
    return this.#marks.isEmpty;
  }

  add(position: number, offset: number): void {
    this.#marks.push({ position, offset });
  }

  /** Forgets the marks up to an offset; returns the position of the last one. */
  pass(offset: number): number | undefined {
    const marks = this.#marks;
    let position: number | undefined = undefined;
    while (!marks.isEmpty && marks.first!.offset <= offset) {
      ({ position } = marks.shift());
    }
    return position;
  }

  clear(): void {
    this.#marks = new Queue();
  }
}
