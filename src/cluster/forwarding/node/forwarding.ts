/**
 * `cluster-forward`: any node answers. A command whose keys are in another shard is
 * run there, and its reply passed on; one for several shards is divided. Decision
 * 0040 says how, and what remains with the node of the client.
 */

import { strict as assert } from "node:assert";
import type { Clock, Random } from "../../../base/interfaces.ts";
import {
  FORWARDED_BYTES_MAX,
  FORWARDED_COMMANDS_MAX,
} from "../../../base/limits.ts";
import type { ClusterMap } from "../cluster_map.ts";
import { type DividedCommand, runDivided } from "../divided.ts";
import { ErrandLost, Errands } from "../errands.ts";
import { type Plan, plan, planApart, TransactionPlan } from "../plan.ts";
import { POLICIES } from "../policies.ts";
import type { Persona } from "../session.ts";
import { Sessions } from "../sessions.ts";
import type { Links } from "../../bus/links.ts";
import { AT_WORK, type Client } from "../../../commands/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../../commands/entries.ts";
import type { Core } from "../../../core/mod.ts";
import { NEVER_QUEUED } from "../../../server/execution/never_queued.ts";
import { ELSEWHERE } from "../../../server/execution/refusals.ts";
import { ClientCommands } from "./client_commands.ts";
import { ClusterTools } from "./cluster_tools.ts";
import {
  frameArguments,
  frameBytes,
  FrameRequest,
  SavedRequest,
} from "./frame_request.ts";
import { Personas, PersonaWriter } from "./personas.ts";
import { trackerOf } from "./remote_reads.ts";
import {
  dropTransaction,
  execRefusal,
  queueRefusal,
  runTransaction,
  type TransactionParts,
} from "./transactions.ts";

const { blocking: BLOCKING, readonly: READONLY } = FLAG_BITS;

/** Decides about keys that the node has itself, or may have. */
export interface OwnKeys {
  /** Why the command in the current frame is not served here, as an error text. */
  refusal(client: Client, entry: CommandEntry): string | undefined;
  /** Present while the node cannot read which shards there are. */
  readonly formatError?: string;
  /** Whether the command has keys, and all of them are served here. */
  readonly hasPassedKeys: boolean;
  /** The one slot of its keys, if another shard certainly has it; else negative. */
  farSlot(client: Client, entry: CommandEntry): number;
}

/** Parts of the server that forwarding uses. */
export interface ForwardingParts extends TransactionParts {
  readonly core: Core;
  readonly clock: Clock;
  readonly random: Random;
  readonly lane: { readonly calls: number };
  /** Another number whenever users may have other rights. */
  readonly access: { readonly version: number };
  readonly stats: { countError(text: string): void };
  readonly dispatcher: TransactionParts["dispatcher"] & {
    /** Adds the command in the current frame to the client's transaction. */
    queue(client: Client, entry: CommandEntry): void;
    /** Refuses the command in the current frame: there is no memory for it. */
    outOfMemory(client: Client, entry: CommandEntry): void;
  };
}

/** Time for the last replies of a node that leads no more. */
const LAST_REPLIES_MS = 200;
/** The same for one that is still in its shard's in-sync set. */
const HANDOVER_MS_MAX = 5000;

/** See the top of the file. */
export class Forwarding {
  readonly #parts: ForwardingParts;
  readonly #ownKeys: OwnKeys;
  readonly #sessions: Sessions;
  #map: ClusterMap | undefined = undefined;
  readonly #personas = new Personas();
  readonly #tools = new ClusterTools(() => this.#parts.lane.calls);
  /** The plan for the command that `refusal` was asked about last. */
  #plan: Plan = { kind: "here" };
  /** The connected clients that have had a command forwarded. */
  readonly #clients = new Set<ClientCommands>();
  #isDraining = false;

  constructor(parts: ForwardingParts, ownKeys: OwnKeys, links: Links) {
    this.#parts = parts;
    this.#ownKeys = ownKeys;
    this.#sessions = new Sessions(links);
  }

