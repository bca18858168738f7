/** The texts of `EXPLAINSCORE`, in the form that RediSearch has: a line, or a line with a list of parts. */

import type { Part, ScoreParts } from "../../engine/mod.ts";
import type { Value } from "../../expression/value.ts";
import { markedText } from "../../query/mod.ts";
import { hammingDistance, type Scoring } from "./_scoring.ts";

type Leaf = Exclude<Part, { children: unknown }>;
type Explained = readonly [score: number, explanation: Value];

const K1 = 1.2;

function fixed(number: number): string {
  return number.toFixed(2);
}

/** The formulas of a scorer. `docs/reference/search/scoring.md` has them too. */
interface Formulas {
  leaf(leaf: Leaf, parts: ScoreParts): readonly [number, string];
  group(weight: string, sum: number): string;
}

const TFIDF: Formulas = {
  leaf({ kind, weight, frequency, idf }) {
    const score = weight * frequency * idf;
    const factors = kind === "term"
      ? `TF ${frequency} * IDF ${fixed(idf)}`
      : `Frequency ${frequency}`;
    return [
      score,
      `(TFIDF ${fixed(score)} = Weight ${fixed(weight)} * ${factors})`,
    ];
  },
  group: (weight, sum) =>
    `(Weight ${weight} * total children TFIDF ${fixed(sum)})`,
};

const BM25: Formulas = {
  leaf({ kind, weight, frequency: f, idf }, { averageLength }) {
    if (f === 0) return [0, "Frequency 0 -> value 0"];
    const score = weight * idf * f / (f + K1 * (0.5 + 0.5 * averageLength));
    const rarity = kind === "term" ? ` * IDF ${fixed(idf)}` : "";
    const divisor = `F ${f} + k1 1.2 * (1 - b 0.5 + b 0.5 * Average Len ${
      fixed(averageLength)
    })`;
    return [
      score,
      `(${fixed(score)} = Weight ${
        fixed(weight)
      }${rarity} * F ${f} / (${divisor}))`,
    ];
  },
  group: (weight, sum) => `(Weight ${weight} * children BM25 ${fixed(sum)})`,
};

const BM25STD: Formulas = {
  leaf({ kind, weight, text, frequency, idf }, { length, averageLength }) {
    if (kind === "filter" || kind === "unscored") {
      return [0, "Irrelevant token -> score is 0"];
    }
    const score = weight * idf * frequency * (K1 + 1) /
      (frequency + K1 * (0.25 + 0.75 * (length && length / averageLength)));
    const f = fixed(frequency);
    const divisor =
      `F ${f} + k1 1.2 * (1 - b 0.75 + b 0.75 * Doc Len ${length} / Average Doc Len ${
        fixed(averageLength)
      })`;
    const product = `Weight ${fixed(weight)} * IDF ${
      fixed(idf)
    } * (F ${f} * (k1 1.2 + 1))`;
    return [
      score,
      `${markedText(text)}: (${fixed(score)} = ${product} / (${divisor}))`,
    ];
  },
  group: BM25.group,
};

const DISMAX: Formulas = {
  leaf: ({ weight, frequency }) => [
    weight * frequency,
    `DISMAX ${fixed(weight * frequency)} = Weight ${
      fixed(weight)
    } * Frequency ${frequency}`,
  ],
  group: (weight, sum) =>
    `${fixed(Number(weight) * sum)} = Weight ${weight} * children DISMAX ${
      fixed(sum)
    }`,
};

function explained(
  formulas: Formulas,
  part: Part,
  parts: ScoreParts,
): Explained {
  if (!("children" in part)) return formulas.leaf(part, parts);
  const children = part.children.map((child) =>
    explained(formulas, child, parts)
  );
  const takesBest = formulas === DISMAX && part.kind === "or";
  const sum = children.reduce(
    (sum, [score]) => takesBest ? Math.max(sum, score) : sum + score,
    0,
  );
  return [part.weight * sum, [
    formulas.group(fixed(part.weight), sum),
    children.map(([, text]) => text),
  ]];
}

/** `score` is the one that the reply has. */
export function explanationOf(
  { scorer, tanhFactor }: Scoring,
  parts: ScoreParts,
  score: number,
): Value {
  const { documentScore, root, total } = parts;
  if (scorer === "DOCSCORE") {
    return `Document's score is ${fixed(documentScore)}`;
  }
  if (scorer === "DISMAX") return explained(DISMAX, root, parts)[1];
  const formulas = scorer.startsWith("TFIDF")
    ? TFIDF
    : scorer === "BM25"
    ? BM25
    : BM25STD;
  const [sum, words] = explained(formulas, root, parts);
  const product = `${fixed(sum)} * document score ${fixed(documentScore)}`;
  const slopOf = (norm: number): number =>
    Math.round(sum * documentScore / norm / score) || 1;
  if (formulas === TFIDF) {
    const isByLength = scorer === "TFIDF.DOCNORM";
    const norm = isByLength ? parts.length : parts.frequencyMax;
    if (documentScore === 0) return "Document score is 0";
    if (norm === 0) {
      return `Document ${isByLength ? "length" : "max frequency"} is 0`;
    }
    return [
      `Final TFIDF : words TFIDF ${product} / norm ${norm} / slop ${
        slopOf(norm)
      }`,
      [words],
    ];
  }
  const slop = formulas === BM25 ? ` / slop ${slopOf(1)}` : "";
  const plain = [`Final BM25 : words BM25 ${product}${slop}`, [words]];
  if (scorer === "BM25STD.TANH") {
    return [
      `Final Normalized BM25 : tanh(stretch factor 1/${tanhFactor} * Final BM25 ${
        fixed(total)
      })`,
      [plain],
    ];
  }
  if (scorer !== "BM25STD.NORM") return plain;
  return [
    `Final BM25STD.NORM: ${fixed(score)} = Original Score: ${
      fixed(total)
    } / Max Score: ${fixed(score && total / score)}`,
    [words],
  ];
}

export function termsOf(part: Part): string[] {
  if ("children" in part) return part.children.flatMap(termsOf);
  return part.kind === "term" ? [markedText(part.text)] : [];
}

export function hammingExplanation(
  query: string | undefined,
  payload: string | undefined,
): string {
  const bits = hammingDistance(query, payload);
  if (bits === undefined) return "Payloads provided to scorer vary in length";
  return `String length is ${
    query!.length
  }. Bit count is ${bits}. Result is (1 / count + 1) = ${
    fixed(1 / (bits + 1))
  }`;
}
