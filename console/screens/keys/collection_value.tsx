/** Elements of a hash, list, set or sorted set as a table, a page at a time. */

import { useEffect, useMemo, useState } from "preact/hooks";
import { readShown, showBytes } from "../../keys/bytes.ts";
import {
  type Collection,
  type CollectionType,
  type Entry,
  openCollection,
  setFieldExpiry,
} from "../../keys/collections.ts";
import { formatCount, formatDuration } from "../../keys/format.ts";
import { withCoordinates } from "../../keys/geo.ts";
import { searchPattern } from "../../keys/patterns.ts";
import type { ValueProps } from "../../types/key_type.ts";
import { ExpiryForm } from "./expiry_form.tsx";
import { ShownValue } from "./shown_value.tsx";
import { Problem } from "./string_value.tsx";
import { type Action, useAction } from "./use_action.ts";
import { ValueEditor } from "./value_editor.tsx";

interface Loaded {
  readonly count: number;
  readonly entries: readonly Entry[];
  readonly next: string | undefined;
}

/** Before the first reply. */
const NOTHING: Loaded = { count: 0, entries: [], next: undefined };

export function CollectionValue({ isGeospatial, ...props }:
  & ValueProps
  & { type: CollectionType; isGeospatial: boolean }) {
  const { session, name, type } = props;
  const [wantsCoordinates, setWantsCoordinates] = useState(true);
  const hasCoordinates = isGeospatial && wantsCoordinates;
  const collection = useMemo(() => {
    const plain = openCollection(session, name, type);
    return hasCoordinates ? withCoordinates(session, name, plain) : plain;
  }, [session, name, type, hasCoordinates]);
  return (
    <>
      {isGeospatial && (
        <label>
          <input
            type="checkbox"
            checked={wantsCoordinates}
            onChange={() => setWantsCoordinates(!wantsCoordinates)}
          />{" "}
          Show as a geospatial index{" "}
          <span class="soft">(the scores look like geohashes)</span>
        </label>
      )}
      <Entries key={hasCoordinates} {...props} collection={collection} />
    </>
  );
}

function Entries({ session, name, type, collection, onChange }:
  & ValueProps
  & { type: CollectionType; collection: Collection }) {
  const [search, setSearch] = useState("");
  const [open, setOpen] = useState<string>();
  const { loaded, load, loadMore } = usePages(collection, search);
  const action = useAction();
  useEffect(() => void action.run(load), [collection]);
  const edit = (work: () => Promise<void>) =>
    action.run(async () => {
      await work();
      setOpen(undefined);
      await load();
      onChange();
    });
  return (
    <>
      {collection.canSearch && (
        <SearchForm
          title={collection.columns[0].toLowerCase()}
          value={search}
          onInput={setSearch}
          onSearch={() => action.run(load)}
        />
      )}
      <Problem text={action.problem} />
      <div class="scroll">
        <table class={collection.inputs ? "entries locations" : "entries"}>
          <thead>
            <tr>
              {type === "list" && <th class="number">Index</th>}
              {collection.columns.map((title) => <th key={title}>{title}</th>)}
              {collection.hasExpiries && <th class="number">Expires in</th>}
            </tr>
          </thead>
          <tbody>
            {loaded.entries.map((entry) => (
              <EntryRow
                key={entry.id}
                entry={entry}
                hasPlace={type === "list"}
                collection={collection}
                isOpen={open === entry.id}
                onToggle={() =>
                  setOpen(open === entry.id ? undefined : entry.id)}
              >
                <EntryForm
                  collection={collection}
                  entry={entry}
                  isReadOnly={session.isReadOnly}
                  action={action}
                  onEdit={edit}
                  onExpiry={(seconds) =>
                    edit(() =>
                      setFieldExpiry(session, name, entry.cells[0], seconds)
                    )}
                />
              </EntryRow>
            ))}
          </tbody>
        </table>
      </div>
      {loaded !== NOTHING
        ? <More loaded={loaded} onMore={() => action.run(loadMore)} />
        : action.isRunning && <p class="soft">Loading…</p>}
      {!session.isReadOnly && (
        <AddForm collection={collection} onAdd={edit} action={action} />
      )}
    </>
  );
}

/** The elements that have been loaded, and the ways to load them. */
function usePages(collection: Collection, search: string) {
  const [loaded, setLoaded] = useState(NOTHING);
  const load = async () => {
    const [count, page] = await Promise.all([
      collection.count(),
      collection.load(undefined, searchPattern(search)),
    ]);
    setLoaded({ count, ...page });
  };
  const loadMore = async () => {
    const page = await collection.load(loaded.next, searchPattern(search));
    // HSCAN and its kin may repeat an element.
    const known = new Set(loaded.entries.map(({ id }) => id));
    const fresh = page.entries.filter(({ id }) => !known.has(id));
    setLoaded({
      ...loaded,
      entries: [...loaded.entries, ...fresh],
      next: page.next,
    });
  };
  return { loaded, load, loadMore };
}

