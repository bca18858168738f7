/**
 * Pauses: which commands wait, who waits, and for how long. Clients ask for one
 * (CLIENT PAUSE), and so do a failover and the end of the server, which let
 * replicas catch up, and the shard of a cluster while nobody may answer; each has
 * its own, and the strictest of them counts.
 */

import type { Client } from "../../framework/client.ts";
import type {
  CommandPause,
  PauseControl,
  PauseMode,
  PausePurpose,
} from "../../framework/services.ts";
import { WaitQueue } from "../../framework/wait.ts";
import { FLAG_BITS } from "../../framework/entries.ts";

/** The stricter ones first. */
const MODES: readonly PauseMode[] = ["all", "data", "write"];

/** The flags of the commands that the weaker modes stop. */
const PAUSED_FLAGS = {
  write: FLAG_BITS.write | FLAG_BITS.may_replicate,
  data: FLAG_BITS.write | FLAG_BITS.may_replicate | FLAG_BITS.readonly,
};

interface Hold {
  readonly mode: PauseMode;
  readonly untilMs: number;
}

/** The pauses in force. */
export class Pause implements PauseControl {
  readonly #waiting = new WaitQueue("pause");
  readonly #holds = new Map<PausePurpose, Hold>();
  readonly #onChange: () => void;
  readonly #nowMs: () => number;
  #mode: PauseMode | undefined = undefined;
  #holdsStream = false;

  /**
   * @param onChange is told when a pause begins, becomes stricter or weaker, or ends
   * @param nowMs the time of the current turn, milliseconds of Unix time
   */
  constructor(onChange: () => void, nowMs: () => number) {
    this.#onChange = onChange;
    this.#nowMs = nowMs;
  }

  get mode(): PauseMode | undefined {
    return this.#mode;
  }

  strictest(): CommandPause | undefined {
    this.check(this.#nowMs());
    for (const [purpose, hold] of this.#holds) {
      if (hold.mode === this.#mode) return { purpose, ...hold };
    }
    return undefined;
  }

  /**
   * Whether what a master sends waits, too. Where clients wait only because nobody may
   * answer for the shard, catching up with its leader is what helps.
   */
  get holdsStream(): boolean {
    return this.#holdsStream;
  }

  /** Clients whose command is held up. */
  get waiting(): number {
    return this.#waiting.size;
  }

  /** A pause is never shortened, nor its kind weakened, by another for the same purpose. */
  pause(
    mode: PauseMode,
    untilMs: number,
    purpose: PausePurpose = "client",
  ): void {
    const nowMs = this.#nowMs();
    this.check(nowMs);
    const former = this.#holds.get(purpose);
    const until = Math.max(former?.untilMs ?? 0, untilMs);
    if (until < nowMs) return;
    this.#holds.set(purpose, {
      mode: former?.mode === "all" ? "all" : mode,
      untilMs: until,
    });
    this.#update();
  }

  unpause(purpose: PausePurpose = "client"): void {
    if (this.#holds.delete(purpose)) this.#update();
  }

  /** Sets the kind of a pause that lasts until it is set to none. */
  set(mode: PauseMode | undefined, purpose: PausePurpose): void {
    if (mode === undefined) this.#holds.delete(purpose);
    else this.#holds.set(purpose, { mode, untilMs: Infinity });
    this.#update();
  }

  /** Those who wait are looked at again: some may be refused now. */
  reconsider(): void {
    this.#waiting.resumeAll();
  }

  /** Those who wait are looked at again when the pause is weaker than before. */
  #update(): void {
    const before = this.#mode;
    const heldStream = this.#holdsStream;
    const modes = new Set([...this.#holds.values()].map(({ mode }) => mode));
    this.#mode = MODES.find((mode) => modes.has(mode));
    this.#holdsStream = [...this.#holds.keys()].some((one) => one !== "shard");
    if (this.#mode !== before) this.#onChange();
    const isWeaker = before !== undefined &&
      (this.#mode === undefined ||
        MODES.indexOf(this.#mode) > MODES.indexOf(before));
    if (isWeaker || (heldStream && !this.#holdsStream)) {
      this.#waiting.resumeAll();
    }
  }

  /** Whether a client's command, which has these flags, has to wait. */
  holdsUp(client: Client, flags: number): boolean {
    const mode = this.#mode;
    if (mode === undefined || client.isMonitor || client.isReplica) {
      return false;
    }
    return mode === "all" || (flags & PAUSED_FLAGS[mode]) !== 0;
  }

  add(client: Client): void {
    this.#waiting.add(client);
  }

  /** Ends the pauses whose time is over. */
  check(nowMs: number): void {
    if (this.#mode === undefined) return;
    for (const [purpose, { untilMs }] of [...this.#holds]) {
      if (nowMs > untilMs) this.#holds.delete(purpose);
    }
    this.#update();
  }
}
