/** What the benchmark of every command sends: forms of commands, and the keys they run on. */

import { Buffer } from "node:buffer";

/** How many times a form is sent in one pass over its fixture. */
export const PASS_LENGTH = 2048;
/** The length of the vectors that `<vector>` stands for. */
const DIMENSIONS = 64;
/** Coprime to every number of elements, so that a pass visits each element at most once. */
const ELEMENT_STRIDE = 7;
/** The `#!` that begins a function library is no placeholder. */
const PLACEHOLDERS = /#(?!!)|[@%]/g;
/** What `<payload>` stands for: the string "value" as DUMP serializes it. */
const PAYLOAD = Buffer.from("000576616c75650900510490f4952cf8df", "hex")
  .toString("latin1");

/** The keys that a form runs on: `k:#`, a second source `j:#` and a destination `d:#`. */
export interface Fixture {
  /** What tells the forms on this fixture from the same forms on another; may be empty. */
  readonly label: string;
  readonly keys: number;
  /** How many values `@` takes. */
  readonly elements: number;
  /** The commands that are sent for each key, written like those of a form. */
  readonly setup: readonly string[];
}

/** What a form needs for a steady state. */
export interface Traits {
  /** It uses up or grows its keys, so they are made again before each pass. */
  readonly rebuilds?: boolean;
  /** Null replies are expected. Otherwise a null means that the fixture is wrong. */
  readonly allowsNull?: boolean;
}

/** One way to call a command. */
export interface Form extends Traits {
  /**
   * Commands separated by `; `, with spaces between their arguments. `#` stands for the
   * number of a key, `@` for that of an element, and `%` for the position in the pass.
   * The arguments `<vector>` and `<payload>` stand for binary strings.
   */
  readonly text: string;
  readonly fixture: Fixture;
}

/** The traits of a form that uses up or grows its keys. */
export const REBUILDS: Traits = { rebuilds: true };
/** The traits of a form that replies with nulls. */
export const ALLOWS_NULL: Traits = { allowsNull: true };

/** Forms with the same fixture and traits. */
export function forms(
  fixture: Fixture,
  texts: readonly string[],
  traits: Traits = {},
): Form[] {
  return texts.map((text) => ({ text, fixture, ...traits }));
}

/** Arguments repeated for `count` elements, with `@` counting from `first`. */
export function each(text: string, count: number, first = 0): string {
  return Array.from(
    { length: count },
    (_, index) => text.replaceAll("@", String(first + index)),
  ).join(" ");
}

/** A fixture with one value for each command of a pass. */
export function values(label: string, ...setup: string[]): Fixture {
  return { label, keys: PASS_LENGTH, elements: 16, setup };
}

/** A fixture of collections with 16 elements. A pass visits each key 8 times. */
export function small(label: string, ...setup: string[]): Fixture {
  return { label, keys: 256, elements: 16, setup };
}

/** A fixture of collections with 1,000 elements. A pass visits each key 256 times. */
export function large(label: string, ...setup: string[]): Fixture {
  return { label, keys: 8, elements: 1000, setup };
}

/** The name of a form in reports. */
export function formName({ text, fixture }: Form): string {
  return fixture.label === "" ? text : `${text} (${fixture.label})`;
}

/** The names of the commands of a form, in lower case. */
export function commandNames({ text }: Form): string[] {
  return text.split("; ").map((line) => line.split(" ")[0].toLowerCase());
}

/** The commands of one pass, in RESP, grouped by their position in it. */
export function passCommands({ text, fixture }: Form): string[][] {
  const lines = text.split("; ").map((line) => line.split(" "));
  return Array.from({ length: PASS_LENGTH }, (_, position) => {
    const key = position % fixture.keys;
    const visit = Math.floor(position / fixture.keys);
    const element = (key + visit * ELEMENT_STRIDE) % fixture.elements;
    return lines.map((words) => encode(words, key, element, position));
  });
}

/** The commands that delete the keys of a fixture and make them again, in RESP. */
export function setupCommands({ keys, setup }: Fixture): string[] {
  const lines = ["DEL k:# j:# d:#", ...setup].map((line) => line.split(" "));
  return Array.from(
    { length: keys },
    (_, key) =>
      lines.map((words, line) => encode(words, key, 0, PASS_LENGTH + line)),
  ).flat();
}

/** One command in RESP, one character per byte. */
function encode(
  words: readonly string[],
  key: number,
  element: number,
  position: number,
): string {
  let text = `*${words.length}\r\n`;
  for (const word of words) {
    const argument = word === "<vector>"
      ? vector(position)
      : word === "<payload>"
      ? PAYLOAD
      : word.replace(
        PLACEHOLDERS,
        (sign) =>
          String(sign === "#" ? key : sign === "@" ? element : position),
      );
    text += `$${argument.length}\r\n${argument}\r\n`;
  }
  return text;
}

/** A pseudorandom FP32 vector, one character per byte. */
function vector(seed: number): string {
  const components = Float32Array.from({ length: DIMENSIONS }, (_, index) => {
    const mixed = Math.imul(seed * DIMENSIONS + index + 1, 0x9e3779b1);
    return Math.imul(mixed ^ (mixed >>> 15), 0x85ebca6b) / 2 ** 31;
  });
  return Buffer.from(components.buffer).toString("latin1");
}
