/// <reference lib="dom" />
/**
 * The rows of a browser. Only those in sight exist in the page, so a million of them
 * cost no more than thirty.
 */

import type { JSX } from "preact";
import { useEffect, useReducer, useRef, useState } from "preact/hooks";
import type { KeyBrowser } from "../../keys/browser.ts";
import { compareBytes, showInLine } from "../../keys/bytes.ts";
import {
  formatBytes,
  formatCount,
  formatDateTime,
  formatDuration,
} from "../../keys/format.ts";
import type { Row, SortBy } from "../../keys/key_tree.ts";
import type { Selection } from "../../keys/selection.ts";
import { ShownName } from "./shown_name.tsx";
import { typeTitle } from "../../types/registry.tsx";

const ROW_PX = 24;
/** Browsers know no higher elements than some 16 million pixels. */
const HEIGHT_PX_MAX = 8_000_000;
/** Rows that fly by are not looked up. */
const REST_MS = 80;
const COUNTDOWN_MS = 1000;

const HEADERS: readonly (readonly [SortBy, string, isDescending: boolean])[] = [
  ["name", "Name", false],
  ["type", "Type", false],
  ["size", "Memory", true],
  ["expires", "TTL", false],
  ["idle", "Idle time", true],
];

export function KeyList({ browser, selection, isReadOnly, onOpen }: {
  browser: KeyBrowser;
  selection: Selection | undefined;
  /** Without boxes to pick keys for deletion. */
  isReadOnly: boolean;
  onOpen: (selection: Selection) => void;
}) {
  const scroller = useRef<HTMLDivElement>(null);
  const [active, setActive] = useState(0);
  const { rowCount } = browser;
  const { height, visible, firstMax, scrollMax, from, setFirst, follow } =
    useWindow(scroller, rowCount);
  const rows = browser.rows(from, visible + 1);
  useMeasuring(browser, from, rows.length);
  useCountdown();

  const select = (row: Row) => {
    if (row.isFolder) browser.toggle(row);
    const name = browser.table.name(row.number).slice(0, row.labelEnd);
    onOpen({ kind: row.isFolder ? "folder" : "key", name });
  };
  const pick = usePicking(browser);
  const moveTo = (index: number) => {
    const next = Math.max(0, Math.min(index, rowCount - 1));
    setActive(next);
    const start = next < from ? next : Math.max(from, next - visible + 1);
    if (start !== from && scroller.current !== null) {
      scroller.current.scrollTop = start / firstMax * scrollMax;
      setFirst(start);
    }
  };
  const press = (event: KeyboardEvent) => {
    if (event.target !== event.currentTarget || rowCount === 0) return;
    const index = Math.min(active, rowCount - 1);
    const next = nextIndex(event.key, index, visible, rowCount);
    if (next !== undefined) moveTo(next);
    else if (!act(event.key, index, event.shiftKey)) return;
    event.preventDefault();
  };
  const act = (key: string, index: number, hasShift: boolean): boolean => {
    const [row] = browser.rows(index, 1);
    if (key === " " && !row.isFolder && !isReadOnly) pick(index, hasShift);
    else if (key === "Enter" || key === " ") select(row);
    else if (key === "ArrowRight" && row.isFolder) {
      if (row.isOpen) moveTo(index + 1);
      else browser.toggle(row);
    } else if (key === "ArrowLeft") {
      if (row.isOpen) browser.toggle(row);
      else moveTo(browser.parentIndex(index) ?? index);
    } else return false;
    return true;
  };
  return (
    <div
      class="key-list"
      role="treegrid"
      aria-label="Keys"
      aria-rowcount={rowCount + 1}
      aria-activedescendant={rows[active - from] && `key-row-${active}`}
      tabIndex={0}
      onKeyDown={press}
    >
      <div
        class="scroll key-list-rows"
        role="presentation"
        ref={scroller}
        onScroll={({ currentTarget }) => follow(currentTarget.scrollTop)}
      >
        <Headers browser={browser} />
        <div role="presentation" style={{ height: `${scrollMax + height}px` }}>
          <div
            role="rowgroup"
            class="key-list-window"
            style={{ height: `${height}px` }}
          >
            {rows.map((row, i) => (
              <KeyRow
                key={from + i}
                browser={browser}
                row={row}
                index={from + i}
                isActive={from + i === active}
                isSelected={isSelected(browser, row, selection)}
                onPick={isReadOnly ? undefined : pick}
                onClick={() => {
                  setActive(from + i);
                  select(row);
                }}
              />
            ))}
          </div>
        </div>
      </div>
    </div>
  );
}

