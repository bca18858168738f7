/**
 * Commands with keys in a node of a cluster: whether this node serves them, and what
 * their clients are told if not. A command whose slot is served with nothing else to
 * look at costs a checksum of its keys and a look into a table.
 */

import type { Client } from "../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import { FrameArguments } from "../../framework/frame_arguments.ts";
import { getKeys } from "../../framework/key_positions.ts";
import type { Approach } from "../topology/endpoints.ts";
import {
  redirection,
  refusalForNode,
  type Route,
  route,
  scriptRefusal,
  type SlottedKey,
} from "../topology/route.ts";
import { SLOT_COUNT } from "../../base/slot_ranges.ts";
import type { ClusterView, ShardView } from "../topology/view.ts";
import {
  SCRIPT_LOCKED,
  SCRIPT_SPANS,
  type ScriptRights,
} from "../../server/execution/admission_rule.ts";
import type { SlotGuard } from "../transactions/node/slot_guard.ts";
import {
  followsPatterns,
  scriptScopeRefusal,
} from "../forwarding/node/script_scope.ts";
import { isWatchCheck } from "../forwarding/node/remote_watches.ts";
import { SlotHolds } from "../slot_migration/node/slot_holds.ts";
import type { Traits } from "../../framework/traits.ts";
import type { Server } from "../../server/server.ts";
import { optionsOf } from "../options.ts";
import { READ_ONLY } from "../../framework/errors.ts";
import { isClusterTool } from "../forwarding/node/cluster_tools.ts";

const WRITE = FLAG_BITS.write;
const ASKING = FLAG_BITS.asking;
const PUBSUB = FLAG_BITS.pubsub;
const MOVABLE = FLAG_BITS.movablekeys;

/** Places of a command's keys: none, one row that its entry tells, others, or those of EXEC's queue. */
const NO_KEYS = 0;
const ONE_ROW = 1;
const OTHER_PLACES = 2;
const QUEUED = 3;

/** Instead of a slot: there is none, or more than one. */
const NO_SLOT = -1;
const SEVERAL = -2;

export const DOWN = "CLUSTERDOWN The cluster is down";

/** Decides whether this node serves the keys of a command, and tells the fast lane which slots it does. */
export class Routing {
  /** Slot of the command that was let through last; negative if there is not exactly one. */
  slot = NO_SLOT;
  /** Its slots, if there are several that had to be looked at. */
  #slots: readonly number[] = [];
  /** The error while nobody of the node's shard has been able to answer for a while. */
  downError: string | undefined = undefined;
  /** The error for all commands with keys, while the cluster's state has a newer format. */
  formatError: string | undefined = undefined;
  readonly #server: Server;
  #view: ClusterView;
  /** By slot: 1 where commands are let through at once. */
  #served: Uint8Array;
  /** By slot: 1 where another shard serves all that is asked, as far as is known here. */
  #far = new Uint8Array(SLOT_COUNT);
  /** By slot: 1 where the fast lane is closed for a transaction's sake. */
  readonly #closed = new Uint8Array(SLOT_COUNT);
  #areLanesSuspended = false;
  /** The address of the fast lane's table of slots. */
  readonly #lanes: number;
  readonly #places: Uint8Array;
  /** The locks of transactions; set before any command runs. */
  guard!: SlotGuard;
  /** Slots that are changing hands. */
  readonly holds = new SlotHolds(() => this.#update());

  constructor(server: Server, view: ClusterView) {
    this.#server = server;
    this.#view = view;
    this.#served = view.served;
    this.#lanes = server.core.x.laneSlots() >>> 0;
    this.#places = Uint8Array.from(server.table.entries, placesOf);
  }

  get view(): ClusterView {
    return this.#view;
  }

  set view(view: ClusterView) {
    this.#view = view;
    this.#update();
  }

  /** Has this and the fast lane know which slots are served with nothing to look at. */
  #update(): void {
    const served = this.#view.served.slice();
    this.holds.close(served);
    this.#served = served;
    this.#far = farSlots(this.#view);
    this.#writeLanes();
  }

