/**
 * Zipf's distribution, by the method of Gray et al., "Quickly generating billion-record
 * synthetic databases" (SIGMOD 1994). The first two ranks have their exact probabilities,
 * and the others a continuous approximation.
 */

/** Terms of {@linkcode zeta} that are added one by one. */
const EXACT_TERMS = 1000;

/** The sum of `1 / i ** theta` for `i` from 1 to `count`; its tail by Euler–Maclaurin. */
export function zeta(count: number, theta: number): number {
  const exact = Math.min(count, EXACT_TERMS);
  let sum = 0;
  for (let i = 1; i <= exact; i++) sum += i ** -theta;
  const primitive = (x: number): number =>
    x ** (1 - theta) / (1 - theta) + x ** -theta / 2 -
    theta * x ** (-theta - 1) / 12;
  return sum + primitive(count) - primitive(exact);
}

/** Ranks from 0, the most popular, to one less than the number of items. */
export class Zipfian {
  readonly #theta: number;
  /** The weight of the first two ranks together. */
  readonly #zetaOfTwo: number;
  #count: number;
  #zeta: number;
  #eta: number;

  constructor(count: number, theta: number) {
    this.#theta = theta;
    this.#zetaOfTwo = zeta(2, theta);
    this.#count = count;
    this.#zeta = zeta(count, theta);
    this.#eta = this.#computeEta();
  }

  /** Adds one item, as the least popular. */
  grow(): void {
    this.#zeta += (++this.#count) ** -this.#theta;
    this.#eta = this.#computeEta();
  }

  /** The rank for a uniform random number in [0, 1). */
  rank(uniform: number): number {
    const weight = uniform * this.#zeta;
    if (weight < 1) return 0;
    if (weight < this.#zetaOfTwo) return 1;
    const share = (this.#eta * (uniform - 1) + 1) ** (1 / (1 - this.#theta));
    return Math.min(this.#count - 1, Math.floor(this.#count * share));
  }

  #computeEta(): number {
    return (1 - (2 / this.#count) ** (1 - this.#theta)) /
      (1 - this.#zetaOfTwo / this.#zeta);
  }
}
