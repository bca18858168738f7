/** MONITOR: every command, as text, to the clients that asked for it. */

import type { Client } from "../../framework/client.ts";
import type { MonitorControl, Services } from "../../framework/services.ts";
import { quoteArgument } from "../../config/mod.ts";
import type { ShownArguments } from "./shown_arguments.ts";

/** Clients in MONITOR mode. */
export class Monitors implements MonitorControl {
  /** Whether there is any. */
  isActive = false;
  readonly #clients = new Set<Client>();
  readonly #services: Services;
  readonly #shownArguments: ShownArguments;

  constructor(services: Services, shownArguments: ShownArguments) {
    this.#services = services;
    this.#shownArguments = shownArguments;
  }

  get count(): number {
    return this.#clients.size;
  }

  add(client: Client): void {
    client.isMonitor = true;
    this.#clients.add(client);
    this.isActive = true;
    this.#services.updateAdmission();
  }

  remove(client: Client): void {
    client.isMonitor = false;
    if (!this.#clients.delete(client)) return;
    this.isActive = this.#clients.size > 0;
    this.#services.updateAdmission();
  }

  /** Tells the monitors of the command in the current frame. */
  feed(sender: Client): void {
    const { core, executor, figures } = this.#services;
    const microseconds = figures.wallMicroseconds();
    const time = `${Math.floor(microseconds / 1e6)}.${
      String(Math.floor(microseconds % 1e6)).padStart(6, "0")
    }`;
    const source = sender.isScript
      ? "lua"
      : sender.isUnixSocket
      ? `unix:${sender.address.slice(0, -2)}`
      : sender.address;
    const args = this.#shownArguments.texts(executor.call.entry).map(
      quoteArgument,
    ).join(" ");
    const line = `+${time} [${sender.db} ${source}] ${args}\r\n`;
    const { x } = core;
    const selected = x.outputSelected();
    const ptr = core.putText(line);
    if (ptr === 0) return;
    for (const client of this.#clients) client.port.push(ptr, line.length);
    x.outputSelect(selected);
  }
}
