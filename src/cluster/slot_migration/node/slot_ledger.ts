/**
 * The cluster's store as slots that move see it: who owns which slot, who leads the
 * shards, and the transactions by which slots change hands.
 */

import type { MoveAction, MoveEvent } from "../events.ts";
import { parseRecord } from "../../election/record.ts";
import { StoreError } from "../../metadata_store/store.ts";
import { type DocumentEntry, documentText } from "../../topology/document.ts";
import { changedText } from "../../topology/generations.ts";
import { giveSlots } from "../../topology/moves.ts";
import { shardKey } from "../../topology/store_keys.ts";
import type { ClusterView } from "../../topology/view.ts";
import type { LocalNode } from "../../node/local_node.ts";

type Give = Extract<MoveAction, { readonly kind: "give" }>;

/** Reads and changes the owners of slots for the migration state machine. */
export class SlotLedger {
  readonly #node: LocalNode;
  readonly #tell: (event: MoveEvent) => void;
  /** Node and epoch of each shard's leader, as they were told. */
  readonly #leaders = new Map<string, string>();
  #toldRevision = -1;
  /** The document that was numbered last, and its number. */
  #numbered: DocumentEntry | undefined = undefined;
  #number = 0;
  #readings = 0;
  #leadershipCount = 0;
  #me = "";
  /** Moves that are being handed to the journal. */
  readonly #giving = new Set<string>();
  /** A reading has come while no table could be told. */
  #isReadUntold = false;

  /** @param tell is told of tables, leaders and refusals */
  constructor(
    node: LocalNode,
    tell: (event: MoveEvent) => void,
  ) {
    this.#node = node;
    this.#tell = tell;
  }

  /** Somebody listens who has heard of nothing. */
  begin(view: ClusterView): void {
    this.#leadershipCount++;
    this.#leaders.clear();
    this.#toldRevision = -1;
    this.#readings++;
    this.#isReadUntold = false;
    this.follow(view);
  }

  /** Tells what has changed. */
  follow({ document, myShard }: ClusterView): void {
    this.#me = myShard.id;
    for (const shard of document.shards.keys()) {
      const leader = this.#recordOf(shard)?.leader;
      if (leader === undefined || shard === myShard.id) continue;
      const { epoch } = this.#recordOf(shard)!;
      const text = `${epoch} ${leader.node}`;
      if (this.#leaders.get(shard) === text) continue;
      this.#leaders.set(shard, text);
      this.#tell({
        kind: "leader",
        shard,
        leader: { epoch, node: leader.node },
      });
    }
    this.#tellTable();
  }

  /**
   * The revision that moves know a document by. Unlike the store's it never goes back,
   * and it stays when a node puts the same document back: a request that the store has
   * lost may have been done (S6).
   */
  #numberOf(stored: DocumentEntry): number {
    const before = this.#numbered;
    const isSame = before?.key === stored.key &&
      (before.document === stored.document ||
        (before.document.changes === stored.document.changes &&
          documentText(before.document) === documentText(stored.document)));
    this.#numbered = stored;
    return isSame ? this.#number : ++this.#number;
  }

  #recordOf(shard: string) {
    const text = this.#node.tracker.mirror.get(shardKey(shard))?.value;
    return text === undefined ? undefined : parseRecord(text);
  }

  /**
   * Tells the table if it is news, or has been read. Not while the journal may still give
   * slots away: a move would take any other change for the refusal of its request (S6).
   */
  #tellTable(): void {
    const { journal } = this.#node;
    const { membership: { stored } } = this.#node.tracker;
    if (stored === undefined) return;
    if (!journal.isSettled || this.#giving.size > 0) return;
    const revision = this.#numberOf(stored);
    const isRead = this.#isReadUntold;
    if (revision === this.#toldRevision && !isRead) return;
    this.#toldRevision = revision;
    this.#isReadUntold = false;
    const table = { revision, owners: stored.document.owners };
    this.#tell({ kind: "table", table, isRead });
  }

  /** Reads the table anew; the latest question only is answered as such. */
  async read(): Promise<void> {
    const { membership, mirror } = this.#node.tracker;
    const number = ++this.#readings;
    this.#isReadUntold = false;
    if (!await this.#isDone(mirror.refresh())) return;
    if (number !== this.#readings || membership.stored === undefined) return;
    this.#isReadUntold = true;
    this.#tellTable();
  }

  /** Whether the store has answered; if not, the core asks again. */
  async #isDone(asked: Promise<unknown>): Promise<boolean> {
    try {
      await asked;
      return true;
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      this.#node.server.log.cluster.verbose(
        `Slot migration is waiting for the cluster store: ${error.message}`,
      );
      return false;
    }
  }

  /** Gives slots away, if all is as the action says (S5). */
  async give(action: Give): Promise<void> {
    const { move, revision } = action;
    // The move has yet to hear of a newer table, by which it may resume.
    if (this.#giving.has(move) || revision !== this.#toldRevision) return;
    this.#giving.add(move);
    try {
      await this.#giveByJournal(action);
    } finally {
      this.#giving.delete(move);
    }
    this.#tellTable();
    const isUnchanged = revision === this.#toldRevision &&
      this.#giving.size === 0 && this.#node.journal.isSettled;
    if (isUnchanged) this.#tell({ kind: "refused", move });
  }

  /** S10 */
  async #giveByJournal(action: Give): Promise<void> {
    const { journal } = this.#node;
    const { membership, mirror } = this.#node.tracker;
    const leadership = this.#leadershipCount;
    // A later leader of the target is elected after the source's last answer, if at all.
    if (!await this.#isDone(mirror.refresh())) return;
    const before = membership.stored?.document;
    const { slots, to } = action;
    const isPossible = before !== undefined && before.shards.has(to) &&
      leadership === this.#leadershipCount && this.#hasEpochsOf(action) &&
      slots.every((slot) => before.owners[slot] === this.#me);
    if (!isPossible) return;
    await journal.giveAway(before, giveSlots(before, slots, to), slots, true);
  }

  #hasEpochsOf({ epoch, to, toEpoch }: Give): boolean {
    return this.#recordOf(this.#me)?.epoch === epoch &&
      this.#recordOf(to)?.epoch === toEpoch;
  }

  /** Writes the document as it is, so that no earlier request for it can be done. */
  async touch(revision: number): Promise<void> {
    const { stored } = this.#node.tracker.membership;
    if (stored === undefined || this.#numberOf(stored) !== revision) return;
    const { key, document } = stored;
    await this.#node.tracker.mirror.commit({
      conditions: [{ key, revision: stored.revision }],
      changes: [{ key, value: changedText(document, document) }],
    });
  }
}
