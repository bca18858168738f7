/** Parses the counted arguments of `SORTBY`. */

import { lowerCase } from "../../base/byte_string.ts";
import { excerpt } from "../expression/value.ts";
import type { Arguments } from "../model/arguments.ts";
import { SearchError } from "../model/errors.ts";
import type { SortKey } from "./steps.ts";

const SORT_KEYS_MAX = 8;

export function parseSortKeys(args: Arguments): SortKey[] {
  const keys: { name: string; isAscending: boolean }[] = [];
  for (const word of args.counted("SORTBY")) {
    const direction = lowerCase(word);
    if (word[0] === "@") keys.push({ name: word.slice(1), isAscending: true });
    else if (keys.length > 0 && (direction === "asc" || direction === "desc")) {
      keys.at(-1)!.isAscending = direction === "asc";
    } else {
      throw new SearchError(
        `MISSING ASC or DESC after sort field (${
          excerpt(word)
        }). Missing prefix: name requires '@' prefix, JSON path require '$' prefix, got: ${
          excerpt(word)
        } in SORTBY`,
      );
    }
  }
  if (keys.length > SORT_KEYS_MAX) {
    throw new SearchError(
      `SORTBY exceeds maximum of ${SORT_KEYS_MAX} fields. Cannot sort by more than ${SORT_KEYS_MAX} fields`,
      "LIMIT_OVER",
    );
  }
  return keys;
}
