/** Reads the keys that are to be copied. */

import { fromBytes, toBytes } from "../../../../base/byte_string.ts";
import { keySlot } from "../../../../base/key_slot.ts";
import type { Part } from "../../../../base/resp/encoder.ts";
import { bulkOf } from "../../../../base/resp/replies.ts";
import { type SeriesLinks, seriesLinksOf } from "../source/series_links.ts";
import type { SourceReader } from "../source/source_reader.ts";
import type { DoubtfulKey } from "./doubts.ts";
import { databaseOf, keyIdOf, nameOf } from "./key_id.ts";

/** A time series as it was read. */
export interface Member {
  readonly key: DoubtfulKey;
  /** A byte string. */
  readonly name: string;
  readonly payload: Uint8Array | undefined;
  /** The reply to `PEXPIRETIME`. */
  readonly expiry: Uint8Array;
  readonly links: SeriesLinks;
}

/** The commands that read a key's payload and expiry time. */
export function readingOf({ id }: DoubtfulKey): Part[][] {
  const name = nameOf(id);
  return [["DUMP", name], ["PEXPIRETIME", name]];
}

/**
 * Reads series of one slot and database, and all others of that slot that are linked with
 * them, at one offset. Undefined after a problem, such as a series that has been deleted.
 */
export async function readFamily(
  source: SourceReader,
  first: readonly DoubtfulKey[],
  onProblem: (problem: string) => void,
): Promise<{ members: Member[]; offset: number } | undefined> {
  const [{ slot, id }] = first;
  const db = databaseOf(id);
  const ids = new Set(first.map(({ id }) => id));
  for (;;) {
    const keys = [...ids].map((id) => ({ slot, id }));
    const commands = keys.flatMap((
      key,
    ) => [...readingOf(key), ["TS.INFO", nameOf(key.id)]]);
    const read = await source.readCopy(db, commands, onProblem);
    if (read === undefined) return undefined;
    const members = keys.map((key, at): Member => {
      const [dump, expiry, info] = read.results.slice(3 * at, 3 * at + 3);
      const name = fromBytes(nameOf(key.id));
      const links = seriesLinksOf(info);
      return { key, name, payload: bulkOf(dump), expiry, links };
    });
    for (const name of members.flatMap(linkedNames).map(toBytes)) {
      if (keySlot(name) === slot) ids.add(keyIdOf(db, name));
    }
    if (ids.size === keys.length) return { members, offset: read.offset };
  }
}

function linkedNames({ links: { source, rules } }: Member): string[] {
  const destinations = rules.map(({ destination }) => destination);
  return source === undefined ? destinations : [source, ...destinations];
}
