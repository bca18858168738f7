/// <reference lib="dom" />
/** Keys as folders by prefix or as a list, and beside them the one that is open. */

import type { ComponentChildren, JSX } from "preact";
import { useEffect, useMemo, useReducer, useState } from "preact/hooks";
import { KeyBrowser, type View } from "../keys/browser.ts";
import { showBytes } from "../keys/bytes.ts";
import { DatabaseSession } from "../keys/database_session.ts";
import { SCOPE_WORDS } from "../keys/databases.ts";
import { formatCount, formatCounted } from "../keys/format.ts";
import { searchPattern } from "../keys/patterns.ts";
import {
  databaseOfAddress,
  fromAddress,
  type Selection,
  toAddress,
} from "../keys/selection.ts";
import type { Session } from "../session.ts";
import { useStatus } from "../status/use_status.ts";
import { AddKey } from "./keys/add_key.tsx";
import { DatabaseBar } from "./keys/database_bar.tsx";
import { DeleteKeys, type DoomedKeys } from "./keys/delete_keys.tsx";
import { FolderPage } from "./keys/folder_page.tsx";
import { KeyList } from "./keys/key_list.tsx";
import { KeyPage } from "./keys/key_page.tsx";
import { ExportKeys, ImportKeys } from "./keys/transfer_keys.tsx";
import { KEY_TYPES } from "../types/registry.tsx";

export function Keys({ session }: { session: Session }) {
  const address = useAddress();
  const selection = useMemo(() => fromAddress(address), [address]);
  // The link in the navigation names no database, and returns to the last one.
  const database = databaseOfAddress(address) ??
    openDatabases.get(session)?.session.database ?? 0;
  const opened = openDatabase(session, database);
  const { browser } = opened;
  const flush = async () => {
    await opened.session.call("FLUSHDB");
    location.hash = toAddress(database);
    browser.search(browser.filter);
  };
  return (
    <div class="keys-screen">
      <DatabaseBar
        session={session}
        database={database}
        onSelect={(other) => location.hash = toAddress(other)}
        onFlush={flush}
      />
      <DatabaseKeys
        key={database}
        {...opened}
        parent={session}
        selection={selection}
      />
    </div>
  );
}

function DatabaseKeys({ session, parent, browser, selection }: OpenDatabase & {
  /** The session that all screens share. */
  parent: Session;
  selection: Selection | undefined;
}) {
  useBrowser(browser);
  const [isAdding, setIsAdding] = useState(false);
  const [deleting, setDeleting] = useState<DoomedKeys>();
  const open = (selected?: Selection) => {
    location.hash = toAddress(session.database, selected);
  };
  return (
    <div class={selection?.kind === "key" ? "keys has-key" : "keys"}>
      <section class="keys-found" aria-label="Keys">
        <Search browser={browser} onAdd={() => setIsAdding(true)} />
        <KeyList
          browser={browser}
          selection={selection}
          isReadOnly={session.isReadOnly}
          onOpen={open}
        />
        <Status browser={browser} onDelete={setDeleting} session={parent}>
          <Transfer browser={browser} session={session} />
        </Status>
      </section>
      <section class="keys-open" aria-label="Selected">
        {selection !== undefined && (
          <button
            type="button"
            class="plain keys-back"
            onClick={() => open()}
          >
            ← All keys
          </button>
        )}
        {selection?.kind === "key"
          ? (
            <KeyPage
              key={String(selection.name)}
              session={session}
              name={selection.name}
              onChange={(name) => browser.renew(name)}
              onOpen={open}
            />
          )
          : (
            <FolderPage
              browser={browser}
              session={session}
              prefix={selection?.name ?? new Uint8Array()}
              onDelete={setDeleting}
              onOpen={open}
            />
          )}
      </section>
      {isAdding && (
        <AddKey
          session={session}
          onClose={() => setIsAdding(false)}
          onAdded={(name) => {
            browser.renew(name);
            open({ kind: "key", name });
          }}
        />
      )}
      {deleting !== undefined && (
        <DeleteKeys
          session={session}
          doomed={deleting}
          onClose={(hasDeleted) => {
            setDeleting(undefined);
            if (!hasDeleted) return;
            open();
            if (deleting instanceof Array) browser.renew(...deleting);
            else browser.search(browser.filter);
          }}
        />
      )}
    </div>
  );
}

/** A database with its connection and the keys found in it. */
interface OpenDatabase {
  readonly session: DatabaseSession;
  readonly browser: KeyBrowser;
}

/** The last database stays open while other screens are shown: its search may take long. */
const openDatabases = new WeakMap<Session, OpenDatabase>();

function openDatabase(parent: Session, database: number): OpenDatabase {
  const last = openDatabases.get(parent);
  if (last?.session.database === database) return last;
  last?.browser.close();
  last?.session.close();
  const session = new DatabaseSession(parent, database);
  const opened = { session, browser: new KeyBrowser(session) };
  openDatabases.set(parent, opened);
  opened.browser.search({});
  return opened;
}

/** Renders the component again whenever the browser changes. */
function useBrowser(browser: KeyBrowser): void {
  const [, redraw] = useReducer((count: number) => count + 1, 0);
  useEffect(() => {
    const hide = () => browser.setHidden(document.hidden);
    browser.onChange = () => redraw(undefined);
    document.addEventListener("visibilitychange", hide);
    hide();
    // The search may have ended before anybody was told.
    redraw(undefined);
    return () => {
      document.removeEventListener("visibilitychange", hide);
      browser.onChange = () => {};
      browser.setHidden(true);
    };
  }, [browser]);
}

