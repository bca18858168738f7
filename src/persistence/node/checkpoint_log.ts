/** The log of an LSM store: its rewrites are checkpoints. */

import type { AofFigures, RewriteStart } from "../mod.ts";

/** See the top of the file. */
export interface CheckpointLog {
  readonly figures: AofFigures;
  readonly isRewriting: boolean;
  /** Number of the file that is being written, or that will be the first. */
  readonly logSequence: number;
  /** The position in the stream of effects behind the last that was logged. */
  readonly loggedOffset: number;
  rewrite(): RewriteStart;
}
