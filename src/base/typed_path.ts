/** Recognizes a path that was meant as a URL, or that a shell was meant to expand. */

import type { Files } from "./interfaces.ts";
import { isWindowsPath } from "./path.ts";

const LIKE_URL = "looks like a URL, but would be a local path";
const VARIABLE = "has a variable that was not expanded";
const MISTAKES: readonly (readonly [pattern: RegExp, reason: string])[] = [
  [/^\s|\s$|[\r\n\t]/, "has stray white space"],
  [/^["'`‘“]|["'`’”]$/, "has stray quotes"],
  [
    /^(?:s3[an]?|gc?s|az|https?|file|rediss?|arn)(?:[:;\\]|\/\/|\/:).*/i,
    LIKE_URL,
  ],
  [/^[\w.@+-]*:[/\\].*|:\/\/.*/, LIKE_URL],
  [/^~/, "has a ~ that was not expanded"],
  [/\$[a-z_{(]|\{\{|`/i, VARIABLE],
  // Two hexadecimal digits are percent-encoding.
  [/%(?![\da-f]{2}%)[a-z_]\w*%/i, VARIABLE],
  [/^--/, "looks like an option"],
];

/** Why a path looks like a mistake, and its part up to the name that does. */
export function pathMistake(
  path: string,
): { readonly reason: string; readonly part: string } | undefined {
  if (/^\/?\.\//.test(path)) return undefined;
  for (const [pattern, reason] of MISTAKES) {
    const match = pattern.exec(path);
    if (match === null) continue;
    const end = path.indexOf("/", match.index + match[0].length);
    return { reason, part: end < 0 ? path : path.slice(0, end) };
  }
  return undefined;
}

/** The message for such a path as the value of an option. One that exists is not refused. */
export function checkPath(
  files: Files,
  option: string,
  path: string,
): { readonly text: string; readonly isRefused: boolean } | undefined {
  const isOnDrive = isWindowsPath(files.currentDirectory()) &&
    /^[a-z]:[\\/](?![\\/])/i.test(path);
  // The drive would look like the scheme of a URL.
  const mistake = pathMistake(isOnDrive ? path.slice(2) : path);
  if (mistake === undefined) return undefined;
  const isRefused = files.stat(mistake.part) === null;
  // A URL may hold a password.
  const shown = JSON.stringify(path.replace(/:.*@/, ":…@"));
  const start = path.startsWith("/") ? "/./" : "./";
  const text =
    `${option} ${shown} ${mistake.reason}. If you mean this path, begin it with ${start}`;
  return { isRefused, text: isRefused ? text : `Warning: ${text}` };
}
