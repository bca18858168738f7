/** The files and the log of the process, as the configuration uses them. */

import type { Files } from "../base/interfaces.ts";

/** World outside of the configuration: what it asks, and whom it tells. */
export interface ConfigEnvironment {
  readonly files: Files;
  /** Where warnings go. */
  log(level: "warning" | "verbose" | "debug", message: string): void;
  /** Six characters that make the name of a temporary file unique. */
  temporarySuffix(): string;
}
