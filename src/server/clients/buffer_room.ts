/**
 * The room for long queries and replies under `maxmemory`. No key is evicted for temporary
 * memory (asm/base/temporary.ts), so while it is short, whoever wants more waits in a queue.
 *
 * One client at a time, the debtor, may exceed the room, so the queue always moves. The next
 * one follows when that client has given its buffers back. Clients that keep the room without
 * making progress are disconnected (stalled_clients.ts).
 *
 * Long commands that have been forwarded take room until they are answered. The proxy clients
 * of other nodes do not wait for those, or two nodes would wait for each other.
 */

import { OUTPUT_STALL_BYTES } from "../../base/limits.ts";
import { LONG_BUFFER_BYTES } from "../../core/mod.ts";
import type { Client, ForwardedCommands } from "../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import { hasKeys } from "../../framework/key_positions.ts";
import type { Services } from "../../framework/services.ts";
import type { Obstacle, Wait } from "../../framework/wait.ts";
import type { AdmissionRule } from "../execution/admission_rule.ts";
import {
  mayHaveKeys,
  someCommand,
  someKey,
} from "../execution/queued_commands.ts";
import { ByteTally } from "./byte_tally.ts";
import type { ClientEviction } from "./client_eviction.ts";
import { type Holder, StallWatch } from "./stalled_clients.ts";

/** The time for which a debtor that waits for another node keeps the next one waiting. */
export const OVERDRAFT_MS = 1000;
/** While the room is short, so many bytes of replies end a turn. A connection keeps a block of that size anyway. */
const SHORT_TURN_BYTES = 8 * 1024;

/** A connection, as the room sees it. */
export interface RoomUser extends Holder {
  readonly client: Client;
  /** Whether it has a long query or reply of its own, or a command that is yet to run. */
  readonly holdsRoom: boolean;
}

/** The connections by their clients' IDs. A client without a socket has none, and never waits. */
export interface RoomUsers {
  get(id: number): RoomUser | undefined;
  values(): Iterable<RoomUser>;
}

/** Whether a reply can be much longer than the values of the keys that the command names. */
function mayOutgrowKeys({ flagBits, spec, traits }: CommandEntry): boolean {
  return traits.script !== undefined || traits.drawsElements ||
    traits.followsPatterns ||
    (flagBits & (FLAG_BITS.readonly | FLAG_BITS.fast)) === FLAG_BITS.readonly &&
      !hasKeys(spec);
}

/** Decides who may take more temporary memory, and queues the others. */
export class BufferRoom {
  /** A command waits if it has had a long reply since memory became tight, and may have another. */
  readonly rule: AdmissionRule = {
    name: "room for a long reply",
    phase: "reads",
    isInForce: () => this.#isWatching,
    concerns: (entry) => mayHaveKeys(entry) || mayOutgrowKeys(entry),
    load: (client, entry) => this.#obstacleFor(client, entry),
  };
  /** The bytes of replies that end a client's turn. */
  turnBytes: number = OUTPUT_STALL_BYTES;
  /** The messages of the subscribers, monitors and tracking clients that are far behind. */
  readonly unreadMessages: ByteTally = new ByteTally();
  /** Looks for stalled holders that are no clients. */
  onCron: () => void = () => {};
  readonly #services: Services;
  readonly #clientEviction: ClientEviction;
  readonly #users: () => RoomUsers;
  readonly #stalls = new StallWatch<RoomUser>();
  /** What each waiting user does when it is its turn, in the order of arrival. */
  readonly #waiting = new Map<RoomUser, () => void>();
  /** The IDs of the commands that have had a long reply. */
  readonly #longRepliers = new Set<number>();
  /** The clients that have forwarded a long command since they last had none under way. */
  readonly #forwarders = new Set<ForwardedCommands>();
  #isWatching = false;
  #isScheduled = false;
  /** The user that was last allowed to exceed the room, and when. */
  #debtor: RoomUser | undefined = undefined;
  #debtorSinceMs = 0;
  /** The user whose turn it is, until it has asked again. */
  #called: RoomUser | undefined = undefined;

