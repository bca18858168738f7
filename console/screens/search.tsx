/// <reference lib="dom" />
/** Search indexes: their fields, and queries on one of them. */

import { useRef, useState } from "preact/hooks";
import { readLine } from "../command_line/prompt.ts";
import { escapeBytes, showInLine } from "../keys/bytes.ts";
import { formatCount, formatCounted } from "../keys/format.ts";
import { toAddress } from "../keys/selection.ts";
import { usePolling } from "../polling.ts";
import {
  type Found,
  type FoundDocument,
  type IndexField,
  readIndexes,
  search,
  type SearchIndex,
} from "../search/indexes.ts";
import type { Argument, Session } from "../session.ts";
import { type Column, SortableTable } from "../sortable_table.tsx";

const PAUSE_MS = 3000;
const PAGE_DOCUMENTS = 20;

const idOf = ({ name }: { name: Uint8Array }): string => escapeBytes(name);

const FIELD_COLUMNS: Column<IndexField>[] = [
  { title: "Field", cell: ({ name }) => showInLine(name), class: "long" },
  { title: "Source", cell: (each) => showInLine(each.selector), class: "long" },
  { title: "Type", cell: ({ type }) => type },
  { title: "Options", cell: ({ options }) => options, class: "long" },
];

const DOCUMENT_COLUMNS: Column<FoundDocument>[] = [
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
      fields.map(([name, value], at) => (
        <div key={at}>
          <span class="soft">{showInLine(name)}</span>{" "}
          <code>{showInLine(value)}</code>
        </div>
      )),
    class: "long",
  },
];

export function Search({ session }: { session: Session }) {
  const { value: indexes, problem } = usePolling(
    () => readIndexes(session),
    PAUSE_MS,
    [session],
  );
  const [chosenId, choose] = useState<string>();
  const chosen = indexes?.length === 1
    ? indexes[0]
    : indexes?.find((index) => idOf(index) === chosenId);
  const columns: Column<SearchIndex>[] = [
    {
      title: "Index",
      value: idOf,
      cell: (index) => (
        <button
          type="button"
          class="plain"
          onClick={() => choose(idOf(index))}
        >
          {showInLine(index.name)}
        </button>
      ),
      class: "long",
    },
    { title: "Keys", cell: describeKeys, class: "long" },
    {
      title: "Documents",
      value: ({ documentCount }) => documentCount,
      cell: ({ documentCount, progress }) =>
        formatCount(documentCount) +
        (progress < 1 ? ` (${Math.floor(100 * progress)}% scanned)` : ""),
      class: "number",
    },
    {
      title: "Failures",
      value: ({ failureCount }) => failureCount,
      cell: ({ failureCount }) => formatCount(failureCount),
      class: "number",
    },
  ];
  return (
    <>
      <h1>Search</h1>
      {problem && <p class="bad" role="alert">{problem}</p>}
      {indexes?.length === 0 && (
        <p>
          There are no indexes. Create one with <code>FT.CREATE</code>.
        </p>
      )}
      {indexes !== undefined && indexes.length > 0 && (
        <SortableTable
          columns={columns}
          rows={indexes}
          keyOf={idOf}
          first="Index"
        />
      )}
      {chosen && (
        <section key={idOf(chosen)} class="search-index">
          <h2 class="long">{showInLine(chosen.name)}</h2>
          <SortableTable
            columns={FIELD_COLUMNS}
            rows={chosen.fields}
            keyOf={idOf}
            first="Field"
          />
          <Query session={session} index={chosen.name} />
        </section>
      )}
    </>
  );
}

function describeKeys({ keyType, prefixes }: SearchIndex): string {
  const patterns = prefixes.map((prefix) => `${showInLine(prefix)}*`);
  return `${keyType} ${patterns.join(", ")}`;
}

/** A page of the results of a query, and the arguments that give the other pages. */
interface Page extends Found {
  readonly args: readonly Argument[];
  /** Undefined if the user has given a `LIMIT`. */
  readonly offset: number | undefined;
}

function Query({ session, index }: { session: Session; index: Uint8Array }) {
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
      [index, query, ...dialect, ...options],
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
      {page && <Results page={page} turnTo={(at) => show(page.args, at)} />}
    </>
  );
}

function Results(
  { page, turnTo }: { page: Page; turnTo: (offset: number) => void },
) {
  const { total, documents, warnings, offset } = page;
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
        <SortableTable
          columns={DOCUMENT_COLUMNS}
          rows={documents}
          keyOf={({ key }) => escapeBytes(key)}
          first="Key"
        />
      )}
    </>
  );
}