function useAddress(): string {
  const [address, setAddress] = useState(location.hash);
  useEffect(() => {
    const follow = () => setAddress(location.hash);
    addEventListener("hashchange", follow);
    return () => removeEventListener("hashchange", follow);
  }, []);
  return address;
}

function Search({ browser, onAdd }: {
  browser: KeyBrowser;
  onAdd: () => void;
}) {
  const { pattern, type: chosen = "" } = browser.filter;
  const [typed, setTyped] = useState(pattern ? showBytes(pattern).text : "");
  const [type, setType] = useState(chosen);
  const search = (typeNow = type) =>
    browser.search({
      pattern: searchPattern(typed),
      type: typeNow || undefined,
    });
  return (
    <form
      class="toolbar"
      role="search"
      onSubmit={(event) => {
        event.preventDefault();
        search();
      }}
    >
      <input
        type="search"
        class="keys-search"
        aria-label="Key name or pattern"
        placeholder="Name, or user:*:cart"
        value={typed}
        onInput={(event) => setTyped(event.currentTarget.value)}
      />
      <select
        aria-label="Type"
        value={type}
        onChange={(event) => {
          setType(event.currentTarget.value);
          search(event.currentTarget.value);
        }}
      >
        <option value="">All types</option>
        {KEY_TYPES.map(({ name, title }) => (
          <option key={name} value={name}>{title}</option>
        ))}
      </select>
      <button type="submit">Search</button>
      <ViewChoice browser={browser} />
      <button type="button" onClick={onAdd}>Add key…</button>
    </form>
  );
}

function ViewChoice({ browser }: { browser: KeyBrowser }) {
  const { view, sorting } = browser;
  return (
    <select
      aria-label="View"
      value={view}
      onChange={(event) =>
        browser.show(event.currentTarget.value as View, sorting)}
    >
      <option value="folders">By prefix</option>
      <option value="keys">Flat list</option>
    </select>
  );
}

/** How far the search is, and what can be done with all that it has found. */
function Status({ browser, session, onDelete, children }: {
  children: ComponentChildren;
  browser: KeyBrowser;
  session: Session;
  onDelete: (doomed: DoomedKeys) => void;
}) {
  const { end, problem, filter, sortedShare, table } = browser;
  const { keyScope } = useStatus(session);
  const isFiltered = filter.pattern !== undefined || filter.type !== undefined;
  const refused =
    browser.sorting.by === "name" || browser.sorting.by === "count"
      ? undefined
      : browser.refusal(browser.sorting.by);
  return (
    <div class="keys-status">
      <span role="status">
        {formatCounted(table.count, "key")}
        {SCOPE_WORDS[keyScope]}
        {end === undefined && " so far…"}
        {end === "stopped" && " (stopped)"}
        {end === "full" &&
          " (limit reached). Narrow the search to see other keys."}
      </span>
      {sortedShare < 1 && (
        <span>measured {Math.floor(sortedShare * 100)} %</span>
      )}
      {problem !== undefined && <span class="bad">{problem}</span>}
      {refused !== undefined && <span class="bad">{refused}</span>}
      {end === undefined
        ? (
          <button type="button" class="plain" onClick={() => browser.stop()}>
            Stop
          </button>
        )
        : (
          <button
            type="button"
            class="plain"
            onClick={() => browser.search(filter)}
          >
            Refresh
          </button>
        )}
      {isFiltered && !session.isReadOnly && table.count > 0 && (
        <button
          type="button"
          class="plain danger"
          onClick={() => onDelete(filter)}
        >
          Delete matching keys…
        </button>
      )}
      {!session.isReadOnly && <Picked browser={browser} onDelete={onDelete} />}
      {children}
    </div>
  );
}

/** Export of the picked keys, or else of all that were found, and import. */
function Transfer({ browser, session }: {
  browser: KeyBrowser;
  session: Session;
}): JSX.Element {
  const [exported, setExported] = useState<readonly Uint8Array[]>();
  const [isImporting, setIsImporting] = useState(false);
  const { end, picked, table } = browser;
  const found = (): Uint8Array[] =>
    Array.from(table.numbers, (number) => table.name(number));
  return (
    <>
      {(picked.length > 0 || end === "complete" && table.count > 0) && (
        <button
          type="button"
          class="plain"
          onClick={() => setExported(picked.length > 0 ? picked : found())}
        >
          {picked.length > 0 ? "Export selected…" : "Export…"}
        </button>
      )}
      {!session.isReadOnly && (
        <button
          type="button"
          class="plain"
          onClick={() => setIsImporting(true)}
        >
          Import…
        </button>
      )}
      {exported !== undefined && (
        <ExportKeys
          session={session}
          names={exported}
          onClose={() => setExported(undefined)}
        />
      )}
      {isImporting && (
        <ImportKeys
          session={session}
          onClose={(hasImported) => {
            setIsImporting(false);
            if (hasImported) browser.search(browser.filter);
          }}
        />
      )}
    </>
  );
}

/** Keys that the user has picked, and what can be done with them. */
function Picked({ browser, onDelete }: {
  browser: KeyBrowser;
  onDelete: (doomed: DoomedKeys) => void;
}) {
  const { picked } = browser;
  if (picked.length === 0) return null;
  return (
    <>
      <span role="status">{formatCount(picked.length)} selected</span>
      <button
        type="button"
        class="plain danger"
        onClick={() => onDelete(picked)}
      >
        Delete selected…
      </button>
      <button type="button" class="plain" onClick={() => browser.pickNone()}>
        Clear selection
      </button>
    </>
  );
}
