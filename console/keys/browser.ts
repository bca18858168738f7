/**
 * The state of the screen of keys: what is searched for, how far that is, and the
 * rows that it shows. It knows nothing of the page that draws them.
 */

import type { Session } from "../session.ts";
import { type Column, COLUMNS, KeyTable } from "./key_table.ts";
import {
  KeyTree,
  listKeys,
  type Row,
  type Sorting,
  type Summary,
} from "./key_tree.ts";
import { measure, measureFrom } from "./measure.ts";
import { heavyKeys, shareByType, type TypeShare } from "./memory.ts";
import type { KeyFilter } from "./patterns.ts";
import { type ScanEnd, scanKeys } from "./scan.ts";
import { Slices } from "./slices.ts";

/** Folders by prefix, or all keys in one list. */
export type View = "folders" | "keys";

/** Keys that are measured of each search, for what folders and types take up together. */
const SAMPLE_KEYS = 5_000;
/** Columns of which folders tell something. */
const SAMPLE_COLUMNS: readonly Column[] = ["size", "type"];
/** Keys that are measured of a folder in sight of which nothing is known yet. */
const FOLDER_SAMPLE_KEYS = 16;
/** While keys are found, rows are made anew after so long, and ten times what it took. */
const REFRESH_MS = 250;
const REFRESH_SHARE = 10;

/** A key or folder with what it takes up. */
export interface FolderShare extends Summary {
  readonly name: Uint8Array;
  readonly isFolder: boolean;
}

export interface BrowserOptions {
  readonly now?: () => number;
  readonly sampleKeys?: number;
}

export class KeyBrowser {
  /** Called when something has changed that the page shows. */
  onChange: () => void = () => {};
  readonly #session: Session;
  readonly #now: () => number;
  readonly #sampleKeys: number;
  #table = new KeyTable();
  #tree = new KeyTree(this.#table);
  #scanning = new Slices();
  #measuringPace = new Slices();
  #isHidden = false;
  #filter: KeyFilter = {};
  #view: View = "folders";
  #sorting: Sorting = { by: "name", isDescending: false };
  #list: Uint32Array | undefined;
  #largest: readonly FolderShare[] | undefined;
  readonly #types = new Map<string, readonly TypeShare[]>();
  #end: ScanEnd | undefined;
  #problem: string | undefined;
  /** Numbers up to which a column is known. */
  readonly #measured = new Map<Column, number>();
  readonly #measuring = new Set<Column>();
  readonly #refusals = new Map<Column, string>();
  /** Numbers of the keys that the user has picked. */
  readonly #picked = new Set<number>();
  #nextRefresh = 0;

  constructor(
    session: Session,
    { now = Date.now, sampleKeys = SAMPLE_KEYS }: BrowserOptions = {},
  ) {
    this.#session = session;
    this.#now = now;
    this.#sampleKeys = sampleKeys;
  }

  get table(): KeyTable {
    return this.#table;
  }

  get filter(): KeyFilter {
    return this.#filter;
  }

  get view(): View {
    return this.#view;
  }

  get sorting(): Sorting {
    return this.#sorting;
  }

  /** How the search ended; undefined while it goes on. */
  get end(): ScanEnd | undefined {
    return this.#end;
  }

  /** The server's reason why the search could not go on. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** Why a column stays empty. */
  refusal(column: Column): string | undefined {
    return this.#refusals.get(column);
  }

