/** The state of the server that every screen shows: its name, and whether it accepts writes. */

import { addressOf } from "../cluster/replication.ts";
import { type History, historyOf } from "../overview/history.ts";
import { type Info, numberOf, partOf } from "../overview/info.ts";
import { isDenied } from "../resp.ts";
import { type Caller, type Reply, type Session } from "../session.ts";
import {
  BUSY,
  needsOptions,
  NOT_RESPONDING,
  type Options,
  WRITE_OPTIONS,
  type WriteWarning,
  writeWarnings,
} from "./write_warnings.ts";

const UPDATE_MS = 1000;
/** A server that takes longer to answer INFO counts as not responding. */
const RESPONSE_MS_MAX = 3000;
/** A counter that grew within this time counts as growing. */
const RECENT_MS = 5000;
/** Advice is asked of all nodes, and changes slowly. */
const ADVICE_MS = 5000;
const NODE_ID_LENGTH = 8;

/** The keys that SCAN, DBSIZE and FLUSHDB cover. "unknown" is a cluster node whose options the user may not read. */
export type KeyScope = "server" | "node" | "cluster" | "unknown";

/** The part of the overview's history that the status is derived from. */
type Source = Pick<History, "info" | "problem" | "waitingMs" | "follow">;

/** Derives the status from the INFO replies that the overview collects anyway. */
export class ServerStatus {
  /** The last INFO; empty before the first, or if the user may not run it. */
  info: Info = new Map();
  warnings: readonly WriteWarning[] = [];
  readonly #session: Caller;
  readonly #source: Source;
  readonly #listeners = new Set<() => void>();
  readonly #oomErrors = new GrowingCounter();
  readonly #evictions = new GrowingCounter();
  #options: Options = new Map();
  #nodeId = "";
  #advice: readonly WriteWarning[] = [];
  #advisedMs = -Infinity;
  /** Denied commands are not repeated: each attempt would add to the ACL log. */
  readonly #denied = new Set<string>();
  #isAsking = false;

  constructor(session: Caller, source: Source) {
    this.#session = session;
    this.#source = source;
  }

  get keyScope(): KeyScope {
    if (this.info.get("cluster_enabled") !== "1") return "server";
    const forward = this.#options.get("cluster-forward");
    if (forward === undefined) return "unknown";
    return forward === "yes" ? "cluster" : "node";
  }

  /** `master`, `replica`, or `cluster master 3f2a9c1e`; empty before the first INFO. */
  get role(): string {
    if (!this.info.has("role")) return "";
    const role = this.info.get("role") === "slave" ? "replica" : "master";
    return this.keyScope === "server"
      ? role
      : `cluster ${role} ${this.#nodeId.slice(0, NODE_ID_LENGTH)}`.trim();
  }

  /** The host in the page's URL with the port for clients, which the console's port is not. */
  address(page: { host: string; hostname: string }): string {
    const port = numberOf(this.info, "tcp_port");
    return port === 0
      ? page.host
      : addressOf(page.hostname.replace(/^\[|\]$/g, ""), port);
  }

  /** Calls `listener` after each update; returns a function that unsubscribes. */
  follow(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Updates the status regularly, until the returned function is called. */
  start(): () => void {
    const update = () => this.update(performance.now());
    const timer = setInterval(update, UPDATE_MS);
    // The first INFO names the server without waiting for the timer.
    const unfollow = this.#source.follow(() => {
      unfollow();
      update();
    });
    return () => {
      unfollow();
      clearInterval(timer);
    };
  }

  async update(nowMs: number): Promise<void> {
    const { info, problem, waitingMs } = this.#source;
    if (waitingMs > RESPONSE_MS_MAX) this.warnings = [NOT_RESPONDING];
    else if (problem !== "" || info === undefined) {
      this.warnings = problem.startsWith("BUSY ") ? [BUSY] : [];
    } else if (!this.#isAsking) await this.#observe(info, nowMs);
    for (const listener of this.#listeners) listener();
  }

  async #observe(info: Info, nowMs: number): Promise<void> {
    this.#isAsking = true;
    if (needsOptions(info)) {
      const reply = await this.#ask("CONFIG", "GET", ...WRITE_OPTIONS);
      if (reply instanceof Map) this.#options = reply as Options;
    }
    const isRestarted = info.get("run_id") !== this.info.get("run_id");
    if (info.get("cluster_enabled") === "1" && (isRestarted || !this.#nodeId)) {
      this.#nodeId = String(await this.#ask("CLUSTER", "MYID") ?? "");
    }
    await this.#askForAdvice(info, nowMs);
    this.#isAsking = false;
    this.info = info;
    const oomErrors = partOf(info.get("errorstat_OOM") ?? "", "count");
    this.warnings = writeWarnings({
      info,
      options: this.#options,
      hasRecentOom: this.#oomErrors.note(oomErrors, nowMs),
      isEvicting: this.#evictions.note(numberOf(info, "evicted_keys"), nowMs),
    }).concat(this.#advice);
  }

  async #askForAdvice(info: Info, nowMs: number): Promise<void> {
    if (nowMs - this.#advisedMs < ADVICE_MS) return;
    this.#advisedMs = nowMs;
    const maySpan = this.#options.get("cluster-forward") === "yes" &&
      numberOf(info, "cluster_size") > 1;
    const reply = maySpan &&
      await this.#ask("CLUSTER", "HOTPREFIXES", "ADVICE");
    this.#advice = (Array.isArray(reply) ? reply : [])
      .map((text) => ({ effect: "Scripts are slow", cause: `${text}.` }));
  }

  /** The reply, or null if there is none. */
  async #ask(name: string, ...args: string[]): Promise<Reply> {
    const command = `${name} ${args[0]}`;
    if (this.#denied.has(command)) return null;
    try {
      return await this.#session.call(name, ...args);
    } catch (error) {
      if (isDenied(error)) {
        this.#denied.add(command);
      }
      return null;
    }
  }
}

/** A counter of INFO, and when it last grew. */
class GrowingCounter {
  #count = Infinity;
  #grewMs = -Infinity;

  /** Records a reading; true if the counter has grown recently. */
  note(count: number, nowMs: number): boolean {
    if (count > this.#count) this.#grewMs = nowMs;
    this.#count = count;
    return nowMs - this.#grewMs < RECENT_MS;
  }
}

const statuses = new WeakMap<Session, ServerStatus>();

/** The one status of a session. */
export function statusOf(session: Session): ServerStatus {
  const status = statuses.get(session) ??
    new ServerStatus(session, historyOf(session));
  statuses.set(session, status);
  return status;
}
