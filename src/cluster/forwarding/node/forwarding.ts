/**
 * `cluster-forward`: any node answers. A command whose keys are in another shard is
 * run there, and its reply passed on; one for several shards is a transaction. Decision
 * 0040 says how, and what remains with the node of the client.
 */

import { borrowBytes } from "../../../base/byte_pool.ts";
import {
  FORWARDED_BYTES_MAX,
  FORWARDED_COMMANDS_MAX,
} from "../../../base/limits.ts";
import { LONG_BUFFER_BYTES } from "../../../core/mod.ts";
import { bulkOf, elementsOf } from "../../../base/resp/replies.ts";
import type { ClusterMap } from "../cluster_map.ts";
import { type CodeCatalog, fanOut } from "../fan_out.ts";
import { ReplyClaim } from "../copy_budget.ts";
import { Subrequests } from "../subrequests.ts";
import { type Details, ForwardedRequest, type Upstream } from "../pipeline.ts";
import {
  type FanOutPlan,
  type Plan,
  plan,
  SPANNING,
  TransactionPlan,
} from "../plan.ts";
import { Sessions } from "../sessions.ts";
import type { Client } from "../../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../../framework/entries.ts";
import {
  type Hold,
  SCRIPT_LOCKED,
  type Verdict,
} from "../../../server/execution/admission_rule.ts";
import { fingerprintOf } from "../../transactions/lock_table.ts";
import type { Transactions } from "../../transactions/node/transactions.ts";
import { ClientCommands } from "./client_commands.ts";
import { isClusterTool, observeOpening } from "./cluster_tools.ts";
import { inlineFieldset } from "./fieldsets.ts";
import {
  frameArguments,
  frameByteCount,
  frameBytes,
  FrameRequest,
} from "./frame_request.ts";
import { Identities } from "./identities.ts";
import { hasOneKey, isRepeatable, readAhead } from "./read_ahead.ts";
import { trackerOf } from "./remote_reads.ts";
import { followsPatterns } from "./script_scope.ts";
import { watchElsewhere } from "./remote_watches.ts";
import { type AfterFlush, Spanning } from "./spanning.ts";
import {
  isExecElsewhere,
  lacksKeys,
  queueRefusal,
  runTransaction,
} from "./transactions.ts";
import type { Server } from "../../../server/server.ts";
import type { Routing } from "../../node/routing.ts";
import { Scripting } from "../../../scripting/node/scripting.ts";
import { OUT_OF_MEMORY } from "../../../framework/errors.ts";
import { Dispatcher } from "./dispatcher.ts";

const { blocking: BLOCKING, readonly: READONLY, movablekeys: MOVABLE } =
  FLAG_BITS;

/** A shard lacks a script that the client's node may have. */
const UNKNOWN_SCRIPT = "TRYAGAIN NOSCRIPT";

/** Time for the last replies of a node that leads no more. */
const LAST_REPLIES_MS = 200;
/** The same for one that is still in its shard's in-sync set. */
const HANDOVER_MS_MAX = 5000;

