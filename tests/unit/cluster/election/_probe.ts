/** One member of a shard, told events by hand. */

import { strict as assert } from "node:assert";
import type {
  ShardAction,
  ShardEvent,
  ShardSettings,
} from "../../../../src/cluster/election/events.ts";
import type { Position } from "../../../../src/cluster/election/epochs.ts";
import type { FoundCopy } from "../../../../src/cluster/election/held_copy.ts";
import { ShardMember } from "../../../../src/cluster/election/member.ts";
import type { ShardMessage } from "../../../../src/cluster/election/messages.ts";
import type {
  ListedCopy,
  RecordMemory,
  ShardRecord,
} from "../../../../src/cluster/election/record.ts";

/** T */
export const FAILOVER_MS = 500;

type Message<Kind> = ShardMessage & { readonly kind: Kind };

/** Node a, of the nodes a, b and c. */
export class Probe {
  readonly member: ShardMember;
  nowMs = 1000;
  /** The record as the store would have it. */
  record: ShardRecord = {
    revision: 1,
    epoch: 1,
    leader: { node: "b", run: "run-b" },
    inSync: [{ node: "b", copy: "copy-b" }],
    failoverMs: FAILOVER_MS,
  };
  #actions: ShardAction[] = [];
  #offset: number;
  #attempts = 0;

  constructor(
    settings: Partial<ShardSettings> = {},
    found?: FoundCopy,
    memory?: RecordMemory,
  ) {
    this.#offset = found?.offset ?? 0;
    let copyCount = 0;
    this.member = new ShardMember({
      settings: {
        node: "a",
        others: ["b", "c"],
        isLeaving: false,
        failoverMs: FAILOVER_MS,
        minInSync: 1,
        priority: 100,
        isDurable: false,
        uncommittedBytesMax: 1000,
        absenceMsMax: Infinity,
        emptyAbsenceMsMax: Infinity,
        ...settings,
      },
      run: "run-a",
      newCopy: () => `copy-a${++copyCount}`,
      found,
      memory,
    }, this.nowMs);
    this.tell({ kind: "tick" });
  }

  get own(): ListedCopy {
    return { node: "a", copy: this.member.copy };
  }

  tell(event: ShardEvent): void {
    this.#actions.push(...this.member.handle(event, this.nowMs));
  }

  receive(from: string, message: ShardMessage): void {
    this.tell({ kind: "message", from, message });
  }

  /** The record has become another, and the member hears of it. */
  learn(changes: Partial<ShardRecord>): void {
    const revision = this.record.revision + 1;
    this.record = { ...this.record, revision, ...changes };
    this.tell({ kind: "record", record: this.record });
  }

  /** Time passes, and whatever is asked of the store is done. */
  wait(ms: number): void {
    const endMs = this.nowMs + ms;
    while (this.nowMs < endMs) {
      this.nowMs = Math.min(endMs, this.nowMs + 10);
      this.tell({ kind: "tick" });
      this.tell({ kind: "record", record: this.record });
    }
  }

  /** Executes writes of so many bytes. */
  write(bytes: number, streamOffset = 0): void {
    this.#offset += bytes;
    const offset = this.#offset;
    this.tell({ kind: "log", offset, durableOffset: offset, streamOffset });
  }

  /** Node b wants to follow. */
  follower(position: Position, copy: string): void {
    const attempt = ++this.#attempts;
    this.receive("b", {
      kind: "follow",
      link: `run-b/${attempt}`,
      attempt,
      run: "run-b",
      acceptedEpoch: 0,
      copy,
      position,
    });
  }

  /** Node b acknowledges what it has been sent until now. */
  acknowledge(copy: string, offset: number, attempt = this.#attempts): void {
    this.receive("b", {
      kind: "ack",
      link: `run-b/${attempt}`,
      epoch: this.record.epoch,
      copy,
      run: "run-b",
      offset,
      sentMs: this.nowMs,
    });
  }

  /** Actions of a kind since it was last asked for them. */
  take<Kind extends ShardAction["kind"]>(
    kind: Kind,
  ): readonly Extract<ShardAction, { readonly kind: Kind }>[] {
    const isWanted = (
      action: ShardAction,
    ): action is Extract<ShardAction, { readonly kind: Kind }> =>
      action.kind === kind;
    const taken = this.#actions.filter(isWanted);
    this.#actions = this.#actions.filter((action) => !isWanted(action));
    return taken;
  }

  /** The latest message of a kind to a node since messages were last asked for. */
  takeMessage<Kind extends ShardMessage["kind"]>(
    kind: Kind,
    to: string,
  ): Message<Kind> {
    const found = this.take("send").findLast((action) =>
      action.to === to && action.message.kind === kind
    );
    assert.ok(found, `no ${kind} was sent to ${to}`);
    return found.message as Message<Kind>;
  }

  /** Has it follow a leader, and acknowledge a heartbeat. */
  follow(leader: string, epoch: number): void {
    this.tell({ kind: "record", record: this.record });
    const { link } = this.takeMessage("follow", leader);
    this.receive(leader, {
      kind: "continue",
      link,
      epoch,
      epochs: [],
      sentMs: 1,
      committedOffset: 0,
    });
  }
}
