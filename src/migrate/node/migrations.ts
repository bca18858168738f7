/**
 * MIGRATE: hands keys over to other servers while clients are served. The command
 * waits until there is a connection, and is run again then; only from there on
 * are its keys held (`keys_in_transit.ts`), so that a server that cannot be
 * reached holds up nobody. Values are serialised one by one as the other side
 * takes them.
 */

import { toText } from "../../base/byte_string.ts";
import { ConnectError } from "../../base/connect_error.ts";
import type { Clock, Files, Network } from "../../base/interfaces.ts";
import { SLICE_MS } from "../../base/limits.ts";
import { lengthOf, type Pieces } from "../../base/pieces.ts";
import {
  RespClient,
  RespConnectionError,
  RespError,
  type RespReply,
} from "../../base/resp/client.ts";
import type { Call } from "../../framework/call.ts";
import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import * as errors from "../../framework/errors.ts";
import {
  isTooLarge,
  serializeOutside,
  TOO_LARGE,
} from "../../commands/generic/dump.ts";
import type {
  Delivery,
  MigrationControl,
  Shipment,
} from "../../framework/services.ts";
import type { Config } from "../../config/mod.ts";
import { type Core, EXPIRED } from "../../core/mod.ts";
import type { JsonDocuments } from "../../json/mod.ts";
import { type Keyspace, OutOfMemory } from "../../keyspace/mod.ts";
import type { Logs } from "../../monitoring/log/log.ts";
import { StoreUnreadable } from "../../persistence/mod.ts";
import { TlsFileError, tlsTarget } from "../../server/clients/tls_files.ts";
import {
  UnfinishedCommand,
  type UnfinishedParts,
} from "../../server/clients/unfinished_command.ts";
import { restoreInChunks, takesChunks } from "./chunked.ts";
import { KeysInTransit, type Load } from "./keys_in_transit.ts";
import { type Target, targetName, Targets } from "./targets.ts";
import type { Obstacle } from "../../framework/wait.ts";

/** Parts of the server that MIGRATE uses. */
export interface MigrationParts extends UnfinishedParts {
  readonly core: Core;
  readonly keyspace: Keyspace;
  readonly json: JsonDocuments;
  readonly config: Config;
  readonly log: Logs;
  readonly clock: Clock;
  readonly files: Files;
  readonly network: Network;
  /** The data are those of a master, who may change them at any time. */
  readonly followsMaster: boolean;
  /** In a cluster, each leadership has a history of its own. */
  readonly replication: { readonly stream: { readonly id: string } };
  readonly whenSettled: (callback: () => void) => void;
  readonly turns: { readonly nowMs: number; tick(): void };
  readonly executor: UnfinishedParts["executor"];
  readonly dispatcher: {
    postpone(
      client: Client,
      entry: CommandEntry,
      obstacle: Obstacle,
    ): void;
  };
  readonly blocking: { endPause(): void };
  afterWaitingEvents(callback: () => void): void;
  updateLane(): void;
}

const NO_CONNECTION = "IOERR error or timeout connecting to the client";
const DEMOTED =
  "ERR This server is no longer the master; the keys were kept here and may also exist on the target";

/** A client's command that waits for its keys to arrive. */
interface Order {
  readonly command: UnfinishedCommand;
  readonly shipment: Shipment;
  readonly load: Load;
  readonly finish: (call: Call, delivery: Delivery) => void;
}

/** How far the keys have come on one connection. */
interface Progress extends Delivery {
  readonly keys: string[];
  problem: string | undefined;
  step: "writing" | "reading";
  hasReplied: boolean;
}

/** See the top of the file. */
export class Migrations implements MigrationControl {
  readonly inTransit: KeysInTransit;
  readonly #parts: MigrationParts;
  readonly #targets: Targets;
  /** Set while a command is run again that could not be given a connection to `name`. */
  #failure: { readonly name: string; readonly problem: string } | undefined =
    undefined;

  constructor(parts: MigrationParts) {
    this.#parts = parts;
    this.#targets = new Targets(parts.clock);
    this.inTransit = new KeysInTransit(parts.core, () => parts.updateLane());
  }

  get connectionCount(): number {
    return this.#targets.count;
  }

  cron(): void {
    this.#targets.cron();
  }

