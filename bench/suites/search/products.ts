/** Short documents of made-up words with a Zipfian distribution, the same in every run. */

import { Zipfian } from "../../load/zipfian.ts";

const VOCABULARY = 200_000;
export const CATEGORY_COUNT = 100;
export const PRICE_MAX = 10_000;

export interface Product {
  readonly title: string;
  readonly body: string;
  readonly category: string;
  readonly price: number;
}

/** The word of a rank, from 0 for the most frequent. None is a stop word or has a stem. */
export function wordOf(rank: number): string {
  let word = "";
  for (let rest = rank + 60; rest > 0; rest = Math.floor(rest / 60)) {
    word += "bdfghjklmnprtvz"[rest % 15] + "aiou"[rest % 60 / 15 | 0];
  }
  return word;
}

/** Each has a title of 3 to 7 words and a body of 10 to 30. */
export function* products(count: number): Generator<Product> {
  const ranks = new Zipfian(VOCABULARY, 0.99);
  let state = 1;
  const uniform = () => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) / 2 ** 32;
  };
  const below = (limit: number) => Math.floor(uniform() * limit);
  const text = (length: number) =>
    Array.from({ length }, () => wordOf(ranks.rank(uniform()))).join(" ");
  for (let i = 0; i < count; i++) {
    yield {
      title: text(3 + below(5)),
      body: text(10 + below(21)),
      category: `c${below(CATEGORY_COUNT)}`,
      price: below(PRICE_MAX),
    };
  }
}
