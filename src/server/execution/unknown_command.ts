/** Errors for commands whose names are not known. */

import { untilNul } from "../../base/byte_string.ts";
import type { Core } from "../../core/mod.ts";

/** Longest name, and longest part of the arguments, that an error repeats. */
const NAME_BYTES_MAX = 128;
const ARGUMENTS_BYTES_MAX = 128;

/** An argument of the current frame as an error repeats it: up to a NUL or `max` bytes. */
export function shownArgument(core: Core, index: number, max: number): string {
  const length = core.x.argLength(index) >>> 0;
  return untilNul(core.text(core.x.argPtr(index), Math.min(max, length)));
}

/** Whether the frame is the first line of a request, or a header, of HTTP. */
export function isHttp(core: Core): boolean {
  return /^(post|host:)$/i.test(shownArgument(core, 0, 8));
}

/** The error for the command in the frame. */
export function unknownCommand(core: Core): string {
  const name = shownArgument(core, 0, NAME_BYTES_MAX);
  const argc = core.x.frameCount();
  if (argc === 1) return `ERR unknown command '${name}'`;
  let args = "";
  for (let i = 1; i < argc && args.length < ARGUMENTS_BYTES_MAX; i++) {
    args += `'${shownArgument(core, i, ARGUMENTS_BYTES_MAX - args.length)}' `;
  }
  return `ERR unknown command '${name}', with args beginning with: ${args}`;
}
