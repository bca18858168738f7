/** Counts the entries of the large `Map`s and `Set`s of this process, private ones included. */

/** Smaller tables are not counted. */
export const TABLE_ENTRIES_MIN = 32;

type Table = Map<unknown, unknown> | Set<unknown>;

/** Follows the tables that grow from now on. `using` stops that. */
export class LargeTables {
  readonly #seen = new WeakSet<Table>();
  #tables: { table: WeakRef<Table>; place: string }[] = [];
  readonly #set = Map.prototype.set;
  readonly #add = Set.prototype.add;

  constructor() {
    const note = (table: Table) => this.#note(table);
    const [set, add] = [this.#set, this.#add];
    Map.prototype.set = function (key, value) {
      if (this.size === TABLE_ENTRIES_MIN) note(this);
      return set.call(this, key, value);
    };
    Set.prototype.add = function (value) {
      if (this.size === TABLE_ENTRIES_MIN) note(this);
      return add.call(this, value);
    };
  }

  #note(table: Table): void {
    if (this.#seen.has(table)) return;
    this.#seen.add(table);
    const place = /\/(src\/[\w/]+\.ts:\d+)/.exec(new Error().stack!)?.[1];
    if (place) this.#tables.push({ table: new WeakRef(table), place });
  }

  /** The entries of the tables that have not been collected, by the line of `src` that fills them. */
  entries(): Record<string, number> {
    this.#tables = this.#tables.filter(({ table }) => table.deref());
    const entries: Record<string, number> = {};
    for (const { table, place } of this.#tables) {
      entries[place] = (entries[place] ?? 0) + table.deref()!.size;
    }
    return entries;
  }

  [Symbol.dispose](): void {
    Map.prototype.set = this.#set;
    Set.prototype.add = this.#add;
  }
}