  constructor(
    services: Services,
    clientEviction: ClientEviction,
    users: () => RoomUsers,
  ) {
    this.#services = services;
    this.#clientEviction = clientEviction;
    this.#users = users;
  }

  /** The temporary memory from which clients wait. */
  get bytesMax(): number {
    return Math.max(
      this.#services.transient.sharedBytesMax,
      this.#clientEviction.limitBytes,
    );
  }

  get isShort(): boolean {
    return this.#services.transient.usedBytes >= this.bytesMax;
  }

  /** Whether clients wait for memory to be given back. */
  get isContended(): boolean {
    return this.#waiting.size > 0 && this.isShort;
  }

  /** Whether the room is exceeded by as much again as a full server has. */
  get #isOverdrawn(): boolean {
    const { keyspace, transient } = this.#services;
    return transient.usedBytes >=
      this.bytesMax + keyspace.capacity.bufferRoomBytes;
  }

  #isShortFor({ client }: RoomUser): boolean {
    if (client.origin !== undefined) return this.isShort;
    let bytes = this.#services.transient.usedBytes;
    for (const { copiedBytes } of this.#forwarders) bytes += copiedBytes;
    return bytes >= this.bytesMax;
  }

  /** Counts the copies of a client's forwarded commands, until `removeForwarder`. */
  addForwarder(commands: ForwardedCommands): void {
    this.#forwarders.add(commands);
  }

  removeForwarder(commands: ForwardedCommands): void {
    if (this.#forwarders.size > 0 && this.#forwarders.delete(commands)) {
      this.wake();
    }
  }

  /** Whether there is room for the further replies of a client that is not reading. */
  get isAmple(): boolean {
    return this.#services.transient.usedBytes < this.bytesMax / 2;
  }

  get #isTight(): boolean {
    const { keyspace, transient } = this.#services;
    return transient.usedBytes >= keyspace.capacity.bufferRoomBytes;
  }

  /** Whether the user may take a long buffer now. If not, it should `wait`. */
  admits(user: RoomUser): boolean {
    if (user === this.#called) {
      this.#called = undefined;
      return true;
    }
    return !this.#isShortFor(user) ||
      this.#waiting.size === 0 && this.#lendTo(user);
  }

  /** Whether the user has been allowed to exceed the room, and may finish its query. */
  isDebtor(user: RoomUser): boolean {
    return user === this.#debtor;
  }

  #lendTo(user: RoomUser): boolean {
    const nowMs = this.#services.clock.monotonicMs();
    const debtor = this.#debtor;
    // Two nodes whose debtors wait for each other would do so for ever.
    const isTaken = debtor?.holdsRoom === true &&
      (nowMs - this.#debtorSinceMs < OVERDRAFT_MS || debtor.stuckBytes > 0 ||
        debtor.client.forwarded?.isBusy !== true);
    if (isTaken) return false;
    this.#debtor = user;
    this.#debtorSinceMs = nowMs;
    return true;
  }

  /** Calls `proceed` between turns, within which `admits` is true once. */
  wait(user: RoomUser, proceed: () => void): void {
    this.#waiting.set(user, proceed);
    this.wake();
  }

  isWaiting(user: RoomUser): boolean {
    return this.#waiting.has(user);
  }

  /** To be called when a connection closes. */
  remove(user: RoomUser): void {
    this.#waiting.delete(user);
    this.unreadMessages.remove(user.client);
    if (user === this.#debtor) this.#debtor = undefined;
    this.wake();
  }

  /** To be called when a long buffer has been freed. */
  wake(): void {
    if (this.#waiting.size === 0 || this.#isScheduled) return;
    this.#isScheduled = true;
    this.#services.afterWaitingEvents(this.#callNext);
  }

  readonly #callNext = (): void => {
    this.#isScheduled = false;
    let isRefused = false;
    for (const [user, proceed] of this.#waiting) {
      if (isRefused && user.client.origin === undefined) continue;
      if (this.#isShortFor(user) && !this.#lendTo(user)) {
        if (this.isShort) return;
        isRefused = true;
        continue;
      }
      this.#waiting.delete(user);
      this.#called = user;
      proceed();
      this.#called = undefined;
      // Other clients are served between two long replies.
      return this.wake();
    }
  };

  /** Replies have ended a client's turn by their length. `id` is the last command's, or negative if a kernel has run that. */
  noteLongReply(id: number): void {
    if (!this.#isTight) return;
    if (id >= 0) this.#longRepliers.add(id);
    this.#watch(true);
    this.#limitTurns();
  }

  /** Publishers never wait. So if unread messages exceed the room, a client with more than the mean is closed. */
  noteUnread(client: Client, bytes: number): void {
    const unread = this.unreadMessages;
    unread.put(client, bytes);
    if (bytes < unread.meanBytes || unread.totalBytes <= this.bytesMax) return;
    this.#clientEviction.evict(client, "is far behind with its messages");
  }

  /** Notices what no event reports: stalled clients, and memory that others have freed. */
  cron(): void {
    this.onCron();
    this.wake();
    this.#limitTurns();
    if (this.#waiting.size > 0 || this.#isTight) return this.#evictStalled();
    this.#stalls.forget();
    this.#longRepliers.clear();
    this.#watch(false);
  }

  #limitTurns(): void {
    const bytes = this.isShort ? SHORT_TURN_BYTES : OUTPUT_STALL_BYTES;
    if (bytes === this.turnBytes) return;
    this.turnBytes = bytes;
    this.#services.limitLane(0);
  }

  /** Closes stalled clients while others wait for their room, or while they exceed it without the largest. */
  #evictStalled(): void {
    const nowMs = this.#services.clock.monotonicMs();
    const stalled = this.#stalls.look(this.#users().values(), nowMs);
    let bytes = stalled.slice(1).reduce((sum, one) => sum + one.stuckBytes, 0);
    // A client that waits for room may be unable to read until it has sent its pipeline.
    const isQueueStuck = stalled.some((user) => user === this.#debtor);
    for (const user of stalled) {
      const isWaiting = this.isWaiting(user);
      if (!this.isContended && bytes <= this.bytesMax) return;
      if (isWaiting && !isQueueStuck) continue;
      if (user.client.isNoEvict && user !== this.#debtor) continue;
      bytes -= user.stuckBytes;
      this.#clientEviction.evict(
        user.client,
        "has stalled while memory is short",
      );
    }
  }

  #watch(isWatching: boolean): void {
    if (isWatching === this.#isWatching) return;
    this.#isWatching = isWatching;
    this.#services.updateAdmission();
  }

  #obstacleFor(client: Client, entry: CommandEntry): Obstacle | undefined {
    if (!this.#longRepliers.has(entry.id) || !this.isShort) return undefined;
    const user = this.#users().get(client.id);
    if (user === undefined || !this.#mayReplyMuch(client, entry)) {
      return undefined;
    }
    if (user === this.#debtor && user !== this.#called) {
      // It cannot give its query back before the command has run.
      if (user.holdsRoom) return undefined;
      this.#debtor = undefined;
    }
    if (this.admits(user)) return undefined;
    return {
      add: () => {
        const wait: Wait = client.park({
          state: "postponed",
          reason: "memory",
        });
        // A query that waited too is read on when the client resumes.
        this.wait(user, () => client.resume(wait));
      },
    };
  }

  /** Whether the values of the command's keys are long together. Others get the benefit of the doubt for longer. */
  #mayReplyMuch(client: Client, entry: CommandEntry): boolean {
    const { core } = this.#services;
    if (this.#isOverdrawn && someCommand(core, client, entry, mayOutgrowKeys)) {
      return true;
    }
    let bytes = 0;
    return someKey(core, client, entry, (db, key, length) => {
      bytes += core.tryRead(() => core.x.keyWeight(db, key, length)) ?? 0;
      core.x.peekClose();
      return Number(bytes >= LONG_BUFFER_BYTES);
    });
  }
}
