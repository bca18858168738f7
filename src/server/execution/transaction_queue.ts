/** The commands that a client has queued since MULTI. */

import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import { databaseBehind } from "../../framework/database_positions.ts";
import type { Services } from "../../framework/services.ts";
import type { Admission } from "./admission.ts";

/** A command that could not be queued makes EXEC fail. */
export function flagTransaction(client: Client): void {
  if (client.inMulti) client.multiFailed = true;
}

/** Queues the command in the current frame; false if memory ran out. */
export function queueCommand(
  services: Services,
  admission: Admission,
  client: Client,
  entry: CommandEntry,
): boolean {
  const { x } = services.core;
  client.lastCommand = entry;
  client.queueDb = databaseBehind(client, entry, services);
  // A transaction that will fail anyway need not keep its commands.
  if (client.multiFailed || client.isDirtyCas) return true;
  const frame = x.frameSave();
  if (frame === 0) return false;
  client.queue.push({ entry, frame });
  client.queueFlags |= admission.flagsOf(client, entry);
  services.retained.addQueued(client, frame);
  return true;
}

/** Ends MULTI without running anything, and unwatches the client's keys. */
export function discardTransaction(services: Services, client: Client): void {
  const { x } = services.core;
  for (const { frame } of client.queue) x.free(frame);
  client.queue = [];
  client.queueFlags = 0;
  client.queueDb = undefined;
  services.retained.removeQueued(client);
  client.inMulti = false;
  client.multiFailed = false;
  client.unseenRefusal = undefined;
  client.isDirtyCas = false;
  services.watches.unwatchAll(client);
  client.forwarded?.endTransaction();
}
