/**
 * A disk of a few megabytes that can be filled and emptied: a tmpfs where that
 * may be mounted, or the small file system that `AIKV_SMALL_DISK` names.
 */

import { statfsSync } from "node:fs";

/** A file system must be smaller than that to be filled by a test. */
const BYTES_MAX = 64 * 1024 * 1024;
const BLOCK = new Uint8Array(64 * 1024).fill(1);

function run(command: string, ...args: string[]): string | undefined {
  try {
    const { success, stderr } = new Deno.Command(command, {
      args,
      stdin: "null",
      stdout: "null",
      stderr: "piped",
    }).outputSync();
    return success ? undefined : new TextDecoder().decode(stderr).trim();
  } catch (error) {
    return (error as Error).message;
  }
}

export class SmallDisk {
  readonly directory: string;
  readonly #isMounted: boolean;
  /** Up to when it has last had room, as far as it is full now. */
  #fullSinceMs: number | undefined = undefined;
  #emptiedMs = 0;

  private constructor(directory: string, isMounted: boolean) {
    this.directory = directory;
    this.#isMounted = isMounted;
  }

  /** A disk, or why there can be none. */
  static make(megabytes: number): SmallDisk | string {
    const given = Deno.env.get("AIKV_SMALL_DISK");
    if (given !== undefined) {
      const { blocks, bsize } = statfsSync(given);
      if (blocks * bsize > BYTES_MAX) {
        return `${given} is too large to be filled`;
      }
      const prefix = `${given}/aikv-`;
      return new SmallDisk(Deno.makeTempDirSync({ dir: given, prefix }), false);
    }
    const directory = Deno.makeTempDirSync({ prefix: "aikv-disk-" });
    const options = ["-o", `size=${megabytes}m`];
    const problem = run("mount", "-t", "tmpfs", ...options, "aikv", directory);
    if (problem === undefined) return new SmallDisk(directory, true);
    Deno.removeSync(directory);
    return problem;
  }

  get #ballast(): string {
    return `${this.directory}/ballast`;
  }

  /** Leaves so many bytes, or a few more. */
  fill(bytes: number): void {
    const { bavail, bsize } = statfsSync(this.directory);
    let rest = bavail * bsize - bytes;
    this.#fullSinceMs ??= performance.now();
    using file = Deno.openSync(this.#ballast, { create: true, append: true });
    try {
      for (; rest > 0; rest -= BLOCK.length) {
        file.writeSync(BLOCK.subarray(0, Math.min(rest, BLOCK.length)));
      }
    } catch {
      // Somebody else was faster.
    }
  }

  empty(): void {
    try {
      Deno.removeSync(this.#ballast);
    } catch {
      // There was none.
    }
    this.#emptiedMs = performance.now();
  }

  /** What was to be written before this moment has had room, if `graceMs` is enough to write it. */
  sureMs(graceMs: number): number {
    const nowMs = performance.now();
    const isSettled = this.#emptiedMs > (this.#fullSinceMs ?? 0) &&
      nowMs - this.#emptiedMs > graceMs;
    if (isSettled) this.#fullSinceMs = undefined;
    return this.#fullSinceMs ?? nowMs;
  }

  [Symbol.dispose](): void {
    if (this.#isMounted) run("umount", "-l", this.directory);
    Deno.removeSync(this.directory, { recursive: true });
  }
}
