/** INFO: how many keys have values of which size, as in Redis 8. */

import type { InfoOutput } from "../../framework/info_text.ts";
import type { Services } from "../../framework/services.ts";

/** Types in the order of the core's counts, and that of the section. */
const NAMES = [
  "strings_sizes",
  "lists_items",
  "sets_items",
  "zsets_items",
  "hashes_items",
];

/** The least size of a class: `1`, `2`, `512`, `1K`, `2M`. */
function sizeText(sizeClass: number): string {
  if (sizeClass === 0) return "0";
  const log = sizeClass - 1;
  return `${2 ** (log % 10)}${["", "K", "M", "G"][Math.floor(log / 10)]}`;
}

/** `# Keysizes`: a line for each type of which a database has keys. */
export function writeKeySizes(out: InfoOutput, { keySizes }: Services): void {
  const { counts, age } = keySizes.ask();
  if (age !== undefined) out.field("keysizes_age_seconds", age);
  for (const [db, ofTypes] of counts) {
    for (const [type, ofClasses] of ofTypes.entries()) {
      const classes: string[] = [];
      for (const [sizeClass, count] of ofClasses.entries()) {
        if (count !== 0) classes.push(`${sizeText(sizeClass)}=${count}`);
      }
      if (classes.length === 0) continue;
      out.field(`db${db}_distrib_${NAMES[type]}`, classes.join(","));
    }
  }
}
