/** The `VSIM` clause of `FT.HYBRID`, which becomes a KNN or range query. */

import { upperCase } from "../../../base/byte_string.ts";
import { excerpt } from "../../expression/value.ts";
import { Arguments } from "../../model/arguments.ts";
import { SearchError } from "../../model/errors.ts";
import type { Query, QueryNode } from "../../model/query.ts";
import type { VectorField } from "../../model/schema.ts";
import {
  parseQuery,
  type QueryOptions,
  shardRatioOf,
} from "../../query/mod.ts";
import { parseNumber } from "../../text/numbers.ts";
import { refusalOf } from "./_options.ts";
import { checkSubquery, vectorsRefused } from "./_portability.ts";

/** The property in which the query's matches have their distance. */
export const DISTANCE = "__hybrid_distance";
const K_DEFAULT = 10;

export interface Vsim {
  readonly fieldName: string;
  /** The name of a parameter after `$`, or the vector itself. */
  readonly vector: string;
  k: number;
  /** Present for a range query. */
  radius?: number;
  filter?: string;
  /** In the syntax of a query's attributes. */
  readonly attributes: string[];
  scoreName?: string | undefined;
}

/** The name of a `YIELD_SCORE_AS` that follows. */
export function parseScoreName(args: Arguments): string | undefined {
  return args.accept("yield_score_as")
    ? args.text("YIELD_SCORE_AS")
    : undefined;
}

export function parseVsim(args: Arguments): Vsim {
  if (!args.accept("vsim")) {
    if (args.isAtEnd) throw new SearchError("VSIM argument is required");
    throw upperCase(args.peek()!) === "DIALECT"
      ? refusalOf(args, "FT.HYBRID")
      : unknownIn(args, "SEARCH");
  }
  const name = args.text("VSIM");
  if (name[0] !== "@") {
    throw new SearchError("Missing @ prefix for vector field name");
  }
  const vsim: Vsim = {
    fieldName: name.slice(1),
    vector: args.text("VSIM"),
    k: K_DEFAULT,
    attributes: [`$YIELD_DISTANCE_AS: ${DISTANCE}`],
  };
  if (args.accept("knn")) parseMethod(args, "KNN", vsim);
  else if (args.accept("range")) parseMethod(args, "RANGE", vsim);
  if (args.accept("filter")) parseFilter(args, vsim);
  vsim.scoreName ??= parseScoreName(args);
  return vsim;
}

function unknownIn(args: Arguments, clause: string): SearchError {
  return new SearchError(
    `Unknown argument \`${excerpt(args.peek()!)}\` in ${clause}`,
    "ARG_UNRECOGNIZED",
  );
}

function parseMethod(
  outer: Arguments,
  method: "KNN" | "RANGE",
  vsim: Vsim,
): void {
  const count = outer.peek() ?? "";
  if (!/^\d+$/.test(count)) {
    throw new SearchError(
      "Invalid argument count: expected an unsigned integer",
    );
  }
  if (Number(count) >= outer.remaining) {
    throw new SearchError(
      `Expected arguments ${Number(count)}, but ${
        outer.remaining - 1
      } were provided`,
      "SYNTAX",
    );
  }
  const args = new Arguments(outer.counted(method));
  const isKnn = method === "KNN";
  const take = (name: string, isInteger: boolean): number => {
    const value = parseNumber(args.text(name)) ?? NaN;
    if (
      isInteger
        ? Number.isInteger(value) && value > 0
        : (name === "RADIUS" ? value >= 0 : value > 0) && value < Infinity
    ) return value;
    throw new SearchError(`Invalid ${name} value`, "SYNTAX");
  };
  let size: number | undefined;
  while (!args.isAtEnd) {
    const next = upperCase(args.peek()!);
    if (
      vsim.attributes.some((one) =>
        next !== "YIELD_DISTANCE_AS" && one.startsWith(`$${next}:`)
      )
    ) {
      throw new SearchError(`Duplicate ${next} argument`, "PARAM_DUP");
    }
    if (isKnn && args.accept("k")) size = vsim.k = take("K", true);
    else if (
      isKnn && (args.accept("ef_runtime") || args.accept("search_window_size"))
    ) {
      vsim.attributes.push(`$${next}: ${take(next, true)}`);
    } else if (isKnn && args.accept("shard_k_ratio")) {
      vsim.attributes.push(
        `$SHARD_K_RATIO: ${shardRatioOf(args.text("SHARD_K_RATIO"))}`,
      );
    } else if (!isKnn && args.accept("radius")) {
      size = vsim.radius = take("RADIUS", false);
    } else if (!isKnn && args.accept("epsilon")) {
      vsim.attributes.push(`$EPSILON: ${take("EPSILON", false)}`);
    } else if (args.accept("yield_score_as")) {
      vsim.scoreName = args.text("YIELD_SCORE_AS");
    } else {
      throw unknownIn(args, method);
    }
  }
  if (size === undefined) {
    throw new SearchError(
      `Missing required argument ${isKnn ? "K" : "RADIUS"}`,
    );
  }
}

