/** The log of an LSM store: its rewrites are checkpoints. */

import type { AofFigures, RewriteStart } from "../mod.ts";

/** See the top of the file. */
export interface CheckpointLog {
  readonly figures: AofFigures;
  readonly isRewriting: boolean;
  /** Number of the file that is being written, or that will be the first. */
  readonly logSequence: number;
  /** Resolves when a restart would find the file of `logSequence`; rejects if it never will. */
  readonly whenLogNamed: Promise<void>;
  /** The position in the stream of effects behind the last that was logged. */
  readonly loggedOffset: number;
  rewrite(): RewriteStart;
}
