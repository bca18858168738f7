/**
 * The change to the log's next file, without waiting for the disk. The order is that of
 * a change at once: the old file is synced, then the manifest names the new one, then
 * that is written to. Effects gather in the writer's buffer meanwhile.
 */

import { fileErrorText } from "../../base/file_error.ts";
import { type AofDirectory, AofError } from "./directory.ts";
import type { IncrFile } from "./incr_file.ts";
import type { Manifest } from "./manifest.ts";
import type { AofWriter } from "./writer.ts";

/** Dependencies of a rotation. */
export interface RotationParts {
  readonly directory: AofDirectory;
  /** Its buffer must be empty. */
  readonly writer: AofWriter;
  /** The next file, and the manifest that ends with it. */
  readonly file: IncrFile;
  readonly manifest: Manifest;
  /** Has the writer switch to the file. */
  onReady(): void;
}

/** One change to the next incremental file, made in the background. If it fails, the log goes on in the old file. */
export class Rotation {
  /** Whether a file operation is under way, which may outlast the outcome. */
  isAtWork = true;
  readonly #parts: RotationParts;
  readonly #before: Manifest;
  readonly #outcome = Promise.withResolvers<void>();
  #isPending = true;

  constructor(parts: RotationParts) {
    this.#parts = parts;
    this.#before = parts.directory.manifest;
    this.done.catch(() => {});
    parts.writer.hold(() => this.#finishNow());
    this.#run().catch((error) => this.#fail(error))
      .finally(() => this.isAtWork = false);
  }

  /** Resolves when the manifest on the disk names the file; rejects with `AofError`. */
  get done(): Promise<void> {
    return this.#outcome.promise;
  }

  /** The manifest that is on its way; undefined after success or failure. */
  get pending(): Manifest | undefined {
    return this.#isPending ? this.#parts.manifest : undefined;
  }

  async #run(): Promise<void> {
    const { directory, writer, manifest } = this.#parts;
    const path = directory.path(`temp-rotated-${directory.prefix}.manifest`);
    const ended = writer.endFileInBackground();
    await directory.prepare(manifest, path);
    await ended;
    if (!this.#isPending) return directory.remove(path);
    await directory.activate(manifest, path);
    this.#succeed();
  }

  #finishNow(): void {
    const { directory, writer, manifest } = this.#parts;
    try {
      writer.endFile();
      directory.persist(manifest);
    } catch (error) {
      return this.#fail(error);
    }
    this.#succeed();
  }

  #succeed(): void {
    if (!this.#isPending) return;
    this.#isPending = false;
    this.#parts.onReady();
    this.#parts.writer.release();
    this.#outcome.resolve();
  }

  #fail(error: unknown): void {
    if (!this.#isPending) return;
    this.#isPending = false;
    const { directory, writer, file } = this.#parts;
    const message = `Cannot replace the AOF manifest: ${fileErrorText(error)}`;
    if (!(error instanceof AofError)) directory.log.warning(message);
    directory.manifest = this.#before;
    writer.release();
    this.#outcome.reject(new AofError(message));
    // The file stays: the manifest on the disk may name it already.
    file.closeInBackground().catch(() => {});
  }
}
