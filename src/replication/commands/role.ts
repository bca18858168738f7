/** The part that the server has in replication. */

import type { Call } from "../../framework/call.ts";
import type { CommandSpec } from "../../framework/spec.ts";
import type { MasterFigures } from "../node/figures.ts";
import { Replication } from "../node/replication.ts";

/** `ROLE` */
export const role: CommandSpec = {
  name: "role",
  summary:
    "Reports whether this is a master or a replica, with its peers and offsets.",
  since: "2.8.12",
  group: "server",
  complexity: "O(1)",
  arity: 1,
  flags: ["noscript", "loading", "stale", "fast", "sentinel"],
  acl: ["admin", "dangerous"],
  traits: { scope: "node" },
  handler: roleHandler,
};

function roleHandler(call: Call): void {
  const replication = call.services.get(Replication);
  const { master } = replication;
  if (master === undefined) replyMaster(call, replication);
  else replyReplica(call, master);
}

/** Replicas that are sent the stream, with what they have acknowledged. */
function replyMaster(
  { reply }: Call,
  { replicas, stream }: Replication,
): void {
  const online = replicas.filter(({ state }) => state === "online");
  reply.array(3);
  reply.text("master");
  reply.integer(stream.offset);
  reply.array(online.length);
  for (const { host, traits, offset } of online) {
    reply.texts([host, String(traits.listeningPort), String(offset)]);
  }
}

function replyReplica(
  { client, reply, services: { cluster } }: Call,
  master: MasterFigures,
): void {
  const { state, offset } = master;
  const { host, port } = cluster?.standaloneLookOf(client)?.master ?? master;
  reply.array(5);
  reply.text("slave");
  reply.text(host);
  reply.integer(port);
  reply.text(state);
  reply.integer(state === "connected" ? offset : -1);
}
