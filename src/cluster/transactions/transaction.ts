/**
 * One attempt at a cross-shard transaction, as its coordinator sees it: rounds of locks and
 * commands, then two-phase commit (T2 to T6, T10). Its methods throw `Retry` and `Refusal`,
 * after which `abort` must follow.
 */

import { assert } from "../../base/assert.ts";
import { TRANSACTION_BYTES_MAX } from "../../base/limits.ts";
import { SLOT_COUNT } from "../../base/slot_ranges.ts";
import type { ClusterMap } from "../forwarding/cluster_map.ts";
import { NOBODY, UNSERVED } from "../forwarding/plan.ts";
import type { ReplyClaim } from "../forwarding/copy_budget.ts";
import { UNREACHABLE, UNSETTLED } from "../forwarding/unavailable.ts";
import type { Channel, Channels } from "./channels.ts";
import { Completion } from "./completion.ts";
import {
  BLOCKED,
  OutcomeUnknown,
  Refusal,
  Retry,
  TOO_LARGE,
  TOO_SLOW,
} from "./errors.ts";
import {
  type Author,
  type Command,
  type LockMode,
  type Reply,
  type Request,
  type Result,
  resultBytesOf,
  type RunKind,
  type RunRequest,
  WOKE,
} from "./messages.ts";
import { bytesOf } from "./packed_statement.ts";

/** The locks that earlier attempts have needed, which the next takes first (T2). */
export class NeededLocks {
  readonly slots: Map<number, LockMode> = new Map();
  whole: LockMode | undefined = undefined;
  conflicts = 0;
  /** A conflict is likely, so the first attempt takes its locks in order too. */
  isContended = false;
}

/** A command, and the shard that runs it. */
export interface Piece {
  /** Its place in the map. */
  readonly shard: number;
  readonly command: Command;
}

/** The client that a blocked command is run for. */
export interface TransactionWaiter {
  readonly id: string;
  /** A slot is reserved for it, so it does not yield to the reservations of others. */
  readonly hasTurn: boolean;
  /** Tells participants which step has woken it. */
  readonly idPrefix: string;
  /** The participant at the other end may now know of the waiter. */
  note(channel: Channel): void;
}

/** Dependencies of a {@linkcode Transaction}. */
export interface TransactionParts {
  readonly id: string;
  readonly kind: RunKind;
  readonly map: ClusterMap;
  /** The present map, which is newer than `map` after a change of the cluster. */
  latestMap(): ClusterMap;
  readonly channels: Pick<Channels, "to" | "marks">;
  readonly needed: NeededLocks;
  readonly claim: ReplyClaim;
  readonly waiter: TransactionWaiter | undefined;
  readonly author: Author | undefined;
}

/** A transaction's part in one shard, and what the next round has for it. */
class Branch {
  /** Undefined until it has been sent something. */
  channel: Channel | undefined = undefined;
  status: Reply["status"] = "read";
  anchor = 0;
  /** As the decider, it has woken a blocked client. */
  hasWoken = false;
  slotCount = 0;
  rollBackTo: number | undefined = undefined;
  readonly locked = new Map<number, LockMode>();
  shared: number[] = [];
  exclusive: number[] = [];
  whole: LockMode | undefined = undefined;
  commands: Command[] = [];
  results: readonly Result[] = [];

  constructor(readonly shard: number, readonly id: string) {}

  get hasWork(): boolean {
    return this.commands.length + this.shared.length + this.exclusive.length >
        0 || this.whole !== undefined;
  }
}

/** With more shards than this, a first attempt tries their locks all at once. */
const SEQUENTIAL_SHARDS_MAX = 2;
/** So many shards that are locked one after another may each vote at once. */
const VOTING_SHARDS_MAX = 3;

/** A slot has the mark of the last call of `lockOnly` that has seen it. */
const slotMarks = new Uint8Array(SLOT_COUNT);
let lastMark = 0;

