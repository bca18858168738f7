/**
 * Advisory locks, which Node.js does not offer. A lock of `flock(2)` belongs to the open
 * file, whoever asked for it: so a program that is given the descriptor takes it, and it
 * stays with this process when that program has ended.
 */

import process from "node:process";
import { FileError } from "../../base/file_error.ts";

/** Descriptor that the program finds the file at. */
const GIVEN = 3;
const IS_HELD = 1;

/** Programs that can do it: util-linux's and BusyBox's, and one that macOS has. */
const PROGRAMS: readonly (readonly [string, ...string[]])[] = [
  ["flock", "-x", "-n", String(GIVEN)],
  [
    "perl",
    "-e",
    `open(F, ">>&=${GIVEN}") or exit 2; exit(flock(F, 6) ? 0 : $!{EWOULDBLOCK} ? ${IS_HELD} : 2)`,
  ],
];

/** Takes the lock of an open file; false if another has it. */
export function tryLock(descriptor: number, path: string): boolean {
  // Loaded here, because most servers lock nothing.
  const { spawnSync } = process.getBuiltinModule("node:child_process");
  for (const [program, ...args] of PROGRAMS) {
    const { status } = spawnSync(program, args, {
      stdio: ["ignore", "ignore", "ignore", descriptor],
    });
    if (status === 0) return true;
    if (status === IS_HELD) return false;
  }
  throw new FileError(
    "EUNKNOWN",
    path,
    "No locks available: the file system does not support locking, or the flock program is not installed",
  );
}
