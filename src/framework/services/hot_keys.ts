import type {
  HotKeyOptions,
  HotKeySession,
  RunningTotals,
} from "../../monitoring/stats/hot_key_session.ts";
import type { HotKeyWindows } from "../../monitoring/stats/hot_key_windows.ts";

/** Which keys are hot, by the rules of Redis and of Valkey. */
export interface HotKeysControl {
  /** Windows that `hotkeys-top-k` asks for. */
  readonly windows: HotKeyWindows;
  /** The session that was started last, until it is forgotten. */
  readonly session: HotKeySession | undefined;
  readonly totals: RunningTotals;
  start(options: HotKeyOptions): void;
  stop(): void;
  /** Forgets all that is known. */
  reset(): void;
  /** All keys of a database have gone at once. */
  flushed(): void;
}
