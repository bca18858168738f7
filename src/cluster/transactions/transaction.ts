/**
 * One attempt at a cross-shard transaction, as its coordinator sees it: rounds of locks and
 * commands, each sent to all its shards at once, then two-phase commit (T2 to T6, T10). Its
 * methods throw `Retry` and `Refusal`, after which `abort` must follow.
 */

import { assert } from "../../base/assert.ts";
import { TRANSACTION_BYTES_MAX } from "../../base/limits.ts";
import { type ClusterMap, NOBODY } from "../forwarding/cluster_map.ts";
import type { ReplyClaim } from "../forwarding/copy_budget.ts";
import { UNREACHABLE, UNSERVED, UNSETTLED } from "../forwarding/unavailable.ts";
import type { Channel } from "./channels.ts";
import {
  OutcomeUnknown,
  Refusal,
  Retry,
  TOO_LARGE,
  TOO_SLOW,
} from "./errors.ts";
import {
  type Command,
  type Header,
  type LockMode,
  type Reply,
  replyOf,
  type Request,
  type Result,
  resultBytesOf,
  type RunKind,
} from "./messages.ts";
import { bytesOf } from "./statement.ts";

/** A command, and the shard that runs it. */
export interface Piece {
  /** Its place in the map. */
  readonly shard: number;
  readonly command: Command;
}

/** Dependencies of a {@linkcode Transaction}. */
export interface TransactionParts {
  readonly kind: RunKind;
  readonly header: Header;
  readonly claim: ReplyClaim;
  /** Of a `read`: the marks that were known when it began (T12c). */
  readonly marks: ReadonlyMap<Channel, number> | undefined;
  /** Throws `Retry` if the node cannot be asked. */
  channelTo(leader: string | undefined): Channel;
}

/** A transaction's part in one shard, and what the next round has for it. */
class Branch {
  /** Undefined until it has been sent something. */
  channel: Channel | undefined = undefined;
  /** The participant's last reply. */
  reply: Reply = NO_REPLY;
  rollBackTo: number | undefined = undefined;
  shared: number[] = [];
  exclusive: number[] = [];
  whole: LockMode | undefined = undefined;
  keys: number[] = [];
  commands: Command[] = [];
  /** The participant's anchor, which its first reply has named. */
  anchor: number | undefined = undefined;

  constructor(readonly shard: number) {}

  get hasWork(): boolean {
    return this.commands.length + this.shared.length + this.exclusive.length >
        0 || this.whole !== undefined;
  }
}

const NO_REPLY = replyOf("read");

/** Keeps a branch for each shard, and sends the branches their requests. */
export class Transaction {
  /** Of a `read`: the slots whose values may not have been current when it began (T12). */
  readonly staleSlots: Set<number> = new Set();
  readonly #branches = new Map<number, Branch>();
  readonly #locked = new Map<number, LockMode>();
  #whole: LockMode | undefined = undefined;
  /** The branch that was named as the decider before any had written (T3a). */
  #named: Branch | undefined = undefined;
  #isWounded = false;
  #round = 0;
  #sentBytes = 0;
  #receivedBytes = 0;
  #phase: "running" | "deciding" | "over" = "running";
  /** Ends the wait for replies. */
  #interrupt: ((reason: unknown) => void) | undefined = undefined;
  #interruption: Error | undefined = undefined;
  /** `stalled`: `pollStall` has found it awaiting the same replies before. */
  #replies: "complete" | "awaited" | "stalled" = "complete";

  constructor(readonly map: ClusterMap, readonly parts: TransactionParts) {}

  get id(): string {
    return this.parts.header.id;
  }

  /** Has the next round lock a slot or one key of it, at its owner and at the target of its migration. */
  lock(slot: number, mode: LockMode, fingerprint?: number): void {
    const owner = this.map.ownerOf(slot);
    if (owner === NOBODY) throw new Retry(UNSERVED);
    if (this.parts.kind === "read") return;
    const held = this.#locked.get(slot);
    if (held === mode || held === "exclusive") return;
    const branch = this.#branch(owner);
    if (fingerprint === undefined) this.#locked.set(slot, mode);
    else branch.keys.push(fingerprint + Number(mode === "exclusive"));
    branch[mode].push(slot);
    const target = this.map.targetOf(slot);
    if (target !== NOBODY) this.#branch(target)[mode].push(slot);
  }

