/**
 * Places in compiled code that name a field. Tables that a place sees are mostly made
 * in the same way, and have the field in the same place.
 */

import { interned, type SharedKeys, Table } from "../lua/mod.ts";
import { bail } from "./bail.ts";
import { assign, inherited } from "./metamethods.ts";
import { isNan } from "./values.ts";

/** An inline cache: the position at which one expression last found its field. */
export class FieldSite {
  readonly name: string;
  /** The keys of the last table, and where the field was; 0: they were its own. */
  shape = -1;
  place = 0;
  /** The keys of the last table that got the field, 0 if it had none, and what they became. */
  before = -1;
  after: SharedKeys | null = null;

  constructor(name: string) {
    this.name = interned(name);
  }
}

/** `object.name` */
export function field(object: unknown, site: FieldSite): unknown {
  return object instanceof Table
    ? fieldOf(object, site)
    : bail("a field of no table");
}

export function fieldOf(table: Table, site: FieldSite): unknown {
  const { nodes } = table;
  return nodes !== null && nodes.shape === site.shape
    ? nodes.values[site.place]
    : findField(table, site);
}

function findField(table: Table, site: FieldSite): unknown {
  const { nodes } = table;
  let value: unknown = undefined;
  if (nodes !== null) {
    let { place } = site;
    if (place >= nodes.size || nodes.keys[place] !== site.name) {
      place = nodes.placeOf(site.name);
    }
    if (place >= 0) {
      value = nodes.values[place];
      site.place = place;
      site.shape = nodes.shape > 0 ? nodes.shape : -1;
    }
  }
  return value === undefined && table.metatable !== null
    ? inherited(table, site.name)
    : value;
}

/** `object.name` of a table that others have, too: its metamethods are the interpreter's. */
export function sharedField(object: unknown, site: FieldSite): unknown {
  if (!(object instanceof Table) || object.metatable === null) {
    return field(object, site);
  }
  return object.getString(site.name) ?? bail("a metatable that others have");
}

/** `object.name = value` */
export function setField(
  object: unknown,
  site: FieldSite,
  value: unknown,
): void {
  if (object instanceof Table) setFieldOf(object, site, value);
  else bail("a field of no table");
}

export function setFieldOf(
  table: Table,
  site: FieldSite,
  value: unknown,
): void {
  const { nodes } = table;
  if (
    nodes !== null && nodes.shape === site.shape && value !== undefined &&
    !isNan(value) && table.isReadOnly === false
  ) nodes.values[site.place] = value;
  else putField(table, site, value);
}

function putField(table: Table, site: FieldSite, value: unknown): void {
  const { nodes } = table;
  const { after, name } = site;
  // Which sign a NaN has, the interpreter knows; C prints it.
  if (isNan(value)) bail("not a number");
  const shape = nodes === null ? 0 : nodes.shape;
  const isKnown = shape === site.before && (shape > 0 || nodes === null);
  if (
    isKnown && after !== null && value !== undefined &&
    table.addField(after, value)
  ) return;
  const size = nodes === null ? 0 : nodes.size;
  if (!table.setOwnString(name, value, true)) return assign(table, name, value);
  const { nodes: now } = table;
  if (now === null || now.shape === 0) return;
  if (now.size === size) {
    site.place = now.placeOf(name);
    site.shape = now.shape;
  } else if (shape > 0 || nodes === null) {
    site.before = shape;
    site.after = now.shared;
  }
}
