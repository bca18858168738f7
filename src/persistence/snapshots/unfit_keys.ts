/** Finds the values that the reader of an RDB cannot hold. */

import { toText } from "../../base/byte_string.ts";
import { isFormAtLeast, type RdbForm } from "../../base/rdb_form.ts";
import {
  type Keyspace,
  type TypeTable,
  type TypeTraits,
  valueCount,
} from "../../keyspace/mod.ts";
import type { Core } from "../../core/mod.ts";
import { FORMS } from "./snapshot.ts";

/**
 * A value that the reader of an RDB cannot hold. If its type has an `oldestServer`, the
 * reader lacks the type, and the key may be unknown. Otherwise its elements expire.
 */
export class UnfitKey extends Error {
  readonly db: number;
  /** A byte string. */
  readonly key: string;
  readonly type: TypeTraits;

  constructor(db: number, key: string, type: TypeTraits) {
    super(describe(db, key, type));
    this.name = "UnfitKey";
    this.db = db;
    this.key = key;
    this.type = type;
  }
}

function describe(db: number, key: string, type: TypeTraits): string {
  const { nouns: [singular, plural], oldestServer, expiringElements } = type;
  if (oldestServer !== undefined) {
    return `the data contains ${plural}, which require ${oldestServer.release}`;
  }
  const { noun, limitation } = expiringElements!;
  const place = `'${toText(key)}' in database ${db}`;
  return `the ${singular} ${place} has ${noun} that expire, which ${limitation}`;
}

/** Tells the core which readers have each type, so that it can refuse keys that are on disk. */
export function declareTypeForms({ x }: Core, types: TypeTable): void {
  for (const { tag, oldestServer } of types.all) {
    if (oldestServer === undefined) continue;
    const bits = (Object.keys(FORMS) as RdbForm[])
      .filter((form) => isFormAtLeast(form, oldestServer.form))
      .reduce((all, form) => all | 1 << FORMS[form], 0);
    x.typeSetForms(tag, bits);
  }
}

/** A key in memory that the reader cannot hold; undefined if there is none. */
export function findUnfitKey(
  { core, databases, types }: Keyspace,
  form: RdbForm,
): UnfitKey | undefined {
  if (form === "aikv") return undefined;
  const { x } = core;
  for (const type of types.all) {
    const oldest = type.oldestServer;
    if (oldest === undefined || isFormAtLeast(form, oldest.form)) continue;
    if (valueCount(x, type) > 0) return new UnfitKey(0, "", type);
  }
  for (let db = 0; db < databases; db++) {
    // Members of sets expire since Redis 8.12, whose form is not written here.
    const entry = form === "redis-7.0"
      ? x.fieldExpiresAny(db) || x.tierTimedAny(db, false)
      : x.memberExpiresAny(db) || x.tierTimedAny(db, true);
    if (entry === 0) continue;
    return new UnfitKey(
      db,
      core.text(x.entryKey(entry), x.entryKeyLength(entry)),
      types.ofTag(x.entryType(entry)),
    );
  }
  return undefined;
}