  /** Locks all slots of all shards. */
  async lockWhole(mode: LockMode): Promise<void> {
    if (this.#whole === mode || this.#whole === "exclusive") return;
    this.#whole = mode;
    const branches = this.map.places
      .map(({ slot }) => this.#branch(this.map.ownerOf(slot)));
    for (const branch of branches) branch.whole = mode;
    await this.run([]);
    // A slot that changed hands between two of the locks would be missed.
    const owned = branches.reduce((sum, { reply }) => sum + reply.slotCount, 0);
    if (owned !== this.map.slotCount) throw new Retry(UNSETTLED);
  }

  #branch(shard: number): Branch {
    return this.#branches.getOrInsertComputed(shard, (at) => new Branch(at));
  }

  #branchesThat(...statuses: readonly Reply["status"][]): Branch[] {
    return [...this.#branches.values()].filter(({ channel, reply }) =>
      channel !== undefined && statuses.includes(reply.status)
    );
  }

  /** Whether some shard has effects to commit. */
  get hasWrites(): boolean {
    return this.#branchesThat("written", "prepared").length > 0;
  }

  /** The position that `rollBackTo` returns to. */
  savepoint(): number {
    return this.#round + 1;
  }

  /** Forgets what was done after a savepoint. Locks stay. */
  rollBackTo(savepoint: number): void {
    for (const branch of this.#branchesThat("written")) {
      branch.rollBackTo = Math.min(branch.rollBackTo ?? Infinity, savepoint);
    }
  }

