/**
 * What the suite needs to know of a data type. Each type exports a `fixture`
 * from `tests/unit/types/<type>/fixture.ts`, where `_fixtures.ts` finds it.
 */

import type { SeededRandom } from "../../../_support/random.ts";

/** A command's name and arguments, as byte strings. */
export type Command = readonly string[];

/** A RESP2 reply. Integers are given as their text. */
export type Reply = string | null | Error | Reply[];

/** Runs a command that must not fail. */
export type Run = (...command: string[]) => Reply;

/** Makes a random command. It may be refused, or find nothing to do. */
export type Maker = (r: Draw) => string[];

/** A value in one encoding or notable state. */
export interface Sample {
  readonly name: string;
  /** What `OBJECT ENCODING` replies for it with the default options. */
  readonly encoding: string;
  /** Commands that create it at a key that does not exist. */
  readonly commands: (key: string) => readonly Command[];
}

/** The size of a large value. */
export interface Size {
  readonly bytes: number;
  /** Calls `make` with texts of 100 KB that do not compress, until they add up to `bytes`. */
  fill(make: (text: string, index: number) => Command): Iterable<Command>;
}

/** The test data of one type. */
export interface Fixture {
  /** What `TYPE` replies. */
  readonly type: string;
  /**
   * At least one per encoding. The first is small and plain. They should hold
   * elements that `writes` name.
   */
  readonly samples: readonly Sample[];
  /** Together with `extraWrites`, they produce every write command of the type. */
  readonly writes: readonly Maker[];
  /** Writes that only the suite runs, because they may block, are very long or need `setUp`. */
  readonly extraWrites?: readonly Maker[];
  /** Commands that create a value of at least `size.bytes`, or the largest that the type allows. */
  readonly large: (key: string, size: Size) => Iterable<Command>;
  /** A small write to the large value, and a small read of it, with spaces between words. */
  readonly touches: (
    key: string,
  ) => { readonly write: string; readonly read: string };
  /** Commands that give a connection the state that some writes need. */
  readonly setUp?: readonly Command[];
  /** A valid call of every other command that takes a key, with spaces between words. */
  readonly reads: (key: string) => readonly string[];
  /** Commands, in lower case, that may accept a key of another type. */
  readonly acceptsOtherTypes?: readonly string[];
  /** The error for a key of another type, if it does not start with `WRONGTYPE`. */
  readonly wrongTypeError?: RegExp;
  /** Commands, in lower case, whose changes do not abort a transaction that watches the key. */
  readonly unwatched?: readonly string[];
  /** Commands, in lower case, that keep and propagate what they did before memory ran out. */
  readonly partialWrites?: readonly string[];
  /** The parts of what `show` gives, as JSON, that a DUMP payload has no place for. */
  readonly notDumped?: RegExp;
  /** Options that make small values take the encodings of large ones, and change no value. */
  readonly lowThresholds?: Readonly<Record<string, string>>;
  /** Reads all of a value. Equal values give equal results, whatever their encoding. */
  readonly show: (run: Run, key: string) => Reply;
}

/** An expiry time that no test reaches, in milliseconds of Unix time. */
export const FAR_MS = "33000000000000";

/** The results of `make` for 0 to `count - 1`. */
export function times<T>(count: number, make: (index: number) => T): T[] {
  return Array.from({ length: count }, (_, index) => make(index));
}

/** The strings of an array reply, sorted. */
export function sorted(reply: Reply): string[] {
  return (reply as string[]).toSorted();
}

/** Random arguments for the commands of a {@linkcode Maker}. */
export class Draw {
  /**
   * @param key names a key that is meant for the type in the given folder,
   * by default the fixture's own type
   */
  constructor(
    readonly random: SeededRandom,
    readonly key: (folder?: string) => string,
  ) {}

  /** A whole number below `limit`. */
  readonly below = (limit: number): number => this.random.integer(0, limit - 1);

  /** The text of a whole number below `limit`. */
  readonly count = (limit: number): string => String(this.below(limit));

  readonly pick = <T>(items: readonly T[]): T => this.random.pick(items);

  /** One to four results of `make`. */
  readonly many = (make: () => string): string[] =>
    times(1 + this.below(4), () => make());

  readonly number = (): string => String(this.below(2000) - 1000);

  readonly score = (): string => String((this.below(4000) - 2000) / 4);

  /** An integer from -4 to 3. */
  readonly small = (): string => String(this.below(8) - 4);

  /** One of `0` to `29` and `m0` to `m29`. */
  readonly member = (): string =>
    (this.below(3) === 0 ? "" : "m") + this.below(30);

  /** A value that is mostly short, and sometimes too long for a compact encoding. */
  readonly value = (): string => {
    if (this.below(4) === 0) return this.number();
    const length = this.below(this.below(10) === 0 ? 900 : 20);
    return "v".repeat(length) + this.below(1000);
  };

  /** A time to live of at least a minute. */
  readonly ms = (): string => String(60_000 + this.below(1_000_000));

  /** The end of an expiry command's name, with a time that suits it. */
  readonly expiring = (): [suffix: string, time: string] =>
    this.pick<[string, string]>([
      ["EXPIRE", String(60 + this.below(1000))],
      ["PEXPIRE", this.ms()],
      ["EXPIREAT", this.pick(["1", "33000000000"])],
      ["PEXPIREAT", this.pick(["1", FAR_MS])],
    ]);
}
