/** Edits of a document whose arrays and objects are views (view.ts). */

import {
  fromWithin,
  JsonEdit,
  type JsonLocation,
  type Rooted,
} from "./document.ts";
import { type JsonNode, keysTo } from "./path/mod.ts";
import { valueBytes } from "./size.ts";
import {
  cloneValue,
  isContainer,
  type JsonArray,
  type JsonObject,
  type JsonValue,
} from "./value.ts";
import { forReadingWhole, membersOf } from "./view.ts";
import type { JsonWork } from "./work.ts";

function isWithin(location: JsonLocation, outer: JsonLocation): boolean {
  return outer.length <= location.length &&
    outer.every((key, index) => key === location[index]);
}

/** An edit that its document's storage rolls back, and that adds nothing to any tree. */
export class ViewEdit<Document extends Rooted> extends JsonEdit<Document> {
  constructor(document: Document, work: JsonWork) {
    super(document, work, Infinity);
  }

  /** What a view shows would be gone by the time that it is replied. */
  override take(array: JsonArray, index: number): JsonValue {
    const member = array[index];
    const found = isContainer(member) ? forReadingWhole(member) : member;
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

  /** No tree stays in memory, and measuring a view would read all of it. */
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