  /**
   * Takes the locks that were asked for, and runs commands in order in each shard.
   * @param isLast only `commit` follows, so shards may vote at once
   */
  async run(pieces: readonly Piece[], isLast = false): Promise<Result[]> {
    const places = pieces.map(({ shard, command }) => {
      this.#sentBytes += bytesOf(command.statement);
      const branch = this.#branch(shard);
      return { branch, index: branch.commands.push(command) - 1 };
    });
    if (this.#sentBytes > TRANSACTION_BYTES_MAX) throw new Refusal(TOO_LARGE);
    // This node's participant gets its request before any other could ask it for the outcome.
    const own = this.#branches.get(this.map.own);
    const mayVote = ++this.#round === 1 && isLast && !this.map.hasOpenSlots;
    if (mayVote && own?.exclusive.length) this.#named = own;
    const working = [...this.#branches.values()].filter((one) => one.hasWork);
    await this.#runIn(working, this.#named?.exclusive[0]);
    return places.map(({ branch, index }) => branch.reply.results[index]);
  }

  /** Takes the work of branches into requests, and sends those. */
  #runIn(branches: readonly Branch[], decider?: number): Promise<void> {
    const { map } = this;
    const { kind, header, marks, channelTo } = this.parts;
    return this.#ask(branches, (branch) => {
      const { shard, shared, exclusive, whole, commands, rollBackTo } = branch;
      const isFirst = branch.channel === undefined;
      const channel = branch.channel ??= channelTo(map.leaderOfShard(shard));
      const isByKey = branch.keys.length === shared.length + exclusive.length;
      const keys = isByKey && !whole ? branch.keys : undefined;
      [branch.shared, branch.exclusive] = [[], []];
      [branch.keys, branch.commands] = [[], []];
      branch.whole = branch.rollBackTo = undefined;
      return {
        kind,
        header,
        isFirst,
        isWounded: this.#isWounded,
        locks: { shared, exclusive, whole, keys },
        open: map.hasOpenSlots
          ? [...shared, ...exclusive].filter((one) => map.targetOf(one) >= 0)
          : [],
        round: this.#round,
        rollBackTo,
        commands,
        decider: branch === this.#named ? undefined : decider,
        mark: marks?.get(channel) ?? 0,
      };
    });
  }

  /** Sends requests together; rejects at the first reply that ends the attempt. */
  #ask(
    branches: readonly Branch[],
    requestOf: (branch: Branch) => Request,
  ): Promise<void> {
    const requests = branches.map(requestOf);
    return new Promise((resolve, reject) => {
      if (branches.length === 0) return resolve();
      this.check();
      this.#interrupt = reject;
      this.#replies = "awaited";
      let left = branches.length;
      branches.forEach((branch, index) =>
        branch.channel!.ask(requests[index], (reply) => {
          const failure = this.#take(branch, reply);
          if (failure !== undefined) return reject(failure);
          if (--left > 0) return;
          this.#replies = "complete";
          resolve();
        }, this.parts.claim)
      );
    });
  }

  /** Returns what ends the attempt, if the reply does. */
  #take(branch: Branch, reply: Reply | undefined): Retry | Error | undefined {
    if (reply === undefined) {
      const isAsked = this.#phase === "deciding";
      return isAsked ? new OutcomeUnknown() : new Retry(UNREACHABLE);
    }
    const { status, text } = reply;
    if (status === "conflict" || status === "retry") {
      return new Retry(text, status);
    }
    if (status === "failed") return new Refusal(text);
    branch.reply = reply;
    branch.anchor ??= reply.anchor;
    for (const slot of reply.stale) this.staleSlots.add(slot);
    this.#receivedBytes += resultBytesOf(reply);
    const isTooLarge = this.#receivedBytes > TRANSACTION_BYTES_MAX;
    return isTooLarge ? new Refusal(TOO_LARGE) : undefined;
  }

  /** Somebody older waits for one of its locks, so it waits for none from now on (T2). */
  wound(): void {
    if (this.#isWounded || this.#phase !== "running") return;
    this.#isWounded = true;
    if (this.#replies !== "complete") this.#tell("yield");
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
    const { id } = this;
    const undone = this.#branchesThat("written")
      .filter(({ rollBackTo }) => rollBackTo !== undefined);
    if (undone.length > 0) await this.#runIn(undone);
    const decider = this.#branchesThat("prepared").length > 0
      ? this.#named
      : this.#branchesThat("written").at(0);
    const voters = this.#branchesThat("read", "written")
      .filter((branch) => branch !== decider);
    if (voters.length > 0) {
      const anchors = decider === undefined ? [] : [decider.anchor!];
      await this.#ask(voters, () => ({ kind: "vote", id, anchors }));
    }
    if (decider === undefined) return void (this.#phase = "over");
    this.check();
    this.#phase = "deciding";
    const prepared = this.#branchesThat("prepared");
    const anchors = prepared.map(({ anchor }) => anchor!);
    await this.#ask([decider], () => ({ kind: "decide", id, anchors }));
    this.#phase = "over";
    const { status } = decider.reply;
    assert(status === "committed" || status === "woke", "nothing is decided");
    const channels = prepared.map(({ channel }) => channel!);
    confirm(id, decider.channel!, channels, anchors);
    if (status === "woke") channels.push(decider.channel!);
    // The client's next command must find every part.
    const applied = channels.map((one) => one.control("applied", id));
    await this.race(Promise.all(applied)).catch(() => {});
  }

  /**
   * Releases everything after a failure, or the locks of a `hold` where no share runs under them.
   * If it is in doubt, participants ask the decider.
   */
  abort(isInDoubt: boolean, isKept?: (node: string) => boolean): void {
    this.#phase = "over";
    if (this.parts.kind === "read") return;
    this.#tell(isInDoubt ? "doubt" : "abort", isKept);
  }

  #tell(
    kind: "yield" | "doubt" | "abort",
    isSpared?: (node: string) => boolean,
  ): void {
    for (const { channel, reply } of this.#branches.values()) {
      if (channel === undefined || reply.status === "released") continue;
      if (!isSpared?.(channel.node)) channel.tell(kind, this.id);
    }
  }
}

/**
 * Tells the prepared participants to commit, and the decider when all have (T8). If one does not
 * confirm, the decider tells it again (T7d). The confirmations wait for disks, and the client need
 * not (T11c), so this outlives the transaction and keeps nothing of it alive.
 */
async function confirm(
  id: string,
  decider: Channel,
  channels: readonly Channel[],
  anchors: readonly number[],
): Promise<void> {
  if (channels.length === 0) return;
  const statuses = await Promise.all(
    channels.map((one, at) => one.control("commit", id, [anchors[at]])),
  );
  if (statuses.every((one) => one === "committed")) decider.tell("forget", id);
}
