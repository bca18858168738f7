/**
 * Finds a consistent cut through several logs. A _cut_ has the first so many events of
 * each log, and is consistent if it has every event that one of its events needs.
 * Consistent cuts form a lattice, so rollback propagation finds the greatest one within
 * the upper bounds, and rolling forward the least one above any cut.
 */

/** An event, by the index of its log and its index there. Index -1 is in every cut. */
export interface Place {
  readonly log: number;
  readonly index: number;
}

type Edges = Map<number, Place[]>[];

/** The rules that a cut must keep. */
export class CutRules {
  readonly #lengths: readonly number[];
  readonly #least: number[];
  readonly #most: number[];
  readonly #needs: Edges;
  readonly #neededBy: Edges;

  /** @param lengths the number of events in each log */
  constructor(lengths: readonly number[]) {
    this.#lengths = lengths;
    this.#least = lengths.map(() => 0);
    this.#most = [...lengths];
    this.#needs = lengths.map(() => new Map());
    this.#neededBy = lengths.map(() => new Map());
  }

  include({ log, index }: Place): void {
    this.#least[log] = Math.max(this.#least[log], index + 1);
  }

  exclude({ log, index }: Place): void {
    this.#most[log] = Math.min(this.#most[log], index);
  }

  /** A cut with `event` has `needed` too. */
  need(event: Place, needed: Place): void {
    if (needed.index < 0) return;
    if (event.index < 0) return this.include(needed);
    this.#needs[event.log].getOrInsert(event.index, []).push(needed);
    this.#neededBy[needed.log].getOrInsert(needed.index, []).push(event);
  }

  /**
   * The least consistent cut that has as much of `wanted` as any consistent cut can;
   * undefined if there is none. Takes linear time.
   */
  solve(wanted: readonly number[]): number[] | undefined {
    const greatest = this.#rollBack();
    if (greatest.some((count, log) => count < this.#least[log])) {
      return undefined;
    }
    return this.#rollForward(
      wanted.map((count, log) =>
        Math.max(this.#least[log], Math.min(count, greatest[log]))
      ),
    );
  }

  #rollBack(): number[] {
    const cut = [...this.#most];
    const visited = [...this.#lengths];
    for (let log; (log = cut.findIndex((n, at) => n < visited[at])) >= 0;) {
      for (const place of this.#neededBy[log].get(--visited[log]) ?? []) {
        cut[place.log] = Math.min(cut[place.log], place.index);
      }
    }
    return cut;
  }

  #rollForward(cut: number[]): number[] {
    const visited = cut.map(() => 0);
    for (let log; (log = cut.findIndex((n, at) => n > visited[at])) >= 0;) {
      for (const place of this.#needs[log].get(visited[log]++) ?? []) {
        cut[place.log] = Math.max(cut[place.log], place.index + 1);
      }
    }
    return cut;
  }
}
