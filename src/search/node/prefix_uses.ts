/**
 * The key prefixes that a search command uses, for access control. They follow from its
 * spec: the arguments named `index` and `alias`, and its `indexUse`.
 */

import { type PrefixUse, READ, WRITE } from "../../acl/mod.ts";
import type { Call } from "../../framework/call.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import { FrameArguments } from "../../framework/frame_arguments.ts";
import type { TextArguments } from "../../framework/spec.ts";
import { type Catalog, findIndex, STRING_BYTES } from "../catalog/catalog.ts";
import { CATALOG_BYTES_MAX } from "../catalog/limits.ts";
import { parseSchema } from "../catalog/parse_schema.ts";
import { SearchError } from "../model/errors.ts";
import type { Schema } from "../model/schema.ts";
import { ClientError } from "../../base/client_error.ts";

/**
 * Reads the arguments, and returns the function that looks them up in a catalog. An index
 * that does not exist has no prefixes: the handler reports it.
 *
 * @param allowsPartial whether a user who may read some keys of an index may query it
 */
export function prefixFinder(
  { spec, parent }: CommandEntry,
  args: TextArguments,
  allowsPartial: boolean,
): (catalog: Catalog) => PrefixUse[] {
  const use = spec.indexUse?.(args) ?? "read";
  const isPartial = allowsPartial && use === "query";
  const schema = use === "create" ? definedSchema(args) : undefined;
  const defined = schema?.prefixes;
  // A temporary index deletes its keys when it expires.
  const isDeleting = use === "delete" || Boolean(schema?.idleSeconds);
  const needed = isDeleting ? [READ, WRITE] : [READ];
  const names = (spec.arguments ?? []).flatMap(({ name: kind }, place) => {
    if (kind !== "index" && kind !== "alias") return [];
    const index = place + (parent === undefined ? 1 : 2);
    return [{ index, kind, name: args.text(index) }];
  });
  return (catalog) =>
    names.flatMap(({ index, kind, name }) => {
      // This fails or does nothing, and applications do it at every start.
      if (use === "create" && catalog.indexes.has(name)) return [];
      // An index hides an alias of the same name, so making either affects the other.
      const target = kind === "alias" ? catalog.aliases.get(name) : undefined;
      const found = (target === undefined ? [name] : [name, target])
        .map((one) => findIndex(catalog, one)?.schema.prefixes);
      return [...found, defined].filter((prefixes) => prefixes !== undefined)
        .flatMap((prefixes) =>
          needed.map((permissions) => ({
            index,
            prefixes,
            permissions,
            isPartial,
          }))
        );
    });
}

/**
 * Guards an edit of a cluster's catalog, which may be newer than `known`, which the call was
 * checked against. The result throws `SearchError` if a name has come to cover other keys.
 */
export function withinCheckedPrefixes(
  { client, core, entry, services: { access } }: Call,
  known: Catalog,
  edit: (catalog: Catalog) => Catalog,
): (catalog: Catalog) => Catalog {
  if (access.mayReadAllKeys(client, entry)) return edit;
  const find = prefixFinder(entry, new FrameArguments(core, 0), false);
  const prefixesIn = (catalog: Catalog): string[] =>
    find(catalog).flatMap(({ prefixes }) => prefixes);
  const checked = new Set(prefixesIn(known));
  return (catalog) => {
    if (prefixesIn(catalog).every((one) => checked.has(one))) {
      return edit(catalog);
    }
    throw new SearchError("TRYAGAIN The index has changed meanwhile");
  };
}

/** The schema in the arguments of `FT.CREATE`; undefined if the handler will refuse them. */
function definedSchema(args: TextArguments): Schema | undefined {
  const words: string[] = [];
  for (let at = 1, bytes = 0; at < args.length; at++) {
    const word = args.text(at);
    bytes += word.length + STRING_BYTES;
    if (bytes > CATALOG_BYTES_MAX) return undefined;
    words.push(word);
  }
  try {
    return parseSchema(words).schema;
  } catch (error) {
    if (error instanceof ClientError) return undefined;
    throw error;
  }
}
