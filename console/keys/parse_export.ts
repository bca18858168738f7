/** Reads a file of exported keys (transfer.ts), which a person or another program may have edited. */

import * as byteString from "../../src/base/byte_string.ts";
import { decodeTextFile } from "../../src/base/text_file.ts";
import { readEscaped, showInLine, toBytes } from "./bytes.ts";

/** One line of a file. */
export interface Exported {
  readonly name: Uint8Array;
  /** 0 if it does not expire. */
  readonly expiresAt: number;
  readonly dump: Uint8Array;
}

const FIELDS = ["key", "expiresat", "dump"];
/** A time before 1973 is in seconds or is a duration, and its key would be skipped as expired. */
const TIME_MS_MIN = 1e11;
/** A decoder leaves U+FFFD for what it cannot read, and UTF-8 has no form for half a surrogate pair. */
const UNREADABLE = /[\ufffd\p{Surrogate}]/u;

function fail(cause: string): never {
  throw new Error(cause);
}

function show(value: unknown): string {
  return showInLine(toBytes(JSON.stringify(value)), 60);
}

/** Lists the names in a valid JSON object, including the repeated ones that `JSON.parse` drops. */
function namesIn(line: string): string[] {
  // With its escapes masked, a string ends at the next quote.
  const strings = line.replace(/\\./g, "__").matchAll(/("[^"]*")\s*(:)?/g);
  return [...strings].filter((match) => match[2]).map((match) =>
    JSON.parse(line.slice(match.index, match.index + match[1].length))
  );
}

/** Returns a line's values by the names in `FIELDS`, which may be written as `ExpiresAt` or `expires_at`. */
function fieldsOf(line: string): Map<string, unknown> {
  let object: Record<string, unknown>;
  try {
    object = JSON.parse(line);
  } catch (error) {
    fail(`each line must be one JSON object (${(error as Error).message})`);
  }
  if (!line.startsWith("{")) fail("each line must be one JSON object");
  const fields = new Map<string, unknown>();
  for (const name of namesIn(line)) {
    const field = name.toLowerCase().replace(/[-_ ]/g, "");
    if (!FIELDS.includes(field)) {
      fail(`the field ${show(name)} is none of "key", "expiresAt" and "dump"`);
    }
    if (fields.has(field)) fail(`it repeats the field ${show(name)}`);
    fields.set(field, object[name]);
  }
  return fields;
}

function parseName(key: unknown): Uint8Array {
  if (typeof key !== "string") fail('"key" is missing or is not a string');
  if (UNREADABLE.test(key)) {
    fail(
      `the key ${
        show(key)
      } has an unreadable character. Save the file as UTF-8`,
    );
  }
  return readEscaped(key);
}

function parseTime(value: unknown): number {
  const time = typeof value === "string" && /^\d+$/.test(value)
    ? Number(value)
    : value ?? 0;
  const isValid = typeof time === "number" && Number.isInteger(time) &&
    (time === 0 || time >= TIME_MS_MIN);
  return isValid ? time : fail(
    `"expiresAt" is ${
      show(value)
    }, but must be a Unix time in milliseconds, or null`,
  );
}

function parseDump(dump: unknown): Uint8Array {
  if (typeof dump !== "string") fail('"dump" is missing or is not a string');
  try {
    return byteString.toBytes(atob(dump));
  } catch {
    fail('"dump" is not Base64');
  }
}

/** All keys of a file. Throws at the first line that is none, so that nothing is imported. */
export function parseExport(file: Uint8Array): Exported[] {
  const lines = byteString.toText(decodeTextFile(file, "import")).split("\n");
  const lineNumbers = new Map<string, number>();
  return lines.flatMap((line, index) => {
    if (line.trim() === "") return [];
    try {
      const fields = fieldsOf(line.trim());
      const name = parseName(fields.get("key"));
      const id = byteString.fromBytes(name);
      if (lineNumbers.has(id)) {
        fail(
          `it repeats the key "${showInLine(name)}" of line ${
            lineNumbers.get(id)
          }`,
        );
      }
      lineNumbers.set(id, index + 1);
      const expiresAt = parseTime(fields.get("expiresat"));
      return [{ name, expiresAt, dump: parseDump(fields.get("dump")) }];
    } catch (error) {
      const cause = (error as Error).message;
      throw new Error(
        `Line ${
          index + 1
        } is not an exported key: ${cause}. Nothing was imported.`,
      );
    }
  });
}
