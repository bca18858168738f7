/**
 * The executing thread's side of the heartbeat thread
 * (src/cluster/bus/heartbeat_sender.ts): starts it when the shard has other nodes,
 * keeps its plan up to date, and beats the progress counter that it watches.
 */

import { FileError } from "../../../base/file_error.ts";
import type { WorkerLine } from "../../../base/platform.ts";
import type { HeartbeatPlan } from "../heartbeat_sender.ts";
import { ProgressCounter } from "../progress_counter.ts";
import {
  TLS_RELOAD_OPTIONS,
  TlsFileError,
} from "../../../server/clients/tls_files.ts";
import { busyLimitMs } from "./busy_nodes.ts";
import type { ClusterPort, ClusterPortSettings } from "./cluster_port.ts";
import type { NodeAddress } from "../secure_connections.ts";
import type { Server } from "../../../server/server.ts";
import { CLUSTER_OPTIONS, optionsOf } from "../../options.ts";

/** Starts the thread with its first plan; resolves when it runs. */
export type StartHeartbeatThread = (plan: HeartbeatPlan) => Promise<WorkerLine>;

/** Options that the plan follows from. */
const FOLLOWED_OPTIONS = [
  "cluster-busy-timeout",
  "cluster-certificates",
  "cluster-failover-timeout",
  "cluster-node-timeout",
  "cluster-secret",
  "tls-cluster",
  ...TLS_RELOAD_OPTIONS,
  "tls-verify-hostname",
] as const;

/**
 * Intervals in the time T. A stall is reported less than three after the last heartbeat
 * that was answered, and a replica is removed five after it at the earliest.
 */
const INTERVALS = 10;
/** The most intervals between two beats of the progress counter. The shard's heartbeats come every two. */
const BEAT_INTERVALS = 2.2;
/** T is the master's option, which may be shorter than this node's. */
const INTERVAL_MS_MAX = 50;
/** Pause before a thread that has failed is started again. */
const RESTART_MS = 10_000;

/** The heartbeat thread of this node. */
export class HeartbeatThread {
  readonly #server: Server;
  readonly #port: ClusterPort;
  readonly #settings: ClusterPortSettings;
  /** Undefined before `open`, and after `close`. */
  #start: StartHeartbeatThread | undefined = undefined;
  #peers: ReadonlyMap<string, NodeAddress> = new Map();
  #line: WorkerLine | undefined = undefined;
  /** Made when it is first needed, since some runtimes have no shared memory. */
  #progress: ProgressCounter | undefined = undefined;
  /** The longest time between two beats; undefined while nobody watches them. */
  #beatMs: number | undefined = undefined;
  #cancelBeat: (() => void) | undefined = undefined;
  /** The thread is starting, or waits to be started again. */
  #isPending = false;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;

  constructor(
    server: Server,
    port: ClusterPort,
    settings: ClusterPortSettings,
  ) {
    this.#server = server;
    this.#port = port;
    this.#settings = settings;
  }

  /** Lets the thread run whenever it is needed. */
  open(start: StartHeartbeatThread): void {
    this.#start = start;
    this.#server.config.of(CLUSTER_OPTIONS).onChange(FOLLOWED_OPTIONS, () => {
      this.#update();
      return null;
    });
    this.#update();
  }

  /** Sets the other nodes of the shard. */
  follow(peers: ReadonlyMap<string, NodeAddress>): void {
    if (JSON.stringify([...peers]) === JSON.stringify([...this.#peers])) return;
    this.#peers = peers;
    this.#update();
  }

  /** A new link to a node has been made, perhaps with another secret or certificate. */
  noteLinked(node: string): void {
    if (this.#peers.has(node)) this.#update();
  }

  /** Beats the progress counter. While that is done with each heartbeat of the shard, its timer never fires. */
  readonly beat = (): void => {
    this.#cancelBeat?.();
    if (this.#beatMs === undefined) return;
    this.#progress!.beat(this.#server.clock.nowMs());
    this.#cancelBeat = this.#server.setTimer(this.beat, this.#beatMs);
  };

  /** No heartbeats are sent for a stall that begins in this turn. */
  mute(): void {
    this.#progress?.mute();
  }

  close(): void {
    this.#start = undefined;
    clearTimeout(this.#timer);
    this.#beatMs = undefined;
    this.#cancelBeat?.();
    this.#line?.close();
  }

  #update(): void {
    const start = this.#start;
    if (start === undefined || this.#isPending) return;
    const plan = this.#plan();
    if (plan === undefined) return;
    this.#beatMs = plan.targets.size > 0 ? plan.beatMs : undefined;
    this.beat();
    if (this.#line !== undefined) {
      this.#line.send(plan);
      this.#progress!.interrupt();
    } else if (plan.targets.size > 0) {
      this.#isPending = true;
      start(plan).then(
        (line) => this.#attach(line),
        (error) => this.#fail(error.message),
      );
    }
  }

  #attach(line: WorkerLine): void {
    if (this.#start === undefined) return line.close();
    this.#server.log.cluster.notice("Heartbeat thread started");
    this.#line = line;
    this.#isPending = false;
    line.listen(() => {}, (reason) => this.#fail(reason));
    this.#update();
  }

  #fail(reason: string): void {
    if (this.#start === undefined) return;
    this.#server.log.cluster.warning(
      `The heartbeat thread has failed, so a long command can cause a failover until it is restarted: ${reason}`,
    );
    this.#line?.close();
    this.#line = undefined;
    this.#isPending = true;
    this.#timer = setTimeout(() => {
      this.#isPending = false;
      this.#update();
    }, RESTART_MS);
  }

  /** Undefined if the secret or a certificate cannot be read: then no link can be made at all. */
  #plan(): HeartbeatPlan | undefined {
    const values = optionsOf(this.#server);
    const limitMs = busyLimitMs(values);
    const peers = limitMs === 0 ? [] : [...this.#peers];
    if (peers.length === 0 && this.#line === undefined) return undefined;
    const intervalMs = Math.min(
      values.clusterFailoverTimeout / INTERVALS,
      INTERVAL_MS_MAX,
    );
    const { secure } = this.#port;
    try {
      return {
        self: { ...this.#settings.self },
        secret: this.#settings.secret(),
        certificates: secure?.certificates,
        targets: new Map(peers.map(([node, at]) => [
          node,
          secure ? { kind: "tcp", ...at } : this.#port.targetOf(at),
        ])),
        progress: (this.#progress ??= new ProgressCounter()).memory,
        beatMs: BEAT_INTERVALS * intervalMs,
        intervalMs,
        limitMs,
        linkTimeoutMs: this.#settings.timeoutMs(),
      };
    } catch (error) {
      if (error instanceof FileError || error instanceof TlsFileError) {
        return undefined;
      }
      throw error;
    }
  }
}
