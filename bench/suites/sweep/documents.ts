/** JSON documents of any size, made of the JSON files of the installed npm packages. */

import { Buffer } from "node:buffer";
import { join } from "node:path";
import { ROOT } from "../../servers/checkouts.ts";

type Json = null | boolean | number | string | Json[] | { [key: string]: Json };

/** Serializes a value as one language's standard library does by default. */
export type Writer = (value: Json) => string;

/** The bytes of a document or a record without its contents, roughly. */
const FRAME_BYTES = 30;

export const JAVASCRIPT: Writer = (value) => JSON.stringify(value);

/** Python's `json.dumps`: spaces after separators, only ASCII, and exponents below 0.0001. */
export const PYTHON: Writer = (value) => {
  if (typeof value === "string") {
    return JSON.stringify(value).replace(
      /[^ -~]/g,
      (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`,
    );
  }
  if (typeof value === "number" && value !== 0 && Math.abs(value) < 1e-4) {
    return value.toExponential().replace(/e-(\d)$/, "e-0$1");
  }
  if (value === null || typeof value !== "object") return String(value);
  if (Array.isArray(value)) return `[${value.map(PYTHON).join(", ")}]`;
  const members = Object.entries(value).map(([key, member]) =>
    `${PYTHON(key)}: ${PYTHON(member)}`
  );
  return `{${members.join(", ")}}`;
};

function filesBelow(directory: string): string[] {
  return [...Deno.readDirSync(directory)].flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.isDirectory) return filesBelow(path);
    return entry.isFile && entry.name.endsWith(".json") ? [path] : [];
  });
}

let files: Json[] | undefined;

/** The contents of the packages' files. Those with comments, such as a `tsconfig.json`, are skipped. */
function packageFiles(): Json[] {
  return files ??= filesBelow(join(ROOT, "node_modules")).sort()
    .flatMap((path) => {
      try {
        return [JSON.parse(Deno.readTextFileSync(path))];
      } catch (error) {
        if (error instanceof SyntaxError) return [];
        throw error;
      }
    });
}

/** Those members of a file that fit into so many bytes. */
function shortened(file: Json, bytes: number, write: Writer): Json {
  const members = Object.entries(file ?? {}).filter(([key, member]) => {
    const { length } = write({ [key]: member });
    if (length > bytes) return false;
    bytes -= length;
    return true;
  });
  return Object.fromEntries(members);
}

/**
 * A document of about `bytes` in UTF-8, with one character per byte. It has an empty array `log`,
 * and `records` with a counter `n`, a `score` and a `file` each. The files repeat.
 */
export function documentOf(
  bytes: number,
  write: Writer,
): { text: string; records: number } {
  const all = packageFiles();
  const recordOf = (file: Json, at: number): string =>
    write({ n: 0, score: Number(`${51 + at % 49}e-${6 - at % 5}`), file });
  const texts = all.map(recordOf);
  const records: string[] = [];
  for (let left = bytes - FRAME_BYTES; left > FRAME_BYTES;) {
    const at = records.length % all.length;
    const text = texts[at].length <= left
      ? texts[at]
      : recordOf(shortened(all[at], left - FRAME_BYTES, write), at);
    records.push(text);
    left -= text.length;
  }
  const [, separator] = write([0, 0]).split("0");
  const text = write({ log: [], records: [0] })
    .replace("0", () => records.join(separator));
  return {
    text: Buffer.from(text).toString("latin1"),
    records: records.length,
  };
}
