/** How far a server has come with following another, from what both tell now and then. */

import type { Info } from "../common/server.ts";
import { count, duration, megabytes } from "../common/words.ts";
import { lagText, replicatingText, Samples } from "./samples.ts";

/**
 * ```
 * connecting → waiting → receiving → loading → following
 * ```
 * `waiting` is for the old server's snapshot. A link that breaks leads back to any
 * earlier one. `independent`: somebody has told the server to follow nobody.
 */
export type Phase =
  | "independent"
  | "connecting"
  | "waiting"
  | "receiving"
  | "loading"
  | "following";

/** Where things stand. */
export interface SyncStatus {
  readonly phase: Phase;
  /** For people. */
  readonly text: string;
  /** Bytes of the stream of changes that the new server does not have yet. */
  readonly lagBytes: number;
  /** Little enough is missing, and has been for a while, that a switch takes a moment. */
  readonly isInSync: boolean;
  /** One snapshot after the other has come to nothing. */
  readonly isHopeless: boolean;
  /** Advice on what to look at when it does not get on; each is given once. */
  readonly advice: string | undefined;
}

const CONNECTING_MS_MAX = 10_000;
/** Snapshots that may come to nothing before there is advice, and before it is hopeless. */
const RESTARTS_ADVISED = 2;
const RESTARTS_MAX = 5;

/** Numbers of the old and the new server at one time. */
interface Sample {
  readonly nowMs: number;
  readonly phase: Phase;
  /** End of the old server's stream. */
  readonly offset: number;
  /** Bytes that the new one has received, loaded or applied, by its phase. */
  readonly doneBytes: number;
}

/** Derives the phase, the lag and the rate of a replica's sync from samples of INFO. */
export class Progress {
  readonly #samples = new Samples<Sample>();
  /** Snapshots that the old server had sent to replicas when this began. */
  #firstSnapshots: number | undefined = undefined;
  #advised = new Set<string>();

  /** Takes what both servers say now, the old one having been asked first. */
  add(nowMs: number, from: Info, to: Info): SyncStatus {
    const phase = phaseOf(from, to);
    const offset = from.number("master_repl_offset");
    const doneBytes = to.number(DONE_FIELDS[phase] ?? "");
    const snapshots = from.number("sync_full");
    this.#firstSnapshots ??= snapshots;
    const restarts = phase === "following"
      ? 0
      : snapshots - this.#firstSnapshots;
    this.#samples.add({ nowMs, phase, offset, doneBytes });
    const lagBytes = phase === "following"
      ? Math.max(0, offset - doneBytes)
      : Infinity;
    const lagMs = lagBytes &&
      this.#samples.ageMs((one) => one.offset <= doneBytes);
    return {
      phase,
      text: this.#text(phase, from, to, lagBytes, lagMs),
      lagBytes,
      isInSync: this.#samples.noteLag(phase === "following" ? lagMs : Infinity),
      isHopeless: restarts > RESTARTS_MAX,
      advice: this.#advice(phase, restarts),
    };
  }

  #text(
    phase: Phase,
    from: Info,
    to: Info,
    lagBytes: number,
    lagMs: number,
  ): string {
    switch (phase) {
      case "independent":
        return "The new server is not a replica";
      case "connecting":
        return "The new server is connecting to the old one";
      case "waiting":
        return "Waiting for a snapshot from the old server";
      case "receiving":
        return `Snapshot: ${this.#snapshotText(from, to)}`;
      case "loading":
        return `Loading: ${
          this.#shareText(
            to.number("loading_loaded_bytes"),
            to.number("loading_total_bytes"),
          )
        }, ${count(to.keys, "key")}`;
      case "following":
        return replicatingText(to.keys, lagText(lagBytes, lagMs), this.#rate());
    }
  }

  /**
   * A master that sends while it saves does not know the length, but how many keys
   * it has saved: `12.0 MB, 250,000 of 1,000,000 keys (25%), 6.0 MB/s, 6 s left`
   */
  #snapshotText(from: Info, to: Info): string {
    const doneBytes = to.number("master_sync_read_bytes");
    const totalBytes = to.number("master_sync_total_bytes");
    const keys = from.number("current_save_keys_processed");
    const allKeys = from.number("current_save_keys_total");
    if (totalBytes > 0 || keys === 0 || keys > allKeys) {
      return this.#shareText(doneBytes, totalBytes);
    }
    const keysText = keys.toLocaleString("en-US");
    return `${megabytes(doneBytes)}, ${keysText} of ${count(allKeys, "key")} (${
      Math.floor(100 * keys / allKeys)
    }%)${this.#rateText(doneBytes * (allKeys / keys - 1))}`;
  }

  /** `12.0 of 48.0 MB (25%), 6.0 MB/s, 6 s left`; what is not known is left out. */
  #shareText(doneBytes: number, totalBytes: number): string {
    if (totalBytes <= 0) return `${megabytes(doneBytes)}${this.#rateText()}`;
    const percent = Math.floor(100 * Math.min(1, doneBytes / totalBytes));
    const leftBytes = Math.max(0, totalBytes - doneBytes);
    return `${megabytes(doneBytes)} of ${megabytes(totalBytes)} (${percent}%)${
      this.#rateText(leftBytes)
    }`;
  }

  #rateText(leftBytes?: number): string {
    const rate = this.#rate();
    if (rate <= 0) return "";
    const text = `, ${megabytes(rate)}/s`;
    return leftBytes === undefined
      ? text
      : `${text}, ${duration(leftBytes / rate)} left`;
  }

  /** Bytes a second, in this phase and lately. */
  #rate(): number {
    const { phase } = this.#samples.last;
    return this.#samples.rate((one) =>
      one.phase === phase ? one.doneBytes : undefined
    );
  }

  #advice(phase: Phase, restarts: number): string | undefined {
    const phaseMs = this.#samples.ageMs((sample) => sample.phase !== phase);
    let advice: string | undefined = undefined;
    if (phase === "connecting" && phaseMs > CONNECTING_MS_MAX) {
      advice =
        "The new server cannot connect to the old one; see its log for the reason. Common causes are " +
        "an address that works only on this machine, a firewall, protected mode, a wrong password and TLS settings.";
    } else if (restarts >= RESTARTS_ADVISED) {
      advice =
        "The full sync has restarted several times. Check the new server's log for data " +
        "that it cannot load. If the old server's log mentions output buffer limits, run these on the old server: " +
        'CONFIG SET client-output-buffer-limit "replica 0 0 0" and CONFIG SET repl-backlog-size 256mb.';
    }
    if (advice === undefined || this.#advised.has(advice)) return undefined;
    this.#advised.add(advice);
    return advice;
  }
}

const DONE_FIELDS: Readonly<Partial<Record<Phase, string>>> = {
  receiving: "master_sync_read_bytes",
  loading: "loading_loaded_bytes",
  following: "slave_repl_offset",
};

function phaseOf(from: Info, to: Info): Phase {
  if (to.get("role") !== "slave") return "independent";
  if (to.get("master_link_status") === "up") return "following";
  if (to.number("loading") || to.number("async_loading")) return "loading";
  if (to.number("master_sync_read_bytes") > 0) return "receiving";
  // The old one may wait for more replicas before it begins.
  if (/^slave\d+:.*state=wait_bgsave/m.test(from.text)) return "waiting";
  return to.number("master_sync_in_progress") ? "receiving" : "connecting";
}
