/** Real records, read at run time from what Debian installs. Texts have one character per byte. */

import { Buffer } from "node:buffer";
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { dictionaryTexts } from "../search/datasets.ts";

/** The fields of a record. */
export type Fields = Readonly<Record<string, string>>;

const UNICODE_DATA = "/usr/share/unicode/UnicodeData.txt";
const UNICODE_FIELDS = [
  ...["code", "name", "category", "combining", "bidi", "decomposition"],
  ...["decimal", "digit", "numeric", "mirrored", "old_name", "comment"],
  ...["uppercase", "lowercase", "titlecase"],
];
const RANDOM_VALUES = 20_000;
const RANDOM_VALUE_BYTES = 828;

/** The paragraphs of Debian's package index. */
export function packages(): Fields[] {
  const index = execFileSync("apt-cache", ["dumpavail"], {
    encoding: "latin1",
    maxBuffer: 2 ** 29,
  }).trim();
  if (index === "") throw new Error("it needs `apt-get update`");
  return index.split("\n\n").map((paragraph) =>
    Object.fromEntries(
      paragraph.split(/\n(?! )/).map((line) => {
        const colon = line.indexOf(":");
        return [line.slice(0, colon), line.slice(colon + 2)];
      }),
    )
  );
}

/** The entries of an English dictionary: prose. */
export function definitions(): Fields[] {
  return dictionaryTexts().map((entry) => {
    const text = Buffer.from(entry).toString("latin1");
    return { word: text.split(/[\\\n]/, 1)[0].trim(), text };
  });
}

/** The characters of the Unicode Character Database: short records. */
export function characters(): Fields[] {
  if (!existsSync(UNICODE_DATA)) {
    throw new Error("it needs Debian's unicode-data");
  }
  return readFileSync(UNICODE_DATA, "latin1").trimEnd().split("\n").map((
    line,
  ) =>
    Object.fromEntries(
      line.split(";").map((value, i) => [UNICODE_FIELDS[i], value]).filter((
        [, value],
      ) => value !== ""),
    )
  );
}

/** Values that do not compress, as long as the mean package record. */
export function randomValues(): Fields[] {
  return Array.from(
    { length: RANDOM_VALUES },
    () => ({ value: randomBytes(RANDOM_VALUE_BYTES).toString("latin1") }),
  );
}