/** The rows in sight: from which on, and how far one can scroll. */
function useWindow(
  scroller: { current: HTMLElement | null },
  rowCount: number,
) {
  const [first, setFirst] = useState(0);
  // The headers stay in sight.
  const height = Math.max(0, useHeight(scroller) - ROW_PX);
  const visible = Math.max(1, Math.floor(height / ROW_PX));
  const firstMax = Math.max(0, rowCount - visible);
  const scrollMax = Math.min(firstMax * ROW_PX, HEIGHT_PX_MAX);
  const from = Math.min(first, firstMax);
  const follow = (scrollTop: number) =>
    setFirst(Math.round(Math.min(1, scrollTop / scrollMax || 0) * firstMax));
  return { height, visible, firstMax, scrollMax, from, setFirst, follow };
}

/** Picks the key of a row, or no longer; with Shift, also those up to the last one. */
type Picking = (index: number, hasShift: boolean) => void;

function usePicking(browser: KeyBrowser): Picking {
  const last = useRef<number | undefined>(undefined);
  return (index, hasShift) => {
    const [row] = browser.rows(index, 1);
    const other = hasShift ? last.current ?? index : index;
    const start = Math.min(index, other);
    const count = Math.abs(index - other) + 1;
    browser.pick(browser.rows(start, count), !browser.isPicked(row));
    last.current = index;
  };
}

/** Looks up the rows in sight after each drawing. A new search may replace them meanwhile. */
function useMeasuring(browser: KeyBrowser, from: number, count: number): void {
  useEffect(() => {
    const timer = setTimeout(() => browser.measureRows(from, count), REST_MS);
    return () => clearTimeout(timer);
  });
}

/** Draws the rows every second, so that their TTLs count down. */
function useCountdown(): void {
  const [, redraw] = useReducer((count: number) => count + 1, 0);
  useEffect(() => {
    const timer = setInterval(
      () => document.hidden || redraw(undefined),
      COUNTDOWN_MS,
    );
    return () => clearInterval(timer);
  }, []);
}

function useHeight(element: { current: HTMLElement | null }): number {
  const [height, setHeight] = useState(0);
  useEffect(() => {
    const observer = new ResizeObserver(([{ contentRect }]) =>
      setHeight(contentRect.height)
    );
    observer.observe(element.current!);
    return () => observer.disconnect();
  }, []);
  return height;
}

function nextIndex(
  key: string,
  index: number,
  visible: number,
  rowCount: number,
): number | undefined {
  switch (key) {
    case "ArrowDown":
      return index + 1;
    case "ArrowUp":
      return index - 1;
    case "PageDown":
      return index + visible;
    case "PageUp":
      return index - visible;
    case "Home":
      return 0;
    case "End":
      return rowCount - 1;
  }
}

function isSelected(
  browser: KeyBrowser,
  row: Row,
  selection: Selection | undefined,
): boolean {
  return selection !== undefined &&
    row.isFolder === (selection.kind === "folder") &&
    compareBytes(
      browser.table.name(row.number).subarray(0, row.labelEnd),
      selection.name,
    ) === 0;
}

