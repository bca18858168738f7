/**
 * Lookups that wait for the device (docs/internals/decisions/0064-reads-that-do-not-block.md).
 * A read that fails for not being in the page cache has started the device's read. So it is
 * only repeated after each round of events, and needs no thread. The misses of one round share
 * one promise.
 */

/** A round in which no read ends for so long is left to background threads. */
const POLLED_MS_MAX = 4;
/** A pass in which no read has ended sleeps so long, about half of a fast device's latency. */
const PAUSE_MS = 0.03;
/** After so many rounds in a row in which no read ended in time, so many misses go to the threads at once. */
const FUTILE_ROUNDS_MAX = 8;
const UNPOLLED_MISSES = 10_000;

/** A lookup that has met a block that is not in the page cache. */
export interface Miss {
  /** Goes on as far as the page cache allows; true if it needs no more reads. */
  advance(): boolean;
  /** Ends it, and returns a promise of its reads by a background thread. */
  handOver(): Promise<void>;
}

interface Round {
  misses: Miss[];
  /** When it began, or one of its misses last ended. */
  progressMs: number;
  hasProgressed: boolean;
  readonly done: Promise<void>;
  readonly resolve: (value?: Promise<void>) => void;
}

export class MissQueue {
  readonly #afterWaitingEvents: (callback: () => void) => void;
  readonly #monotonicMs: () => number;
  readonly #sleeper = new Int32Array(new SharedArrayBuffer(4));
  #rounds: Round[] = [];
  /** The round that takes new misses, until the next pass. */
  #open: Round | undefined = undefined;
  #futileRounds = 0;
  #unpolledMisses = 0;

  constructor(
    afterWaitingEvents: (callback: () => void) => void,
    monotonicMs: () => number,
  ) {
    this.#afterWaitingEvents = afterWaitingEvents;
    this.#monotonicMs = monotonicMs;
  }

  /** Resolves when the misses of this round have their blocks in the page cache. */
  add(miss: Miss): Promise<void> {
    if (this.#unpolledMisses > 0) {
      this.#unpolledMisses--;
      return miss.handOver();
    }
    if (this.#open === undefined) {
      let resolve!: Round["resolve"];
      const done = new Promise<void>((settle) => resolve = settle);
      const progressMs = this.#monotonicMs();
      this.#open = {
        misses: [],
        progressMs,
        hasProgressed: false,
        done,
        resolve,
      };
      if (this.#rounds.push(this.#open) === 1) {
        this.#afterWaitingEvents(this.#pass);
      }
    }
    this.#open.misses.push(miss);
    return this.#open.done;
  }

  /** Leaves all misses to background threads. */
  handOverAll(): void {
    this.#open = undefined;
    for (const round of this.#rounds.splice(0)) this.#handOver(round);
  }

  #handOver({ misses, resolve }: Round): void {
    resolve(Promise.all(misses.map((miss) => miss.handOver())).then(() => {}));
  }

  readonly #pass = (): void => {
    const isQuiet = this.#open === undefined;
    this.#open = undefined;
    const nowMs = this.#monotonicMs();
    const rounds = this.#rounds.length;
    this.#rounds = this.#rounds.filter((round) => this.#poll(round, nowMs));
    if (this.#rounds.length === 0) return;
    if (isQuiet && this.#rounds.length === rounds) {
      Atomics.wait(this.#sleeper, 0, 0, PAUSE_MS);
    }
    this.#afterWaitingEvents(this.#pass);
  };

  /** False if the round is over. */
  #poll(round: Round, nowMs: number): boolean {
    const count = round.misses.length;
    round.misses = round.misses.filter((miss) => !miss.advance());
    if (round.misses.length < count) {
      round.hasProgressed = true;
      round.progressMs = nowMs;
    }
    if (round.hasProgressed) this.#futileRounds = 0;
    if (round.misses.length === 0) round.resolve();
    else if (nowMs - round.progressMs < POLLED_MS_MAX) return true;
    else {
      this.#handOver(round);
      if (!round.hasProgressed && ++this.#futileRounds >= FUTILE_ROUNDS_MAX) {
        this.#unpolledMisses = UNPOLLED_MISSES;
      }
    }
    return false;
  }
}
