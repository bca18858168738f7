/**
 * Every reason why a command may not run, in the order in which they are looked
 * for: one list for clients, EXEC and scripts. What a reason refuses in a state
 * of the server closes the fast lane, too, which looks for none of them.
 */

import type { Client } from "../../framework/client.ts";
import {
  BITS_MAX,
  type CommandEntry,
  FLAG_BITS,
} from "../../framework/entries.ts";
import * as errors from "../../framework/errors.ts";
import type { Config } from "../../config/mod.ts";
import type { Core } from "../../core/mod.ts";
import { isArityWrong, unknownSubcommand } from "./malformed.ts";
import {
  type Check,
  firstRefusal,
  type Refusal,
  type ScriptCheck,
  type ScriptRights,
} from "./refusal.ts";
import {
  isForStore,
  isUnacknowledgeable,
  type ReplicaWriteParts,
} from "../../replication/node/replica_writes.ts";

export type { ScriptRights };

const WRITE = FLAG_BITS.write;
const READONLY = FLAG_BITS.readonly;
const MAY_REPLICATE = FLAG_BITS.may_replicate;
const DENYOOM = FLAG_BITS.denyoom;
const NO_AUTH = FLAG_BITS.no_auth;
const NO_MULTI = FLAG_BITS.no_multi;
const NOSCRIPT = FLAG_BITS.noscript;
const LOADING = FLAG_BITS.loading;
const STALE = FLAG_BITS.stale;
const NO_ASYNC_LOADING = FLAG_BITS.no_async_loading;

/** No error, but the reason why a command is not run here: another node runs it. */
export const ELSEWHERE = "MOVED";

/** No error either: where the command can run is known when a failover has ended. */
export const AFTER_FAILOVER = "REDIRECT";

/** Answers for keys that other nodes of the cluster serve. */
export interface ClusterRoutes {
  readonly events: { covers(client: Client): boolean };
  readonly routing: {
    refusal: Check;
    scriptRefusal: ScriptCheck;
  };
}

/** Parts of the server that give reasons. */
export interface RefusalParts extends ReplicaWriteParts {
  readonly core: Core;
  readonly config: Config;
  readonly debug: { readonly denyScriptsDisabled: boolean };
  readonly access: {
    mustLogIn(client: Client): boolean;
    refusal: Check;
    refusalInExec: Check;
    refusalInScript: ScriptCheck;
  };
  readonly engine:
    | { readonly diskLimit: { readonly isFull: boolean } }
    | undefined;
  readonly clientEviction: {
    readonly isOn: boolean;
    afterTurn(client: Client): void;
  };
  readonly retained: {
    concerns(entry: CommandEntry): boolean;
    refusal: Check;
    refusalInExec: Check;
    queueRefusal(client: Client): string | undefined;
  };
  readonly heapDemand: {
    /** Tells if V8's heap has no room for what the command keeps there. */
    refusal: Check;
    keepsArguments(entry: CommandEntry): boolean;
    fitsAtOnce(client: Client, entry: CommandEntry, argc: number): boolean;
  };
  readonly memoryCheck: {
    readonly isAmple: boolean;
    /** Evicts what `maxmemory` asks for; true if that is not enough. */
    isExceeded(): boolean;
  };
  readonly persistence: {
    readonly isLoading: boolean;
    readonly isLoadingAside: boolean;
    writeRefusal(): string | undefined;
  };
  readonly appendOnly: { writeRefusal(): string | undefined };
  readonly pause: { readonly mode: string | undefined };
  readonly monitors: { readonly isActive: boolean };
  readonly replication: {
    /** The master that this server follows, if it does. */
    readonly master:
      | {
        readonly state: string;
        readonly host: string;
        readonly port: number;
      }
      | undefined;
    readonly replicas: readonly unknown[];
    readonly failover: string;
    /** Replicas that `min-replicas-to-write` counts. */
    readonly goodReplicas: number;
  };
  /** Undefined outside a cluster. */
  readonly cluster: ClusterRoutes | undefined;
  /** Other nodes that run commands for clients of this one; present in a cluster. */
  readonly forwarding: { refusal: Check } | undefined;
  readonly scripting: {
    readonly isBusy: boolean;
    refusal(entry: CommandEntry): string | undefined;
    /** Flags of a command that runs a script, as the script declares them. */
    flagsOf(entry: CommandEntry): number;
  };
}