function newMark(): number {
  if (lastMark === 255) slotMarks.fill(lastMark = 0);
  return ++lastMark;
}

/** Keeps a branch for each shard, and sends the branches their requests. */
export class Transaction {
  readonly id: string;
  readonly map: ClusterMap;
  /** Of a `read`: the slots whose values may not have been current when it began (T12). */
  readonly staleSlots: number[] = [];
  readonly #parts: TransactionParts;
  readonly #marks: ReadonlyMap<Channel, number> | undefined;
  /** In the order of the shards' IDs. */
  readonly #branches: Branch[] = [];
  #whole: LockMode | undefined = undefined;
  #round = 0;
  #sentBytes = 0;
  #receivedBytes = 0;
  #phase: "running" | "deciding" | "over" = "running";
  /** Ends the wait for replies. */
  #interrupt: ((reason: unknown) => void) | undefined = undefined;
  #interruption: Error | undefined = undefined;
  /** `stalled`: `pollStall` has found it awaiting the same replies before. */
  #replies: "complete" | "awaited" | "stalled" = "complete";

  constructor(parts: TransactionParts) {
    this.#parts = parts;
    this.id = parts.id;
    this.map = parts.map;
    this.#marks = parts.kind === "read" ? parts.channels.marks() : undefined;
  }

  /** Asks again for what earlier attempts have needed. */
  async begin(): Promise<void> {
    const { slots, whole } = this.#parts.needed;
    for (const [slot, mode] of slots) this.lock(slot, mode);
    if (whole !== undefined) await this.lockWhole(whole);
  }

