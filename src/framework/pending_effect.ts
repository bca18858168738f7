/** The ways in which a handler can change what its command propagates. */

import type { EffectArgument } from "../effects/mod.ts";
import type { RdbForm } from "../base/rdb_form.ts";

/** Commands that others are rewritten to, and which readers of some form of data know. */
export const NEW_WORDS: ReadonlyMap<EffectArgument, RdbForm> = new Map([
  ["HPEXPIREAT", "redis-7.4"],
  ["HPERSIST", "redis-7.4"],
  ["SADDEX", "aikv"],
  ["SPEXPIREAT", "aikv"],
]);

/** Written by the methods of `Call`, and read by propagation.ts after the handler. */
export class PendingEffect {
  /** The commands that are propagated instead of the one received. */
  rewrites: (readonly EffectArgument[])[] | undefined = undefined;
  isSuppressed = false;
  isForced = false;
  isForReplicas = false;
  /**
   * Emits the equivalent commands for a Redis 7.0, which does not know this one.
   * `values` sends the new values of the command's keys.
   */
  translation: (() => void) | "values" | undefined = undefined;

  /** Restores the default: the command as received, if it changes data. */
  reset(): void {
    this.rewrites = undefined;
    this.isSuppressed = false;
    this.isForced = false;
    this.isForReplicas = false;
    this.translation = undefined;
  }
}
