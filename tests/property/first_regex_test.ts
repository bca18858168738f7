/** The cheap test for expressions that the first release matched otherwise misses none. */

import { strict as assert } from "node:assert";
import {
  firstRegex,
  mayMatchDifferently,
} from "../../src/json/path/first_regex.ts";
import { isMatch } from "../../src/json/path/regex.ts";
import { JsonWork } from "../../src/json/work.ts";
import { operations, withSeed } from "./_operations.ts";

const PIECES = [
  ..."aAéks1.^$*+?|()[]-{}",
  ...[..."wWdDsSbBnrvfA.-/0"].map((letter) => `\\${letter}`),
  ...["(?i)", "(?m)", "(?s)", "(?:", "(?=a)", "[^", "{2}", "{1,}", "\\1"],
  ...["\\p{L}", "\\P{Lu}", "\\pL", "\\u00e9", "\\x41", "[a-z]", "[[:alpha:]]"],
];
const CHARACTERS = [..."aaAéÉkK\u212aſ1٣ _-.\n\r\v\f\u0085\u00a0\u2028😀"];

Deno.test("a replayed pattern matches as in the first release, or is reported", () =>
  withSeed((random) => {
    const some = (items: string[], most: number) =>
      Array.from({ length: random.integer(0, most) }, () => random.pick(items))
        .join("");
    const work = new JsonWork();
    work.begin(true, Infinity);
    let differences = 0;
    for (let round = operations(5000); round > 0; round--) {
      const kind = random.pick(
        ["contains", "contains", "match", "search"] as const,
      );
      const pattern = some(PIECES, 4);
      for (let count = 0; count < 8; count++) {
        const text = some(CHARACTERS, 3);
        const first = firstRegex(kind, pattern)?.test(text) ?? false;
        const shown = JSON.stringify({ kind, pattern, text });
        for (const isFirstRelease of [true, false]) {
          let isReported = false;
          work.ambiguity = { isFirstRelease, report: () => isReported = true };
          const matches = isMatch(kind, text, pattern, work);
          if (matches === first) continue;
          assert(!isFirstRelease && isReported, shown);
          differences++;
        }
      }
    }
    assert(differences > 0);
    assert(!mayMatchDifferently("contains", "^\\w.$", "ab"));
  }));
