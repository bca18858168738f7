/**
 * Ends of batches in both ways of counting: the gate for replies counts positions in
 * the stream of effects, replicas count bytes of the replication stream.
 */

interface Mark {
  readonly position: number;
  readonly offset: number;
}

/** Ends of batches that are not confirmed, in order. */
export class OffsetMarks {
  #marks: Mark[] = [];

  get isEmpty(): boolean {
    return this.#marks.length === 0;
  }

  add(position: number, offset: number): void {
    this.#marks.push({ position, offset });
  }

  /** Forgets the marks up to an offset; returns the position of the last one. */
  pass(offset: number): number | undefined {
    const marks = this.#marks;
    let count = 0;
    while (count < marks.length && marks[count].offset <= offset) count++;
    if (count === 0) return undefined;
    const { position } = marks[count - 1];
    marks.splice(0, count);
    return position;
  }

  clear(): void {
    this.#marks = [];
  }
}