  /** Begins to forward, or goes on with another map. */
  use(map: ClusterMap): void {
    const former = this.#map;
    this.#map = map;
    if (former !== undefined) this.#abandon(former, map);
  }

  /** Whether a forwarded command is unanswered. One that waits for keys may never be answered, and does not count. */
  get isBusy(): boolean {
    return [...this.#clients].some(({ isBusy, client: { blocked } }) =>
      isBusy && (blocked === undefined || blocked === AT_WORK)
    );
  }

  /** Holds back further commands for other nodes before a shutdown, or lets them go on. */
  drain(isDraining: boolean): void {
    this.#isDraining = isDraining;
    if (!isDraining) { for (const state of this.#clients) state.goOn(); }
  }

  close(): void {
    this.#sessions.close();
  }

  /**
   * A node that leads no more answers no more, and might not say so. What it has
   * answered before is given time to arrive.
   */
  #abandon(former: ClusterMap, map: ClusterMap): void {
    const leaders = map.leaders();
    const replaced = former.leaders().filter((node) => !leaders.includes(node));
    for (const node of replaced) this.#abandonLater(node, HANDOVER_MS_MAX);
  }

  /**
   * A former leader that stays in sync has handed over and will redirect what it has
   * not run. A silent one is removed from the set before its successor writes (R19).
   */
  #abandonLater(node: string, leftMs: number): void {
    setTimeout(() => {
      const map = this.#map!;
      if (map.leaders().includes(node)) return;
      if (leftMs > 0 && map.isInSync(node)) {
        this.#abandonLater(node, leftMs - LAST_REPLIES_MS);
      } else this.#sessions.abandon(node);
    }, LAST_REPLIES_MS);
  }

  // ----------------------------------------------------------------- deciding

  /**
   * Why the command in the current frame is not run here: an error text, or ELSEWHERE,
   * after which `take` has to follow.
   */
  refusal(client: Client, entry: CommandEntry): string | undefined {
    if (this.#isPlainlyElsewhere(client, entry)) return ELSEWHERE;
    const refusal = this.#ownKeys.refusal(client, entry);
    if (isLeft(client) || this.#ownKeys.formatError) return refusal;
    const map = this.#map!;
    if (refusal?.startsWith(DOWN)) return refusal;
    if (client.isDirect) return this.#directRefusal(client, entry, refusal);
    if (client.inMulti && !NEVER_QUEUED.has(entry.fullName)) {
      const { core } = this.#parts;
      return queueRefusal(core, this.#stateOf(client), entry, map);
    }
    switch (entry.fullName) {
      case "exec": {
        const state = client.forwarded as ClientCommands | undefined;
        return client.inMulti && state?.transaction !== undefined
          ? execRefusal(state, map, refusal !== undefined)
          : refusal;
      }
      case "watch":
        return this.#watchRefusal(client, entry, refusal);
    }
    if (refusal === undefined && this.#ownKeys.hasPassedKeys) return undefined;
    this.#plan = plan(new FrameRequest(this.#parts.core, entry), map);
    switch (this.#plan.kind) {
      case "here":
        this.#tools.observe(client, entry.fullName);
        return refusal;
      case "refused":
        return this.#plan.text;
      case "whole":
      case "parts":
        return ELSEWHERE;
    }
    return client.isClusterTool || this.#isAlone(map) ? undefined : ELSEWHERE;
  }

  /**
   * On a direct port clients find the shards themselves. Only a command that no single
   * node could serve, such as MGET over several shards, is split for them.
   */
  #directRefusal(
    client: Client,
    entry: CommandEntry,
    refusal: string | undefined,
  ): string | undefined {
    if (refusal === undefined || client.inMulti) return refusal;
    this.#plan = plan(new FrameRequest(this.#parts.core, entry), this.#map!);
    return this.#plan.kind === "parts" ? ELSEWHERE : refusal;
  }

  /** The commonest case, decided quickly: keys of one slot, which another shard has. */
  #isPlainlyElsewhere(client: Client, entry: CommandEntry): boolean {
    const isPlain = !client.inMulti && !client.isDirect &&
      !isLeft(client) && entry.fullName !== "watch" &&
      POLICIES[entry.fullName]?.kind !== "here";
    if (!isPlain) return false;
    const slot = this.#ownKeys.farSlot(client, entry);
    if (slot < 0) return false;
    this.#plan = { kind: "whole", slot, key: entry.firstKey, others: NONE };
    return true;
  }

  /** Whether this node has all there is. */
  #isAlone({ own, shardCount }: ClusterMap): boolean {
    return shardCount === 1 && own >= 0;
  }

  #stateOf(client: Client): ClientCommands {
    if (client.forwarded !== undefined) {
      return client.forwarded as ClientCommands;
    }
    const { clock, core, stats } = this.#parts;
    const persona = this.#personaOf(client);
    const state = new ClientCommands({
      core,
      clock,
      sessions: this.#sessions,
      map: this.#nodeMap,
      persona,
      countError: (text) => stats.countError(text),
    }, client);
    client.forwarded = state;
    this.#clients.add(state);
    return state;
  }

