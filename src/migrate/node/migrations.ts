/**
 * MIGRATE: hands keys over to other servers while clients are served. The command
 * waits until there is a connection, and is run again then; only from there on
 * are its keys held (`keys_in_transit.ts`), so that a server that cannot be
 * reached holds up nobody. Values are serialised one by one as the other side
 * takes them.
 */

import { toText } from "../../base/byte_string.ts";
import { ConnectError } from "../../base/connect_error.ts";
import { SLICE_MS } from "../../base/limits.ts";
import { lengthOf, type Pieces } from "../../base/pieces.ts";
import {
  RespClient,
  RespConnectionError,
  RespError,
  type RespReply,
} from "../../base/resp/client.ts";
import { EXPIRED } from "../../core/mod.ts";
import type { Call } from "../../framework/call.ts";
import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import * as errors from "../../framework/errors.ts";
import {
  isTooLarge,
  serializeOutside,
  TOO_LARGE,
} from "../../framework/payloads.ts";
import { OutOfMemory } from "../../keyspace/mod.ts";
import { StoreUnreadable } from "../../persistence/mod.ts";
import { Replication } from "../../replication/node/replication.ts";
import { TlsFileError, tlsTarget } from "../../server/clients/tls_files.ts";
import { UnfinishedCommand } from "../../server/clients/unfinished_command.ts";
import type { Server } from "../../server/server.ts";
import { restoreInChunks, takesChunks } from "./chunked.ts";
import { KeysInTransit, type Load } from "./keys_in_transit.ts";
import type { Delivery, Shipment } from "./shipment.ts";
import { type Target, targetName, Targets } from "./targets.ts";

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
  /** The connection has ended, and not by a timeout. */
  isBroken: boolean;
}

/** The transfers of MIGRATE, and their connections. */
export class Migrations {
  readonly inTransit: KeysInTransit;
  readonly targets: Targets;
  readonly #server: Server;
  /** Set while a command is run again that could not be given a connection to `name`. */
  #failure: { readonly name: string; readonly problem: string } | undefined =
    undefined;

  constructor(server: Server) {
    this.#server = server;
    this.targets = new Targets(server.clock);
    this.inTransit = new KeysInTransit(
      server.core,
      server.changeLog.interest,
      () => server.updateAdmission(),
    );
  }

  /**
   * Hands keys over while others are served; only where `call.canBlock`, and from a
   * handler that has neither changed anything nor replied. `finish` ends the command
   * later, as a handler would. The command may also run again, from the start, when a
   * connection is there.
   */
  ship(
    call: Call,
    shipment: Shipment,
    finish: (call: Call, delivery: Delivery) => void,
  ): void {
    const { client, entry, reply } = call;
    if (this.#server.state.followsMaster) {
      reply.error("ERR MIGRATE is not allowed on a replica");
      return;
    }
    const name = targetName(shipment);
    const target = this.targets.take(name);
    if (target === undefined) {
      if (this.#failure?.name === name) reply.error(this.#failure.problem);
      else this.#waitForConnection(client, entry, shipment);
      return;
    }
    const command = UnfinishedCommand.begin(call);
    if (command === undefined) {
      this.targets.give(target);
      return;
    }
    const { isCopy } = shipment;
    const load = { db: call.db, keys: new Set(shipment.keys), isCopy };
    const order = { command, shipment, load, finish };
    this.inTransit.begin(load);
    const historyId = this.#server.get(Replication).stream.id;
    this.#deliver(target, order).then((delivery) =>
      this.#server.whenSettled(() => {
        const isOurs = isCopy || this.#isMasterSince(historyId);
        this.#finish(order, isOurs ? delivery : { keys: [], problem: DEMOTED });
      })
    );
  }

  /** Otherwise the keys are, or have been, another master's to change. */
  #isMasterSince(historyId: string): boolean {
    const { config, state } = this.#server;
    const { id } = this.#server.get(Replication).stream;
    return !state.followsMaster &&
      (!config.values.clusterEnabled || id === historyId);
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
      this.targets.keep(target);
    });
    this.#server.executor.postpone(client, entry, {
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
    const { cluster, config: { values }, files, log, network } = this.#server;
    const { port, timeoutMs } = shipment;
    const host = toText(shipment.host);
    try {
      const stream = await (cluster?.bus.connect({ host, port }, timeoutMs) ??
        network.connect(
          values.tlsCluster
            ? tlsTarget(files, values, host, port)
            : { kind: "tcp", host, port },
          timeoutMs,
        ));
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
    const progress = await this.#tryOn(first, order);
    if (!isReused || progress.hasReplied || !progress.isBroken) return progress;
    const second = await this.#connect(order.shipment);
    if (typeof second === "string") return { keys: [], problem: second };
    this.targets.lend();
    return await this.#tryOn(second, order);
  }

  async #tryOn(target: Target, order: Order): Promise<Progress> {
    const progress: Progress = {
      keys: [],
      problem: undefined,
      step: "writing",
      hasReplied: false,
      isBroken: false,
    };
    target.client.timeoutMs = order.shipment.timeoutMs;
    try {
      await this.#greet(target, order.shipment, progress);
      if (progress.problem === undefined) {
        await this.#send(target.client, order, progress);
      }
    } catch (error) {
      if (!(error instanceof RespConnectionError)) throw error;
      progress.isBroken = !error.isTimeout;
      // The other side's own words count more.
      progress.problem ??= lostWhile(progress.step);
    } finally {
      target.isReused = true;
      this.targets.give(target);
    }
    return progress;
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
    const { afterWaitingEvents, clock, config } = this.#server;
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
    await this.#bless(client, load.db, progress);
  }

  /** Protects the delivered keys that are protected here, because a payload lacks that flag. */
  async #bless(
    client: RespClient,
    db: number,
    progress: Progress,
  ): Promise<void> {
    const { config, core } = this.#server;
    for (const key of progress.keys) {
      const ptr = core.putText(key);
      if (ptr === 0 || core.x.isBlessed(db, ptr, key.length) === 0) continue;
      const isAsking = config.values.clusterEnabled;
      if (isAsking) await client.send("ASKING");
      await client.send("BLESS", "SET", key, "NO-EVICT");
      await client.flush();
      if (isAsking) await client.receive();
      const reply = await client.receive();
      // Such a server has no protection to lose.
      const isUnknown = reply instanceof RespError &&
        reply.text.startsWith("ERR unknown command");
      if (isUnknown) return;
      confirm(reply, progress);
    }
  }

  /** A key as RESTORE takes it; undefined if it has gone, or an error text. */
  #pack(
    db: number,
    key: string,
    isChunked: boolean,
  ): { ttlMs: bigint; payload: Pieces } | string | undefined {
    const { core, keyspace, turns } = this.#server;
    const { x } = core;
    turns.tick();
    try {
      const ptr = keyspace.need(core.putText(key));
      const entry = x.lookup(db, ptr, key.length, 0);
      // The cron removes what is past its time.
      if (entry === 0 || entry === EXPIRED) return undefined;
      if (!isChunked && isTooLarge(this.#server, entry)) return TOO_LARGE;
      const whenMs = x.expiryOf(entry);
      const leftMs = whenMs - BigInt(turns.nowMs);
      const payload = serializeOutside(this.#server, entry);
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
    command.end((call) => finish(call, delivery), () => {
      this.inTransit.end(load);
      this.#server.blocking.endPause();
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

function lostWhile(step: Progress["step"]): string {
  return `IOERR error or timeout ${step} to target instance`;
}
