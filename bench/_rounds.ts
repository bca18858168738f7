/** Rounds in which several sides are measured one after the other. */

import { median, medianInterval } from "./_statistics.ts";

/** All sides, the one that goes first changing from round to round. */
export function inTurn<Side>(
  sides: readonly Side[],
  round: number,
): readonly Side[] {
  const first = round % sides.length;
  return [...sides.slice(first), ...sides.slice(0, first)];
}

/** Figures of one measurement, by name and unit. */
export type Figures = Readonly<Record<string, number>>;

/** Prints a line for each measurement, and the medians of each side in the end. */
export class Medians {
  readonly #rounds = new Map<string, Figures[]>();

  add(side: string, figures: Figures): void {
    const rounds = this.#rounds.get(side);
    if (rounds === undefined) this.#rounds.set(side, [figures]);
    else rounds.push(figures);
    console.log(`  ${side} ${line(figures)}`);
  }

  /** Prints the medians of two sides' ratios within each round, if both were measured. */
  printRatios(side: string, reference: string): void {
    const ours = this.#rounds.get(side);
    const theirs = this.#rounds.get(reference);
    if (ours === undefined || theirs === undefined) return;
    const texts = Object.keys(ours[0]).map((name) => {
      const ratios = ours.map((round, at) => round[name] / theirs[at][name]);
      const interval = medianInterval(ratios).map((one) => one.toFixed(2));
      return `${name} ${median(ratios).toFixed(2)} (${interval.join(" to ")})`;
    });
    console.log(`${side} / ${reference}: ${texts.join(", ")}`);
  }

  print(): void {
    for (const [side, rounds] of this.#rounds) {
      const figures = Object.keys(rounds[0]).map((name) =>
        [name, median(rounds.map((round) => round[name]))] as const
      );
      console.log(
        `${side}, median of ${rounds.length}: ${
          line(Object.fromEntries(figures))
        }`,
      );
    }
  }
}

function line(figures: Figures): string {
  return Object.entries(figures)
    .map(([name, value]) => `${name} ${value.toFixed(2)}`).join(", ");
}