  /** Has the next round lock a slot, at its owner and at the target of its migration. */
  lock(slot: number, mode: LockMode): void {
    const owner = this.map.ownerOf(slot);
    if (owner === NOBODY) throw new Retry(UNSERVED);
    if (this.#marks !== undefined) return;
    if (!lockIn(this.#branch(owner), slot, mode)) return;
    const { slots } = this.#parts.needed;
    if (slots.get(slot) !== "exclusive") slots.set(slot, mode);
    const target = this.map.targetOf(slot);
    if (target !== NOBODY) lockIn(this.#branch(target), slot, mode);
  }

  /**
   * `lock` for all slots of a transaction that takes no other locks, and the same in each attempt.
   * It keeps no record of them, which would cost a large batch more than its commands do.
   * A `hold` locks a slot in both modes if it has more commands than one write.
   */
  lockOnly(shared: readonly number[], exclusive: readonly number[]): void {
    if (this.#marks !== undefined) {
      for (const slot of shared) this.lock(slot, "shared");
      return;
    }
    let mark = newMark();
    const repeated = this.#lockUnmarked(exclusive, "exclusive", mark);
    if (this.#parts.kind === "hold") {
      this.#lockUnmarked(repeated, "shared", mark = newMark());
    }
    this.#lockUnmarked(shared, "shared", mark);
  }

  /** Returns the slots that had the mark already. */
  #lockUnmarked(
    slots: readonly number[],
    mode: LockMode,
    mark: number,
  ): number[] {
    const { map } = this;
    const marked: number[] = [];
    for (const slot of slots) {
      if (slotMarks[slot] === mark) {
        marked.push(slot);
        continue;
      }
      slotMarks[slot] = mark;
      const owner = map.ownerOf(slot);
      if (owner === NOBODY || map.targetOf(slot) !== NOBODY) {
        this.lock(slot, mode);
      } else if (mode === "shared") this.#branch(owner).shared.push(slot);
      else this.#branch(owner).exclusive.push(slot);
    }
    return marked;
  }

  /** Locks all slots of all shards. */
  async lockWhole(mode: LockMode): Promise<void> {
    if (this.#whole === mode || this.#whole === "exclusive") return;
    const { needed } = this.#parts;
    if (needed.whole !== "exclusive") needed.whole = mode;
    this.#whole = mode;
    const branches = this.map.shards()
      .map(({ slot }) => this.#branch(this.map.ownerOf(slot)));
    for (const branch of branches) branch.whole = mode;
    await this.run([]);
    // A slot that changed hands between two of the locks would be missed.
    const owned = branches.reduce((sum, { slotCount }) => sum + slotCount, 0);
    if (owned !== this.map.slotCount) throw new Retry(UNSETTLED);
  }

  /** Whether it has neither taken a lock, nor asked for one. */
  get isUnused(): boolean {
    return this.#branches.length === 0;
  }

  /** Whether some shard has effects to commit. */
  get hasWrites(): boolean {
    return this.#decider !== undefined;
  }

  /** The position that `rollBackTo` returns to. */
  savepoint(): number {
    return this.#round + 1;
  }

  /** Forgets what was done after a savepoint. Locks stay. */
  rollBackTo(savepoint: number): void {
    for (const branch of this.#branches) {
      if (branch.status !== "written") continue;
      branch.rollBackTo = Math.min(branch.rollBackTo ?? Infinity, savepoint);
    }
  }

  /**
   * Takes the locks that were asked for, and runs commands in order in each shard.
   * @param isLast only `commit` follows, so shards can vote at once
   */
  async run(pieces: readonly Piece[], isLast = false): Promise<Result[]> {
    this.#round++;
    const places = pieces.map(({ shard, command }) => {
      this.#sentBytes += bytesOf(command.statement);
      const branch = this.#branch(shard);
      return { branch, index: branch.commands.push(command) - 1 };
    });
    if (this.#sentBytes > TRANSACTION_BYTES_MAX) throw new Refusal(TOO_LARGE);
    const working = this.#branches.filter(({ hasWork }) => hasWork);
    const inOrder = this.#marks === undefined ? this.#mayWait(working) : [];
    let together = working.slice(0, working.length - inOrder.length);
    // With many shards in order, their syncs would follow each other.
    const votes = isLast && this.#round === 1 &&
      inOrder.length <= VOTING_SHARDS_MAX && "if written";
    const decider = votes && this.#deciderAmong(together);
    if (decider) {
      await this.#runIn([decider], true);
      together = together.filter((branch) => branch !== decider);
    }
    if (together.length > 0) {
      await this.#runIn(together, false, decider ? votes : false);
    }
    for (const branch of inOrder) {
      await this.#runIn(
        [branch],
        true,
        isLast && branch === inOrder.at(-1) || votes,
      );
    }
    return places.map(({ branch, index }) => branch.results[index]);
  }

  /** The branch that goes first, so that the others can vote with their locks (T3). This node's needs no message. */
  #deciderAmong(branches: readonly Branch[]): Branch | undefined {
    const writing = branches.filter(({ exclusive }) => exclusive.length > 0);
    if (writing.length < 2 || this.#parts.kind !== "run") return undefined;
    return writing.find(({ shard }) => shard === this.map.own) ?? writing[0];
  }

  /** Those of the branches that are locked one after another, and may wait (T2). */
  #mayWait(working: readonly Branch[]): readonly Branch[] {
    const highest = this.#branches.findLast(({ channel }) => channel)?.id ?? "";
    const higher = working.filter(({ id }) => id > highest);
    const { conflicts, isContended } = this.#parts.needed;
    const isHopeful = higher.length > SEQUENTIAL_SHARDS_MAX &&
      conflicts === 0 && !isContended;
    return isHopeful ? [] : higher;
  }

  #branch(shard: number): Branch {
    const branches = this.#branches;
    for (const branch of branches) if (branch.shard === shard) return branch;
    const branch = new Branch(shard, this.map.idOf(shard));
    const before = branches.findIndex(({ id }) => id > branch.id);
    branches.splice(before < 0 ? branches.length : before, 0, branch);
    return branch;
  }

  #runIn(
    branches: readonly Branch[],
    mayWait = false,
    votes: RunRequest["votes"] = false,
  ): Promise<void> {
    const requests = branches.map((one) => this.#request(one, mayWait, votes));
    return this.#ask(branches, requests, (branch, reply) => {
      branch.anchor = reply.anchor;
      branch.slotCount = reply.slotCount;
      branch.results = reply.results;
      for (const slot of reply.seen?.stale ?? []) this.staleSlots.push(slot);
      this.#receivedBytes += resultBytesOf(reply);
      return this.#receivedBytes > TRANSACTION_BYTES_MAX
        ? new Refusal(TOO_LARGE)
        : undefined;
    });
  }

  /** Takes a branch's work into a request, and connects the branch. */
  #request(
    branch: Branch,
    mayWait: boolean,
    votes: RunRequest["votes"],
  ): RunRequest {
    const { id, kind, map, waiter, author } = this.#parts;
    const { shared, exclusive, whole, commands, rollBackTo } = branch;
    const isFirst = branch.channel === undefined;
    if (isFirst) {
      branch.channel = this.#channelTo(branch.shard);
      waiter?.note(branch.channel);
    }
    branch.shared = [];
    branch.exclusive = [];
    branch.commands = [];
    branch.whole = branch.rollBackTo = undefined;
    return {
      kind,
      id,
      isFirst,
      mayWait,
      locks: { shared, exclusive, whole },
      open: map.hasOpenSlots
        ? [...shared, ...exclusive].filter((one) => map.targetOf(one) >= 0)
        : [],
      round: this.#round,
      rollBackTo,
      commands,
      waiter: waiter?.id ?? "",
      author,
      votes,
      decider: votes ? this.#decider?.anchor : undefined,
      mark: this.#marks?.get(branch.channel!) ?? 0,
    };
  }