/** Plans where each command runs, and sends it there. Clients wait here for earlier replies. */
export class Forwarding implements Hold {
  /** To be set by `use` before any command comes. */
  map!: ClusterMap;
  readonly #sessions: Sessions;
  readonly #spanning: Spanning;
  readonly #dispatcher: Dispatcher;
  readonly #identities = new Identities();
  /** The verdict on a command that other nodes run. */
  readonly #elsewhere: Hold = {
    divert: (client, entry) => this.#take(this.#stateOf(client), entry),
    add: (client: Client) => this.add(client),
  };
  /** The plan for the command that `verdict` was asked about last. */
  #plan: Plan = { kind: "here" };
  /** The connected clients that have had a command forwarded. */
  readonly #clients = new Set<ClientCommands>();
  #isDraining = false;

  constructor(
    readonly server: Server,
    readonly routing: Routing,
    readonly transactions: Transactions,
    afterFlush: AfterFlush,
    readonly catalog: CodeCatalog,
  ) {
    const { coordinator, links } = transactions;
    this.#spanning = new Spanning(server, transactions, afterFlush);
    this.#sessions = new Sessions(links);
    this.#dispatcher = new Dispatcher(server, coordinator, this.#sessions);
  }

  /**
   * Begins to forward, or goes on with another map. A node that leads no more answers no more,
   * and might not say so. What it has answered before is given time to arrive.
   */
  use(map: ClusterMap): void {
    const replaced = new Set(this.map?.leaders);
    this.map = map;
    for (const node of map.leaders) replaced.delete(node);
    for (const node of replaced) this.#abandonLater(node, HANDOVER_MS_MAX);
  }

  /** Whether no other node has slots. */
  get isAlone(): boolean {
    return this.map?.isAlone ?? true;
  }

  /** Whether a forwarded command is unanswered. One that waits for keys may never be answered, and does not count. */
  get isBusy(): boolean {
    return [...this.#clients].some(({ isBusy, client: { wait } }) =>
      isBusy && wait?.state !== "blocked"
    );
  }

  /** Holds back further commands for other nodes before a shutdown, or lets them go on. */
  drain(isDraining: boolean): void {
    this.#isDraining = isDraining;
    if (!isDraining) { for (const state of this.#clients) state.onIdle(); }
  }

  close(): void {
    this.#dispatcher.close();
    this.#sessions.close();
  }

  /**
   * A former leader that stays in sync has handed over and will redirect what it has
   * not run. A silent one is removed from the set before its successor writes (R19).
   */
  #abandonLater(node: string, leftMs: number): void {
    setTimeout(() => {
      const map = this.map;
      if (map.leaders.includes(node)) return;
      if (leftMs > 0 && map.sources.inSync.has(node)) {
        this.#abandonLater(node, leftMs - LAST_REPLIES_MS);
      } else {
        this.#sessions.abandon(node);
        this.transactions.channels.abandon(node);
      }
    }, LAST_REPLIES_MS);
  }

  // ----------------------------------------------------------------- deciding

  /** Whether the command in the current frame is refused, or diverted to other nodes. */
  verdict(client: Client, entry: CommandEntry): Verdict {
    const verdict = this.#verdict(client, entry);
    if (verdict !== this.#elsewhere) return verdict;
    const { copyBudget } = this.transactions;
    if (!copyBudget.hasArguments) return verdict;
    // A transaction waits for the memory of earlier ones.
    const isTransaction = client.inMulti
      ? entry.traits.runsQueue && this.#stateOf(client).transaction!.isSpanning
      : this.#plan.kind === "spanning" && entry.traits.watch === undefined;
    const bytes = client.inMulti
      ? client.multiBytes
      : frameByteCount(this.server.core);
    return isTransaction && copyBudget.queueFor(bytes) || verdict;
  }

  #verdict(client: Client, entry: CommandEntry): Verdict {
    if (this.#isPlainlyElsewhere(client, entry)) return this.#elsewhere;
    const refusal = this.routing.refusal(client, entry);
    if (isNeverForwarded(client) || this.routing.formatError) return refusal;
    const map = this.map;
    if (refusal?.startsWith(DOWN)) return refusal;
    if (client.isDirect) return this.#forDirect(client, entry, refusal);
    if (client.queues(entry)) {
      const queued = this.#planOf(client);
      const problem = queueRefusal(this.server.core, queued, entry, map);
      const isSentOn = queued.isSpanning || queued.isElsewhere(map);
      return problem ?? (isSentOn ? this.#elsewhere : undefined);
    }
    if (entry.traits.runsQueue) {
      const state = client.forwarded as ClientCommands | undefined;
      if (!client.inMulti || state?.transaction === undefined) return refusal;
      return isExecElsewhere(state, map, refusal !== undefined)
        ? this.#elsewhere
        : undefined;
    }
    if (entry.traits.watch === "begins") {
      return this.#forWatch(client, entry, refusal);
    }
    // Even in a single shard, only a transaction may follow patterns to other slots.
    if (
      !map.isAlone && this.#needsTransaction(client, entry) ||
      followsPatterns(this.server.core, entry)
    ) {
      this.#plan = SPANNING;
      return this.#elsewhere;
    }
    if (refusal === undefined && this.routing.hasPassedKeys) return undefined;
    this.#plan = plan(new FrameRequest(this.server.core, entry), map);
    switch (this.#plan.kind) {
      case "here":
        observeOpening(client, entry.fullName, this.server);
        return refusal;
      case "refused":
        return this.#plan.text;
      case "whole":
      case "spanning":
        return this.#elsewhere;
    }
    // The masters know nothing of a script that keeps a replica busy.
    const isForOwnScript = map.own < 0 && this.server.state.isScriptBusy &&
      (entry.flagBits & FLAG_BITS.allow_busy) !== 0;
    return isForOwnScript || isClusterTool(client) || this.#answersAlone(client)
      ? undefined
      : this.#elsewhere;
  }

  /** Whether the command in the current frame uses several shards, whatever keys it names. */
  #needsTransaction(client: Client, entry: CommandEntry): boolean {
    const { core } = this.server;
    const { removes, script, usesAllKeys } = entry.traits;
    if (usesAllKeys && removes !== undefined) return !isClusterTool(client);
    // A replica would refuse a script that may write before it reaches a key.
    return this.map.own < 0 && !client.isReadOnly &&
      (script === undefined
        ? lacksKeys(core, entry)
        : new FrameRequest(core, entry).keys().length === 0);
  }

  /**
   * On a direct port clients find the shards themselves. Only a command that their libraries
   * would split, such as MGET over several shards, is a transaction for them.
   */
  #forDirect(client: Client, entry: CommandEntry, refusal?: string): Verdict {
    const isSplittable = entry.traits.forwarding?.kind === "groups";
    if (refusal === undefined || client.inMulti || !isSplittable) {
      return refusal;
    }
    this.#plan = plan(new FrameRequest(this.server.core, entry), this.map);
    return this.#plan.kind === "spanning" ? this.#elsewhere : refusal;
  }

  /** The commonest cases, decided quickly: keys of one slot of another shard, and an MGET or its like over several. */
  #isPlainlyElsewhere(client: Client, entry: CommandEntry): boolean {
    const { forwarding: policy, watch } = entry.traits;
    const isPlain = !client.inMulti && !client.isDirect &&
      !isNeverForwarded(client) && watch === undefined &&
      policy?.kind !== "here";
    if (!isPlain) return false;
    const slot = this.routing.farSlot(client, entry);
    if (slot >= 0) {
      this.#plan = { kind: "whole", slot, others: NONE };
      return true;
    }
    const map = this.map;
    if (policy?.kind !== "groups" || map.isAlone) return false;
    const slots = this.routing.settledSlots(client, entry);
    const isApart = slots?.some((one) =>
      map.ownerOf(one) !== map.ownerOf(slots[0])
    );
    if (isApart) this.#plan = { kind: "spanning", slots };
    return isApart === true;
  }

  /** Whether this node has all there is. Code and cursors must outlast that, but a paused scan waits here. */
  #answersAlone(client: Client): boolean {
    const found = this.#plan;
    const lasts = found.kind === "scan"
      ? !this.server.pause.holdsUp(client, READONLY)
      : found.kind === "everywhere" && found.changesCode && this.catalog.isOn;
    return this.isAlone && !lasts;
  }

  #stateOf(client: Client): ClientCommands {
    if (client.forwarded) return client.forwarded as ClientCommands;
    const upstream = this.#upstreamOf(client);
    const state = new ClientCommands(this.server, upstream, client);
    client.forwarded = state;
    this.#clients.add(state);
    return state;
  }

  #planOf(client: Client): TransactionPlan {
    return this.#stateOf(client).transaction ??= new TransactionPlan();
  }

  #upstreamOf(client: Client): Upstream {
    return {
      clock: this.server.clock,
      sessions: this.#sessions,
      dispatcher: this.#dispatcher,
      map: this.transactions.coordinator.parts.map,
      identity: this.#identities.of(client, this.server.access),
    };
  }

  /** @param refusal why the keys cannot be watched here */
  #forWatch(client: Client, entry: CommandEntry, refusal?: string): Verdict {
    const map = this.map;
    const request = new FrameRequest(this.server.core, entry);
    this.#plan = plan(request, map);
    if (client.inMulti || this.#plan.kind === "here") return undefined;
    if (this.#plan.kind === "refused") return this.#plan.text;
    const transaction = this.#planOf(client);
    transaction.addKeys(this.#plan, map);
    for (const slot of request.keys().map((key) => request.slot(key))) {
      transaction.watched.getOrInsert(slot, map.leaderOf(slot));
    }
    return refusal === undefined ? undefined : this.#elsewhere;
  }

  // ------------------------------------------------------------------ running

  /**
   * Has others run the command in the current frame, which `verdict` has just planned.
   * False if that has to wait for replies that are under way, or for a shutdown.
   */
  #take(state: ClientCommands, entry: CommandEntry): boolean {
    const { client } = state;
    const found = this.#plan;
    if (this.#isDraining) return false;
    const isWatch = entry.traits.watch === "begins";
    const isSpanning = found.kind === "spanning" && !isWatch;
    if (state.hasPipelined) {
      // It may follow the client's transactions into their batch.
      const kind = this.transactions.clients.kindOf(client, [entry]);
      if (!isSpanning || !state.running!.member?.takes(kind)) return false;
    } else if (client.inMulti) return this.#takeQueued(state, entry);
    else if (state.isBusy && (found.kind !== "whole" || isWatch)) return false;
    if (isSpanning) this.#spanning.command(state, entry, found.slots);
    else if (isWatch) watchElsewhere(state, entry);
    else if (found.kind === "whole") this.#forward(state, entry, found);
    else this.#fanOut(state, entry, found as FanOutPlan);
    return true;
  }

  #takeQueued(state: ClientCommands, entry: CommandEntry): boolean {
    const { client, transaction } = state;
    const isWhole = !client.isDirtyCas && !transaction!.isSpanning;
    if (!entry.traits.runsQueue) this.server.executor.queue(client, entry);
    else if (!isWhole && state.isBusy) return false;
    else if (isWhole || client.isDirtyCas) {
      runTransaction(state, entry, this.#spanning);
      this.#noteCopied(state);
    } else this.#spanning.exec(state, entry);
    return true;
  }

  /** Adds the command in the current frame to the client's pipeline, and plain ones behind it too. */
  #forward(
    state: ClientCommands,
    entry: CommandEntry,
    { slot, others }: Extract<Plan, { readonly kind: "whole" }>,
  ): void {
    const { core, executor, lane } = this.server;
    const { client, pipeline } = state;
    const isPlain = client.replyMode === "on" &&
      client.tracking === undefined &&
      !client.isReadOnly && client.waitsUntilMs === undefined &&
      hasOneKey(entry, core.x.frameCount());
    const length = inlineFieldset(core, client, entry.traits)
      ? frameByteCount(core)
      : 0;
    const bytes = length &&
      frameBytes(core, length, isPlain ? borrowBytes : undefined);
    if (!bytes) return executor.rejections.reject(client, entry, OUT_OF_MEMORY);
    const wantsReply = executor.noteForwarded(client, entry);
    const request = new ForwardedRequest(
      bytes,
      slot,
      isRepeatable(entry) && (entry.flagBits & BLOCKING) === 0,
      isPlain ? undefined : this.#detailsOf(state, entry, others, wantsReply),
    );
    request.end = length;
    request.ownsBytes = isPlain;
    request.fingerprint = isPlain
      ? fingerprintOf(core, entry, core.argPtr(1), core.argLength(1))
      : undefined;
    pipeline.add(request);
    if (isPlain && lane.left > 0) readAhead(this.server, client, pipeline);
    this.#noteCopied(state);
  }

  /** Counts long commands, and holds up a client that has many without a reply. */
  #noteCopied(state: ClientCommands): void {
    const { client, pipeline: { bytes, weight } } = state;
    if (bytes >= LONG_BUFFER_BYTES) this.server.bufferRoom.addForwarder(state);
    const isMuch = weight >= FORWARDED_COMMANDS_MAX ||
      bytes >= FORWARDED_BYTES_MAX;
    if (isMuch && client.wait === undefined) state.replyBehind();
  }

  #detailsOf(
    state: ClientCommands,
    entry: CommandEntry,
    others: readonly number[],
    wantsReply: boolean,
  ): Details {
    const { server, server: { core } } = this;
    const { client } = state;
    const { firstKey, lastKey, flagBits, traits } = entry;
    const mayWait = (flagBits & BLOCKING) !== 0;
    if (mayWait) state.beginWait(true);
    // The script may come back to run here, or be named by its digest for another shard.
    if (traits.script === "text") {
      server.get(Scripting).load(core.argPtr(1), core.argLength(1), false);
    }
    const invalidate = trackerOf(server, client, entry);
    const untilMs = state.deadlineMs;
    const maySpan = !traits.transfersKeys &&
      (firstKey !== lastKey || (flagBits & MOVABLE) !== 0);
    return {
      others,
      untilMs: untilMs === Infinity ? undefined : untilMs,
      sink: state.sink(wantsReply, () => {
        invalidate?.();
        if (mayWait) state.endWait();
      }),
      whenApart: !maySpan ? undefined : (request, reason) => {
        if (reason === UNKNOWN_SCRIPT) this.#sendScript(client, request);
        return this.#spanning.instead(state, [entry], request);
      },
    };
  }

  /** The script of the command in the current frame has been rolled back, and runs again. */
  takeEscaped(client: Client, entry: CommandEntry, reason: string): void {
    if (reason === SCRIPT_LOCKED) {
      this.server.executor.postpone(client, entry, this.transactions.guard);
    } else if (client.origin !== undefined) client.origin.refuse(reason);
    else this.#spanning.command(this.#stateOf(client), entry, undefined, false);
  }

  /** Leaves a forwarded EVALSHA whose script is unknown here to the client's node; false if not. */
  returnsUnknownScript({ origin }: Client): boolean {
    if (origin === undefined) return false;
    origin.refuse(UNKNOWN_SCRIPT);
    return true;
  }

  /** Gives a shard the script of an EVALSHA, so that the next one runs there. */
  #sendScript(client: Client, { bytes, target }: ForwardedRequest): void {
    const { core } = this.server;
    const digest = bulkOf(elementsOf(bytes)![1])!;
    const script = this.server.get(Scripting).find(core.putBytes(digest));
    if (script === undefined) return;
    this.subrequestsOf(client, true)
      .run(target, ["SCRIPT", "LOAD", script.source]).catch(() => {});
  }

  /** Users may have changed while their commands wait at other nodes. */
  renewIdentities(): void {
    for (const { client, pipeline } of this.#clients) {
      // The client of a deleted user has the default user until it is closed.
      if (client.isAuthenticated) pipeline.renewIdentity();
    }
  }

  /** A way to run commands at other nodes as a client. */
  subrequestsOf(client: Client, isRepeatable: boolean): Subrequests {
    const claim = new ReplyClaim(this.transactions.copyBudget);
    return new Subrequests(this.#upstreamOf(client), isRepeatable, claim);
  }

  /** Runs a keyless command in all shards; the client waits meanwhile. */
  #fanOut(state: ClientCommands, entry: CommandEntry, found: FanOutPlan): void {
    const { core, executor, random } = this.server;
    const command = frameArguments(core);
    if (command === undefined) {
      return executor.rejections.reject(state.client, entry, OUT_OF_MEMORY);
    }
    const subrequests = this.subrequestsOf(state.client, isRepeatable(entry));
    const { catalog, map } = this;
    const shards = { map, run: subrequests.run };
    const reply = fanOut(found, command, shards, random, catalog);
    state.waitFor(entry, { reply, cancel: () => subrequests.close() });
  }

  // ------------------------------------------------------------------ clients

  /** The client's command is held up until those before it have their replies. */
  add(client: Client): void {
    const state = client.forwarded as ClientCommands;
    state.replyBehind();
    // They may have come meanwhile.
    if (!this.#isDraining) state.onIdle();
  }

  /** The client has disconnected. */
  remove(client: Client): void {
    const state = client.forwarded as ClientCommands | undefined;
    if (state === undefined) return;
    this.#clients.delete(state);
    state.close();
  }
}

const NONE: readonly number[] = [];

/** Whether a client's commands are never sent on: other nodes find their way themselves. */
function isNeverForwarded(client: Client): boolean {
  return client.origin !== undefined || client.isReplica || client.isMaster ||
    client.isMonitor || client.isListeningOnly;
}

/** Errors of a cluster that is down begin so. */
const DOWN = "CLUSTERDOWN ";
