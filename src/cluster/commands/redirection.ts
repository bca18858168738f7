/** Commands by which a client of a cluster tells where its next ones go. */

import type { Call } from "../../framework/call.ts";
import type { CommandSpec, Handler } from "../../framework/spec.ts";
import { inCluster } from "./_in_cluster.ts";

/**
 * A client that a replica would send to its master (CLIENT CAPA REDIRECT) also decides
 * outside a cluster whether the replica's data are good enough.
 */
function readsFromReplicas(isReadOnly: boolean): Handler {
  const handleInCluster = inCluster(set);
  function set({ client, reply }: Call): void {
    client.isReadOnly = isReadOnly;
    reply.ok();
  }
  return (call) =>
    call.client.followsRedirects ? set(call) : handleInCluster(call);
}

/** `ASKING` */
export const asking: CommandSpec = {
  name: "asking",
  summary: "Lets the next command use a slot that this node is importing.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(1)",
  arity: 1,
  flags: ["fast"],
  acl: ["connection"],
  traits: { scope: "node" },
  handler: inCluster(({ canBlock, client, reply }) => {
    // Within EXEC it is for the scripts behind it.
    client.asking = canBlock ? "next" : "now";
    reply.ok();
  }),
};

/** `READONLY` */
export const readonly: CommandSpec = {
  name: "readonly",
  summary: "Lets a replica answer this connection's reads.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(1)",
  arity: 1,
  flags: ["loading", "stale", "fast"],
  acl: ["connection"],
  traits: { scope: "node" },
  handler: readsFromReplicas(true),
};

/** `READWRITE` */
export const readwrite: CommandSpec = {
  name: "readwrite",
  summary: "Undoes READONLY, so that reads go to the master.",
  since: "3.0.0",
  group: "cluster",
  complexity: "O(1)",
  arity: 1,
  flags: ["loading", "stale", "fast"],
  acl: ["connection"],
  traits: { scope: "node" },
  handler: readsFromReplicas(false),
};
