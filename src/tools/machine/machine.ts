/** A machine at work: its node and its etcd member are started, joined to the others, kept, and ended. */

import type { HttpClient } from "../../base/interfaces.ts";
import { FileError } from "../../base/file_error.ts";
import { EtcdError } from "../../cluster/metadata_store/etcd/error.ts";
import type { Connections } from "../cluster_admin/connections.ts";
import { AdminError, type AdminParts } from "../cluster_admin/parts.ts";
import { Screen } from "../common/screen.ts";
import { FolderError } from "../local_cluster/errors.ts";
import type { LocalNode } from "../local_cluster/folder.ts";
import { NodeSupervisor } from "../local_cluster/supervisor.ts";
import { NodeClient, NodeError } from "../local_cluster/node_client.ts";
import type { EtcdHost } from "./etcd_supervisor.ts";
import { EtcdMember } from "./etcd_member.ts";
import type { MachineFolder } from "./folder.ts";
import { askOwn, joinShard, takeShard } from "./shard_member.ts";

const OBSTACLES = [AdminError, EtcdError, FileError, FolderError, NodeError];
const RETRY_MS = 250;
/** A machine that is ready looks so often for a request to take over. */
const LOOK_MS = 1000;
const MAINTENANCE_MS = 15_000;
/** A shorter wait is not worth a line. */
const QUIET_MS = 3000;
/** The reconciliation returns after so long without progress, so that a request is seen. */
const STALL_MS = 5000;
/** The outage after which nodes check etcd's state: at least, and in failover timeouts. */
const OUTAGE_MS_MIN = 10_000;
const OUTAGE_TIMEOUTS = 20;
/** They notice an outage only with their next request. */
const OUTAGE_MARGIN_MS = 3000;

/** Dependencies of {@linkcode Machine}. */
export interface MachineParts {
  readonly host: EtcdHost;
  /** It is locked. */
  readonly folder: MachineFolder;
  readonly connections: Connections;
  /** Undefined with an external etcd. */
  readonly http: HttpClient | undefined;
  readonly readyLines: readonly string[];
}

/** Every step is idempotent, so the process may be killed at any point. */
export class Machine {
  readonly #parts: MachineParts;
  readonly #node: LocalNode;
  readonly #supervisor: NodeSupervisor;
  readonly #etcd: EtcdMember | undefined;
  readonly #admin: AdminParts;
  /** The lines about obstacles since the machine was last ready. */
  readonly #said = new Set<string>();
  #progressMs: number;
  #maintainedMs = -Infinity;
  #hasAnswered = false;
  #isReady = false;
  #isEnding = false;
  #failure: string | undefined = undefined;

  constructor(parts: MachineParts) {
    const { host, folder, connections, http } = parts;
    const { clock, files, sleep } = host;
    this.#parts = parts;
    this.#progressMs = clock.monotonicMs();
    [this.#node] = folder.cluster.nodes;
    this.#supervisor = new NodeSupervisor(host, this.#node);
    const terminal = {
      columns: () => undefined,
      write: (line: string) => this.#sayOnce(line.trimEnd()),
    };
    this.#admin = {
      connections,
      clock,
      files,
      sleep,
      seeds: [],
      local: undefined,
      screen: new Screen(terminal, clock),
      waitMs: STALL_MS,
    };
    this.#etcd = http && new EtcdMember({
      host,
      folder,
      http,
      connections,
      fail: (reason) => this.#fail(reason),
    });
  }

  /** Resolves when both processes have ended: to the reason, unless somebody wanted that. */
  async run(): Promise<string | undefined> {
    let running = Promise.resolve();
    try {
      await this.#etcd?.resume();
      this.#progressMs = this.#parts.host.clock.monotonicMs();
      running = this.#supervisor.run((reason) => {
        if (this.#hasAnswered) return false;
        this.#fail(`The node cannot start: ${reason}`);
        return true;
      });
      await Promise.race([running, this.#serve()]);
    } finally {
      if (!this.#isEnding) this.end();
      // A master needs etcd to hand over.
      await running;
      await this.#etcd?.close();
    }
    return this.#failure;
  }

  /** Ends the node, and then etcd; the second time, without saving the node's data. */
  end(): void {
    this.#isEnding = true;
    this.#supervisor.end();
  }

  #fail(reason: string): void {
    if (this.#isEnding) return;
    this.#failure = reason;
    this.end();
  }

  async #serve(): Promise<void> {
    const { clock, sleep } = this.#parts.host;
    while (!this.#isEnding) {
      try {
        await this.#step();
      } catch (error) {
        if (error instanceof FolderError && !this.#isReady) {
          return this.#fail(error.message);
        }
        if (!OBSTACLES.some((kind) => error instanceof kind)) throw error;
        if (clock.monotonicMs() - this.#progressMs > QUIET_MS) {
          const text = (error as Error).message
            .replace(/^No progress for \S+ s: |\.$/g, "");
          this.#sayOnce(`Waiting: ${text}.`);
        }
      }
      await sleep(this.#isReady ? LOOK_MS : RETRY_MS);
    }
  }

  #sayOnce(text: string): void {
    if (this.#isEnding || this.#said.has(text)) return;
    this.#said.add(text);
    this.#parts.host.log(text);
  }

  async #step(): Promise<void> {
    const { host, folder, readyLines } = this.#parts;
    if (!this.#hasAnswered) await this.#checkNode();
    if (folder.facts.takeOver !== undefined) await this.#takeOver();
    if (this.#isReady) return await this.#maintain();
    await this.#etcd?.join();
    await joinShard(this.#admin, folder.facts);
    await this.#etcd?.retire();
    if (folder.facts.takeOver !== undefined) return;
    folder.change({ hasJoined: true, leaving: [], lostNodes: undefined });
    this.#parts.connections.close();
    this.#isReady = true;
    this.#said.clear();
    for (const line of readyLines) host.log(line);
  }

  /** Another process at this machine's address must not lose its place to this one. */
  async #checkNode(): Promise<void> {
    const { host, folder } = this.#parts;
    using client = await NodeClient.connect(host, this.#node);
    const id = await client.text("CLUSTER", "MYID");
    const { name, self } = await askOwn(this.#admin, folder.facts);
    if (self.id !== id) {
      throw new FolderError(`${name} is not this machine, but another node.`);
    }
    this.#hasAnswered = true;
    this.#progressMs = host.clock.monotonicMs();
  }

  async #takeOver(): Promise<void> {
    const { host, folder } = this.#parts;
    this.#isReady = false;
    if (folder.facts.takeOver === "etcd") {
      const { clusterFailoverTimeout } = this.#node.settings;
      await this.#etcd!.takeOver(
        OUTAGE_MARGIN_MS +
          Math.max(OUTAGE_MS_MIN, OUTAGE_TIMEOUTS * clusterFailoverTimeout),
      );
      this.#progressMs = host.clock.monotonicMs();
    }
    if (folder.facts.takeOver !== "node") return;
    await takeShard(this.#admin, folder.facts);
    folder.change({ takeOver: undefined });
  }

  async #maintain(): Promise<void> {
    const nowMs = this.#parts.host.clock.monotonicMs();
    if (nowMs - this.#maintainedMs < MAINTENANCE_MS) return;
    this.#maintainedMs = nowMs;
    await this.#etcd?.maintain();
    this.#said.clear();
  }
}
