/** Code that is loaded when it is first used: the chunks of a bundle, and WASM modules. */

const NAME = "CodeUnavailable";

/** A file of the program cannot be loaded now. The next use tries again. The message is an error reply. */
export class CodeUnavailable extends Error {
  override readonly name: string = NAME;

  constructor(file: string, cause: unknown) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    // A reply is one line of bytes.
    super(`UNAVAILABLE AiKv cannot load ${file}: ${reason}`
      .replaceAll(/[^ -~]+/g, " "));
  }
}

/** A browser's worker is bundled apart from the server, and so has its own copy of the class. */
export function isCodeUnavailable(error: unknown): error is CodeUnavailable {
  return error instanceof Error && error.name === NAME;
}

/**
 * Loads the chunks that define these exports, for work that could not fail later.
 * Reading the arguments does that, and throws `CodeUnavailable`.
 */
export function loadChunksOf(...exports: readonly unknown[]): void {
  if (exports.includes(undefined)) throw new Error("a chunk lacks an export");
}
