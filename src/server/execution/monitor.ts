/** MONITOR: every command, as text, to the clients that asked for it. */

import type { Client } from "../../framework/client.ts";
import type { MonitorControl } from "../../framework/services.ts";
import { quoteArgument } from "../../config/mod.ts";
import type { Core } from "../../core/mod.ts";

/** Clients in MONITOR mode. */
export class Monitors implements MonitorControl {
  /** Whether there is any. */
  isActive = false;
  readonly #clients = new Set<Client>();
  readonly #core: Core;
  readonly #onChange: () => void;
  readonly #argumentsOf: () => readonly string[];
  readonly #nowMicroseconds: () => number;

  constructor(
    core: Core,
    onChange: () => void,
    argumentsOf: () => readonly string[],
    nowMicroseconds: () => number,
  ) {
    this.#core = core;
    this.#onChange = onChange;
    this.#argumentsOf = argumentsOf;
    this.#nowMicroseconds = nowMicroseconds;
  }

  get count(): number {
    return this.#clients.size;
  }

  add(client: Client): void {
    client.isMonitor = true;
    this.#clients.add(client);
    this.isActive = true;
    this.#onChange();
  }

  remove(client: Client): void {
    client.isMonitor = false;
    if (!this.#clients.delete(client)) return;
    this.isActive = this.#clients.size > 0;
    this.#onChange();
  }

  /** Tells the monitors of the command in the current frame. */
  feed(sender: Client): void {
    const microseconds = this.#nowMicroseconds();
    const time = `${Math.floor(microseconds / 1e6)}.${
      String(Math.floor(microseconds % 1e6)).padStart(6, "0")
    }`;
    const source = sender.isScript
      ? "lua"
      : sender.isUnixSocket
      ? `unix:${sender.address.slice(0, -2)}`
      : sender.address;
    const args = this.#argumentsOf().map(quoteArgument).join(" ");
    const line = `+${time} [${sender.db} ${source}] ${args}\r\n`;
    const { x } = this.#core;
    const selected = x.outputSelected();
    const ptr = this.#core.putText(line);
    if (ptr === 0) return;
    for (const client of this.#clients) client.port.push(ptr, line.length);
    x.outputSelect(selected);
  }
}
