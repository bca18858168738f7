/** The directory of a database that is kept in memory. */

import { mkdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { OpenFile, OpenOptions } from "../../src/base/interfaces.ts";
import { randomId } from "../../src/base/random_id.ts";
import { attempt } from "../../src/platform/_descriptor_file.ts";
import { NodeFiles } from "../../src/platform/node/files.ts";
import { SystemRandom } from "../../src/platform/random.ts";

/** Short, because the path of a Unix socket has at most 103 bytes on some systems. */
const NAME_DIGITS = 16;

/** Files in a private temporary directory, which is made only when something is written. */
export class ScratchFiles extends NodeFiles {
  readonly #path: string;
  #isMade = false;

  constructor() {
    const name = randomId(new SystemRandom()).slice(0, NAME_DIGITS);
    const path = join(tmpdir(), `aikv-${name}`);
    super(path);
    this.#path = path;
  }

  /** Makes the directory, and returns its path. */
  make(): string {
    const path = this.#path;
    if (!this.#isMade) attempt(path, () => mkdirSync(path, { mode: 0o700 }));
    this.#isMade = true;
    return path;
  }

  override open(path: string, options: OpenOptions): OpenFile {
    this.make();
    return super.open(path, options);
  }

  override makeDirectory(path: string): void {
    this.make();
    super.makeDirectory(path);
  }

  override readDirectory(path: string): string[] {
    return path === "." && !this.#isMade ? [] : super.readDirectory(path);
  }

  /** Removes the directory with all that is in it. */
  discard(): void {
    if (this.#isMade) rmSync(this.#path, { recursive: true, force: true });
  }
}
