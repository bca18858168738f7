/** The steps that bring a server and its subsystems to life, in the order in which they run. */

import type { Platform } from "../base/platform.ts";
import type { Listeners } from "./clients/listeners.ts";
import { coreChores } from "./chores.ts";
import { followConfiguration } from "./configuration.ts";
import { Cron } from "./cron.ts";
import { Server } from "./server.ts";

/** A server with its subsystems attached. It can execute commands, but has no data yet. */
export function assemble(
  ...parts: ConstructorParameters<typeof Server>
): Server {
  const server = new Server(...parts);
  for (const subsystem of server.subsystems) subsystem.attach?.(server);
  const chores = server.subsystems.flatMap((one) => one.chores?.(server) ?? []);
  for (const one of [...coreChores(server), ...chores]) {
    server.scheduler.add(one);
  }
  followConfiguration(server);
  const { x } = server.core;
  server.startupBytes = x.memoryUsed();
  server.emptyDatabaseBytes = x.databaseOverhead(0) +
    x.databaseExpiresOverhead(0);
  return server;
}

/** Before the server listens. False if a subsystem fails, and the log says why. */
export async function openSubsystems(
  server: Server,
  platform: Platform,
): Promise<boolean> {
  for (const subsystem of server.subsystems) {
    if (subsystem.open && !await subsystem.open(server, platform)) return false;
    server.updateAdmission();
  }
  if (server.config.values.clusterEnabled && server.cluster === undefined) {
    server.log.server.warning(
      "cluster-enabled is set, but this build has no cluster",
    );
    return false;
  }
  return true;
}

/** Loads the data that there is. False if that fails, and the log says why. */
export async function loadData(server: Server): Promise<boolean> {
  for (const subsystem of server.subsystems) {
    if (subsystem.load && !await subsystem.load(server)) return false;
  }
  return true;
}

/** After the data is loaded. False if a subsystem cannot listen, and the log says why. */
export async function openSubsystemPorts(
  server: Server,
  platform: Platform,
): Promise<boolean> {
  for (const one of server.subsystems) {
    if (one.listen && !await one.listen(server, platform)) return false;
  }
  return true;
}

/** Starts all that a server does by itself, and arranges how it shuts down. */
export function startService(server: Server, listeners: Listeners): void {
  const { lifecycle } = server;
  const cron = new Cron(server);
  lifecycle.isServing = true;
  lifecycle.halt = (isHalted) => server.halt(isHalted);
  lifecycle.onExit(cron);
  lifecycle.onExit(listeners);
  lifecycle.onExit({ close: () => server.clients.sendLastMessages() });
  cron.start();
  for (const subsystem of server.subsystems) subsystem.start?.(server);
}
