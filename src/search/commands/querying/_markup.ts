/** The `HIGHLIGHT` and `SUMMARIZE` options of `FT.SEARCH`. */

import type { Row } from "../../aggregate/rows.ts";
import type { Load } from "../../aggregate/steps.ts";
import { excerpt } from "../../expression/value.ts";
import type { Arguments } from "../../model/arguments.ts";
import { SearchError } from "../../model/errors.ts";
import type { Query } from "../../model/query.ts";
import { omits } from "../../model/schema.ts";
import type { QueryOptions } from "../../query/mod.ts";
import { Highlighter } from "../../text/mod.ts";

const MARKUPS_MAX = 64;

type Style = Parameters<Highlighter["render"]>[2];

/** One of the two options. */
export interface Markup {
  /** Empty for all text fields. */
  readonly fields: ReadonlySet<string>;
  readonly style: Style;
}

/** Parses one of the options if the arguments are at one, and returns whether they were. */
export function parseMarkup(args: Arguments, markups: Markup[]): boolean {
  const isHighlight = args.accept("highlight");
  if (!isHighlight && !args.accept("summarize")) return false;
  const fields = new Set(args.accept("fields") ? args.counted("FIELDS") : []);
  const style: Style = !isHighlight
    ? { summary: parseSummary(args) }
    : args.accept("tags")
    ? { tags: [args.text("TAGS"), args.text("TAGS")] }
    : { tags: ["<b>", "</b>"] };
  if (markups.push({ fields, style }) <= MARKUPS_MAX) return true;
  throw new SearchError(
    `HIGHLIGHT and SUMMARIZE may be given at most ${MARKUPS_MAX} times`,
    "LIMIT_OVER",
  );
}

function parseSummary(args: Arguments): NonNullable<Style["summary"]> {
  const summary = { fragments: 3, words: 20, separator: "... " };
  for (;;) {
    if (args.accept("frags")) summary.fragments = args.integer("FRAGS");
    else if (args.accept("len")) summary.words = args.integer("LEN");
    else if (args.accept("separator")) {
      summary.separator = args.text("SEPARATOR");
    } else return summary;
  }
}

/** The function that marks up a row's text fields, if any. `loads` are those of `RETURN`. */
export function markupOf(
  markups: readonly Markup[],
  query: Query,
  { schema, synonyms, language, isStrict }: QueryOptions,
  loads: readonly Load[] | undefined,
): ((row: Row) => void) | undefined {
  if (markups.length === 0) return undefined;
  if (omits(schema, "NOOFFSETS") || omits(schema, "NOHL")) {
    throw new SearchError(
      "Cannot use highlight/summarize because NOOFSETS was specified at index level",
      "QUERY_BAD",
    );
  }
  const known = new Set(
    [...schema.fields, ...loads ?? []].map(({ name }) => name),
  );
  for (const name of markups.flatMap(({ fields }) => [...fields])) {
    if (!known.has(name)) {
      throw new SearchError(
        `Property \`${excerpt(name)}\` is not in schema`,
        "PROP_NOT_FOUND",
      );
    }
  }
  if (schema.on === "JSON" && (isStrict || loads === undefined)) {
    throw new SearchError(
      `HIGHLIGHT/SUMMARIZE is not supported with JSON indexes${
        isStrict ? "" : " unless RETURN names the fields"
      }`,
    );
  }
  const shown = loads ??
    schema.fields.map((field) => ({ name: field.selector, field }));
  const targets = shown.flatMap(({ name, field }) => {
    if (field?.type !== "TEXT") return [];
    const styles = markups
      .filter(({ fields }) =>
        fields.size === 0 || fields.has(name) || fields.has(field.name)
      )
      .map(({ style }) => style);
    if (styles.length === 0) return [];
    return [{ name, field, style: styles.reduce((a, b) => ({ ...a, ...b })) }];
  });
  const highlighter = new Highlighter(schema, synonyms, query, language);
  return (row) => {
    for (const { name, field, style } of targets) {
      const value = row.get(name);
      if (typeof value === "string") {
        row.set(name, highlighter.render(value, field, style));
      }
    }
  };
}
