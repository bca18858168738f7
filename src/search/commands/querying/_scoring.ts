/** The scorers that a query can name: those of the engine, and those that are derived from them. */

import { upperCase } from "../../../base/byte_string.ts";
import { type Scorer, SCORERS } from "../../engine/mod.ts";
import { excerpt } from "../../expression/value.ts";
import { SearchError } from "../../model/errors.ts";

const DERIVED = ["BM25STD.NORM", "BM25STD.TANH", "HAMMING"] as const;

export interface Scoring {
  scorer: Scorer | typeof DERIVED[number];
  tanhFactor: number;
  /** The bytes that `HAMMING` compares with those of each document. */
  payload?: string;
}

function findScorer(name: string): Scoring["scorer"] | undefined {
  const isNamed = (known: string): boolean => known === name;
  return SCORERS.find(isNamed) ?? DERIVED.find(isNamed);
}

export function scorerNamed(name: string): Scoring["scorer"] {
  const scorer = findScorer(name) ?? findScorer(upperCase(name));
  if (scorer !== undefined) return scorer;
  throw new SearchError(`No such scorer ${excerpt(name)}`);
}

/** The scorer whose order the engine follows; undefined if it cannot tell the order. */
export function engineScorerOf({ scorer }: Scoring): Scorer | undefined {
  if (scorer === "HAMMING") return undefined;
  return scorer === "BM25STD.NORM" || scorer === "BM25STD.TANH"
    ? "BM25STD"
    : scorer;
}

/** The bits in which two payloads differ; undefined unless they have the same length, and have one. */
export function hammingDistance(one = "", other = ""): number | undefined {
  if (one === "" || one.length !== other.length) return undefined;
  let count = 0;
  for (let at = 0; at < one.length; at++) {
    for (
      let bits = one.charCodeAt(at) ^ other.charCodeAt(at);
      bits !== 0;
      bits &= bits - 1
    ) count++;
  }
  return count;
}
