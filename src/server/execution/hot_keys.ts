/**
 * Notes which keys are hot, for HOTKEYS: by the rules of Redis while a session runs that
 * HOTKEYS START has begun, and by those of Valkey with `hotkeys-top-k`. Either may look at
 * a part of the commands only. It is turns that are drawn, not commands: in a turn that
 * nobody looks at, the fast lane does not stop after each.
 */

import { HOT_KEY_BYTES_MAX } from "../../base/limits.ts";
import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import { FrameArguments } from "../../framework/frame_arguments.ts";
import { getKeys } from "../../framework/key_positions.ts";
import type { HotKeysControl, Services } from "../../framework/services.ts";
import {
  type HotKeyOptions,
  HotKeySession,
  type RunningTotals,
} from "../../monitoring/stats/hot_key_session.ts";
import { HotKeyWindows } from "../../monitoring/stats/hot_key_windows.ts";
import { requestBytes } from "./request_bytes.ts";

/** Samples turns, and counts the keys of their commands. */
export class HotKeys implements HotKeysControl {
  /** Turns are drawn. */
  isOn = false;
  /** The commands of this turn count. */
  isLooking = false;
  readonly windows = new HotKeyWindows();
  readonly #services: Services;
  #session: HotKeySession | undefined = undefined;
  #isForSession = false;
  #isForWindow = false;

  constructor(services: Services) {
    this.#services = services;
  }

  /** To be called when an option has changed. */
  configure(): void {
    const { values } = this.#services.config;
    this.windows.configure(
      values.hotkeysTopK,
      values.hotkeysSamplingPercentage,
      values.hotkeysWindowSeconds,
      this.#services.clock.nowMs(),
    );
    this.#update();
  }

  #update(): void {
    this.isOn = this.windows.isOn || this.#session?.isActive === true;
    this.isLooking = this.#isForSession = this.#isForWindow = false;
    this.#services.updateAdmission();
  }

  /** A turn begins: whether somebody looks at it. */
  beginTurn(): void {
    const { random } = this.#services;
    const session = this.#session;
    this.#isForSession = session?.isActive === true &&
      random.fraction() * session.options.ratio < 1;
    this.#isForWindow = this.windows.isOn &&
      random.fraction() < this.windows.fraction;
    this.isLooking = this.#isForSession || this.#isForWindow;
  }

  /** Counts the command in the current frame, if its turn is one of those. */
  note(
    client: Client,
    entry: CommandEntry,
    microseconds: number,
    replyBytes: number,
  ): void {
    const { core } = this.#services;
    const keys = this.#keysOf(entry);
    if (this.#isForWindow && !entry.traits.inspectsKeys) {
      for (const key of keys) this.windows.note(client.db, key);
    }
    if (!this.#isForSession || keys.length === 0) return;
    const { slots } = this.#session!.options;
    const bytes = requestBytes(core) + replyBytes;
    const counted = slots === undefined
      ? keys
      : keys.filter((key) => slots.has(core.slotOf(key)));
    if (counted.length > 0) this.#session!.note(counted, microseconds, bytes);
  }

  #keysOf({ spec }: CommandEntry): string[] {
    const args = new FrameArguments(this.#services.core, 0);
    return getKeys(spec, args).map(({ index }) => args.text(index))
      .filter((key) => key.length <= HOT_KEY_BYTES_MAX);
  }

  /** The cron: windows and sessions end. */
  tick(nowMs: number): void {
    if (!this.isOn) return;
    this.windows.tick(nowMs);
    if (this.#session?.isDue(nowMs)) this.stop();
  }

  /** All keys of a database have gone at once. */
  flushed(): void {
    this.windows.reset(this.#services.clock.nowMs());
  }

  // --------------------------------------------------------- HotKeysControl

  get session(): HotKeySession | undefined {
    return this.#session;
  }

  get totals(): RunningTotals {
    const { clock, figures, stats, commandStats, process } = this.#services;
    figures.settle();
    const { user, system } = process.cpuSeconds();
    return {
      nowMs: clock.nowMs(),
      microseconds: commandStats.microseconds,
      netBytes: stats.netInputBytes + stats.netOutputBytes,
      userSeconds: user,
      systemSeconds: system,
    };
  }

  start(options: HotKeyOptions): void {
    this.#session = new HotKeySession(options, this.totals);
    this.#update();
  }

  stop(): void {
    this.#session?.stop(this.totals);
    this.#update();
  }

  reset(): void {
    this.#session = undefined;
    this.windows.reset(this.#services.clock.nowMs());
  }
}
