import { Cron, type CronParts } from "./cron.ts";
import type { Listeners } from "./clients/listeners.ts";
import type { ServerLifecycle } from "./lifecycle.ts";
import type { LateReplicas } from "../replication/node/catch_up.ts";

/** Parts of the server that act by themselves, or at its end. */
export interface ServiceParts extends CronParts {
  readonly replication: CronParts["replication"] & {
    readonly catchUp: LateReplicas;
  };
  /** Present in a node of a cluster. */
  readonly cluster: {
    adoptKeys(): Promise<void>;
    departure(catchUp: LateReplicas): LateReplicas;
    allowsSafeShutdown(isForced: boolean): boolean;
  } | undefined;
  /** Stops running commands, or goes on with them. */
  halt(isHalted: boolean): void;
}

/** Begins all that a server does by itself, once its data are loaded, and how it ends. */
export function startService(
  server: ServiceParts,
  lifecycle: ServerLifecycle,
  listeners: Listeners,
): void {
  lifecycle.saver = server.persistence;
  const { catchUp } = server.replication;
  lifecycle.replicas = server.cluster?.departure(catchUp) ?? catchUp;
  lifecycle.halt = (isHalted) => server.halt(isHalted);
  const cron = new Cron(server, lifecycle);
  lifecycle.onExit(cron);
  lifecycle.onExit(listeners);
  lifecycle.beforeExit((force, safe) =>
    !safe || (server.cluster?.allowsSafeShutdown(force) ?? true)
  );
  lifecycle.beforeExit((force) => server.appendOnly.prepareExit(force));
  cron.start();
  server.cluster?.adoptKeys();
}
