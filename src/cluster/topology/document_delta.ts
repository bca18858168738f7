/**
 * Format 2 of a cluster's document: a delta against a base, which is an earlier text of
 * format 1 under a key of its own. Both texts are split at commas, and the delta lists
 * runs of the base's tokens (start and count) and literal tokens:
 *
 *     {"format":2,"base":"<SHA-1 of the base>","delta":[[0,1],"\"changes\":13",[2,940]]}
 */

import { toBytes } from "../../base/byte_string.ts";
import { sha1 } from "../../base/sha1.ts";
import { jsonObject } from "../json_object.ts";

type Step = string | [start: number, count: number];

/** A parsed text of format 2. */
export interface Delta {
  readonly base: string;
  readonly delta: readonly Step[];
}

/** Undefined if the text is of another format, or corrupt. */
export function parseDelta(text: string): Delta | undefined {
  if (!text.startsWith('{"format":2,')) return undefined;
  const { base, delta } = jsonObject(text);
  const isValid = typeof base === "string" && Array.isArray(delta) &&
    delta.every(isStep);
  return isValid ? { base, delta } : undefined;
}

function isStep(step: unknown): boolean {
  return typeof step === "string" ||
    (Array.isArray(step) && step.length === 2 &&
      step.every((number) => Number.isInteger(number) && number >= 0));
}

/** A text that deltas refer to. */
export class DeltaBase {
  readonly text: string;
  readonly digest: string;
  readonly #tokens: readonly string[];
  /** An index of each token; made for the first delta. */
  #indexes: ReadonlyMap<string, number> | undefined = undefined;

  constructor(text: string) {
    this.text = text;
    this.digest = sha1(toBytes(text)).toHex();
    this.#tokens = text.split(",");
  }

  /** The text of format 2 for a document, by greedy matching. */
  encode(document: string): string {
    const tokens = this.#tokens;
    const indexes = this.#indexes ??= new Map(
      tokens.map((token, index) => [token, index]),
    );
    const delta: Step[] = [];
    for (const token of document.split(",")) {
      const run = delta.at(-1);
      if (Array.isArray(run) && tokens[run[0] + run[1]] === token) run[1]++;
      else {
        const start = indexes.get(token);
        delta.push(start === undefined ? token : [start, 1]);
      }
    }
    return JSON.stringify({ format: 2, base: this.digest, delta });
  }

  decode({ delta }: Delta): string {
    return delta.flatMap((step) =>
      typeof step === "string"
        ? step
        : this.#tokens.slice(step[0], step[0] + step[1])
    ).join(",");
  }
}
