/**
 * Questions to the other nodes while no leader is heard: how far each is, whether it
 * hears one, and which copy it holds.
 */

import { RetryInterval } from "../retry_interval.ts";
import type { Here, LeaderName } from "./messages.ts";
import { isListed, type ListedCopy } from "./record.ts";
import { isRecordCheck } from "./record_check.ts";
import type { MemberState } from "./state.ts";
import type { RecordClient } from "./record_client.ts";

/** An answer, and when it came. */
interface Answer {
  readonly here: Here;
  readonly cameMs: number;
}

/** Polls the other nodes before an election, and keeps their answers. */
export class PreVote {
  readonly #state: MemberState;
  readonly #store: RecordClient;
  #sinceMs: number | undefined = undefined;
  #askedMs = -Infinity;
  readonly #retry = new RetryInterval();
  #question = "";
  #questionCount = 0;
  /** Copies that were listed when the question was asked. */
  #listed: readonly ListedCopy[] = [];
  readonly #answers = new Map<string, Answer>();
  /** Listed copies that nobody will ever have again. */
  readonly #gone = new Set<string>();
  /** The leader of the highest epoch that anybody has told of. */
  reportedLeader: LeaderName | undefined = undefined;

  constructor(state: MemberState, store: RecordClient) {
    this.#state = state;
    this.#store = store;
  }

  /** When it began to ask; undefined if nothing is asked. */
  get sinceMs(): number | undefined {
    return this.#sinceMs;
  }

  /** Names of the other nodes that matter: of the shard, or with a listed copy. */
  get nodes(): readonly string[] {
    const { node, others } = this.#state.settings;
    const listed = this.#store.record?.inSync ?? [];
    return [...new Set([...others, ...listed.map((one) => one.node)])]
      .filter((name) => name !== node);
  }

  get #intervalMs(): number {
    return this.#retry.ms(this.#store.pauseMs);
  }

  /** Asks all, and the store, again and again. */
  ask(): void {
    const { nowMs, run } = this.#state;
    this.#store.read();
    const isDue = this.#state.isPast(this.#askedMs + this.#intervalMs);
    if (this.#sinceMs === undefined) {
      this.#sinceMs = nowMs;
      this.#answers.clear();
    } else if (!isDue) return;
    this.#askedMs = nowMs;
    this.#retry.advance();
    this.#question = `${run}/${++this.#questionCount}`;
    this.#listed = this.#store.record?.inSync ?? [];
    for (const copy of this.#gone) {
      if (!isListed(this.#listed, copy)) this.#gone.delete(copy);
    }
    for (const to of this.nodes) {
      this.#state.send(to, { kind: "where", question: this.#question });
    }
  }

  end(): void {
    this.#sinceMs = undefined;
  }

  note(node: string, told: Here): void {
    const here = this.#isOfThisShard(told)
      ? told
      : { ...told, leader: undefined };
    const { leader, question, copy } = here;
    if (
      leader !== undefined && leader.epoch > (this.reportedLeader?.epoch ?? -1)
    ) {
      this.reportedLeader = { node: leader.node, epoch: leader.epoch };
    }
    // An earlier process of the node may have answered an earlier question.
    if (question !== this.#question) {
      const isLate = question !== "" && !isRecordCheck(here);
      if (isLate) this.#retry.noteLateAnswer();
      return;
    }
    this.#answers.set(node, { here, cameMs: this.#state.nowMs });
    for (const listed of this.#listed) {
      if (listed.node === node && listed.copy !== copy) {
        this.#gone.add(listed.copy); // R22
      }
    }
  }

  /**
   * Either node may have changed its shard, and epochs of different shards do not compare.
   * A node without a record does not name its shard.
   */
  #isOfThisShard({ record, leader }: Here): boolean {
    const { node, shard } = this.#state.settings;
    if (record?.shard !== undefined) return record.shard === shard;
    return [node, ...this.nodes].some((name) => name === leader?.node);
  }

  /** The latest answers, by node, without those of nodes that have fallen silent. */
  get answers(): ReadonlyMap<string, Answer> {
    const leastMs = this.#state.nowMs - 3 * this.#intervalMs;
    return new Map(
      [...this.#answers].filter(([, { cameMs }]) => cameMs >= leastMs),
    );
  }

  /**
   * Whether a copy is known to be gone for good: since it was listed, the only process
   * of its node has said that it holds another one, and no number is used twice.
   */
  isGone({ node, copy }: ListedCopy): boolean {
    const { settings, held } = this.#state;
    return node === settings.node ? copy !== held.copy : this.#gone.has(copy);
  }
}
