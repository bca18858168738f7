/**
 * `min-replicas-to-acknowledge`: replies wait until so many replicas have executed
 * everything that the replies may tell of. So an acknowledged write survives the
 * loss of the master, if one of those replicas is promoted.
 */

import type { Confirmations, Confirmer } from "../../effects/mod.ts";
import type { Replicas, ReplicationStream } from "../protocol/mod.ts";
import { OffsetMarks } from "./offset_marks.ts";

/** Holds replies at the reply gate until enough replicas have acknowledged their writes. */
export class AcknowledgedReplies {
  readonly #gate: Confirmations;
  readonly #stream: ReplicationStream;
  readonly #replicas: Replicas;
  #wanted = 0;
  #confirmer: Confirmer | undefined = undefined;
  readonly #marks = new OffsetMarks();
  #isUpdateDue = false;

  constructor(
    gate: Confirmations,
    stream: ReplicationStream,
    replicas: Replicas,
  ) {
    this.#gate = gate;
    this.#stream = stream;
    this.#replicas = replicas;
  }

  /**
   * Replicas that must have executed it; 0: none. A replica's own clients wait for
   * nobody. A master that becomes a replica may lose what was not acknowledged, so
   * its clients are not told that it was done.
   */
  configure(wanted: number, isMaster: boolean): void {
    this.#wanted = isMaster ? wanted : 0;
    if (this.#wanted === 0) {
      if (isMaster) this.#confirmer?.leave();
      else this.#confirmer?.abandon();
      this.#confirmer = undefined;
      this.#marks.clear();
      return;
    }
    // Without a stream nobody could acknowledge anything of it.
    this.#stream.open();
    this.#confirmer ??= this.#gate.join(() => {});
    this.update();
  }

  /** To be called for each batch, with the offset behind it. */
  note(position: number, offset: number): void {
    if (this.#confirmer === undefined) return;
    this.#marks.add(position, offset);
    this.#replicas.requestAcknowledgements();
  }

  /** To be called when a replica has come, gone, or got further. */
  update(): void {
    if (this.#isUpdateDue || this.#marks.isEmpty) return;
    this.#isUpdateDue = true;
    // Clients that are released go on at once, and so never within a turn.
    queueMicrotask(this.#confirm);
  }

  readonly #confirm = (): void => {
    this.#isUpdateDue = false;
    if (this.#confirmer === undefined || this.#marks.isEmpty) return;
    const offset = this.#replicas.offsetOf(this.#wanted);
    const position = this.#marks.pass(offset);
    if (position !== undefined) this.#confirmer.confirm(position);
  };
}
