/** Changes of the cluster within a transaction: they are made before it is executed. */

import type { ClusterRequest } from "../topology/changes.ts";
import type { Call } from "../../framework/call.ts";
import type { CommandSpec } from "../../framework/spec.ts";

/** A command that asks for a change of the cluster. */
export interface ChangeSpec extends CommandSpec {
  /**
   * Reads the request; an error text if the arguments are wrong. It must depend on nothing
   * else, because it may be called twice.
   */
  readonly clusterRequest: (call: Call) => ClusterRequest | string;
}

/** Requests of the commands that EXEC is about to run; wrong ones reply for themselves then. */
export function queuedRequests(call: Call): readonly ClusterRequest[] {
  const { client, services, x } = call;
  const specs = services.table.specs as readonly Partial<ChangeSpec>[];
  const asking = client.queue.filter(({ entry }) =>
    specs[entry.id].clusterRequest
  );
  if (asking.length === 0 || x.framePush() === 0) return [];
  const requests = call.nested(() =>
    asking.map(({ entry, frame }) => {
      if (x.frameLoad(frame) === 0) return "no memory";
      call.become(client, entry);
      return specs[entry.id].clusterRequest!(call);
    })
  );
  x.framePop();
  return requests.filter((request) => typeof request !== "string");
}