  /** Tells who a client is, whenever that is asked. */
  #personaOf(client: Client): () => Persona {
    const { access } = this.#parts;
    const version = () => access.version;
    const writer = new PersonaWriter(client, version, this.#personas);
    return () => writer.get();
  }

  /** The present map, also for those who have begun with another. */
  readonly #nodeMap = {
    leaderOf: (slot: number) => this.#map!.leaderOf(slot),
    has: (node: string) => this.#map!.has(node),
    isGone: (node: string) => this.#map!.isGone(node),
  };

  /** @param refusal why the keys cannot be watched here */
  #watchRefusal(
    client: Client,
    entry: CommandEntry,
    refusal: string | undefined,
  ): string | undefined {
    const map = this.#map!;
    const request = new FrameRequest(this.#parts.core, entry);
    this.#plan = plan(request, map);
    if (client.inMulti || this.#plan.kind === "here") return undefined;
    if (this.#plan.kind === "refused") return this.#plan.text;
    assert(this.#plan.kind === "whole", "WATCH has keys, or fails");
    const { slot, key } = this.#plan;
    const state = this.#stateOf(client);
    state.transaction ??= new TransactionPlan();
    const problem = state.transaction.bind(slot, request.text(key), map);
    if (problem !== undefined || refusal === undefined) return problem;
    return ELSEWHERE;
  }

  // ------------------------------------------------------------------ running

  /**
   * Has others run the command in the current frame, for which `refusal` has just given
   * ELSEWHERE. False if that has to wait for replies that are under way, or for a shutdown.
   */
  take(client: Client, entry: CommandEntry): boolean {
    const state = this.#stateOf(client);
    if (this.#isDraining) return false;
    if (client.inMulti) {
      if (entry.fullName !== "exec") {
        this.#parts.dispatcher.queue(client, entry);
      } else if (!client.isDirtyCas) {
        runTransaction(this.#parts, state, entry);
      } else if (state.isBusy) return false;
      else dropTransaction(this.#parts, state, entry);
      return true;
    }
    const { pipeline } = state;
    if (this.#plan.kind === "whole") {
      this.#runWhole(state, entry, this.#plan);
      const isMuch = pipeline.count >= FORWARDED_COMMANDS_MAX ||
        pipeline.bytes >= FORWARDED_BYTES_MAX;
      if (isMuch && !client.isBlocked) state.hold();
      return true;
    }
    if (state.isBusy) return false;
    this.#runDivided(state, entry);
    return true;
  }

  #runWhole(
    state: ClientCommands,
    entry: CommandEntry,
    { slot, others }: Extract<Plan, { readonly kind: "whole" }>,
  ): void {
    const { clock, core, dispatcher } = this.#parts;
    const { client, pipeline } = state;
    const bytes = frameBytes(core);
    if (bytes === undefined) {
      dispatcher.outOfMemory(client, entry);
      return;
    }
    const isHeard = dispatcher.noteForwarded(client, entry);
    const mayWait = (entry.flagBits & BLOCKING) !== 0;
    if (mayWait) {
      client.blocked = {
        unblock: (reason) => {
          // The role of this node makes no difference to the one that has the keys.
          if (reason === "demotion") return;
          pipeline.unblock(reason === "timeout" ? "timeout" : "error");
          // CLIENT UNBLOCK sees that this one is over; the reply is on its way.
          client.blocked = AT_WORK;
        },
      };
    }
    const invalidate = trackerOf(this.#parts, client, entry);
    const onReply = !mayWait ? invalidate : () => {
      invalidate?.();
      state.endWait();
    };
    const { waitsUntilMs = Infinity } = client;
    pipeline.add({
      bytes,
      target: slot,
      ...waitsUntilMs !== Infinity && {
        untilMs: clock.monotonicMs() + waitsUntilMs - clock.nowMs(),
      },
      others,
      replyCount: 1,
      isRepeatable: (entry.flagBits & READONLY) !== 0 && !mayWait,
      taker: state.taker(isHeard, onReply),
      ...POLICIES[entry.fullName]?.kind === "groups" && {
        whenApart: () => this.#runApart(state, entry, bytes),
      },
      ...entry.fullName === "watch" && { watch: "begins" },
    });
  }

  /** Has each key of a command looked for by itself: they are in several places. */
  #runApart(
    state: ClientCommands,
    entry: CommandEntry,
    bytes: Uint8Array,
  ): Promise<Uint8Array> {
    const request = new SavedRequest(this.#parts.core, entry, bytes);
    const found = planApart(request)!;
    const { command } = request;
    return this.#divide(state, entry, { plan: found, command });
  }

  /** Runs a command in several shards; the client waits meanwhile. */
  #runDivided(state: ClientCommands, entry: CommandEntry): void {
    const { core, dispatcher } = this.#parts;
    const { client } = state;
    const found = this.#plan;
    assert(
      found.kind !== "here" && found.kind !== "whole" &&
        found.kind !== "refused",
      "a command that is not divided",
    );
    const command = frameArguments(core);
    if (command === undefined) {
      dispatcher.outOfMemory(client, entry);
      return;
    }
    const isHeard = dispatcher.noteForwarded(client, entry);
    const invalidate = trackerOf(this.#parts, client, entry);
    client.blocked = AT_WORK;
    this.#divide(state, entry, { plan: found, command }).then((reply) => {
      if (client.isClosed) return;
      if (isHeard) state.write(reply, true);
      invalidate?.();
      client.port.flush();
      state.endWait();
    }, (error) => {
      if (!(error instanceof ErrandLost)) throw error;
      client.port.close();
    });
  }

  async #divide(
    state: ClientCommands,
    entry: CommandEntry,
    command: DividedCommand,
  ): Promise<Uint8Array> {
    const { clock, random } = this.#parts;
    const persona = this.#personaOf(state.client);
    const errands = new Errands({
      clock,
      sessions: this.#sessions,
      map: this.#nodeMap,
      persona,
    }, (entry.flagBits & READONLY) !== 0);
    state.errands = errands;
    const reply = await runDivided(command, this.#map!, errands, random);
    state.errands = undefined;
    return reply;
  }

  // ------------------------------------------------------------------ clients

  /** The client's command is held up until those before it have their replies. */
  add(client: Client): void {
    const state = client.forwarded as ClientCommands;
    state.hold();
    // They may have come meanwhile.
    if (!this.#isDraining) state.goOn();
  }

  /** A reply of this node's follows those that are under way, and the client's next commands that. */
  replyBehind(client: Client, write: () => void): void {
    (client.forwarded as ClientCommands).hold(write);
  }

  remove(client: Client): void {
    const state = client.forwarded as ClientCommands | undefined;
    if (state === undefined) return;
    this.#clients.delete(state);
    state.close();
  }
}

const NONE: readonly number[] = [];

/** Whether a client's commands are never sent on: other nodes find their way themselves. */
function isLeft(
  { isListeningOnly, isMaster, isMonitor, isReplica, origin }: Client,
): boolean {
  return origin !== undefined || isReplica || isMaster || isMonitor ||
    isListeningOnly;
}

/** Errors of a cluster that is down begin so. */
const DOWN = "CLUSTERDOWN ";
