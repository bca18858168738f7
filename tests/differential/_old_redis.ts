/** Comparing data with those of Redis 7.0, which shows the same values differently. */

import {
  programVersion,
  redisBinary,
  type RespValue,
} from "../_support/mod.ts";
import { textOf } from "./_intended.ts";

/** Whether this is the run of an `interoperabilityTest` with Redis 7.0. */
export function isReferenceOld(): boolean {
  return programVersion(redisBinary())!.startsWith("7.0.");
}

/** An encoding as both servers name it. Redis 7.0 has no listpacks for lists and sets. */
export function commonEncoding(type: string, encoding: string): string {
  // Redis 8 embeds a string depending on the length of its key too.
  if (!isReferenceOld()) return encoding === "embstr" ? "raw" : encoding;
  if (encoding !== "listpack") return encoding;
  if (type === "list") return "quicklist";
  return type === "set" ? "hashtable" : encoding;
}

/**
 * Fields of XINFO that Redis has since 8, and those in which it counts since then what
 * groups have read where entries are gone; see stream_lag_test.ts.
 */
const FIELDS_SINCE_8 = [
  ...["nacked-count", "idmp-duration", "idmp-maxsize", "pids-tracked"],
  ...["iids-tracked", "iids-added", "iids-duplicates"],
  ...["entries-read", "lag"],
];

/** A reply of XINFO without what Redis says since 8. */
function withoutNewFields(value: RespValue): RespValue {
  if (!("items" in value) || value.items === null) return value;
  const { items } = value;
  const isNew = (item: RespValue | undefined) =>
    item !== undefined && FIELDS_SINCE_8.includes(`${textOf(item)}`);
  const left = items.filter((item, at) =>
    !isNew(item) && !isNew(items[at - 1])
  );
  return { ...value, items: left.map(withoutNewFields) } as RespValue;
}

/**
 * What both versions say of consumer groups. Those of 7.4 have a consumer from its
 * first attempt to read on, not from the first entry it is given, and tell when
 * that was: both are left out.
 */
export function commonStreamInfo(value: RespValue): RespValue {
  return isReferenceOld() ? withoutIdlers(withoutNewFields(value)) : value;
}

function withoutIdlers(value: RespValue): RespValue {
  if (!("items" in value) || value.items === null) return value;
  const items: RespValue[] = [];
  for (let at = 0; at < value.items.length; at++) {
    const item = value.items[at];
    const name = textOf(item);
    if (name === "inactive" || name === "active-time") at++;
    else if (name === "consumers" && value.items[at + 1]?.kind === "integer") {
      at++;
    } else if (!isIdler(item)) items.push(withoutIdlers(item));
  }
  return { ...value, items } as RespValue;
}

/** Whether a reply describes a consumer for which nothing is pending. */
function isIdler(value: RespValue): boolean {
  if (!("items" in value) || value.items === null) return false;
  const names = value.items.map(textOf);
  const field = names.includes("idle")
    ? "pending"
    : names.includes("seen-time")
    ? "pel-count"
    : undefined;
  const count = field && value.items[names.indexOf(field) + 1];
  return count !== undefined && typeof count === "object" &&
    count.kind === "integer" && count.value === 0n;
}
