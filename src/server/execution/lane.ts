/**
 * Access to the fast lane (asm/commands/lane_gate.ts). A feature closes only the kernels of
 * the commands that it concerns, and a client's state only that client's.
 */

import { timesEveryCommand } from "../../base/limits.ts";
import type { Client } from "../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import {
  type Core,
  DETOUR_CLIENT,
  DETOUR_EVENTS,
  DETOUR_MONITORING,
  DETOUR_NO_KERNEL,
  DETOUR_OFF,
  DETOUR_PLACE,
  DETOUR_RULE,
  LANE_CLIENT,
  LANE_MASTER,
  LANE_READS as READS,
  LANE_RIGHTS,
  LANE_SCRIPT,
  LANE_SLOTS,
  LANE_STEPS,
  LANE_TRANSACTIONS,
  LANE_WRITES as WRITES,
} from "../../core/mod.ts";
import type { EventClass } from "../../keyspace/mod.ts";
import type { CommandStats } from "../../monitoring/stats/stats.ts";
import type { Services } from "../../framework/services.ts";
import type { Admission } from "./admission.ts";
import type { LaneUser } from "./admission_rule.ts";
import type { CommandSizes } from "./command_sizes.ts";
import type { CoreRights } from "./core_rights.ts";
import type { HotKeys } from "./hot_keys.ts";

const EVERYBODY = LANE_CLIENT | LANE_SCRIPT | LANE_MASTER;
/** A further kind of sender: a client whose channels the lane does not check, or that may get its own message. */
const NO_MESSAGES = LANE_MASTER << 1;

/** So many watched keys are looked up before each run of the lane; more send transactions to the queue. */
const WATCHED_KEYS_MAX = 4;

/** Those for whom an admission rule closes a kernel. */
const SENDERS: Readonly<Record<LaneUser, number>> = {
  clients: LANE_CLIENT,
  scripts: LANE_CLIENT | LANE_SCRIPT,
};

/** The events that any write may raise. */
const WRITE_EVENTS: readonly EventClass[] = [
  "new",
  "overwritten",
  "type_changed",
];

/** Opens and closes the lane, and accounts for what ran in it. */
export class Lane {
  /** The mode for what a master sends, which nothing refuses. */
  readonly modeForMaster: number = LANE_MASTER | READS | WRITES;
  readonly #core: Core;
  /** Command ids by kernel. */
  readonly #ids: Int32Array;
  /** Kernels by command id; 0 for a command without one. */
  readonly #kernels: Uint8Array;
  readonly #services: Services;
  readonly #admission: Admission;
  readonly #rights: CoreRights;
  readonly #commandSizes: CommandSizes;
  readonly #hotKeys: HotKeys;
  /** LANE_SLOTS in a cluster. */
  #slots = 0;
  /** LANE_TRANSACTIONS, unless EXEC has to find out where its keys are. */
  #transactions = 0;
  /** Bytes of a turn from which somebody may want to hear of each of its commands. */
  #seenMin = Infinity;
  #isAlwaysSeen = false;
  /** Indexes of the core's report and of its last DETOUR_*, in a view of 32-bit words. */
  readonly #report: number;
  readonly #detour: number;

  constructor(
    services: Services,
    admission: Admission,
    rights: CoreRights,
    commandSizes: CommandSizes,
    hotKeys: HotKeys,
  ) {
    const { core, table } = services;
    this.#services = services;
    this.#admission = admission;
    this.#rights = rights;
    this.#commandSizes = commandSizes;
    this.#hotKeys = hotKeys;
    this.#core = core;
    this.#report = core.x.laneReport() >>> 2;
    this.#detour = core.x.laneDetour() >>> 2;
    core.publish = this.#publish;
    core.announceJson = this.#announceJson;
    this.#ids = new Int32Array(core.kernelsEnd).fill(-1);
    this.#kernels = new Uint8Array(table.entries.length);
    for (const entry of table.entries) {
      const kernel = core.kernels.get(entry.fullName);
      if (kernel === undefined) continue;
      this.#ids[kernel] = entry.id;
      this.#kernels[entry.id] = kernel;
    }
  }

