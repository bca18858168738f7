/** The file of `--secret-file`. */

import { decodeText, type Text } from "../../base/byte_string.ts";
import { FileError, fileErrorText } from "../../base/file_error.ts";
import type { Files } from "../../base/interfaces.ts";
import { readTextFile } from "../../base/text_file.ts";
import { UsageError } from "../../base/tool_options.ts";

/** The prefix in an etcd whose certificates come from that file. */
export const STORE_PREFIX = "aikv-machines";

const LENGTH_MAX = 1024;

/** Its lines that are not blank, of which there may be one or two. Throws {@linkcode UsageError}. */
export function readSecrets(
  files: Files,
  path: string,
  lengthMin: number,
  linesMax: 1 | 2,
): Text[] {
  let content: string;
  try {
    content = readTextFile(files, path);
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    throw new UsageError(`${path} cannot be read: ${fileErrorText(error)}`);
  }
  const text = decodeText(content);
  if (text === undefined) throw new UsageError(`${path} must be valid UTF-8`);
  const lines = text.split("\n").filter((line) => !/^[ \t]*$/.test(line));
  const isValid = (line: string): boolean =>
    line.length >= lengthMin && line.length <= LENGTH_MAX &&
    !/\p{Cc}/u.test(line);
  if (lines.length > 0 && lines.length <= linesMax && lines.every(isValid)) {
    return lines;
  }
  const count = linesMax === 1 ? "one line" : "one or two lines";
  throw new UsageError(
    `${path} must hold ${count} of ${lengthMin} to ${LENGTH_MAX} characters`,
  );
}