  /** The share of the keys whose value of the sorted column is known; 1 when it is all. */
  get sortedShare(): number {
    const { by } = this.#sorting;
    if (by === "name" || by === "count" || this.#refusals.has(by)) return 1;
    return this.#table.total === 0
      ? 1
      : (this.#measured.get(by) ?? 0) / this.#table.total;
  }

  /** Starts over, with all keys or those that match. */
  search(filter: KeyFilter): Promise<void> {
    this.close();
    this.#scanning = new Slices();
    this.#measuringPace = new Slices();
    this.setHidden(this.#isHidden);
    this.#filter = filter;
    this.#table = new KeyTable();
    this.#tree = new KeyTree(this.#table);
    this.#tree.sort(this.#sorting);
    this.#measured.clear();
    this.#measuring.clear();
    this.#refusals.clear();
    this.#picked.clear();
    this.#end = undefined;
    this.#problem = undefined;
    this.#refresh();
    return this.#find(this.#scanning);
  }

  /** Ends the search; what has been found stays, and can be sorted. */
  stop(): void {
    this.#scanning.stop();
  }

  /** Ends all that is under way. */
  close(): void {
    this.#scanning.stop();
    this.#measuringPace.stop();
  }

  /** Nothing is asked of the server while nobody looks. */
  setHidden(isHidden: boolean): void {
    this.#isHidden = isHidden;
    this.#scanning.setPaused(isHidden);
    this.#measuringPace.setPaused(isHidden);
  }

  show(view: View, sorting: Sorting): void {
    this.#view = view;
    this.#sorting = sorting;
    this.#tree.sort(sorting);
    this.#refresh();
    this.#measureSorted();
  }

  get rowCount(): number {
    return this.#timed(() =>
      this.#view === "folders" ? this.#tree.rowCount : this.#keys().length
    );
  }

  rows(from: number, count: number): Row[] {
    if (this.#view === "folders") return this.#tree.rows(from, count);
    return [...this.#keys().subarray(from, from + count)].map((number) => ({
      depth: 0,
      number,
      labelStart: 0,
      labelEnd: this.#table.name(number).length,
      isFolder: false,
      isOpen: false,
      start: 0,
      end: 0,
    }));
  }

  summary(row: Row): Summary {
    if (row.isFolder) {
      return this.#timed(() => this.#tree.summary(row.start, row.end));
    }
    const value = (column: Column) => this.#table.column(column)[row.number];
    return {
      count: 1,
      size: value("size"),
      isSizeExact: true,
      type: value("type"),
      expires: value("expires"),
      idle: value("idle"),
    };
  }

  /** Keys and memory by type, of all keys found or of those with a prefix. */
  types(prefix: Uint8Array): readonly TypeShare[] {
    const id = String(prefix);
    let shares = this.#types.get(id);
    if (shares === undefined) {
      shares = this.#timed(() =>
        shareByType(this.#table, this.#tree.numbers(prefix))
      );
      this.#types.set(id, shares);
    }
    return shares;
  }

  /** The folders and keys right below the top that take the most memory. */
  largestFolders(count: number): readonly FolderShare[] {
    this.#largest ??= this.#timed(() => {
      const tree = new KeyTree(this.#table);
      tree.sort({ by: "size", isDescending: true });
      return tree.rows(0, count).map((row) => ({
        name: this.#table.name(row.number).slice(0, row.labelEnd),
        isFolder: row.isFolder,
        ...tree.summary(row.start, row.end),
      }));
    });
    return this.#largest;
  }