  /** Declines where the command must be timed. */
  readonly #publish: Core["publish"] = (
    db,
    channel,
    channelLength,
    message,
    length,
  ) => {
    const { effects, pubsub } = this.#services;
    if (!pubsub.isQuick) return -1;
    const receivers = pubsub.publish(channel, channelLength, message, length);
    if (effects.isRecording) effects.forReplicas(() => effects.emitFrame(db));
    return receivers;
  };

  readonly #announceJson: Core["announceJson"] = () => {
    const { replication } = this.#services;
    if (replication.hasRedisReplicas) return false;
    replication.noteForeign("aikv");
    return true;
  };

  /**
   * To be called whenever a condition changes.
   *
   * @param isMetered a subsystem measures every command
   */
  update(isMetered: boolean): void {
    const { cluster, config, core: { x }, engine, keyspace, table } =
      this.#services;
    const isTimed = timesEveryCommand(config.values.slowlogLogSlowerThan);
    this.#isAlwaysSeen = isMetered || isTimed;
    this.#seenMin = this.#isAlwaysSeen || this.#hotKeys.isOn
      ? 0
      : this.#commandSizes.requestMin;
    this.#slots = cluster === undefined ? 0 : LANE_SLOTS;
    this.#transactions = cluster !== undefined || engine.readsDisk
      ? 0
      : LANE_TRANSACTIONS;
    x.laneExpiryHeard(keyspace.isHeard("generic"));
    this.#ids.forEach((id, kernel) => {
      if (id < 0) return;
      const [senders, detour] = this.#closure(table.entries[id], isTimed);
      // A meter sees the commands of a master only on the general path.
      x.kernelClose(
        kernel,
        isMetered ? senders | LANE_MASTER : senders,
        detour,
      );
    });
  }

  /** For whom a command's kernel is closed, and the DETOUR_* of that. */
  #closure(
    entry: CommandEntry,
    isTimed: boolean,
  ): [senders: number, detour: number] {
    const { cluster, config: { values }, monitors } = this.#services;
    if (!values.fastLane) return [EVERYBODY, DETOUR_OFF];
    if (monitors.isActive || values.slowlogLogSlowerThan === 0) {
      return [EVERYBODY, DETOUR_MONITORING];
    }
    if (this.#mayBeHeard(entry)) return [EVERYBODY, DETOUR_EVENTS];
    const isMessage = entry.traits.channels !== undefined;
    if (isMessage && cluster !== undefined) return [EVERYBODY, DETOUR_PLACE];
    // Only a client's own commands can be timed one by one, and only its messages leave at once.
    let others = isTimed || isMessage ? LANE_SCRIPT | LANE_MASTER : 0;
    if (isMessage) others |= NO_MESSAGES;
    const user = this.#admission.closesLane(entry);
    return user === undefined
      ? [others, isTimed ? DETOUR_MONITORING : DETOUR_CLIENT]
      : [others | SENDERS[user], DETOUR_RULE];
  }

  /** Whether a command may raise a keyspace event that somebody listens to. Kernels raise none. */
  #mayBeHeard({ id, eventClass, firstKey, flagBits }: CommandEntry): boolean {
    const { core: { x }, keyspace } = this.#services;
    if (firstKey === 0 || !keyspace.hasListeners) return false;
    const classes: EventClass[] = ["keymiss"];
    if ((flagBits & FLAG_BITS.write) !== 0) {
      classes.push(eventClass ?? "generic", ...WRITE_EVENTS);
      if (x.kernelIsRemoving(this.#kernels[id]) !== 0) classes.push("generic");
    }
    return classes.some((one) => keyspace.isHeard(one));
  }

  /** The mode for a client's next commands, in a turn that began with so many bytes. */
  modeFor(client: Client, bytes: number): number {
    const isPlain = client.isAuthenticated && !client.inMulti &&
      client.replyMode === "on" && !client.isMonitor && !client.isReplica &&
      !client.isListeningOnly && client.asking === undefined &&
      client.forwarded?.isBusy !== true &&
      !(client.followsRedirects && this.#services.state.followsMaster);
    if (!isPlain) return LANE_CLIENT;
    const mode = LANE_CLIENT | this.#modeOf(client);
    if (this.isStepping(bytes)) return mode | LANE_STEPS;
    const transactions = this.#transactions;
    return transactions !== 0 && this.#mayCommit(client)
      ? mode | transactions
      : mode;
  }

  /** Whether WATCH is known to let a transaction run. A change of a watched key ends the lane's run. */
  #mayCommit(client: Client): boolean {
    const { length } = client.watched;
    return !client.isDirtyCas && (length === 0 ||
      length <= WATCHED_KEYS_MAX && !this.#services.watches.anyExpired(client));
  }

  /** The mode for the commands of a script that a client runs. */
  modeForScript(client: Client): number {
    return LANE_SCRIPT | this.#modeOf(client);
  }

  /** The part of a mode that holds however the client sends its commands. */
  #modeOf(client: Client): number {
    const { context, isNoTouch, tracking, user } = client;
    if (isNoTouch) return 0;
    let mode = READS | WRITES | this.#slots;
    // The slots that are locked for a client are closed only to the others.
    if (context.origin?.locks && !this.#services.state.isScriptBusy) {
      mode &= ~LANE_SLOTS;
    }
    if (tracking !== undefined) {
      // CLIENT CACHING ends with the next command, and keys that are read are remembered.
      if (tracking.isCachingGiven) return 0;
      if (!tracking.isBroadcast && !tracking.isOptIn) mode &= ~READS;
    }
    if (client.subscriptions !== undefined) mode |= NO_MESSAGES;
    if (user.isUnrestricted) return mode;
    if (user.runsEverything) return mode | NO_MESSAGES;
    this.#rights.select(user);
    return mode | LANE_RIGHTS;
  }

  /** Whether each command of a turn with so many bytes is timed and noted by itself. */
  isStepping(bytes: number): boolean {
    return bytes >= this.#seenMin &&
      (this.#isAlwaysSeen || this.#hotKeys.isLooking ||
        bytes >= this.#commandSizes.requestMin);
  }

  /**
   * Runs a command that was queued or blocked, and is in the current frame, by its kernel;
   * false if its handler must. As in a script, its changes are told of when all has run.
   */
  runQueued(client: Client, entry: CommandEntry): boolean {
    const kernel = this.#kernels[entry.id];
    if (kernel === 0) return false;
    // Its permissions have just been checked.
    const mode = this.modeForScript(client) & ~LANE_RIGHTS;
    const hasRun = this.#core.laneRunQueued(kernel, client.db, mode);
    if (hasRun) client.knowsData ||= entry.tellsOfData;
    return hasRun;
  }

  /** Counts a command that `runQueued` has run, or the reason why the lane has just left it to its handler. */
  notePath({ id }: CommandEntry, hasRun: boolean): void {
    const { stats } = this.#services;
    if (hasRun) stats.laneCommands++;
    else if (this.#kernels[id] === 0) stats.detours[DETOUR_NO_KERNEL]++;
    else stats.detours[this.#core.i32[this.#detour]]++;
  }

  /** Id of the command that a kernel runs. */
  idOf(kernel: number): number {
    return this.#ids[kernel];
  }

  /** How many commands ran since the last `account`. */
  get calls(): number {
    return this.#core.i32[this.#report];
  }

  /** Id of the command that ran last. */
  get lastCommandId(): number {
    return this.#ids[this.#core.i32[this.#report + 1]];
  }

  /** Whether replies since the last `account` may tell of data: those of PING and PUBLISH do not. */
  get toldOfData(): boolean {
    const ranOnlyLast = this.#core.i32[this.#report + 2] <= 1;
    return !ranOnlyLast ||
      this.#services.table.entries[this.lastCommandId].tellsOfData;
  }

  /** Unread bytes of the input. */
  get left(): number {
    return this.#core.i32[this.#report + 3] >>> 0;
  }

  /** Where they start. */
  get position(): number {
    return this.#core.i32[this.#report + 4];
  }

  /** Spreads the time a turn's kernels took over their commands. */
  account(stats: CommandStats, microseconds: number): number {
    const { x, i32, u8 } = this.#core;
    const total = i32[this.#report];
    const count = i32[this.#report + 2];
    const first = (this.#report + 5) * 4;
    for (let at = first; at < first + count; at++) {
      const calls = count === 1 ? total : x.laneCallsOf(u8[at]);
      stats.record(this.#ids[u8[at]], calls, microseconds * calls / total);
    }
    x.laneReset();
    return total;
  }
}