type Asker =
  | "client"
  | "ordinary"
  | "woken"
  | "exec"
  | "script"
  | "replayed script";

/** See the top of the file. */
export class Refusals {
  readonly #parts: RefusalParts;
  readonly #list: readonly Refusal[];
  /** Those of the list that do not depend on the state of the server. */
  readonly #lasting: ReadonlySet<Refusal>;
  /** The `isInForce` of the reasons that have one. */
  readonly #conditions: readonly (() => boolean)[];
  /** One bit a condition that held at the last update. */
  #state = -1;
  /** The reasons that are in force. */
  #inForce: readonly Refusal[];
  /** Those of them that close the fast lane. */
  #closing: readonly Refusal[];
  /** Checks by command id, made when first needed; forgotten when reasons come or go. */
  #checks: Record<Asker, ScriptCheck[][]> = noChecks();

  constructor(parts: RefusalParts) {
    this.#parts = parts;
    const rights = this.#rights();
    this.#lasting = new Set(rights);
    this.#inForce = this.#list = [...rights, ...this.#states()];
    this.#closing = this.#list.filter((one) => one.closesLane !== undefined);
    this.#conditions = this.#list.flatMap(({ isInForce }) => isInForce ?? []);
    if (this.#conditions.length > BITS_MAX) {
      throw new Error("the conditions of refusals do not fit into one word");
    }
  }

  /** To be called when something changes that gives or takes away a reason. */
  update(): void {
    let state = 0;
    for (const holds of this.#conditions) {
      state = state << 1 | (holds() ? 1 : 0);
    }
    if (state === this.#state) return;
    this.#state = state;
    this.#inForce = this.#list.filter((one) => one.isInForce?.() !== false);
    this.#closing = this.#inForce.filter((one) => one.closesLane !== undefined);
    this.#checks = noChecks();
  }

  /**
   * Whether a reason is in force for which the fast lane does not look, for all
   * commands or only for those that write.
   */
  closesLane(whose: "client" | "script"): "all" | "writes" | undefined {
    let closed: "writes" | undefined = undefined;
    for (const { closesLane, sparesReads } of this.#closing) {
      if (whose === "script" && closesLane === "clients") continue;
      if (!sparesReads) return "all";
      closed = "writes";
    }
    return closed;
  }

  /** Why the command in the current frame may not run or be queued, as an error text. */
  forClient(client: Client, entry: CommandEntry): string | undefined {
    const checks = this.#isOrdinary(client, entry)
      ? this.#checks.ordinary[entry.id] ??= this.#checksOf("ordinary", entry)
      : this.#checks.client[entry.id] ??= this.#checksOf("client", entry);
    return firstRefusal(checks, client, entry, NO_SCRIPT);
  }

  /** One test in place of the checks that concern every command and seldom refuse one. */
  #isOrdinary(client: Client, entry: CommandEntry): boolean {
    const { core, heapDemand, memoryCheck, retained } = this.#parts;
    const argc = core.x.frameCount();
    return client.isAuthenticated && client.user.isUnrestricted &&
      !client.isListeningOnly && !isArityWrong(entry, argc) &&
      memoryCheck.isAmple && retained.queueRefusal(client) === undefined &&
      (heapDemand.fitsAtOnce(client, entry, argc) ||
        heapDemand.keepsArguments(entry));
  }

  /**
   * The same for a command that has waited: the client's user may have lost
   * rights meanwhile, and the server memory.
   */
  forWoken(client: Client, entry: CommandEntry): string | undefined {
    return this.#find("woken", client, entry, NO_SCRIPT);
  }

