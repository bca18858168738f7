/**
 * The room for long queries and replies under `maxmemory`. No key is evicted for temporary
 * memory (asm/base/temporary.ts), so while it is short, whoever wants more waits in a queue.
 *
 * Clients that never read, or never finish a query, could keep the room for ever. Therefore
 * one client at a time may exceed it. The next one follows as soon as that client has given
 * its buffer back, or after `OVERDRAFT_MS`. A write stall extends that, since it would
 * otherwise let one more query in every second.
 *
 * Long commands that have been forwarded take room until they are answered. The proxy clients
 * of other nodes do not wait for those, or two nodes would wait for each other.
 */

import { LONG_BUFFER_BYTES } from "../../core/mod.ts";
import type { Client, ForwardedCommands } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import type { Services } from "../../framework/services.ts";
import type { Obstacle, Wait } from "../../framework/wait.ts";
import type { AdmissionRule } from "../execution/admission_rule.ts";
import { mayHaveKeys, someKey } from "../execution/queued_commands.ts";
import type { ClientEviction } from "./client_eviction.ts";

/** The time for which a client that exceeds the room keeps the next one waiting. */
export const OVERDRAFT_MS = 1000;

/** A connection, as the room sees it. */
export interface RoomUser {
  /** Whether it has a long query or reply of its own, or a command that is yet to run. */
  readonly holdsRoom: boolean;
  readonly client: Client;
}

/** Decides who may take more temporary memory, and queues the others. */
export class BufferRoom {
  /** A command waits if it names large values, and has had a long reply since memory became tight. */
  readonly rule: AdmissionRule = {
    name: "room for a long reply",
    phase: "reads",
    isInForce: () => this.#isWatching,
    concerns: mayHaveKeys,
    load: (client, entry) => this.#obstacleFor(client, entry),
  };
  readonly #services: Services;
  readonly #clientEviction: ClientEviction;
  readonly #userOf: (client: Client) => RoomUser | undefined;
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

  /** @param userOf undefined for a client without a socket, which never waits */
  constructor(
    services: Services,
    clientEviction: ClientEviction,
    userOf: (client: Client) => RoomUser | undefined,
  ) {
    this.#services = services;
    this.#clientEviction = clientEviction;
    this.#userOf = userOf;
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
    const isTaken = debtor?.holdsRoom === true &&
      (nowMs - this.#debtorSinceMs < OVERDRAFT_MS || this.#isStalled(debtor));
    if (isTaken) return false;
    this.#debtor = user;
    this.#debtorSinceMs = nowMs;
    return true;
  }

  /** Whether the user's command waits for the storage engine. */
  #isStalled(user: RoomUser): boolean {
    const { wait } = user.client;
    return wait?.state === "postponed" && wait.reason === "memory" &&
      !this.isWaiting(user);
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

  /** A command has ended its client's turn by the length of the replies. */
  noteLongReply(id: number): void {
    if (!this.#isTight) return;
    this.#longRepliers.add(id);
    this.#watch(true);
  }

  /** Notices what no event reports: the end of an overdraft, and memory that others have freed. */
  cron(): void {
    this.wake();
    if (this.#waiting.size > 0 || this.#isTight) return;
    this.#longRepliers.clear();
    this.#watch(false);
  }

  #watch(isWatching: boolean): void {
    if (isWatching === this.#isWatching) return;
    this.#isWatching = isWatching;
    this.#services.updateAdmission();
  }

  #obstacleFor(client: Client, entry: CommandEntry): Obstacle | undefined {
    if (!this.#longRepliers.has(entry.id) || !this.isShort) return undefined;
    const user = this.#userOf(client);
    if (user === undefined || !this.#namesMuch(client, entry)) return undefined;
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

  /** Whether the values of the command's keys are long together. */
  #namesMuch(client: Client, entry: CommandEntry): boolean {
    const { core } = this.#services;
    let bytes = 0;
    return someKey(core, client, entry, (db, key, length) => {
      bytes += core.tryRead(() => core.x.keyWeight(db, key, length)) ?? 0;
      core.x.peekClose();
      return Number(bytes >= LONG_BUFFER_BYTES);
    });
  }
}