function More({ loaded, onMore }: { loaded: Loaded; onMore: () => void }) {
  return (
    <div class="toolbar">
      <span class="soft">
        {formatCount(loaded.entries.length)} of {formatCount(loaded.count)}
      </span>
      {loaded.next !== undefined && (
        <button type="button" onClick={onMore}>Show more</button>
      )}
    </div>
  );
}

function SearchForm({ title, value, onInput, onSearch }: {
  title: string;
  value: string;
  onInput: (value: string) => void;
  onSearch: () => void;
}) {
  return (
    <form
      class="toolbar"
      role="search"
      onSubmit={(event) => {
        event.preventDefault();
        onSearch();
      }}
    >
      <input
        type="search"
        aria-label={`Search by ${title}`}
        placeholder={`Search by ${title}`}
        value={value}
        onInput={(event) => onInput(event.currentTarget.value)}
      />
      <button type="submit">Search</button>
    </form>
  );
}

function EntryRow({ entry, hasPlace, collection, isOpen, onToggle, children }: {
  entry: Entry;
  hasPlace: boolean;
  collection: Collection;
  isOpen: boolean;
  onToggle: () => void;
  children: preact.ComponentChildren;
}) {
  const columnCount = entry.cells.length + (hasPlace ? 1 : 0) +
    (collection.hasExpiries ? 1 : 0);
  const [first, ...rest] = entry.cells;
  return (
    <>
      <tr aria-selected={isOpen}>
        {hasPlace && <td class="number soft">{entry.id}</td>}
        <td class="mono">
          <button
            type="button"
            class="plain entry-button"
            aria-expanded={isOpen}
            onClick={onToggle}
          >
            <ShownValue bytes={first} />
          </button>
        </td>
        {rest.map((cell, i) => (
          <td key={i} class="mono">
            <ShownValue bytes={cell} />
          </td>
        ))}
        {collection.hasExpiries && (
          <td class="number">
            {entry.expiresIn === undefined
              ? "–"
              : formatDuration(entry.expiresIn)}
          </td>
        )}
      </tr>
      {isOpen && (
        <tr>
          <td colSpan={columnCount}>{children}</td>
        </tr>
      )}
    </>
  );
}

function EntryForm(
  { collection, entry, isReadOnly, action, onEdit, onExpiry }: {
    collection: Collection;
    entry: Entry;
    isReadOnly: boolean;
    action: Action;
    onEdit: (work: () => Promise<void>) => void;
    onExpiry: (seconds: number | undefined) => Promise<void>;
  },
) {
  const { editable } = collection;
  const [shown, setShown] = useState(() =>
    showBytes(entry.cells[editable ?? 0])
  );
  return (
    <>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          onEdit(() => collection.change(entry, readShown(shown)));
        }}
      >
        <ValueEditor
          label={collection.columns[editable ?? 0]}
          rows={Math.min(20, shown.text.split("\n").length + 2)}
          isReadOnly={editable === undefined || isReadOnly}
          shown={shown}
          onInput={setShown}
        />
        {!isReadOnly && (
          <div class="toolbar">
            {editable !== undefined && (
              <button type="submit" class="primary" disabled={action.isRunning}>
                Save
              </button>
            )}
            <button
              type="button"
              class="danger"
              disabled={action.isRunning}
              onClick={() => onEdit(() => collection.remove(entry))}
            >
              Remove
            </button>
          </div>
        )}
      </form>
      {collection.hasExpiries && !isReadOnly && (
        <ExpiryForm
          expiresIn={entry.expiresIn}
          action={action}
          onSet={onExpiry}
        />
      )}
    </>
  );
}

function AddForm({ collection, action, onAdd }: {
  collection: Collection;
  action: Action;
  onAdd: (work: () => Promise<void>) => void;
}) {
  const inputs = collection.inputs ?? collection.columns;
  const [cells, setCells] = useState(inputs.map(() => ""));
  const add = async () => {
    const encoder = new TextEncoder();
    await collection.add(cells.map((cell) => encoder.encode(cell)));
    setCells(cells.map(() => ""));
  };
  return (
    <form
      class="toolbar"
      onSubmit={(event) => {
        event.preventDefault();
        onAdd(add);
      }}
    >
      {inputs.map((title, i) => (
        <input
          key={title}
          class="mono"
          aria-label={title}
          placeholder={title}
          value={cells[i]}
          onInput={(event) =>
            setCells(cells.with(i, event.currentTarget.value))}
        />
      ))}
      <button type="submit" disabled={action.isRunning}>Add</button>
    </form>
  );
}
