/** Edits of a paged document. They reach its pages at once, and the core's undo log takes them back. */

import { fromWithin, JsonEdit, type JsonLocation } from "../document.ts";
import { type JsonNode, keysTo } from "../path/mod.ts";
import { valueBytes } from "../size.ts";
import {
  cloneValue,
  type JsonArray,
  type JsonObject,
  type JsonValue,
} from "../value.ts";
import { membersOf, type PagedDocument } from "./document.ts";

function isWithin(location: JsonLocation, outer: JsonLocation): boolean {
  return outer.length <= location.length &&
    outer.every((key, index) => key === location[index]);
}

/** See the top of the file. */
export class PagedEdit extends JsonEdit<PagedDocument> {
  override valueAt(location: JsonLocation): JsonValue | undefined {
    return this.document.editable(() => super.valueAt(location));
  }

  override replaceAt(location: JsonLocation, value: JsonValue): boolean {
    return this.document.editable(() => super.replaceAt(location, value));
  }

  override merge(location: JsonLocation, patch: JsonValue): boolean {
    return this.document.editable(() => super.merge(location, patch));
  }

  /** A paged member would be gone by the time that it is replied. */
  override take(array: JsonArray, index: number): JsonValue {
    const found = array[index];
    this.work.hold(valueBytes(found));
    const value = cloneValue(found);
    this.remove(array, index, 1);
    return value;
  }

  /** The values of the nodes are copies, so their places are looked up again, the last first. */
  override removeNodes(nodes: readonly JsonNode[]): number {
    const outermost: JsonLocation[] = [];
    const locations = nodes.map((node) => keysTo(node, this.work));
    for (const location of locations.sort(fromWithin).reverse()) {
      const last = outermost.at(-1);
      if (last === undefined || !isWithin(location, last)) {
        outermost.push(location);
      }
    }
    for (const location of outermost.reverse()) {
      const container = this.valueAt(location.slice(0, -1));
      const key = location.at(-1)!;
      if (typeof key === "number") this.remove(container as JsonArray, key, 1);
      else this.removeKey(container as JsonObject, key);
    }
    return outermost.length;
  }

  protected override willChange(container: JsonArray | JsonObject): void {
    this.document.willChange(container);
  }

  /** No tree stays in memory, and measuring a paged value would read all of it. */
  protected override bytesOf(): number {
    return 0;
  }

  protected override splice(
    array: JsonArray,
    index: number,
    count: number,
    values: readonly JsonValue[],
  ): void {
    const members = membersOf(array);
    if (members === undefined) return super.splice(array, index, count, values);
    if (count > 0) members.remove(index, count);
    members.insert(index, values);
    this.changes++;
  }
}