  /** Why EXEC may not run a command that was queued. */
  forExec(client: Client, entry: CommandEntry): string | undefined {
    const checks = this.#checks.exec[entry.id] ??= this.#checksOf(
      "exec",
      entry,
    );
    return firstRefusal(checks, client, entry, NO_SCRIPT);
  }

  /** Why the script that a client runs may not call a command. */
  forScript(
    client: Client,
    entry: CommandEntry,
    script: ScriptRights,
  ): string | undefined {
    const asker = script.isReplay ? "replayed script" : "script";
    return this.#find(asker, client, entry, script);
  }

  #find(
    asker: Asker,
    client: Client,
    entry: CommandEntry,
    script: ScriptRights,
  ): string | undefined {
    const checks = this.#checks[asker][entry.id] ??= this.#checksOf(
      asker,
      entry,
    );
    return firstRefusal(checks, client, entry, script);
  }

  #checksOf(asker: Asker, entry: CommandEntry): ScriptCheck[] {
    return this.#inForce.flatMap((one) => {
      const check = asker === "ordinary"
        ? one.sparesOrdinary ? undefined : one.client
        : asker === "replayed script"
        ? this.#lasting.has(one) ? one.script : undefined
        : one[asker];
      const isRelevant = check !== undefined &&
        one.concerns?.(entry) !== false;
      return isRelevant ? [check] : [];
    });
  }

  /**
   * The flags of a command; for EXEC, of all that it would run; for a script,
   * those that it declares.
   */
  flagsOf(client: Client, entry: CommandEntry): number {
    if (entry.traits.runsQueue) return client.queueFlags;
    return entry.traits.script === undefined
      ? entry.flagBits
      : this.#parts.scripting.flagsOf(entry);
  }

  /** Why nothing may be changed that cannot be kept, as an error text. */
  get diskText(): string | undefined {
    const { persistence, appendOnly } = this.#parts;
    return persistence.writeRefusal() ?? appendOnly.writeRefusal();
  }

  /** Reasons that lie in the command and in the rights of whoever sends it. */
  #rights(): readonly Refusal[] {
    const parts = this.#parts;
    const { core, access } = parts;
    return [
      {
        name: "unknown subcommand",
        concerns: ({ subcommands }) => subcommands.length > 0,
        ...both(() => unknownSubcommand(core)),
      },
      {
        name: "number of arguments",
        sparesOrdinary: true,
        ...both((_client, entry) =>
          isArityWrong(entry, core.x.frameCount())
            ? errors.wrongArityOf(entry)
            : undefined
        ),
        script: (_client, entry) =>
          isArityWrong(entry, core.x.frameCount())
            ? "ERR Wrong number of args calling Redis command from script"
            : undefined,
      },
      {
        name: "command that the configuration must enable",
        concerns: ({ traits }) => traits.enabledBy !== undefined,
        ...both((client, entry) => disabled(parts.config, client, entry)),
      },
      {
        name: "no login",
        sparesOrdinary: true,
        concerns: (entry) => !has(NO_AUTH)(entry),
        ...both((client) =>
          access.mustLogIn(client) ? errors.NO_AUTH : undefined
        ),
      },
      {
        name: "not in a transaction",
        concerns: has(NO_MULTI),
        ...both((client) =>
          client.inMulti
            ? "ERR Command not allowed inside a transaction"
            : undefined
        ),
      },
      {
        // They would hold up the whole server until another one has answered.
        name: "transfer in a transaction or script",
        concerns: ({ traits }) => traits.transfersKeys,
        client: ({ inMulti }) => inMulti ? MIGRATES_ALONE : undefined,
        script: () => MIGRATES_ALONE,
      },
      {
        name: "not in a script",
        concerns: has(NOSCRIPT),
        script: () =>
          parts.debug.denyScriptsDisabled
            ? undefined
            : "ERR This Redis command is not allowed from script",
      },
      {
        name: "permissions of the user",
        sparesOrdinary: true,
        ...both((client, entry) =>
          client.user.isUnrestricted ? undefined : access.refusal(client, entry)
        ),
        exec: (client, entry) => access.refusalInExec(client, entry),
        script: (client, entry, script) =>
          access.refusalInScript(client, entry, script),
      },
      {
        name: "script that only reads",
        concerns: has(WRITE | MAY_REPLICATE),
        script: (_client, _entry, { isReadOnly }) =>
          isReadOnly
            ? "ERR Write commands are not allowed from read-only scripts."
            : undefined,
      },
    ];
  }

  /** Reasons while data are loaded: in place of those there were, or beside them. */
  #loading(): readonly Refusal[] {
    const { persistence } = this.#parts;
    const text = "LOADING Redis is loading the dataset in memory";
    return [
      {
        name: "loading",
        isInForce: () => persistence.isLoading,
        closesLane: "clients and scripts",
        client: (client, entry) =>
          (this.flagsOf(client, entry) & LOADING) === 0 ? text : undefined,
      },
      {
        name: "loading beside the data",
        isInForce: () => persistence.isLoadingAside,
        client: (client, entry) =>
          (this.flagsOf(client, entry) & NO_ASYNC_LOADING) !== 0
            ? text
            : undefined,
        script: (_client, entry) =>
          has(NO_ASYNC_LOADING)(entry) && has(WRITE)(entry) ? text : undefined,
      },
    ];
  }

  /** A client that asks for READONLY takes what a replica has. */
  #redirection(client: Client, entry: CommandEntry): string | undefined {
    const refused = client.isReadOnly ? WRITE : WRITE | READONLY;
    if ((this.flagsOf(client, entry) & refused) === 0) return undefined;
    const { failover, master } = this.#parts.replication;
    // That one may not be a master yet, and would send the client back.
    if (failover !== "no-failover") return AFTER_FAILOVER;
    return errors.redirect(master!.host, master!.port);
  }

  #writes(client: Client, entry: CommandEntry): boolean {
    return (this.flagsOf(client, entry) & WRITE) !== 0;
  }

  /** Memory and disk that commands need. */
  #resources(): readonly Refusal[] {
    const parts = this.#parts;
    return [
      {
        // The largest clients go before any key does. This may be one of them,
        // and then nobody hears the text.
        name: "memory of clients",
        isInForce: () => parts.clientEviction.isOn,
        client: (client) => {
          parts.clientEviction.afterTurn(client);
          return client.isClosed ? "ERR client is closed" : undefined;
        },
      },
      {
        name: "heap for many arguments",
        sparesOrdinary: true,
        concerns: (entry) => !parts.heapDemand.keepsArguments(entry),
        client: (client, entry) => parts.heapDemand.refusal(client, entry),
      },
      {
        name: "heap for arguments that are kept",
        concerns: (entry) => parts.heapDemand.keepsArguments(entry),
        client: (client, entry) => parts.heapDemand.refusal(client, entry),
      },
      {
        name: "memory",
        sparesOrdinary: true,
        ...both((client, entry) =>
          parts.memoryCheck.isExceeded() &&
            (this.flagsOf(client, entry) & DENYOOM) !== 0
            ? errors.OUT_OF_MEMORY
            : undefined
        ),
      },
      {
        // Behind "memory", which has found out whether eviction makes room.
        name: "memory retained for the client",
        concerns: (entry) => parts.retained.concerns(entry),
        client: (client, entry) => parts.retained.refusal(client, entry),
        exec: (client, entry) => parts.retained.refusalInExec(client, entry),
      },
      {
        name: "memory of the transaction",
        sparesOrdinary: true,
        concerns: ({ traits }) => !traits.isNeverQueued,
        client: (client) => parts.retained.queueRefusal(client),
      },
      {
        name: "disk limit",
        isInForce: () => parts.engine?.diskLimit.isFull === true,
        closesLane: "clients and scripts",
        sparesReads: true,
        ...both((client, entry) =>
          (this.flagsOf(client, entry) & DENYOOM) !== 0
            ? errors.OUT_OF_DISK
            : undefined
        ),
        script: (_client, { flagBits }, { allowsOom, hasWritten }) =>
          (flagBits & DENYOOM) !== 0 && !allowsOom && !hasWritten
            ? errors.OUT_OF_DISK
            : undefined,
      },
      {
        name: "disk",
        isInForce: () => this.diskText !== undefined,
        closesLane: "clients and scripts",
        ...both((client, entry) =>
          this.#writes(client, entry) || entry.traits.reportsDiskErrors
            ? this.diskText
            : undefined
        ),
        script: (_client, { flagBits }, { hasWritten }) =>
          (flagBits & WRITE) !== 0 && !hasWritten ? this.diskText : undefined,
      },
    ];
  }

  /** In a cluster: keys that this node does not have. */
  #keysElsewhere(): readonly Refusal[] {
    const parts = this.#parts;
    const isForwarding = () => parts.config.values.clusterForward;
    return [
      {
        name: "keys of another node",
        isInForce: () => parts.cluster !== undefined && !isForwarding(),
        ...both((client, entry) =>
          parts.cluster!.routing.refusal(client, entry)
        ),
      },
      {
        name: "keys of another shard",
        isInForce: () => parts.cluster !== undefined && isForwarding(),
        concerns: (entry) => !subscribesToShards(entry),
        ...both((client, entry) => parts.forwarding!.refusal(client, entry)),
      },
      {
        name: "channels of another shard",
        isInForce: () => parts.cluster !== undefined && isForwarding(),
        concerns: subscribesToShards,
        ...both((client, entry) => {
          const refusal = parts.forwarding!.refusal(client, entry);
          const isCovered = !client.inMulti &&
            parts.cluster!.events.covers(client);
          return isCovered ? undefined : refusal;
        }),
      },
      {
        name: "keys that a script does not find here",
        isInForce: () => parts.cluster !== undefined,
        script: (client, entry, script) =>
          parts.cluster!.routing.scriptRefusal(client, entry, script),
      },
    ];
  }

  /**
   * Reasons that lie in the state of the server, or of its cluster, looked for behind
   * the others.
   */
  #states(): readonly Refusal[] {
    const parts = this.#parts;
    // Before it is known who leads a shard, commands wait instead.
    const isReplica = () =>
      parts.replication.master !== undefined && parts.pause.mode !== "data";
    return [
      ...this.#keysElsewhere(),
      {
        name: "replica that sends its clients to the master",
        isInForce: () => parts.cluster === undefined && isReplica(),
        client: (client, entry) =>
          client.followsRedirects
            ? this.#redirection(client, entry)
            : undefined,
      },
      ...this.#resources(),
      {
        name: "too few replicas",
        isInForce: () => {
          const { minReplicasToWrite, minReplicasMaxLag } = parts.config.values;
          return minReplicasToWrite > 0 && minReplicasMaxLag > 0 &&
            parts.replication.master === undefined &&
            parts.replication.goodReplicas < minReplicasToWrite;
        },
        closesLane: "clients and scripts",
        ...both((client, entry) =>
          this.#writes(client, entry) ? NO_REPLICAS : undefined
        ),
        script: (_client, { flagBits }, { hasWritten }) =>
          (flagBits & WRITE) !== 0 && !hasWritten ? NO_REPLICAS : undefined,
      },
      {
        name: "replica that only its master writes",
        isInForce: () => isReplica() && parts.config.values.replicaReadOnly,
        closesLane: "clients and scripts",
        sparesReads: true,
        ...both((client, entry) =>
          this.#writes(client, entry) && !isForStore(parts, entry)
            ? READ_ONLY
            : undefined
        ),
        script: (_client, { flagBits }) =>
          (flagBits & WRITE) !== 0 ? READ_ONLY : undefined,
        exec: (client, entry) =>
          isUnacknowledgeable(parts, client, entry) ? READ_ONLY : undefined,
      },
      {
        name: "memory when the script began",
        concerns: has(DENYOOM),
        script: (_client, _entry, { isOutOfMemory, allowsOom, hasWritten }) =>
          isOutOfMemory && !allowsOom && !hasWritten
            ? errors.OUT_OF_MEMORY
            : undefined,
      },
      {
        name: "subscriber",
        sparesOrdinary: true,
        concerns: ({ traits }) => !traits.isForSubscribers,
        client: ({ isListeningOnly }, { fullName }) =>
          isListeningOnly
            ? `ERR Can't execute '${fullName}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context`
            : undefined,
      },
      {
        name: "replica without its master",
        isInForce: () => {
          const state = parts.replication.master?.state;
          return isReplica() && state !== "connected" &&
            !parts.config.values.replicaServeStaleData;
        },
        closesLane: "clients and scripts",
        client: (client, entry) =>
          (this.flagsOf(client, entry) & STALE) === 0 ? MASTER_DOWN : undefined,
        script: (_client, { flagBits }) =>
          (flagBits & STALE) === 0
            ? "ERR Can not execute the command on a stale replica"
            : undefined,
      },
      ...this.#loading(),
      {
        name: "script that takes long",
        isInForce: () => parts.scripting.isBusy,
        closesLane: "clients",
        client: (_client, entry) => parts.scripting.refusal(entry),
      },
      {
        // A client in MONITOR mode counts as one, too (CLIENT_SLAVE in Redis).
        name: "link of a replica",
        isInForce: () =>
          parts.monitors.isActive || parts.replication.replicas.length > 0,
        client: (client, entry) =>
          (client.isMonitor || client.isReplica) &&
            (this.flagsOf(client, entry) &
                (WRITE | READONLY | MAY_REPLICATE)) !== 0
            ? "ERR Replica can't interact with the keyspace"
            : undefined,
      },
    ];
  }
}

