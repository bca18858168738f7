/**
 * Recognizes the connections of `redis-cli --cluster`. Cluster-aware libraries move to
 * the advertised ports, but this tool keeps using the address that it was given, and
 * adds up what each node reports.
 */

import type { Client } from "../../../framework/client.ts";
import type { Server } from "../../../server/server.ts";

/** Commands that the tool sends before CLUSTER NODES. */
const OPENING: ReadonlySet<string> = new Set(["auth", "info"]);

/** How a connection has begun, if it has sent nothing but the tool's first commands. */
class Opening {
  count = 0;
  isTool = false;
}

/** Whether a client has opened as the tool does. Its keyless commands are not forwarded. */
export function isClusterTool(client: Client): boolean {
  return client.attached(Opening)?.isTool === true;
}

/** To be called before a keyless command runs. */
export function observeOpening(
  client: Client,
  commandName: string,
  { lane, cluster }: Pick<Server, "lane" | "cluster">,
): void {
  const isNodes = commandName === "cluster|nodes";
  if (!isNodes && !OPENING.has(commandName)) return;
  const known = client.attached(Opening);
  // The fast lane counts its commands at the end of the turn.
  if ((known?.count ?? 0) !== client.commandsProcessed + lane.calls) return;
  const opening = known ?? client.attach(new Opening());
  // Where the command is refused, a library has probed for a cluster.
  if (isNodes) opening.isTool = !cluster?.standaloneLookOf(client);
  else opening.count++;
}