  /** A leader that was replaced since this attempt began might never answer. */
  #channelTo(shard: number): Channel {
    const { map, latestMap, channels } = this.#parts;
    const leader = map.leaderOfShard(shard);
    const latest = latestMap();
    const isLeading = leader !== undefined &&
      (latest === map || latest.leaders().includes(leader));
    const channel = isLeading ? channels.to(leader) : undefined;
    if (channel === undefined) throw new Retry(UNREACHABLE);
    return channel;
  }

  get #decider(): Branch | undefined {
    return this.#branches.find(({ status }) => status === "written");
  }

  /** Sends requests together; rejects at the first reply that ends the attempt. */
  #ask(
    branches: readonly Branch[],
    requests: readonly Request[],
    take?: (branch: Branch, reply: Reply) => Refusal | undefined,
  ): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#interruption !== undefined) return reject(this.#interruption);
      this.#interrupt = reject;
      this.#replies = "awaited";
      let left = branches.length;
      branches.forEach((branch, index) =>
        branch.channel!.ask(requests[index], (reply) => {
          const failure = this.#failureOf(reply) ?? take?.(branch, reply!);
          if (failure !== undefined) return reject(failure);
          branch.status = reply!.status;
          if (--left > 0) return;
          this.#replies = "complete";
          resolve();
        }, this.#parts.claim)
      );
    });
  }

  #failureOf(reply: Reply | undefined): Retry | Error | undefined {
    switch (reply?.status) {
      case undefined:
        return this.#phase === "deciding"
          ? new OutcomeUnknown()
          : new Retry(UNREACHABLE);
      case "conflict":
        return new Retry(BLOCKED, true);
      case "retry":
        return new Retry(reply.text);
      case "failed":
        return new Refusal(reply.text);
    }
    return undefined;
  }

  // ------------------------------------------------------------------- ending

  /** Throws if the attempt has been interrupted. */
  check(): void {
    if (this.#interruption !== undefined) throw this.#interruption;
  }

  /** Waits for something besides the participants, unless the attempt is interrupted. */
  race<Value>(work: Promise<Value>): Promise<Value> {
    return new Promise((resolve, reject) => {
      this.check();
      this.#interrupt = reject;
      work.then(resolve, reject);
    });
  }

  /** Ends the attempt with an error, unless the decider has been asked. */
  cancel(text: string): void {
    if (this.#phase !== "running") return;
    this.#interruption ??= new Refusal(text);
    this.#interrupt?.(this.#interruption);
  }

  /** Whether it has waited for the same replies since the last call. */
  pollStall(): boolean {
    if (this.#replies !== "awaited") return this.#replies === "stalled";
    this.#replies = "stalled";
    return false;
  }

  /** The transaction's time is up. */
  expire(): void {
    if (this.#phase === "running") this.cancel(TOO_SLOW);
    else this.#interrupt?.(new OutcomeUnknown());
  }

  /** Collects the votes and has the decider commit. Also throws `OutcomeUnknown`. */
  async commit(): Promise<void> {
    const { id } = this.#parts;
    const branches = this.#branches.filter(({ channel }) => channel);
    const undone = branches.filter((one) => one.rollBackTo !== undefined);
    if (undone.length > 0) await this.#runIn(undone);
    const decider = this.#decider;
    const voters = branches.filter((branch) =>
      branch !== decider &&
      (branch.status === "read" || branch.status === "written")
    );
    if (voters.length > 0) {
      const anchors = decider === undefined ? [] : [decider.anchor];
      await this.#ask(
        voters,
        voters.map(() => ({ kind: "vote", id, anchors })),
      );
    }
    const prepared = branches.filter(({ status }) => status === "prepared");
    if (decider !== undefined) {
      this.check();
      this.#phase = "deciding";
      const anchors = prepared.map(({ anchor }) => anchor);
      await this.#ask([decider], [{ kind: "decide", id, anchors }], noteWoken);
      assert(decider.status === "committed", "the decider has not decided");
    }
    this.#phase = "over";
    if (prepared.length > 0 || decider?.hasWoken) {
      await this.#complete(decider!, prepared);
    }
  }

  /**
   * Tells the prepared participants, so that the client's next command finds every part.
   * Their confirmations wait for their disks, and the client need not (T11c). If one does
   * not confirm, the decider tells it again (T7d).
   */
  #complete(decider: Branch, prepared: readonly Branch[]): Promise<unknown> {
    const completion = new Completion(
      this.id,
      decider.channel!,
      prepared.length,
    );
    for (const { channel, anchor } of prepared) {
      completion.ask(channel!, anchor);
    }
    if (decider.hasWoken) completion.askApplied(decider.channel!);
    return new Promise((resolve) =>
      this.#interrupt = completion.onApplied = resolve
    )
      .finally(() => completion.onApplied = undefined);
  }

  /** Releases the locks of a `hold` at the leaders that will run no share under them. */
  releaseExcept(isUsed: (node: string) => boolean): void {
    for (const { channel } of this.#branches) {
      if (channel && !isUsed(channel.node)) channel.tell("abort", this.id);
    }
  }

  /** Releases everything after a failure. If it is in doubt, participants ask the decider. */
  abort(isInDoubt: boolean): void {
    this.#phase = "over";
    for (const { channel, status } of this.#branches) {
      if (status === "released" || this.#marks !== undefined) continue;
      channel?.tell(isInDoubt ? "doubt" : "abort", this.#parts.id);
    }
  }
}

function noteWoken(branch: Branch, { text }: Reply): undefined {
  branch.hasWoken = text === WOKE;
}

/** Adds a lock to a branch's next request; false if it has that lock. */
function lockIn(branch: Branch, slot: number, mode: LockMode): boolean {
  const held = branch.locked.get(slot);
  if (held === mode || held === "exclusive") return false;
  branch.locked.set(slot, mode);
  branch[mode].push(slot);
  return true;
}
