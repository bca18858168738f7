/** The commands of a request in Upstash's REST protocol. */

import { decodeText, fromText, toBytes } from "../base/byte_string.ts";
import type { Part } from "../base/resp/encoder.ts";

/** The status and the text of a response that has no results. */
export class Refusal extends Error {
  readonly status: number;

  constructor(message: string, status: number = 400) {
    super(message);
    this.status = status;
  }
}

/** For a token that is missing or wrong. */
export function tokenRefusal(): Refusal {
  return new Refusal("WRONGPASS invalid or missing auth token", 401);
}

/** The path and the query of a request, as byte strings. */
export interface Target {
  readonly segments: readonly string[];
  /** Names and values, without those of the token. */
  readonly parameters: readonly string[];
  readonly token: string | undefined;
}

export type Command = readonly Part[];

export interface Batch {
  readonly form: "single" | "pipeline" | "multi-exec";
  /** In a pipeline, the text of an error stands for a command with an invalid argument. */
  readonly commands: readonly (Command | string)[];
}

const MALFORMED =
  "ERR failed to parse command: a command is an array of strings and numbers";
const TOKEN = "_token";
const [QUOTE, BACKSLASH, COMMA, BRACKET, BRACE] = toBytes('"\\,[{');

/** Percent-decoding to bytes, which need not be UTF-8. */
function decoded(text: string): string {
  if (!text.includes("%")) return text;
  if (/%(?![\da-f]{2})/i.test(text)) {
    throw new Refusal("ERR invalid percent-encoding in the URL");
  }
  return text.replace(
    /%(..)/g,
    (_, digits) => String.fromCharCode(parseInt(digits, 16)),
  );
}

export function parseTarget(target: string): Target {
  if (!target.startsWith("/")) throw new Refusal("ERR invalid path");
  const mark = target.indexOf("?");
  const segments = target.slice(1, mark < 0 ? undefined : mark).split("/");
  if (segments.at(-1) === "") segments.pop();
  const parameters: string[] = [];
  let token: string | undefined;
  for (const pair of mark < 0 ? [] : target.slice(mark + 1).split("&")) {
    if (pair === "") continue;
    const [name, ...rest] = pair.replaceAll("+", " ").split("=").map(decoded);
    if (name === TOKEN) token = rest.join("=");
    else parameters.push(name, ...rest.length > 0 ? [rest.join("=")] : []);
  }
  return { segments: segments.map(decoded), parameters, token };
}

/** `pipeline` and `multi-exec` are no commands. */
function formOf({ segments }: Target): Batch["form"] {
  const [first] = segments;
  return segments.length === 1 &&
      (first === "pipeline" || first === "multi-exec")
    ? first
    : "single";
}

/** If not, the body is an argument of the command in the path. */
export function hasJsonBody(target: Target): boolean {
  return target.segments.length === 0 || formOf(target) !== "single";
}

/** At least the number of values in a JSON text, which is not parsed for that. */
export function elementCountOf(json: Uint8Array): number {
  let count = 1;
  let isInString = false;
  for (let at = 0; at < json.length; at++) {
    const byte = json[at];
    if (byte === QUOTE) isInString = !isInString;
    else if (isInString) at += Number(byte === BACKSLASH);
    else if (byte === COMMA || byte === BRACKET || byte === BRACE) count++;
  }
  return count;
}

export function parseBatch(target: Target, body: Uint8Array): Batch {
  const { segments, parameters } = target;
  const form = formOf(target);
  if (!hasJsonBody(target)) {
    const value = body.length > 0 ? [body] : [];
    return { form, commands: [[...segments, ...value, ...parameters]] };
  }
  if (parameters.length > 0) {
    throw new Refusal("ERR only a command in the path takes parameters");
  }
  const commands = parseCommands(body, form === "single");
  return {
    form,
    commands: form === "pipeline" ? commands : wellFormed(commands),
  };
}

/** Throws a `Refusal` unless all commands are valid. */
export function wellFormed(commands: Batch["commands"]): readonly Command[] {
  const problem = commands.find((command) => typeof command === "string");
  if (problem !== undefined) throw new Refusal(problem);
  return commands as readonly Command[];
}

function parseCommands(body: Uint8Array, isSingle: boolean): Batch["commands"] {
  // RFC 8259 lets a parser ignore a byte order mark before the text.
  const text = decodeText(body)?.replace(/^\ufeff/, "");
  if (text === undefined) {
    throw new Refusal(
      "ERR failed to parse command: the body is not UTF-8, send bytes with a command in the path",
    );
  }
  const parse = (reviver?: typeof exactNumber): unknown[][] => {
    let value: unknown;
    try {
      value = JSON.parse(text, reviver);
    } catch {
      // The parser's message may quote the request.
      throw new Refusal("ERR failed to parse command: the body is not JSON");
    }
    const commands = isSingle ? [value] : value;
    if (isList(commands) && commands.every(Array.isArray)) return commands;
    throw new Refusal(MALFORMED);
  };
  let commands = parse();
  if (commands.some((command) => command.some(isInexact))) {
    commands = parse(exactNumber);
  }
  return commands.map(commandOf);
}

function isList(value: unknown): value is unknown[] {
  return Array.isArray(value) && value.length > 0;
}

function isInexact(value: unknown): boolean {
  return typeof value === "number" &&
    Math.abs(value) > Number.MAX_SAFE_INTEGER;
}

/** Keeps all digits of a long number. */
function exactNumber(
  _key: string,
  value: unknown,
  context?: { source?: string },
): unknown {
  return isInexact(value) ? context?.source ?? value : value;
}

/** The command, or the text of its error. */
function commandOf(values: unknown[]): Command | string {
  if (values.length === 0 || values.some((one) => typeof one === "object")) {
    return MALFORMED;
  }
  if (values.some((one) => typeof one === "string" && !one.isWellFormed())) {
    return "ERR an argument has a lone surrogate, which UTF-8 cannot encode";
  }
  return values.some(isInexact)
    ? "ERR a number beyond 2^53 must be sent as a string"
    : values.map((value) => fromText(String(value)));
}
