/**
 * Gives each peer the better of its default and a tuned setting. Both run as sides of
 * their own, whose titles differ by the setting in brackets, and a row keeps the faster.
 */

import type { Program } from "../servers/programs.ts";
import {
  fasterPeer,
  type Figures,
  type Measured,
  type Side,
} from "./results.ts";

/** One core is left to the load generator, if there are more than two. */
const IO_THREADS = Math.min(8, Math.max(2, navigator.hardwareConcurrency - 1));
const SETTINGS: Partial<Record<Program["kind"], string>> = {
  redis: `io-threads ${IO_THREADS}`,
  valkey: `io-threads ${IO_THREADS}`,
  // The default is eight.
  kvrocks: "workers 1",
};
const SETTING_IN_TITLE = / \[(.+)\]$/;
/** Sides that take short turns differ by a few percent from round to round. */
const CLEAR_LEAD = 1.1;

function peerOf({ title }: Side): string {
  return title.replace(SETTING_IN_TITLE, "");
}

/** The program with a setting such as `workers 1`. */
export function tuned<T extends Pick<Program, "title" | "args">>(
  program: T,
  setting: string,
): T {
  const args = [...program.args ?? [], ...`--${setting}`.split(" ")];
  return { ...program, title: `${program.title} [${setting}]`, args };
}

/** The programs, with each peer followed by its tuned variant. */
export function withTuned(programs: readonly Program[]): Program[] {
  return programs.flatMap((program) => {
    const setting = SETTINGS[program.kind];
    return setting ? [program, tuned(program, setting)] : [program];
  });
}

/** The sides that the same peer with another setting has clearly outrun in a round. */
export function outrunIn<T extends Side>(
  round: readonly (readonly [T, Figures])[],
): T[] {
  return round.filter(([side, own]) =>
    round.some(([other, { perSecond }]) =>
      peerOf(other) === peerOf(side) && perSecond > CLEAR_LEAD * own.perSecond
    )
  ).map(([side]) => side);
}

/** The row with one side per peer. A row that measures no speed keeps the default. */
export function withBetterSettings(row: Measured): Measured {
  const variants = Map.groupBy(row.sides, peerOf);
  const sides = [...variants].map(([title, sides]) => {
    const best = fasterPeer({ ...row, sides }) ?? sides[0];
    return { ...best, title, setting: SETTING_IN_TITLE.exec(best.title)?.[1] };
  });
  return { ...row, sides };
}
