/** A running server, and what it and Linux report about it. */

import { sleep } from "../../src/base/sleep.ts";
import { cpuUsOf } from "../load/libc.ts";
import { Client } from "./client.ts";

/** Linux reports process times in units of 1/100 s, on every architecture. */
const CLOCK_TICK_US = 10_000;
/** A server is idle if it uses less than this share of a core for IDLE_MS. */
const IDLE_SHARE = 0.1;
const IDLE_MS = 200;
const IDLE_WAIT_MS_MAX = 60_000;

export const MIB = 2 ** 20;

/** The fields of `INFO` that are numbers. */
export type Info = Readonly<Record<string, number>>;

/** A server on the loopback interface of this machine. */
export class Server {
  constructor(
    readonly label: string,
    readonly port: number,
    public pid: number,
  ) {}

  connect(): Promise<Client> {
    return Client.connect(this.port);
  }

  /** Sends one command on a connection of its own. */
  async call(...words: (string | number)[]): Promise<string> {
    using client = await this.connect();
    return await client.call(...words);
  }

  /** The default sections of `INFO`. */
  async info(...sections: string[]): Promise<Info> {
    const fields = (await this.call("INFO", ...sections)).matchAll(
      /^(\w+):(-?[\d.]+)\r/gm,
    );
    return Object.fromEntries(
      [...fields].map(([, name, value]) => [name, Number(value)]),
    );
  }

  /** @throws {Error} unless the server holds so many keys */
  async expectKeys(count: number): Promise<void> {
    const size = Number(await this.call("DBSIZE"));
    if (size !== count) throw new Error(`${size} keys instead of ${count}`);
  }

  /** The resident memory of the process: now, at its peak, or the part that no file backs. */
  residentBytes(field: "VmRSS" | "VmHWM" | "RssAnon" = "VmRSS"): number {
    const status = Deno.readTextFileSync(`/proc/${this.pid}/status`);
    const match = new RegExp(`^${field}:\\s+(\\d+) kB`, "m").exec(status);
    if (match === null) throw new Error(`${this.label} has exited`);
    return Number(match[1]) * 1024;
  }

  /** The peak of the resident memory in MiB, since the start or the last call. */
  takePeakMib(): number {
    const bytes = this.residentBytes("VmHWM");
    Deno.writeTextFileSync(`/proc/${this.pid}/clear_refs`, "5");
    return bytes / MIB;
  }

  /** The CPU time of all its threads, and of the child processes that have exited. */
  cpuUs(): number {
    const stat = Deno.readTextFileSync(`/proc/${this.pid}/stat`);
    // The second field is the name in parentheses, which may hold spaces.
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    const childTicks = Number(fields[13]) + Number(fields[14]);
    return cpuUsOf(this.pid) + childTicks * CLOCK_TICK_US;
  }

  /** Stops the process and its forked children, or lets them continue. */
  suspend(isSuspended: boolean): void {
    const { pid } = this;
    const signal = isSuspended ? "SIGSTOP" : "SIGCONT";
    // Only while the parent is stopped do the IDs of its children stay theirs.
    if (isSuspended) Deno.kill(pid, signal);
    const children = Deno.readTextFileSync(`/proc/${pid}/task/${pid}/children`);
    for (const child of children.match(/\d+/g) ?? []) Deno.kill(+child, signal);
    if (!isSuspended) Deno.kill(pid, signal);
  }

  /** Waits until the server has finished its background work, such as compaction. */
  async untilIdle(): Promise<void> {
    for (let waitedMs = 0; waitedMs < IDLE_WAIT_MS_MAX; waitedMs += IDLE_MS) {
      const beforeUs = this.cpuUs();
      await sleep(IDLE_MS);
      if (this.cpuUs() - beforeUs < IDLE_MS * 1000 * IDLE_SHARE) return;
    }
  }
}

/** How long a thread has been running, and how long it has waited for a core. */
export function schedulerTimes(
  thread: number | "thread-self",
): { runMs: number; waitMs: number } {
  const [runNs, waitNs] = Deno.readTextFileSync(`/proc/${thread}/schedstat`)
    .split(" ").map(Number);
  return { runMs: runNs / 1e6, waitMs: waitNs / 1e6 };
}
