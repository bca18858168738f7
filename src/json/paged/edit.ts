/** Edits of a paged document. They reach its pages at once, and the core's undo log takes them back. */

import { JsonEdit, type JsonLocation } from "../edit.ts";
import type { JsonArray, JsonObject, JsonValue } from "../value.ts";
import type { PagedDocument } from "./document.ts";

/** An edit that also writes back the fragments which it changes. */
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

  protected override willChange(container: JsonArray | JsonObject): void {
    super.willChange(container);
    this.document.willChange(container);
  }
}
