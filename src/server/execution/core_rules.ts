/** The admission rules that every server has. Subsystems add their own. */

import type { Config } from "../../config/mod.ts";
import type { Client } from "../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import * as errors from "../../framework/errors.ts";
import type { Services } from "../../framework/services.ts";
import type { ClientEviction } from "../clients/client_eviction.ts";
import type { RetainedMemory } from "../clients/retained_memory.ts";
import type { Access } from "./access.ts";
import type { Admission } from "./admission.ts";
import {
  type AdmissionRule,
  both,
  type Check,
  has,
  mayHave,
} from "./admission_rule.ts";
import type { HeapDemand } from "./heap_demand.ts";
import { isArityWrong, unknownSubcommand } from "./malformed.ts";
import type { MemoryCheck } from "./memory_check.ts";
import type { Pause } from "./pause.ts";

const {
  write: WRITE,
  readonly: READONLY,
  may_replicate: MAY_REPLICATE,
  denyoom: DENYOOM,
  no_auth: NO_AUTH,
  no_multi: NO_MULTI,
  noscript: NOSCRIPT,
} = FLAG_BITS;

const MIGRATES_ALONE = "ERR MIGRATE is not allowed in a transaction or script";

/** The three kinds of memory that a command may lack. */
export interface MemoryGuards {
  readonly memoryCheck: MemoryCheck;
  readonly heapDemand: HeapDemand;
  readonly retained: RetainedMemory;
}

/** One test in place of the rules that concern every command and seldom refuse one. */
export function ordinaryTest(
  { core }: Services,
  { rights }: Access,
  { heapDemand, memoryCheck, retained }: MemoryGuards,
): Check<boolean> {
  return (client, entry) => {
    const argc = core.x.frameCount();
    return client.isAuthenticated &&
      rights.allow(client.user, entry, client.queueDb ?? client.db) &&
      !client.isListeningOnly && !client.isMonitor && !client.isReplica &&
      !isArityWrong(entry, argc) && memoryCheck.isAmple &&
      retained.queueRefusal(client) === undefined &&
      (heapDemand.fitsAtOnce(client, entry, argc) ||
        heapDemand.keepsArguments(entry));
  };
}

/** Rules about the command itself, and the permissions of its user. */
export function requestRules(
  { config, core, debug }: Services,
  access: Access,
): AdmissionRule[] {
  return [
    {
      name: "unknown subcommand",
      phase: "request",
      concerns: ({ subcommands }) => subcommands.length > 0,
      ...both(() => unknownSubcommand(core)),
    },
    {
      name: "number of arguments",
      phase: "request",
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
      phase: "request",
      concerns: ({ traits }) => traits.enabledBy !== undefined,
      ...both((client, entry) => disabled(config, client, entry)),
    },
    {
      name: "no login",
      phase: "request",
      sparesOrdinary: true,
      concerns: (entry) => !has(NO_AUTH)(entry),
      ...both((client) =>
        access.mustLogIn(client) ? errors.NO_AUTH : undefined
      ),
    },
    {
      name: "not in a transaction",
      phase: "request",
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
      phase: "request",
      concerns: ({ traits }) => traits.transfersKeys,
      client: ({ inMulti }) => inMulti ? MIGRATES_ALONE : undefined,
      script: () => MIGRATES_ALONE,
    },
    {
      name: "not in a script",
      phase: "request",
      concerns: has(NOSCRIPT),
      script: () =>
        debug.denyScriptsDisabled
          ? undefined
          : "ERR This Redis command is not allowed from script",
    },
    {
      name: "permissions of the user",
      phase: "request",
      sparesOrdinary: true,
      ...both((client, entry) => access.refusal(client, entry)),
      exec: (client, entry) => access.refusalInExec(client, entry),
      script: (client, entry, script) =>
        access.refusalInScript(client, entry, script),
    },
    {
      name: "script that only reads",
      phase: "request",
      concerns: has(WRITE | MAY_REPLICATE),
      script: (_client, _entry, { isReadOnly }) =>
        isReadOnly
          ? "ERR Write commands are not allowed from read-only scripts."
          : undefined,
    },
  ];
}

