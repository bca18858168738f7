/**
 * Tables, sized as Lua 5.1 sizes them: `#t` of a table with holes depends on
 * how long its array part is.
 *
 * The array part is for keys 1 to `arraySize`. All others are in `nodes`,
 * which keeps the entries whose value has become nil until it is full, as
 * Lua's nodes do: so a traversal may clear fields, and clearing is cheap.
 *
 * Most lists have no gaps. Then `array` has their items and nothing else: its length is
 * that of the list. Once there is a gap, `array` is as long as the array part.
 *
 * Values are those of JavaScript, without the tags that the interpreter's stack has:
 * nil is `undefined`, the light userdata NULL is `null`.
 */

import { allocate, announceText, HeapFull, spend } from "./meter.ts";
import { EMPTY, type Key, Layout, orderOfNodes } from "./node_order.ts";
import { Nodes, NODES_MAX } from "./nodes.ts";
import { newItems, NO_ITEMS, ofOneKind } from "./items.ts";
import { type SharedKeys, sharedKeysOf } from "./shared_keys.ts";
import {
  ARRAY_MAX,
  arraySize,
  constructorSize,
  countInteger,
  countsOfKeys,
  isArrayIndex,
  powerOfTwo,
  recordCapacity,
} from "./table_sizes.ts";
import { type Order, type Plan, type Shape, shapeOf } from "./shapes.ts";

/** Bytes of V8's heap that a value in each part takes, with what finds it. */
const ITEM_BYTES = 64;
const NODE_BYTES = 160;
/** The same for its place in the order of traversal. */
const ORDER_BYTES = 64;
/** Steps that finding its place counts for. */
const ORDER_STEPS = 16;
/** A traversal of more nodes keeps their layout, which further keys then update. */
const REORDERED_MAX = 32;
/** A table that gets a field most likely gets others. */
const FIELDS_MIN = 4;
/** Empty slots that a step of a traversal may pass for nothing. */
const SKIPPED_MAX = 16;

/** The entry that `next` has found last. */
export const entry: { key: unknown; value: unknown } = {
  key: undefined,
  value: undefined,
};

export class Table {
  /** Items from 1 on. Never put any into it yourself: empty tables share it. */
  array: unknown[] = NO_ITEMS;
  arraySize = 0;
  /** Whether some of `array` may be nil. */
  hasGaps = false;
  nodes: Nodes | null = null;
  /** How many keys `nodes` holds before it grows: 0 or a power of two. */
  nodeCapacity = 0;
  metatable: Table | null = null;
  /** Bit n is set when the table, as a metatable, has no metamethod n. */
  flags = 0;
  isReadOnly = false;
  /** Places of `nodes` in the order of traversal; made when one begins. */
  #order: readonly number[] | null = null;
  /** The capacity from which `nodes` has grown by doubling to what it is. */
  firstCapacity = 0;

  /** A list of the values, as long as it would be had they been added one by one. */
  static fromItems(items: unknown[]): Table {
    const table = new Table();
    if (items.length === 0) return table;
    const { length } = items;
    if (length > ARRAY_MAX) throw new HeapFull();
    table.array = ofOneKind(items);
    table.arraySize = powerOfTwo(length);
    if (items.includes(undefined)) table.#openGaps();
    return table;
  }

  /**
   * A list of at most {@linkcode PLANNED_MAX} values, as it comes out when they are set
   * one by one: those that are nil leave traces. Bit n of `nils` is set if value n is.
   */
  static fromItemsWithNils(items: unknown[], nils: number): Table {
    const { length } = items;
    // The highest bit tells the length.
    const id = nils | (1 << length);
    let plan = plansOfLists.get(id);
    if (plan === undefined) {
      plan = Table.#plan(items.map((_, index) => index + 1), nils);
      keepPlan(plansOfLists, id, plan);
    }
    return Table.#make(plan, items);
  }

  /** A record as it comes out when its fields are set one by one. */
  static fromFields(shape: Shape, values: unknown[]): Table {
    return Table.#make(shape.plan ??= Table.#plan(shape.names, 0), values);
  }

