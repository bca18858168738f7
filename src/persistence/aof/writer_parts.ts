/** What the writer of the log takes from the rest of the server. */

import type { Clock, Files } from "../../base/interfaces.ts";
import type { Core } from "../../core/mod.ts";
import type { Confirmations } from "../../effects/mod.ts";
import type { Watermark } from "../watermark.ts";
import type { AofLog } from "./directory.ts";
import type { PositionSources } from "./position_notes.ts";

/** The options it obeys; read whenever they matter. */
export interface WriterSettings {
  readonly appendfsync: "always" | "everysec" | "no";
  readonly noAppendfsyncOnRewrite: boolean;
  readonly aofTimestampEnabled: boolean;
}

/** Dependencies of a writer. */
export interface WriterParts extends PositionSources {
  /** Hears which positions are safe. */
  readonly confirmations: Confirmations;
  readonly watermark: Watermark;
  readonly core: Core;
  readonly files: Files;
  readonly clock: Clock;
  readonly log: AofLog;
  readonly settings: WriterSettings;
  /** Whether data are being written in the background. */
  isBackgroundBusy(): boolean;
  /** How long something took. */
  noteLatency(event: string, ms: number): void;
  /** The commands that the server has executed. */
  commandCount(): number;
  /** Under `always`, a full disk refuses writes instead of being fatal. */
  readonly outlivesFullDisk?: boolean;
  /** Ends the process: what was promised cannot be kept. */
  fatal(message: string): void;
  /** The file misses effects: only a rewrite helps. */
  onMissed(): void;
  /** The file was deleted or replaced. */
  onUnlinked(): void;
  /** `error` has changed. */
  onProblem(): void;
  /** `holdsWriters` has changed. */
  onHoldChange(): void;
}