/** Rules about the memory that a command needs. */
export function memoryRules(
  admission: Admission,
  clientEviction: ClientEviction,
  { heapDemand, memoryCheck, retained }: MemoryGuards,
): AdmissionRule[] {
  return [
    {
      // The largest clients go before any key does. This may be one of them,
      // and then nobody hears the text.
      name: "memory of clients",
      phase: "memory",
      isInForce: () => clientEviction.isOn,
      client: (client) => {
        clientEviction.afterTurn(client);
        return client.isClosed ? "ERR client is closed" : undefined;
      },
    },
    {
      name: "heap for many arguments",
      phase: "memory",
      sparesOrdinary: true,
      concerns: (entry) => !heapDemand.keepsArguments(entry),
      client: (client, entry) => heapDemand.refusal(client, entry),
    },
    {
      name: "heap for arguments that are kept",
      phase: "memory",
      concerns: (entry) => heapDemand.keepsArguments(entry),
      client: (client, entry) => heapDemand.refusal(client, entry),
    },
    {
      name: "memory",
      phase: "memory",
      sparesOrdinary: true,
      ...both((client, entry) =>
        memoryCheck.isExceeded() &&
          (admission.flagsOf(client, entry) & DENYOOM) !== 0
          ? errors.OUT_OF_MEMORY
          : undefined
      ),
    },
    {
      // Behind "memory", which has found out whether eviction makes room.
      name: "memory retained for the client",
      phase: "memory",
      concerns: (entry) => retained.concerns(entry),
      client: (client, entry) => retained.refusal(client, entry),
      exec: (client, entry) => retained.refusalInExec(client, entry),
    },
    {
      name: "memory of the transaction",
      phase: "memory",
      sparesOrdinary: true,
      concerns: ({ traits }) => !traits.isNeverQueued,
      client: (client) => retained.queueRefusal(client),
    },
    {
      name: "memory when the script began",
      phase: "mode",
      concerns: has(DENYOOM),
      script: (_client, _entry, { isOutOfMemory, allowsOom, hasWritten }) =>
        isOutOfMemory && !allowsOom && !hasWritten
          ? errors.OUT_OF_MEMORY
          : undefined,
    },
  ];
}

/** Rules about the state of the client. */
export function clientRules(
  admission: Admission,
  pause: Pause,
): AdmissionRule[] {
  const paused: Check = (client, entry) =>
    pause.holdsUp(client, admission.flagsOf(client, entry)) ? pause : undefined;
  return [
    {
      name: "subscriber",
      phase: "mode",
      sparesOrdinary: true,
      concerns: ({ traits }) => !traits.isForSubscribers,
      client: ({ isListeningOnly }, { fullName }) =>
        isListeningOnly
          ? `ERR Can't execute '${fullName}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context`
          : undefined,
    },
    {
      // A client in MONITOR mode counts as one, too (CLIENT_SLAVE in Redis).
      name: "link of a replica",
      phase: "link",
      sparesOrdinary: true,
      client: (client, entry) =>
        (client.isMonitor || client.isReplica) &&
          (admission.flagsOf(client, entry) &
            (WRITE | READONLY | MAY_REPLICATE)) !== 0
          ? "ERR Replica can't interact with the keyspace"
          : undefined,
    },
    {
      name: "pause of writes",
      phase: "pause",
      isInForce: () => pause.mode === "write",
      concerns: mayHave(WRITE | MAY_REPLICATE),
      closesLane: "clients",
      client: paused,
      holdsWoken: paused,
    },
    {
      name: "pause",
      phase: "pause",
      isInForce: () => pause.mode === "all" || pause.mode === "data",
      closesLane: "clients",
      client: paused,
      holdsWoken: paused,
    },
  ];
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
