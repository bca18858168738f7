/// <reference lib="dom" />
/** Search indexes: their fields, queries on one of them, and a form for a new one. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { escapeBytes, showInLine, toBytes } from "../keys/bytes.ts";
import { formatCount } from "../keys/format.ts";
import { usePolling } from "../polling.ts";
import {
  type IndexField,
  readIndex,
  readIndexes,
  type SearchIndex,
} from "../search/indexes.ts";
import type { Session } from "../session.ts";
import { type Column, SortableTable } from "../sortable_table.tsx";
import { Problem } from "./keys/string_value.tsx";
import { useAction } from "./keys/use_action.ts";
import { NewIndex } from "./search/new_index.tsx";
import { Query } from "./search/query.tsx";

const PAUSE_MS = 3000;

const idOf = ({ name }: { name: Uint8Array }): string => escapeBytes(name);

const FIELD_COLUMNS: Column<IndexField>[] = [
  { title: "Field", cell: ({ name }) => showInLine(name), class: "long" },
  { title: "Source", cell: (each) => showInLine(each.selector), class: "long" },
  { title: "Type", cell: ({ type }) => type },
  { title: "Options", cell: ({ options }) => options, class: "long" },
];

/** The indexes that a user who may not list them has created or opened. */
const namedIndexes = new WeakMap<Session, Map<string, Uint8Array>>();

export function Search({ session }: { session: Session }) {
  const named = namedIndexes.get(session) ?? new Map<string, Uint8Array>();
  namedIndexes.set(session, named);
  const { value, problem, refresh } = usePolling(
    () => readIndexes(session, [...named.values()]),
    PAUSE_MS,
    [session],
  );
  const indexes = value?.indexes;
  const [isCreating, setIsCreating] = useState(false);
  const [chosenId, choose] = useState<string>();
  const chosen = indexes?.length === 1
    ? indexes[0]
    : indexes?.find((index) => idOf(index) === chosenId);
  const open = (name: Uint8Array): void => {
    named.set(idOf({ name }), name);
    choose(idOf({ name }));
    setIsCreating(false);
    refresh();
  };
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
      <header class="toolbar">
        <h1>Search</h1>
        <button
          type="button"
          aria-expanded={isCreating}
          onClick={() => setIsCreating(!isCreating)}
        >
          New index…
        </button>
      </header>
      {isCreating && <NewIndex session={session} onCreated={open} />}
      {problem && <p class="bad" role="alert">{problem}</p>}
      {value?.isListed === false && (
        <OpenByName session={session} onOpen={open} />
      )}
      {value?.isListed && indexes?.length === 0 && !isCreating && (
        <p>There are no indexes. “New index…” proposes one from your keys.</p>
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
          <Query session={session} index={chosen} />
        </section>
      )}
    </>
  );
}

function OpenByName({ session, onOpen }: {
  session: Session;
  onOpen: (name: Uint8Array) => void;
}): JSX.Element {
  const action = useAction();
  return (
    <>
      <form
        class="toolbar"
        onSubmit={(event) => {
          event.preventDefault();
          const name = toBytes(
            `${new FormData(event.currentTarget).get("name")}`,
          );
          action.run(() => readIndex(session, name).then(() => onOpen(name)));
        }}
      >
        <span class="soft">You do not have permission to list indexes.</span>
        <input
          name="name"
          class="mono"
          aria-label="Index to open"
          placeholder="Index name"
          required
        />
        <button type="submit">Open</button>
      </form>
      <Problem text={action.problem} />
    </>
  );
}

function describeKeys({ keyType, prefixes }: SearchIndex): string {
  const patterns = prefixes.map((prefix) => `${showInLine(prefix)}*`);
  return `${keyType} ${patterns.join(", ")}`;
}