  #writeLanes(): void {
    const { core } = this.#server;
    const lanes = core.view(this.#lanes, SLOT_COUNT);
    if (this.#areLanesSuspended) return void lanes.fill(0);
    lanes.set(this.#served);
    const closed = this.#closed;
    for (
      let slot = closed.indexOf(1);
      slot >= 0;
      slot = closed.indexOf(1, slot + 1)
    ) {
      lanes[slot] = 0;
    }
  }

  /** Sends a slot's commands to their handlers, or lets the fast lane have them again. */
  closeLane(slot: number, isClosed: boolean): void {
    this.#closed[slot] = isClosed ? 1 : 0;
    if (this.#areLanesSuspended) return;
    this.#server.core.u8[this.#lanes + slot] = isClosed
      ? 0
      : this.#served[slot];
  }

  /** Sends the commands of all slots to their handlers, or ends that. */
  suspendLanes(isSuspended: boolean): void {
    this.#areLanesSuspended = isSuspended;
    this.#writeLanes();
  }

  closeLanes(isClosed: (slot: number) => boolean): void {
    for (let slot = 0; slot < SLOT_COUNT; slot++) {
      this.#closed[slot] = isClosed(slot) ? 1 : 0;
    }
    this.#writeLanes();
  }

  /** Commands for these slots wait until the returned function is called. */
  hold(slots: readonly number[]): () => void {
    const release = this.holds.hold(slots);
    return () => {
      release();
      this.#server.blocking.endPause();
    };
  }

  /** Whether the command in the current frame has to wait for a cross-shard transaction. */
  isLocked(client: Client, entry: CommandEntry): boolean {
    const flags = this.#server.admission.flagsOf(client, entry);
    return this.guard.holdsUp(
      client,
      entry,
      flags,
      this.#slotsOf(client, entry),
    );
  }

  /** The slots that the command in the current frame depends on. */
  #slotsOf(client: Client, entry: CommandEntry): number[] {
    const places = this.#places[entry.id];
    if (places === NO_KEYS) return [];
    const slot = this.#rowSlotOf(entry);
    if (slot >= 0) return [slot];
    const keys: SlottedKey[] = [];
    if (places !== QUEUED) this.#add(entry, keys);
    else if (client.inMulti) this.#addQueue(client, keys);
    const slots = keys.map(({ slot }) => slot);
    const isCheck = client.origin !== undefined && isWatchCheck(client.queue);
    // An EXEC that is certain to fail has queued nothing, so it may be that check too.
    if (places !== QUEUED || isCheck || client.isDirtyCas) return slots;
    const { core } = this.#server;
    for (const { key } of client.watched) slots.push(core.slotOf(key));
    return slots;
  }

  /** Whether the command that was let through just now has to wait. */
  isHeldUp(client: Client, entry: CommandEntry): boolean {
    const flags = this.#server.admission.flagsOf(client, entry);
    return this.holds.isHeldUp(client, entry, this.slot, flags) ||
      this.#slots.some((slot) => this.holds.holds(entry, slot, flags));
  }

  /** The same for the command in the current frame, which has waited for a key. */
  isWokenHeldUp(entry: CommandEntry): boolean {
    const { x } = this.#server.core;
    return this.#indexesOf(entry, new FrameArguments(this.#server.core, 0))
      .some((index) => {
        const slot = x.keySlot(x.argPtr(index), x.argLength(index));
        return this.holds.holds(entry, slot, entry.flagBits);
      });
  }

  /** Whether the last command has keys, and all of them are served here. */
  get hasPassedKeys(): boolean {
    return this.slot !== NO_SLOT;
  }

  /**
   * Whether a client may name keys of several slots at once: where other nodes are
   * asked for those of theirs, only shards matter.
   */
  crossesSlots({ origin }: Client): boolean {
    return origin !== undefined || this.#server.config.values.clusterForward;
  }

  /** Whether a client expects keyless commands to cover all shards. */
  seesOneServer(client: Client): boolean {
    return this.crossesSlots(client) && !client.isDirect &&
      !isClusterTool(client);
  }

  approachOf(client: Client): Approach {
    const { clusterPreferredEndpointType } = optionsOf(this.#server);
    return {
      endpointType: clusterPreferredEndpointType,
      isTls: client.isTls,
    };
  }

  // ---------------------------------------------------------------- clients

  /** Why the command in the current frame is not served here, as an error text. */
  refusal(client: Client, entry: CommandEntry): string | undefined {
    this.slot = NO_SLOT;
    this.#slots = [];
    if (client.asking !== undefined) {
      const lasts = client.asking === "next" || client.inMulti;
      client.asking = lasts ? "now" : undefined;
    }
    if (this.holds.isAny) {
      const problem = this.holds.refusal(client, entry);
      if (problem !== undefined) return problem;
    }
    const places = this.#places[entry.id];
    if (places === NO_KEYS) return undefined;
    if (this.formatError !== undefined) return this.formatError;
    const slot = this.#servedSlot(client, entry);
    if (slot !== NO_SLOT) {
      if (this.downError !== undefined) return this.downError;
      this.#pass(client, slot);
      return undefined;
    }
    const keys: SlottedKey[] = [];
    if (places === QUEUED) this.#addQueue(client, keys);
    else this.#add(entry, keys);
    if (keys.length === 0) return undefined;
    const flags = this.#server.admission.flagsOf(client, entry);
    const way = this.#route(client, entry, flags, keys);
    if (way.kind === "here") {
      const isOneSlot = keys.every(({ slot }) => slot === way.slot);
      this.#pass(client, isOneSlot ? way.slot : SEVERAL);
      if (!isOneSlot) this.#slots = keys.map(({ slot }) => slot);
      return undefined;
    }
    // If it is queued nevertheless, EXEC has to look for itself.
    client.queueSlot = SEVERAL;
    return client.origin === undefined
      ? redirection(way, this.approachOf(client))
      : refusalForNode(way);
  }

  /**
   * Slot of the keys of the command in the current frame, if they have just one, which
   * another shard serves with nothing else to look at; negative in all other cases.
   */
  farSlot(client: Client, entry: CommandEntry): number {
    if (this.formatError !== undefined) return SEVERAL;
    const slot = client.asking === undefined ? this.#rowSlotOf(entry) : SEVERAL;
    return slot >= 0 && this.#far[slot] === 1 ? slot : SEVERAL;
  }

  /** The slots of keys in a row, if this or another shard serves each with nothing else to look at. */
  settledSlots(
    client: Client,
    { id, firstKey, lastKey, keyStep }: CommandEntry,
  ): number[] | undefined {
    const isPlain = this.#places[id] === ONE_ROW &&
      this.formatError === undefined && client.asking === undefined;
    if (!isPlain) return undefined;
    const { core, core: { x } } = this.#server;
    const count = x.frameCount();
    const last = lastKey < 0 ? count + lastKey : Math.min(lastKey, count - 1);
    const slots: number[] = [];
    for (let i = firstKey; i <= last; i += keyStep) {
      const slot = x.keySlot(core.argPtr(i), core.argLength(i));
      if ((this.#far[slot] | this.#served[slot]) === 0) return undefined;
      slots.push(slot);
    }
    return slots;
  }

  #pass(client: Client, slot: number): void {
    this.slot = slot;
    if (!client.inMulti) return;
    const isFirst = client.queue.length === 0;
    client.queueSlot = isFirst || client.queueSlot === slot ? slot : SEVERAL;
  }

  /** Slot of the command in the current frame, which is served here; negative if it has none. */
  slotOf(client: Client, entry: CommandEntry): number {
    const places = this.#places[entry.id];
    if (places === NO_KEYS) return NO_SLOT;
    if (places === QUEUED) return client.queueSlot;
    const { core } = this.#server;
    const [first] = this.#indexesOf(entry, new FrameArguments(core, 0));
    return first === undefined
      ? NO_SLOT
      : core.x.keySlot(core.x.argPtr(first), core.x.argLength(first));
  }

  /** The one slot of a command whose keys are in a row; SEVERAL for all others. */
  #rowSlotOf({ id, firstKey, lastKey, keyStep }: CommandEntry): number {
    if (this.#places[id] !== ONE_ROW) return SEVERAL;
    const { x } = this.#server.core;
    const count = x.frameCount();
    const last = lastKey < 0 ? count + lastKey : lastKey;
    if (last >= count || last < firstKey) return SEVERAL;
    const slot = x.keySlot(x.argPtr(firstKey), x.argLength(firstKey));
    for (let i = firstKey + keyStep; i <= last; i += keyStep) {
      if (x.keySlot(x.argPtr(i), x.argLength(i)) !== slot) return SEVERAL;
    }
    return slot;
  }

  /**
   * The slot of a command's keys, or SEVERAL, if all are served with nothing else to look
   * at; otherwise NO_SLOT.
   */
  #servedSlot(client: Client, entry: CommandEntry): number {
    const isQueued = this.#places[entry.id] === QUEUED;
    let slot = isQueued ? client.queueSlot : this.#rowSlotOf(entry);
    if (slot >= 0) return this.#served[slot] === 1 ? slot : NO_SLOT;
    if (isQueued) return NO_SLOT;
    const { core } = this.#server;
    const { x } = core;
    slot = NO_SLOT;
    for (const index of this.#indexesOf(entry, new FrameArguments(core, 0))) {
      const own = x.keySlot(x.argPtr(index), x.argLength(index));
      if (this.#served[own] === 0) return NO_SLOT;
      slot = slot === NO_SLOT || slot === own ? own : SEVERAL;
    }
    return slot === SEVERAL && !this.crossesSlots(client) ? NO_SLOT : slot;
  }

  /** Adds the keys of the command in the current frame. */
  #add(entry: CommandEntry, keys: SlottedKey[]): void {
    const { x } = this.#server.core;
    const args = new FrameArguments(this.#server.core, 0);
    const isChannel = (entry.flagBits & PUBSUB) !== 0;
    for (const index of this.#indexesOf(entry, args)) {
      const slot = x.keySlot(x.argPtr(index), x.argLength(index));
      keys.push({ slot, name: args.text(index), isChannel });
    }
  }

  #indexesOf(entry: CommandEntry, args: FrameArguments): readonly number[] {
    if (this.#places[entry.id] === OTHER_PLACES) {
      return getKeys(entry.spec, args).map(({ index }) => index);
    }
    const { firstKey, lastKey, keyStep } = entry;
    const last = lastKey < 0 ? args.length + lastKey : lastKey;
    // Arguments that do not fit are for the command itself to refuse.
    if (last >= args.length) return [];
    const indexes: number[] = [];
    for (let i = firstKey; i <= last; i += keyStep) indexes.push(i);
    return indexes;
  }

  /** Adds the keys of all that EXEC would run. */
  #addQueue({ queue }: Client, keys: SlottedKey[]): void {
    const { x } = this.#server.core;
    if (x.framePush() === 0) return;
    for (const { entry, frame } of queue) {
      if (this.#places[entry.id] === NO_KEYS) continue;
      if (x.frameLoad(frame) !== 0) this.#add(entry, keys);
    }
    x.framePop();
  }

  #route(
    client: Client,
    { traits }: CommandEntry,
    flags: number,
    keys: readonly SlottedKey[],
    db = client.db,
  ): Route {
    const { clusterAllowReadsWhenDown, clusterAllowPubsubshardWhenDown } =
      optionsOf(this.#server);
    const isExec = traits.runsQueue;
    const isFromNode = client.origin !== undefined;
    // Another node sends transactions whole, and all of their keys have to be together.
    const isLookedAtLater = isFromNode && client.inMulti && !isExec;
    return route(this.#view, {
      keys,
      crossesSlots: this.crossesSlots(client),
      isWriting: (flags & WRITE) !== 0,
      isMigrate: traits.transfersKeys,
      leavesDatabase: this.#leavesDatabase(client, traits),
      isAsking: client.asking === "now" || (flags & ASKING) !== 0,
      // MIGRATE sends such a command for a key that only its source has.
      isFromNode: isFromNode || (flags & ASKING) !== 0 && !isExec,
      isReadOnly: client.isReadOnly,
      has: ({ name }) => isLookedAtLater || this.#has(db, name),
    }, {
      reads: clusterAllowReadsWhenDown,
      channels: clusterAllowPubsubshardWhenDown,
    });
  }

  /** Whether the command in the current frame may write to another database than the client's. */
  #leavesDatabase({ queue }: Client, traits: Traits): boolean {
    if (!traits.runsQueue) {
      return traits.leavesDatabase?.(this.#server.core.x.frameCount()) ?? false;
    }
    return queue.some(({ entry: { traits } }) =>
      traits.selectsDatabase || traits.leavesDatabase !== undefined
    );
  }

  /** Why a client waits in vain for a key, as an error text. */
  blockedRefusal(client: Client, name: string): string | undefined {
    const view = this.#view;
    const { core } = this.#server;
    const slot = core.slotOf(name);
    const owner = view.ownerOf(slot);
    const approach = this.approachOf(client);
    if (!view.isOk) return redirection({ kind: "down" }, approach);
    if (owner === undefined) {
      return redirection({ kind: "not served" }, approach);
    }
    const isHere = owner === view.myShard &&
      (view.isMaster || client.isReadOnly);
    if (isHere || view.myShard.importing.has(slot)) return undefined;
    return redirection({ kind: "moved", slot, node: owner.master }, approach);
  }

  #has(db: number, name: string): boolean {
    const { core } = this.#server;
    const entry = core.tryFind(db, name);
    // A key that cannot be read is this node's to report.
    return entry === undefined || entry !== 0 && core.x.isExpired(entry) === 0;
  }

  // ---------------------------------------------------------------- scripts

  /** Why the script that a client runs may not call the command in the current frame. */
  scriptRefusal(
    client: Client,
    entry: CommandEntry,
    script: ScriptRights,
  ): string | undefined {
    // A participant has checked the slots when it locked them.
    if (client.trial !== undefined) return undefined;
    const refusal = this.#scriptRefusal(client, entry, script);
    const maySpan = script.mayEscape && this.seesOneServer(client);
    if (refusal !== undefined) {
      return maySpan && this.#view.isOk ? SCRIPT_SPANS : refusal;
    }
    if (maySpan && followsPatterns(this.#server.core, entry)) {
      return SCRIPT_SPANS;
    }
    const { guard } = this;
    if (!guard.isAny) return undefined;
    const slots = this.#slotsOf(client, entry);
    const isLocked = guard.isLocked(client, entry, entry.flagBits, slots) ||
      script.mayEscape && guard.isReserved(client, entry, slots);
    return isLocked ? SCRIPT_LOCKED : undefined;
  }

  #scriptRefusal(
    client: Client,
    entry: CommandEntry,
    script: ScriptRights,
  ): string | undefined {
    if (this.#places[entry.id] === NO_KEYS) {
      if (this.holds.isAny && this.holds.holds(entry, NO_SLOT, 0)) {
        return MOVING;
      }
      return this.seesOneServer(client)
        ? scriptScopeRefusal(this.#server.core, this.#view, entry)
        : undefined;
    }
    let slot = this.#rowSlotOf(entry);
    if (slot < 0 || this.#served[slot] === 0) {
      const keys: SlottedKey[] = [];
      this.#add(entry, keys);
      if (keys.length === 0) return undefined;
      const { flagBits } = entry;
      const way = this.#route(client, entry, flagBits, keys, script.db);
      if (way.kind !== "here") {
        const isReadOnly = (flagBits & WRITE) !== 0 && !this.#view.isMaster &&
          this.#server.config.values.replicaReadOnly;
        return isReadOnly ? READ_ONLY : scriptRefusal(way, entry.fullName);
      }
      slot = way.slot;
      // Only keys that the script has not declared: it would have had to wait.
      if (this.holds.holds(entry, slot, entry.flagBits)) return MOVING;
    }
    if (script.crossesSlots) return undefined;
    if (script.slot < 0) script.slot = slot;
    return script.slot === slot
      ? undefined
      : "ERR Script attempted to access keys that do not hash to the same slot";
  }
}

function farSlots(view: ClusterView): Uint8Array<ArrayBuffer> {
  const { isOk, myShard } = view;
  const isFar = (owner: ShardView | undefined) =>
    isOk && owner !== undefined && owner !== myShard;
  const far = view.fillBySlot(
    new Uint8Array(SLOT_COUNT),
    (owner) => isFar(owner) ? 1 : 0,
  );
  for (const slot of myShard.importing.keys()) far[slot] = 0;
  return far;
}

const MOVING =
  "TRYAGAIN Script attempted to access keys of a slot that is being migrated to another node";

function placesOf(
  { firstKey, flagBits, spec, traits }: CommandEntry,
): number {
  if (traits.runsQueue) return QUEUED;
  // As in Redis 8.8, a client may leave shard channels at any node.
  if (traits.shardChannels === "unsubscribes") return NO_KEYS;
  if ((flagBits & MOVABLE) !== 0) return OTHER_PLACES;
  if (firstKey > 0) return ONE_ROW;
  return spec.getKeys === undefined ? NO_KEYS : OTHER_PLACES;
}