  ship(
    call: Call,
    shipment: Shipment,
    finish: (call: Call, delivery: Delivery) => void,
  ): void {
    const { client, entry, reply } = call;
    if (this.#parts.followsMaster) {
      reply.error("ERR MIGRATE is not allowed on a replica");
      return;
    }
    const name = targetName(shipment);
    const target = this.#targets.take(name);
    if (target === undefined) {
      if (this.#failure?.name === name) reply.error(this.#failure.problem);
      else this.#waitForConnection(client, entry, shipment);
      return;
    }
    const command = UnfinishedCommand.begin(call);
    if (command === undefined) {
      this.#targets.give(target);
      return;
    }
    const { isCopy } = shipment;
    const load = { db: call.db, keys: new Set(shipment.keys), isCopy };
    const order = { command, shipment, load, finish };
    this.inTransit.begin(load);
    const historyId = this.#parts.replication.stream.id;
    this.#deliver(target, order).then((delivery) =>
      this.#parts.whenSettled(() => {
        const isOurs = isCopy || this.#isMasterSince(historyId);
        this.#finish(order, isOurs ? delivery : { keys: [], problem: DEMOTED });
      })
    );
  }

  /** Otherwise the keys are, or have been, another master's to change. */
  #isMasterSince(historyId: string): boolean {
    const { config, followsMaster, replication } = this.#parts;
    return !followsMaster &&
      (!config.values.clusterEnabled || replication.stream.id === historyId);
  }

  // ------------------------------------------------------------- connections

  #waitForConnection(
    client: Client,
    entry: CommandEntry,
    shipment: Shipment,
  ): void {
    const name = targetName(shipment);
    const connecting = this.#connect(shipment).then((target) => {
      if (typeof target === "string") return { name, problem: target };
      this.#targets.keep(target);
    });
    this.#parts.dispatcher.postpone(client, entry, {
      add: () => {
        const wait = client.park({ state: "postponed", reason: "migrate" });
        connecting.then((failure) => {
          this.#failure = failure ?? undefined;
          client.resume(wait);
          this.#failure = undefined;
        });
      },
    });
  }

  /** A new connection, or an error text if there is none to be had. */
  async #connect(shipment: Shipment): Promise<Target | string> {
    const { config: { values }, files, log, network } = this.#parts;
    const { port, timeoutMs } = shipment;
    const host = toText(shipment.host);
    try {
      const address = values.tlsCluster
        ? tlsTarget(files, values, host, port)
        : { kind: "tcp", host, port } as const;
      const stream = await network.connect(address, timeoutMs);
      return {
        name: targetName(shipment),
        client: new RespClient(stream, timeoutMs),
        db: undefined,
        isReused: false,
        lastUseMs: 0,
      };
    } catch (error) {
      if (error instanceof TlsFileError) log.migration.warning(error.message);
      else if (!(error instanceof ConnectError)) throw error;
      else if (values.tlsCluster && !error.isRefused) {
        log.migration.warning(`MIGRATE to ${host}:${port}: ${error.message}`);
      }
      // Redis finds out only when it writes.
      return error instanceof ConnectError && error.isRefused
        ? lostWhile("writing")
        : NO_CONNECTION;
    }
  }

  // ---------------------------------------------------------------- delivery

  /** Sends the keys; on a new connection if the one that was kept turns out to be dead. */
  async #deliver(first: Target, order: Order): Promise<Delivery> {
    const { isReused } = first;
    const progress = newProgress();
    const error = await this.#tryOn(first, order, progress);
    if (error === undefined) return progress;
    if (!isReused || progress.hasReplied || error.isTimeout) {
      return withProblem(progress);
    }
    const second = await this.#connect(order.shipment);
    if (typeof second === "string") return { keys: [], problem: second };
    this.#targets.lend();
    const again = newProgress();
    return await this.#tryOn(second, order, again) === undefined
      ? again
      : withProblem(again);
  }

  /** The error that has ended the connection, if one has. */
  async #tryOn(
    target: Target,
    order: Order,
    progress: Progress,
  ): Promise<RespConnectionError | undefined> {
    target.client.timeoutMs = order.shipment.timeoutMs;
    try {
      await this.#greet(target, order.shipment, progress);
      if (progress.problem === undefined) {
        await this.#send(target.client, order, progress);
      }
      return undefined;
    } catch (error) {
      if (error instanceof RespConnectionError) return error;
      throw error;
    } finally {
      target.isReused = true;
      this.#targets.give(target);
    }
  }

  /** Logs in and selects the database, as far as that is needed. */
  async #greet(
    target: Target,
    { credentials, db }: Shipment,
    progress: Progress,
  ): Promise<void> {
    const { client } = target;
    const commands: (readonly [string, ...(string | bigint)[]])[] = [];
    // Each time: the password may have changed since.
    if (credentials.length > 0) commands.push(["AUTH", ...credentials]);
    if (target.db !== db) commands.push(["SELECT", db]);
    if (commands.length === 0) return;
    for (const command of commands) await client.send(...command);
    await client.flush();
    progress.step = "reading";
    for (let left = commands.length; left > 0; left--) {
      confirm(await client.receive(), progress);
    }
    progress.step = "writing";
    target.db = db;
    // Nobody is to find out on the next occasion who it is logged in as.
    if (progress.problem !== undefined) client.close();
  }

  async #send(
    client: RespClient,
    { shipment, load }: Order,
    progress: Progress,
  ): Promise<void> {
    const { afterWaitingEvents, clock, config } = this.#parts;
    const options = shipment.replaces ? ["REPLACE"] : [];
    const { clusterEnabled, protoMaxBulkLen } = config.values;
    // Else a node that is about to get the keys' slot would not take them yet.
    const name = clusterEnabled ? "RESTORE-ASKING" : "RESTORE";
    const sent: string[] = [];
    const confirmSent = async (): Promise<void> => {
      await client.flush();
      progress.step = "reading";
      for (const key of sent.splice(0)) {
        if (confirm(await client.receive(), progress)) progress.keys.push(key);
      }
    };
    let problem: string | undefined = undefined;
    let sliceMs = clock.monotonicMs();
    for (const key of shipment.keys) {
      let packed = this.#pack(load.db, key, false);
      const isLong = packed === TOO_LARGE ||
        typeof packed === "object" &&
          lengthOf(packed.payload) > protoMaxBulkLen;
      if (isLong) await confirmSent();
      const isChunked = isLong && await takesChunks(client);
      if (isChunked && packed === TOO_LARGE) {
        packed = this.#pack(load.db, key, true);
      }
      if (typeof packed === "string") {
        problem = packed;
        break;
      }
      if (packed === undefined) continue;
      if (isChunked) {
        const reply = await restoreInChunks(
          client,
          key,
          packed,
          options,
          clusterEnabled,
        );
        if (confirm(reply, progress)) progress.keys.push(key);
      } else {
        progress.step = "writing";
        await client.send(name, key, packed.ttlMs, packed.payload, ...options);
        sent.push(key);
      }
      if (clock.monotonicMs() - sliceMs < SLICE_MS) continue;
      await new Promise<void>((resolve) => afterWaitingEvents(resolve));
      sliceMs = clock.monotonicMs();
    }
    await confirmSent();
    progress.problem ??= problem;
  }

  /** A key as RESTORE takes it; undefined if it has gone, or an error text. */
  #pack(
    db: number,
    key: string,
    isChunked: boolean,
  ): { ttlMs: bigint; payload: Pieces } | string | undefined {
    const { core, keyspace, turns } = this.#parts;
    const { x } = core;
    turns.tick();
    try {
      const ptr = keyspace.need(core.putText(key));
      const entry = x.lookup(db, ptr, key.length, 0);
      // The cron removes what is past its time.
      if (entry === 0 || entry === EXPIRED) return undefined;
      if (!isChunked && isTooLarge(this.#parts, entry)) return TOO_LARGE;
      const whenMs = x.expiryOf(entry);
      const leftMs = whenMs - BigInt(turns.nowMs);
      const payload = serializeOutside(this.#parts, entry);
      return { ttlMs: whenMs < 0n ? 0n : leftMs > 1n ? leftMs : 1n, payload };
    } catch (error) {
      if (error instanceof StoreUnreadable) return error.message;
      if (error instanceof OutOfMemory) return errors.OUT_OF_MEMORY;
      throw error;
    }
  }

  // --------------------------------------------------------------------- end

  /** The fate of the keys is known: the command ends, and whoever waited for them goes on. */
  #finish({ command, finish, load }: Order, delivery: Delivery): void {
    command.end(this.#parts, (call) => finish(call, delivery), () => {
      this.inTransit.end(load);
      this.#parts.blocking.endPause();
    });
  }
}

/** Notes a reply; whether it is no error. */
function confirm(reply: RespReply, progress: Progress): boolean {
  progress.hasReplied = true;
  if (!(reply instanceof RespError)) return true;
  progress.problem ??= `ERR Target instance replied with error: ${reply.text}`;
  return false;
}

function newProgress(): Progress {
  return { keys: [], problem: undefined, step: "writing", hasReplied: false };
}

/** The result where the connection was lost; the other side's own words count more. */
function withProblem({ keys, problem, step }: Progress): Delivery {
  return { keys, problem: problem ?? lostWhile(step) };
}

function lostWhile(step: Progress["step"]): string {
  return `IOERR error or timeout ${step} to target instance`;
}
