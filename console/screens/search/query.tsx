/// <reference lib="dom" />
/** A query on one index, and its results in pages. */

import { useMemo, useRef, useState } from "preact/hooks";
import { readLine } from "../../command_line/prompt.ts";
import { escapeBytes, showInLine } from "../../keys/bytes.ts";
import { formatCount, formatCounted } from "../../keys/format.ts";
import { toAddress } from "../../keys/selection.ts";
import { type Found, search, type SearchIndex } from "../../search/indexes.ts";
import { type ResultField, resultFields } from "../../search/result_fields.ts";
import type { Argument, Session } from "../../session.ts";
import { type Column, SortableTable } from "../../sortable_table.tsx";
import { FieldLine } from "../keys/shown_value.tsx";

const PAGE_DOCUMENTS = 20;

interface Result {
  readonly key: Uint8Array;
  readonly fields: readonly ResultField[];
}

const DOCUMENT_COLUMNS: Column<Result>[] = [
  {
    title: "Key",
    cell: ({ key }) => (
      <a href={toAddress(0, { kind: "key", name: key })}>{showInLine(key)}</a>
    ),
    class: "long",
  },
  {
    title: "Fields",
    cell: ({ fields }) =>
      fields.map(({ name, value, isVector }, at) =>
        isVector
          ? (
            <div key={at} class="soft">
              {showInLine(name)} <code>{showInLine(value)}</code>
            </div>
          )
          : <FieldLine key={at} name={name} bytes={value} />
      ),
    class: "long",
  },
];

/** A page of the results of a query, and the arguments that give the other pages. */
interface Page extends Found {
  readonly args: readonly Argument[];
  /** Undefined if the user has given a `LIMIT`. */
  readonly offset: number | undefined;
}

export function Query(
  { session, index }: { session: Session; index: SearchIndex },
) {
  const [page, setPage] = useState<Page>();
  const [problem, setProblem] = useState("");
  /** Replies come in order, but only the latest request is of interest. */
  const requestCount = useRef(0);
  const show = async (args: readonly Argument[], offset?: number) => {
    const request = ++requestCount.current;
    const limit = offset === undefined ? [] : ["LIMIT", offset, PAGE_DOCUMENTS];
    const found = await search(session, [...args, ...limit])
      .catch((error: Error) => error);
    if (request !== requestCount.current) return;
    setPage(found instanceof Error ? undefined : { ...found, args, offset });
    setProblem(found instanceof Error ? found.message : "");
  };
  const submit = (event: Event) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget as HTMLFormElement);
    const options = readLine(`${form.get("options")}`);
    if (options === undefined) return setProblem("A quote is not closed.");
    const words = options.map((word) => escapeBytes(word).toUpperCase());
    const dialect = words.includes("DIALECT") ? [] : ["DIALECT", 2];
    const query = `${form.get("query")}`.trim() || "*";
    show(
      [index.name, query, ...dialect, ...options],
      words.includes("LIMIT") ? undefined : 0,
    );
  };
  return (
    <>
      <form class="toolbar query" onSubmit={submit}>
        <input name="query" class="mono" aria-label="Query" placeholder="*" />
        <input
          name="options"
          class="mono"
          aria-label="Options"
          placeholder="Options, such as SORTBY price DESC"
        />
        <button type="submit" class="primary">Search</button>
      </form>
      {problem && <p class="bad long" role="alert">{problem}</p>}
      {page && (
        <Results
          index={index}
          page={page}
          turnTo={(at) => show(page.args, at)}
        />
      )}
    </>
  );
}

function Results(
  { index, page, turnTo }: {
    index: SearchIndex;
    page: Page;
    turnTo: (offset: number) => void;
  },
) {
  const { total, documents, warnings, offset } = page;
  const results = useMemo(
    () =>
      documents.map((each) => ({
        key: each.key,
        fields: resultFields(each, index),
      })),
    [documents],
  );
  return (
    <>
      <div class="toolbar">
        <span role="status">{formatCounted(total, "match", "matches")}</span>
        {offset !== undefined && (offset > 0 || total > PAGE_DOCUMENTS) && (
          <>
            <button
              type="button"
              disabled={offset === 0}
              onClick={() => turnTo(offset - PAGE_DOCUMENTS)}
            >
              Previous
            </button>
            <span>Page {formatCount(offset / PAGE_DOCUMENTS + 1)}</span>
            <button
              type="button"
              disabled={offset + PAGE_DOCUMENTS >= total}
              onClick={() => turnTo(offset + PAGE_DOCUMENTS)}
            >
              Next
            </button>
          </>
        )}
        <span class="warn">{warnings.join(" ")}</span>
      </div>
      {documents.length > 0 && (
        <div class="results">
          <SortableTable
            columns={DOCUMENT_COLUMNS}
            rows={results}
            keyOf={({ key }) => escapeBytes(key)}
            first="Key"
          />
        </div>
      )}
    </>
  );
}
