/** Coalesces equal reads, so that asking again adds no load to a member that is slow. */

interface Flight<Answer> {
  readonly answer: Promise<Answer>;
  /** The one read for all who have asked since. The first may be older than their calls. */
  next?: Promise<Answer>;
}

/** Has at most one read of each name under way. */
export class SharedReads<Answer> {
  readonly #flights = new Map<string, Flight<Answer>>();

  /** Resolves to the answer of a read that began after this call. */
  read(name: string, send: () => Promise<Answer>): Promise<Answer> {
    const begin = (): Promise<Answer> => {
      const flight: Flight<Answer> = { answer: send() };
      const end = (): void => void (flight.next ?? this.#flights.delete(name));
      this.#flights.set(name, flight);
      flight.answer.then(end, end);
      return flight.answer;
    };
    const flight = this.#flights.get(name);
    if (flight === undefined) return begin();
    return flight.next ??= flight.answer.then(begin, begin);
  }
}