  /** Names of the keys that the user has picked, without those that are gone. */
  get picked(): Uint8Array[] {
    return [...this.#picked].map((number) => this.#table.name(number))
      .filter((name) => this.#table.find(name) !== undefined);
  }

  isPicked(row: Row): boolean {
    return this.#picked.has(row.number) && !row.isFolder;
  }

  /** Picks keys, or no longer; folders among them are left out. */
  pick(rows: readonly Row[], isPicked: boolean): void {
    for (const { number, isFolder } of rows) {
      if (isFolder) continue;
      if (isPicked) this.#picked.add(number);
      else this.#picked.delete(number);
    }
    this.onChange();
  }

  pickNone(): void {
    this.#picked.clear();
    this.onChange();
  }

  toggle(row: Row): void {
    this.#tree.toggle(row);
    this.onChange();
  }

  parentIndex(index: number): number | undefined {
    return this.#view === "folders" ? this.#tree.parentIndex(index) : undefined;
  }

  /** Looks up all columns of the keys that are in sight, and again a TTL that has run out. */
  async measureRows(from: number, count: number): Promise<void> {
    const table = this.#table;
    const keys = this.rows(from, count).flatMap((row) =>
      !row.isFolder
        ? [row.number]
        : Number.isNaN(this.summary(row).size)
        ? this.#tree.sample(row, FOLDER_SAMPLE_KEYS)
        : []
    );
    const columns = COLUMNS.filter((column) => !this.#refusals.has(column));
    const asked = columns.map(async (column) => {
      const values = table.column(column);
      const validFrom = column === "expires" ? this.#now() / 1000 : -Infinity;
      // An unknown value is NaN, which fails the comparison too.
      const numbers = keys.filter((number) => !(values[number] >= validFrom));
      if (numbers.length === 0) return false;
      this.#refuse(
        column,
        await measure(this.#session, table, column, numbers, this.#now),
      );
      return true;
    });
    const { removed } = table;
    const hasAsked = (await Promise.all(asked)).includes(true);
    if (table !== this.#table) return;
    // New ones are shown in their own time.
    if (table.removed !== removed) this.#refresh();
    else if (hasAsked) this.onChange();
  }

  /** After keys were changed, deleted or made: what is known of them is out of date. */
  async renew(...names: Uint8Array[]): Promise<void> {
    const table = this.#table;
    table.add(names);
    const numbers = names.flatMap((name) => table.find(name) ?? []);
    await Promise.all(
      COLUMNS.filter((column) => !this.#refusals.has(column))
        .map((column) => measure(this.#session, table, column, numbers)),
    );
    if (table === this.#table) this.#refresh();
  }

  async #find(pace: Slices): Promise<void> {
    const table = this.#table;
    let hasSample = false;
    const onSlice = () => {
      if (pace.isStopped) return;
      if (!hasSample) {
        hasSample = true;
        for (const column of SAMPLE_COLUMNS) this.#measureTo(column, false);
      }
      this.#measureSorted();
      this.#refreshSometimes();
    };
    try {
      const end = await scanKeys(
        this.#session,
        table,
        this.#filter,
        pace,
        onSlice,
      );
      if (table === this.#table) this.#end = end;
    } catch (error) {
      if (table !== this.#table) return;
      this.#end = "stopped";
      this.#problem = (error as Error).message;
    }
    if (table !== this.#table) return;
    for (const column of SAMPLE_COLUMNS) this.#measureTo(column, false);
    this.#measureSorted();
    this.#refresh();
  }

  #measureSorted(): void {
    const { by } = this.#sorting;
    if (by !== "name" && by !== "count") this.#measureTo(by, true);
  }

  /** Measures a column, all of it or a sample, unless that is under way. */
  async #measureTo(column: Column, isAll: boolean): Promise<void> {
    const table = this.#table;
    const from = this.#measured.get(column) ?? 0;
    const end = isAll ? Infinity : this.#sampleKeys;
    if (
      from >= Math.min(end, table.total) || this.#measuring.has(column) ||
      this.#refusals.has(column)
    ) return;
    this.#measuring.add(column);
    const pace = this.#measuringPace;
    const { refusal } = await measureFrom(
      this.#session,
      table,
      column,
      from,
      pace,
      {
        end,
        onSlice: (next) => {
          if (table !== this.#table) return;
          this.#measured.set(column, next);
          table.sampled = Math.min(
            ...SAMPLE_COLUMNS.map((each) => this.#measured.get(each) ?? 0),
          );
          this.#refreshSometimes();
        },
      },
    );
    if (column === "size" && isAll) await this.#measureHeavyTypes(table);
    if (pace.isStopped) return;
    this.#measuring.delete(column);
    this.#refuse(column, refusal);
    if (column === this.#sorting.by) this.#measureTo(column, true);
    // While keys are still found, this column catches up with them again and again.
    if (this.#end === undefined) this.#refreshSometimes();
    else this.#refresh();
  }

  async #measureHeavyTypes(table: KeyTable): Promise<void> {
    if (this.#refusals.has("type")) return;
    const types = table.column("type");
    const numbers = heavyKeys(table).filter((key) => Number.isNaN(types[key]));
    this.#refuse("type", await measure(this.#session, table, "type", numbers));
  }

  #refuse(column: Column, reason: string | undefined): void {
    if (reason !== undefined) this.#refusals.set(column, reason);
  }

  #keys(): Uint32Array {
    return this.#list ??= listKeys(this.#table, this.#sorting);
  }

  #refreshSometimes(): void {
    if (this.#now() >= this.#nextRefresh) this.#refresh();
  }

  #refresh(): void {
    this.#list = undefined;
    this.#largest = undefined;
    this.#types.clear();
    this.#tree.refresh();
    this.#nextRefresh = this.#now() + REFRESH_MS;
    this.onChange();
  }

  /** Requests of the page after a refresh put off the next one. */
  #timed<T>(work: () => T): T {
    const start = this.#now();
    const result = work();
    this.#nextRefresh += (this.#now() - start) * REFRESH_SHARE;
    return result;
  }
}