  /** The same of at most {@linkcode PLANNED_MAX} fields, some of them nil. */
  static fromFieldsWithNils(
    shape: Shape,
    values: unknown[],
    nils: number,
  ): Table {
    let plan = shape.plansWithNils.get(nils);
    if (plan === undefined) {
      plan = Table.#plan(shape.names, nils);
      keepPlan(shape.plansWithNils, nils, plan);
    }
    return Table.#make(plan, values);
  }

  static #plan(keys: readonly Key[], nils: number): Plan {
    const table = new Table();
    for (const [index, key] of keys.entries()) {
      table.set(key, (nils >>> index & 1) === 1 ? undefined : index);
    }
    const { array, arraySize, firstCapacity, nodeCapacity, nodes } = table;
    const places = (nodes?.keys ?? []).slice(0, nodes?.size ?? 0)
      .map((key) => keys.indexOf(key));
    return {
      ...{ arraySize, listSize: array.length, hasGaps: table.hasGaps },
      keys: nodes === null
        ? null
        : sharedKeysOf(places.map((place) => keys[place])),
      sources: places.every((source, place) => source === place) &&
          places.length === keys.length
        ? null
        : places,
      ...{ nodeCapacity, firstCapacity },
      hasDead: table.#hasDead,
      layout: table.#layout,
    };
  }

  static #make(plan: Plan, values: unknown[]): Table {
    const table = new Table();
    const { hasDead, keys, layout, listSize, nodeCapacity, sources } = plan;
    table.arraySize = plan.arraySize;
    if (listSize > 0) {
      table.array = ofOneKind(values.slice(0, listSize));
      if (plan.hasGaps) table.#openGaps();
    }
    if (keys === null) return table;
    allocate(nodeCapacity * NODE_BYTES);
    const fields = sources === null
      ? values
      : sources.map((source) => values[source]);
    if (fields.length > 0) ofOneKind(fields);
    table.nodes = Nodes.ofRecord(keys, fields, hasDead);
    table.nodeCapacity = nodeCapacity;
    table.firstCapacity = plan.firstCapacity;
    table.#hasDead = hasDead;
    table.#layout = layout;
    table.#sharesLayout = layout !== null;
    return table;
  }

  /** The order of a table that has nothing but names, none of which has become nil. */
  recordOrder(): Order | undefined {
    const { array, nodes } = this;
    if (array.length > 0 || nodes === null || this.#hasDead) return undefined;
    return shapeOf(nodes.keys, nodes.size)?.order(this.firstCapacity);
  }

  /** How many values a table has that is a list without gaps; 0: it is something else. */
  listLength(): number {
    const { array, nodes } = this;
    if (nodes !== null && nodes.size > 0) return 0;
    let length = array.length;
    if (!this.hasGaps) return length;
    if (length > SKIPPED_MAX) spend(length / SKIPPED_MAX | 0);
    while (length > 0 && array[length - 1] === undefined) length--;
    for (let index = 0; index < length; index++) {
      if (array[index] === undefined) return 0;
    }
    return length;
  }

  /** Whether values in `nodes` have become nil. */
  #hasDead = false;
  /** Which key is where, once it depends on when keys died, or many are traversed. */
  #layout: Layout | null = null;
  /** Whether other tables have the same layout, which must not be changed then. */
  #sharesLayout = false;

  getNumber(key: number): unknown {
    const { array, nodes } = this;
    if (key >= 1 && key <= array.length) {
      const value = array[key - 1];
      if (value !== undefined) return value;
    }
    return nodes === null ? undefined : nodes.get(key);
  }

  getString(key: string): unknown {
    const { nodes } = this;
    return nodes === null ? undefined : nodes.get(key);
  }

  get(key: unknown): unknown {
    if (typeof key === "number") return this.getNumber(key);
    if (typeof key === "string") announceText(key);
    const { nodes } = this;
    return nodes === null ? undefined : nodes.get(key);
  }

  /** `key` must not be NaN. */
  setNumber(key: number, value: unknown): void {
    if (isArrayIndex(key, this.arraySize)) this.#setItem(key, value);
    else if (this.nodeCapacity === 0 && this.#isAppend(key)) {
      this.#lengthen();
      this.#setItem(key, value);
    } else this.setNode(key, value);
  }

  /** Of a key that is in the array part. */
  #setItem(key: number, value: unknown): void {
    const { array } = this;
    const { length } = array;
    if (value === undefined) {
      if (key > length) return;
      if (key === length && !this.hasGaps) array.pop();
      else {
        this.#openGaps();
        array[key - 1] = undefined;
      }
    } else if (key <= length) array[key - 1] = value;
    else if (key > length + 1) {
      this.#openGaps();
      this.array[key - 1] = value;
    } else if (array === NO_ITEMS) this.array = newItems(value);
    else array.push(value);
  }

  /** Fills the array part up, so that each of its places can be set. */
  #openGaps(): void {
    if (this.array === NO_ITEMS) this.array = newItems(undefined);
    const { array, arraySize } = this;
    while (array.length < arraySize) array.push(undefined);
    this.hasGaps = true;
  }

  /** Looks whether there are still gaps. */
  #closeGaps(): void {
    const { array } = this;
    let { length } = array;
    while (length > 0 && array[length - 1] === undefined) length--;
    for (let index = 0; index < length; index++) {
      if (array[index] === undefined) return;
    }
    this.hasGaps = false;
    if (length === 0) this.array = NO_ITEMS;
    else array.length = length;
  }

  /** Of a key that is not in the array part, and neither nil nor NaN. */
  setNode(key: Key, value: unknown): void {
    const { nodes } = this;
    const place = nodes === null ? -1 : nodes.placeOf(key);
    if (place >= 0) nodes!.values[place] = value;
    else this.#addNode(key, value);
    if (value === undefined) this.#noteDead();
  }

  /** A value in `nodes` has become nil. */
  #noteDead(): void {
    this.#hasDead = true;
    this.nodes?.keepKeys();
  }

  /** `key` must be neither nil nor NaN. */
  set(key: Key, value: unknown): void {
    if (typeof key === "number") return this.setNumber(key, value);
    if (typeof key === "string") announceText(key);
    this.setNode(key, value);
  }

  /** Whether assigning to a key that the table does not have takes a metamethod. */
  #hasNewIndex(): boolean {
    const { metatable } = this;
    return metatable !== null &&
      metatable.getString("__newindex") !== undefined;
  }

  /** Sets a field when that takes no metamethod and is no error; says whether it did. */
  setOwnNumber(key: number, value: unknown): boolean {
    if (this.isReadOnly || key !== key) return false;
    if (this.#hasNewIndex() && this.getNumber(key) === undefined) return false;
    this.setNumber(key, value);
    this.flags = 0;
    return true;
  }

  /** The same of a string key; a field's name may be one that other tables share. */
  setOwnString(key: string, value: unknown, isField = false): boolean {
    if (this.isReadOnly) return false;
    const { nodes } = this;
    const place = nodes === null ? -1 : nodes.placeOf(key);
    const isNew = place < 0 || nodes!.values[place] === undefined;
    if (isNew && this.#hasNewIndex()) return false;
    if (place < 0) this.#addNode(key, value, isField);
    else nodes!.values[place] = value;
    if (value === undefined) this.#noteDead();
    this.flags = 0;
    return true;
  }

  /**
   * Puts an item between others of a list that has no gaps, and room for one more. Says
   * whether it is such a list, and has been changed.
   */
  insertItem(place: unknown, value: unknown): boolean {
    const { array, arraySize } = this;
    const { length } = array;
    if (
      length === arraySize || length === 0 || this.isReadOnly ||
      !isArrayIndex(place, length + 1)
    ) return false;
    array.splice(place - 1, 0, value);
    return true;
  }

  /** Takes an item out of such a list; `undefined`: it is none, or has no such item. */
  removeItem(place: unknown): unknown {
    const { array, arraySize, hasGaps } = this;
    const { length } = array;
    const isList = length < arraySize || (!hasGaps && this.nodeCapacity === 0);
    if (!isList || this.isReadOnly || !isArrayIndex(place, length)) {
      return undefined;
    }
    if (place === length) return array.pop();
    if (place === 1) return array.shift();
    return array.splice(place - 1, 1)[0];
  }

  /**
   * Adds a field to a record or an empty table, which has the other ones of `shared`.
   * Says whether that takes no metamethod, is no error, and moves no key.
   */
  addField(shared: SharedKeys, value: unknown): boolean {
    if (this.isReadOnly || this.#hasNewIndex()) return false;
    const { length } = shared.keys;
    if (length > this.nodeCapacity) {
      if (this.arraySize > 0) return false;
      announceNodes(length);
      this.nodeCapacity = powerOfTwo(length);
    }
    this.nodes ??= new Nodes(Math.max(this.nodeCapacity, FIELDS_MIN));
    this.nodes.append(shared, value);
    this.#order = null;
    this.flags = 0;
    return true;
  }

  /** All values, in any order. */
  *values(): Iterable<unknown> {
    yield* this.array;
    const { nodes } = this;
    if (nodes !== null) yield* nodes.values.slice(0, nodes.size);
  }

  /** A table with fields that others have, too, none of them nil. */
  static ofFields(
    shared: SharedKeys,
    capacity: number,
    values: unknown[],
  ): Table {
    const table = new Table();
    table.nodeCapacity = table.firstCapacity = capacity;
    table.nodes = Nodes.ofRecord(shared, ofOneKind(values));
    return table;
  }

  /**
   * A list as a constructor makes it, without gaps.
   *
   * @param listSize items that the constructor tells
   */
  static fromConstructor(items: unknown[], listSize: number): Table {
    const { length } = items;
    const table = new Table();
    if (listSize > 0) table.arraySize = constructorSize(listSize);
    if (length === 0) return table;
    if (length > table.arraySize) table.arraySize = length;
    allocate(length * ITEM_BYTES);
    table.array = ofOneKind(items);
    return table;
  }

  /** Room for a constructor's fields, of a table that is empty. */
  presize(listSize: number, recordSize: number): void {
    if (listSize > 0) this.arraySize = constructorSize(listSize);
    if (recordSize > 0) {
      this.nodeCapacity = recordCapacity(recordSize);
      this.firstCapacity = this.nodeCapacity;
    }
  }

  /** Makes the array part at least so long. */
  presizeList(size: number): void {
    if (size > this.arraySize) this.resize(size, this.nodeCapacity);
  }

  #addNode(key: Key, value: unknown, isField = false): void {
    this.nodes ??= new Nodes(this.nodeCapacity);
    this.#order = null;
    if (!this.#makeRoom(key)) {
      this.#rehash(key);
      if (typeof key === "number") return this.setNumber(key, value);
      if (!this.#makeRoom(key)) throw new Error("a table without room");
    }
    if (isField && !this.#hasDead) this.nodes.addField(key as string, value);
    else this.nodes.add(key, value);
  }

  /** Says whether there is room for a new key in `nodes`. */
  #makeRoom(key: Key): boolean {
    const nodes = this.nodes!;
    if (this.#layout === null) {
      if (!this.#hasDead) return nodes.size < this.nodeCapacity;
      this.#layout = this.#newLayout();
    } else if (this.#sharesLayout) this.#layout = this.#layout.copy();
    this.#sharesLayout = false;
    return this.#layout.add(key, nodes);
  }

  #newLayout(): Layout {
    const layout = new Layout();
    layout.fill(this.nodes!, this.firstCapacity);
    this.#sharesLayout = false;
    return layout;
  }

  /** Makes room for one more key, and moves to the array part what may be there. */
  #rehash(extraKey: Key): void {
    if (this.#isAppend(extraKey)) return this.#lengthen();
    if (this.arraySize === 0 && this.#growsByDoubling(extraKey)) {
      const { size } = this.nodes!;
      announceNodes(size);
      this.nodeCapacity = powerOfTwo(size + 1);
      return;
    }
    const counts = countsOfKeys.fill(0);
    let total = this.#countArray(counts);
    let integers = total;
    const { keys, size: nodeCount, values } = this.nodes!;
    for (let place = 0; place < nodeCount; place++) {
      if (values[place] === undefined) continue;
      integers += countInteger(keys[place], counts);
      total++;
    }
    integers += countInteger(extraKey, counts);
    total++;
    const { size, used } = arraySize(counts, integers);
    this.resize(size, total - used);
  }

  /** Makes room in a full array part, when there is nothing else. */
  #lengthen(): void {
    const { arraySize } = this;
    allocate((arraySize + 1) * ITEM_BYTES);
    this.arraySize = powerOfTwo(arraySize + 1);
  }

  /** Whether the key goes to the end of a full array part, and there is nothing else. */
  #isAppend(extraKey: Key): boolean {
    const { array, arraySize, nodes } = this;
    if (extraKey !== arraySize + 1 || array.length < arraySize) return false;
    if (nodes !== null && nodes.size > 0) return false;
    if (arraySize >= ARRAY_MAX) return false;
    if (this.hasGaps) this.#closeGaps();
    if (this.array.length < arraySize || this.hasGaps) return false;
    this.nodeCapacity = 0;
    this.#hasDead = false;
    return true;
  }

  /** Whether no node has to go or to move to the array part. */
  #growsByDoubling(extraKey: Key): boolean {
    if (typeof extraKey === "number" || this.#layout !== null) return false;
    const { keys, shape, size, values } = this.nodes!;
    if (shape > 0) return true;
    for (let place = 0; place < size; place++) {
      if (values[place] === undefined || typeof keys[place] === "number") {
        return false;
      }
    }
    return true;
  }

  #countArray(counts: Int32Array): number {
    let total = 0;
    for (let bits = 0, first = 1, last = 1; first <= this.array.length;) {
      const end = Math.min(last, this.array.length);
      for (let index = first; index <= end; index++) {
        if (this.array[index - 1] !== undefined) {
          counts[bits]++;
          total++;
        }
      }
      first = last + 1;
      last *= 2;
      bits++;
    }
    return total;
  }

  /** Gives the array part `size` slots, and room for `nodeCount` nodes. */
  resize(size: number, nodeCount: number): void {
    const { array, arraySize, nodes: old } = this;
    if (size > arraySize) allocate((size - arraySize) * ITEM_BYTES);
    announceNodes(nodeCount);
    const moved = size < array.length ? array.slice(size) : NOTHING;
    const reinserted = old === null ? NOTHING : this.#orderOf(old);
    this.#layout = null;
    this.#hasDead = false;
    this.arraySize = size;
    if (size === 0) {
      this.array = NO_ITEMS;
      this.hasGaps = false;
    } else if (size < array.length) array.length = size;
    if (this.hasGaps) this.#openGaps();
    this.nodeCapacity = nodeCount === 0 ? 0 : powerOfTwo(nodeCount);
    this.firstCapacity = this.nodeCapacity;
    this.#order = null;
    const nodes = old === null && moved.length === 0
      ? null
      : new Nodes(this.nodeCapacity);
    this.nodes = nodes;
    for (let index = 0; index < moved.length; index++) {
      const value = moved[index];
      if (value !== undefined) nodes!.add(size + index + 1, value);
    }
    for (let index = reinserted.length - 1; index >= 0; index--) {
      const key = old!.keys[reinserted[index]];
      const value = old!.values[reinserted[index]];
      if (value === undefined) continue;
      if (isArrayIndex(key, size)) this.#setItem(key, value);
      else nodes!.add(key, value);
    }
    if (this.hasGaps) this.#closeGaps();
  }

  /** A border: `t[n]` is not nil and `t[n + 1]` is. */
  length(): number {
    const { array } = this;
    const size = array.length;
    if (size < this.arraySize) return size;
    if (size > 0 && array[size - 1] === undefined) {
      let low = 0;
      let high = size;
      while (high - low > 1) {
        const middle = (low + high) >>> 1;
        if (array[middle - 1] === undefined) high = middle;
        else low = middle;
      }
      return low;
    }
    return this.nodeCapacity === 0 ? size : this.#unboundLength(size);
  }

  #unboundLength(size: number): number {
    let low = size;
    let high = size + 1;
    while (this.getNumber(high) !== undefined) {
      low = high;
      high *= 2;
      if (high > 0x7ffffffd) {
        let index = 1;
        while (this.getNumber(index) !== undefined) index++;
        spend(index);
        return index - 1;
      }
    }
    while (high - low > 1) {
      const middle = Math.floor((low + high) / 2);
      if (this.getNumber(middle) === undefined) high = middle;
      else low = middle;
    }
    return low;
  }

  /**
   * Finds the {@linkcode entry} after `key` (nil: the first). Gives false after the
   * last, and `undefined` when there is no such key.
   */
  next(key: unknown): boolean | undefined {
    const { array } = this;
    let index = 0;
    let position = 0;
    if (key !== undefined) {
      if (isArrayIndex(key, this.arraySize)) index = key;
      else {
        const found = this.#positionOf(key);
        if (found === undefined) return undefined;
        index = array.length;
        position = found + 1;
      }
    }
    for (const first = index; index < array.length; index++) {
      const value = array[index];
      if (value === undefined) continue;
      if (index - first > SKIPPED_MAX) spend(index - first);
      entry.key = index + 1;
      entry.value = value;
      return true;
    }
    return this.#nextNode(position);
  }

  #nextNode(position: number): boolean {
    const { nodes } = this;
    if (nodes === null) return false;
    const order = this.nodeOrder();
    for (const first = position; position < order.length; position++) {
      const place = order[position];
      const value = place === EMPTY ? undefined : nodes.values[place];
      if (value === undefined) continue;
      if (position - first > SKIPPED_MAX) spend((position - first) * 4);
      entry.key = nodes.keys[place];
      entry.value = value;
      this.#lastPosition = position;
      return true;
    }
    return false;
  }

  /** Where the last step of a traversal was: the next one is most likely after it. */
  #lastPosition = 0;

  #positionOf(key: Key): number | undefined {
    const { nodes } = this;
    if (nodes === null) return undefined;
    const last = this.#order?.[this.#lastPosition];
    if (last !== undefined && nodes.keys[last] === key) {
      return this.#lastPosition;
    }
    const place = nodes.placeOf(key);
    if (place < 0) return undefined;
    const order = this.nodeOrder();
    return this.#layout?.positionOf(place) ?? order.indexOf(place);
  }

  /** Places of `nodes`, which there are, in the order of traversal. Some may be `EMPTY`. */
  nodeOrder(): readonly number[] {
    return this.#order ??= this.#layout?.places ?? this.#makeOrder();
  }

  #makeOrder(): readonly number[] {
    const { shared, size } = this.nodes!;
    allocate(size * ORDER_BYTES);
    spend(size * ORDER_STEPS);
    // `addField` adds shared keys without the layout.
    return size <= REORDERED_MAX || shared !== null
      ? this.#orderOf(this.nodes!)
      : (this.#layout = this.#newLayout()).places;
  }

  #orderOf(nodes: Nodes): readonly number[] {
    const { firstCapacity } = this;
    return this.#layout?.order() ?? nodes.shared?.order(firstCapacity) ??
      shapeOf(nodes.keys, nodes.size)?.order(firstCapacity).places ??
      orderOfNodes(nodes, firstCapacity);
  }
}

const NOTHING: readonly never[] = [];

/** So many values have a bit each. */
export const PLANNED_MAX = 24;
const PLANS_MAX = 64;
/** By the bits of values that are nil, and one above them. */
const plansOfLists = new Map<number, Plan>();

function keepPlan(plans: Map<number, Plan>, id: number, plan: Plan): void {
  if (plans.size === PLANS_MAX) plans.clear();
  plans.set(id, plan);
}

/** Before so many nodes are made, or as many again. */
function announceNodes(count: number): void {
  if (count >= NODES_MAX) throw new HeapFull();
  allocate(count * NODE_BYTES);
}