function Headers({ browser }: { browser: KeyBrowser }) {
  const { by, isDescending } = browser.sorting;
  const sort = (column: SortBy, isDescendingFirst: boolean) =>
    browser.show(browser.view, {
      by: column,
      isDescending: column === by ? !isDescending : isDescendingFirst,
    });
  return (
    <div role="rowgroup" class="key-headers">
      <div class="key-row" role="row" aria-rowindex={1}>
        {HEADERS.map(([column, title, isDescendingFirst]) => (
          <span
            key={column}
            role="columnheader"
            aria-sort={column !== by
              ? undefined
              : isDescending
              ? "descending"
              : "ascending"}
          >
            <button
              type="button"
              class="plain"
              title={`Sort by ${title}`}
              onClick={() => sort(column, isDescendingFirst)}
            >
              {title}
              {column === by && (
                <span aria-hidden="true">{isDescending ? " ↓" : " ↑"}</span>
              )}
            </button>
          </span>
        ))}
        <span role="columnheader" class="key-pick" aria-label="Selected" />
      </div>
    </div>
  );
}

function KeyRow(
  { browser, row, index, isActive, isSelected, onPick, onClick }: {
    browser: KeyBrowser;
    row: Row;
    index: number;
    isActive: boolean;
    isSelected: boolean;
    /** Missing where keys cannot be picked. */
    onPick: Picking | undefined;
    onClick: () => void;
  },
) {
  const { table } = browser;
  const name = table.name(row.number);
  const label = name.subarray(row.labelStart, row.labelEnd);
  const { size, isSizeExact, type, expires, idle } = browser.summary(row);
  // The shortest TTL in a folder is known only once all keys are examined, for sorting.
  const knowsTtl = !row.isFolder ||
    (browser.sorting.by === "expires" && browser.sortedShare === 1);
  const typeName = Number.isNaN(type) ? "" : typeTitle(table.typeNames[type]);
  return (
    <div
      id={`key-row-${index}`}
      class={isActive ? "key-row is-active" : "key-row"}
      role="row"
      aria-rowindex={index + 2}
      aria-level={row.depth + 1}
      aria-expanded={row.isFolder ? row.isOpen : undefined}
      aria-selected={isSelected}
      onClick={onClick}
    >
      <span
        role="gridcell"
        class="key-name mono"
        title={showInLine(name.subarray(0, row.labelEnd), 1000)}
        style={{ paddingLeft: `${row.depth * 14}px` }}
      >
        <span class="key-sign" aria-hidden="true">
          {row.isFolder ? row.isOpen ? "▾" : "▸" : ""}
        </span>
        <ShownName name={label} />
        {row.isFolder && (
          <span class="soft">{` ${formatCount(row.end - row.start)}`}</span>
        )}
      </span>
      <span role="gridcell" class="key-type soft" title={typeName}>
        {typeName}
      </span>
      <span role="gridcell" class="number">
        {!Number.isNaN(size) && (isSizeExact ? "" : "≈ ")}
        {Number.isNaN(size) ? "" : formatBytes(size)}
      </span>
      <TtlCell expires={knowsTtl ? expires : NaN} />
      <span role="gridcell" class="number">
        {Number.isNaN(idle) ? "" : formatDuration(idle)}
      </span>
      <span role="gridcell" class="key-pick">
        {onPick && !row.isFolder && (
          <input
            type="checkbox"
            aria-label={`Select ${showInLine(label) || "(empty)"}`}
            title="Select (Space)"
            // The keyboard stays in the list.
            tabIndex={-1}
            checked={browser.isPicked(row)}
            onClick={(event) => {
              event.stopPropagation();
              onPick(index, event.shiftKey);
            }}
          />
        )}
      </span>
    </div>
  );
}

/** `expires` is in seconds of Unix time, and NaN if it is unknown. */
function TtlCell({ expires }: { expires: number }): JSX.Element {
  const seconds = expires - Date.now() / 1000;
  // A key that is overdue is looked up again, but the keys in a closed folder are not.
  if (!(seconds > 0)) return <span role="gridcell" />;
  const time = new Date(expires * 1000);
  const [text, title] = seconds === Infinity ? ["–", "No expiry"] : [
    formatDuration(seconds),
    time.getFullYear() < 10_000
      ? `Expires at ${formatDateTime(time)}`
      : "Expires after the year 9999",
  ];
  return (
    <span role="gridcell" class="key-ttl number" title={title}>{text}</span>
  );
}