/** A query alone, or a count with the query and its policy. */
function parseFilter(outer: Arguments, vsim: Vsim): void {
  if (outer.isAtEnd) throw new SearchError("Missing argument count for FILTER");
  const isCounted = /^\d+$/.test(outer.peek()!);
  if (isCounted && Number(outer.peek()) >= outer.remaining) {
    throw new SearchError(
      `Not enough arguments in FILTER, specified ${
        Number(outer.peek())
      } but provided only ${outer.remaining - 1}`,
    );
  }
  const args = new Arguments(
    isCounted ? outer.counted("FILTER") : [outer.text("FILTER")],
  );
  vsim.filter = args.text("FILTER");
  while (!args.isAtEnd) {
    if (args.accept("batch_size")) {
      vsim.attributes.push(`$BATCH_SIZE: ${args.integer("BATCH_SIZE", 1)}`);
    } else if (!args.accept("policy")) throw args.unknown("FILTER");
    else if (args.accept("adhoc")) {
      vsim.attributes.push("$HYBRID_POLICY: ADHOC_BF");
    } else if (args.accept("batches")) {
      vsim.attributes.push("$HYBRID_POLICY: BATCHES");
    } else {
      throw new SearchError(
        "POLICY: Invalid value for argument; it must be ADHOC or BATCHES",
      );
    }
  }
}

/** The query of the clause, for at most `window` neighbors. */
export function vectorQueryOf(
  vsim: Vsim,
  window: number,
  options: QueryOptions,
): { query: Query; field: VectorField } {
  const field = options.schema.fields.find(({ name }) =>
    name === vsim.fieldName
  );
  if (field?.type !== "VECTOR") {
    throw new SearchError(
      `Expected a VECTOR field \`${excerpt(vsim.fieldName)}\``,
    );
  }
  const filter = vsim.filter === undefined
    ? undefined
    : parseQuery(vsim.filter, options);
  if (filter?.knn !== undefined) throw vectorsRefused("VSIM FILTER");
  if (filter !== undefined && options.isStrict) {
    checkSubquery(filter.root, "VSIM FILTER");
  }
  const isParameter = /^\$[!-~]+$/.test(vsim.vector);
  const vector = isParameter
    ? options.params?.get(vsim.vector.slice(1))
    : vsim.vector;
  if (vector === undefined) {
    throw new SearchError(
      `Parameter not found \`${excerpt(vsim.vector.slice(1))}\``,
      "PARAM_NOT_FOUND",
    );
  }
  // The query's parser checks the vector and the attributes, under a name that needs no escapes.
  const own = {
    ...options,
    schema: { ...options.schema, fields: [{ ...field, name: "v" }] },
    params: new Map([["v", vector], ["r", String(vsim.radius)]]),
  };
  const attributes = `=>{${vsim.attributes.join("; ")}}`;
  if (vsim.radius === undefined) {
    const k = Math.min(vsim.k, window);
    const text = `${
      filter === undefined ? "*" : "(x)"
    }=>[KNN ${k} @v $v]${attributes}`;
    const { root, knn } = parseQuery(text, own);
    return {
      query: { root: filter?.root ?? root, knn: { ...knn!, field } },
      field,
    };
  }
  const { root } = parseQuery(`@v:[VECTOR_RANGE $r $v]${attributes}`, own);
  const range = { ...root, field } as QueryNode;
  const children = filter === undefined ? [range] : [range, filter.root];
  return { query: { root: { kind: "and", children, weight: 1 } }, field };
}
