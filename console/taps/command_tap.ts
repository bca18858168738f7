/** MONITOR with an end: it costs the server something as long as it runs. */

import type { Session } from "../session.ts";
import {
  matches,
  type Monitored,
  type MonitorFilter,
  readMonitored,
} from "./monitored.ts";
import { Tap } from "./tap.ts";

/** When it ends by itself. */
export interface MonitorLimits {
  readonly seconds: number;
  readonly commands: number;
}

/** Clients that can be chosen; more would fill no list that somebody reads. */
const CLIENTS_MAX = 200;

export class CommandTap {
  /** Called when it has begun or ended. */
  onChange: () => void = () => {};
  readonly tap = new Tap<Monitored>();
  /** Holds for commands that come; what was left out does not come back. */
  filter: MonitorFilter = { text: "", client: "", database: "" };
  /** Clients and databases of all commands that came, whatever the filter. */
  readonly clients = new Set<string>();
  readonly databases = new Set<string>();
  /** Why it has ended; empty if it has not, or somebody has ended it. */
  outcome = "";
  isRefused = false;
  readonly #session: Session;
  #stop: (() => void) | undefined;
  #count = 0;

  constructor(session: Session) {
    this.#session = session;
  }

  get isRunning(): boolean {
    return this.#stop !== undefined;
  }

  /** Commands since the start, whatever the filter. */
  get count(): number {
    return this.#count;
  }

  start(limits: MonitorLimits): void {
    this.stop();
    this.#count = 0;
    this.isRefused = false;
    /** Of this page, which asks for figures all the time. */
    let ownAddress = "";
    this.#session.call("CLIENT", "INFO").then((info) => {
      ownAddress = / addr=(\S+)/.exec(String(info))?.[1] ?? "";
    }, () => {});
    const end = this.#session.subscribe("monitor", [], (line) => {
      if (line === null) return this.stop("The connection was lost.");
      if (line instanceof Error) {
        this.isRefused = true;
        return this.stop(line.message);
      }
      const command = readMonitored(String(line));
      if (command === undefined || command.client === ownAddress) return;
      this.#take(command);
      if (this.#count === limits.commands) {
        this.stop(
          `Stopped after ${limits.commands.toLocaleString("en")} commands.`,
        );
      }
    });
    const timer = setTimeout(
      () => this.stop(`Stopped after ${limits.seconds} s.`),
      limits.seconds * 1000,
    );
    this.#stop = () => {
      clearTimeout(timer);
      end();
    };
    this.onChange();
  }

  stop(outcome = ""): void {
    this.#stop?.();
    this.#stop = undefined;
    this.outcome = outcome;
    this.onChange();
  }

  #take(command: Monitored): void {
    this.#count++;
    if (this.clients.size < CLIENTS_MAX) this.clients.add(command.client);
    this.databases.add(command.database);
    if (matches(this.filter, command)) this.tap.take(command);
  }
}
