/**
 * Advisory locks, which Node.js does not offer. A lock of `flock(2)` belongs to the open
 * file, whoever asked for it: so a program that is given the descriptor takes it, and it
 * stays with this process when that program has ended.
 */

import { closeSync, constants, fstatSync, openSync } from "node:fs";
import { tmpdir } from "node:os";
import process from "node:process";
import { FileError } from "../../base/file_error.ts";
import type { FileStat } from "../../base/interfaces.ts";
import { type Bind, LockSocket } from "../_lock_socket.ts";
import { listenOnDeno, NEEDS_DENO_LISTENER } from "./deno_listener.ts";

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

/** Takes the `flock` of an open file; false if another has it, undefined if no program can. */
function flock(descriptor: number): boolean | undefined {
  // Loaded here, because most servers lock nothing.
  const { spawnSync } = process.getBuiltinModule("node:child_process");
  for (const [program, ...args] of PROGRAMS) {
    try {
      const { status } = spawnSync(program, args, {
        stdio: ["ignore", "ignore", "ignore", descriptor],
      });
      if (status === 0 || status === IS_HELD) return status === 0;
    } catch {
      // A sandbox forbids child processes.
    }
  }
  return undefined;
}

function listen(path: string): { close(): void } | undefined {
  if (NEEDS_DENO_LISTENER) {
    try {
      return listenOnDeno(path, true);
    } catch {
      return undefined;
    }
  }
  const server = process.getBuiltinModule("node:net")
    .createServer((socket) => socket.destroy());
  server.on("error", () => {}).listen({ path, exclusive: true }).unref();
  return server.listening ? server : undefined;
}

const bind: Bind = (name) => {
  const server = listen(name);
  if (server !== undefined) return server;
  // The error comes later. If another name can be had, this one is taken.
  const other = listen(`\0aikv-probe-${Math.random()}`);
  if (other === undefined) throw new Error("there are no abstract sockets");
  other.close();
  return "held";
};

/** libuv's flags for Windows: no sharing, and deletion at the close. */
const UV_FS_O_EXLOCK = 0x10000000;
const UV_FS_O_TEMPORARY = 0x40;

/**
 * Windows gives the name of a pipe to one server at a time, among all users. Wine does not,
 * so a temporary file that cannot be shared is held too. Returns what releases both.
 */
function lockOnWindows(name: string): (() => void) | undefined {
  const pipe = listen(`\\\\.\\pipe\\${name}`);
  if (pipe === undefined) return undefined;
  let file: number | undefined;
  try {
    file = openSync(
      `${tmpdir()}\\${name}`,
      constants.O_CREAT | UV_FS_O_EXLOCK | UV_FS_O_TEMPORARY,
    );
  } catch (error) {
    if ((error as { code?: string }).code === "EBUSY") return void pipe.close();
  }
  return () => {
    if (file !== undefined) closeSync(file);
    pipe.close();
  };
}

/** The lock of an open file: its socket, and its `flock` if a program can take that. */
export class FileLock extends LockSocket {
  #unlock: (() => void) | undefined = undefined;

  constructor() {
    super(bind);
  }

  /** False if another has it. */
  tryLock(descriptor: number, stat: FileStat, path: string): boolean {
    if (process.platform === "win32") {
      // The number of a file has more bits there than a double.
      const { dev, ino } = fstatSync(descriptor, { bigint: true });
      this.#unlock ??= lockOnWindows(`aikv-lock-${dev}-${ino}`);
      return this.#unlock !== undefined;
    }
    const hasSocket = this.take(stat);
    const isLocked = hasSocket !== false && (flock(descriptor) ?? hasSocket);
    if (isLocked === false) this.release();
    if (isLocked !== undefined) return isLocked;
    throw new FileError(
      "EUNKNOWN",
      path,
      "No locks available: the file system does not support locking, or the flock program is not installed",
    );
  }

  override release(): void {
    super.release();
    this.#unlock?.();
    this.#unlock = undefined;
  }
}