function has(flag: number): (entry: CommandEntry) => boolean {
  return ({ flagBits }) => (flagBits & flag) !== 0;
}

/** Shard channels have slots, so their subscription has key specs. */
function subscribesToShards({ firstKey, traits }: CommandEntry): boolean {
  return traits.channels === "all" && firstKey !== 0;
}

/** The error text if the configuration does not enable a command for the client. */
function disabled(
  config: Config,
  client: Client,
  { parent, spec, traits }: CommandEntry,
): string | undefined {
  const option = traits.enabledBy!;
  if (config.allows(option, client.port.isLoopback)) return undefined;
  const name = (parent?.spec ?? spec).name.toUpperCase();
  return `ERR ${name} command not allowed. If the ${option} option is set to "local", you can run it from a local connection, otherwise you need to set this option in the configuration file, and then restart the server.`;
}

/** The same check for a command that arrives and for one that has waited. */
function both(check: Check): { client: Check; woken: Check } {
  return { client: check, woken: check };
}

const MIGRATES_ALONE = "ERR MIGRATE is not allowed in a transaction or script";
export const READ_ONLY =
  "READONLY You can't write against a read only replica.";
const MASTER_DOWN =
  "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.";
const NO_REPLICAS = "NOREPLICAS Not enough good replicas to write.";

/** For those who are no script. */
const NO_SCRIPT: ScriptRights = {
  isReplay: false,
  isReadOnly: false,
  allowsOom: false,
  isOutOfMemory: false,
  hasWritten: false,
  db: 0,
  crossesSlots: false,
  slot: -1,
  mayEscape: false,
};

function noChecks(): Record<Asker, ScriptCheck[][]> {
  return {
    client: [],
    ordinary: [],
    woken: [],
    exec: [],
    script: [],
    "replayed script": [],
  };
}
