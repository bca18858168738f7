/** Changes of the cluster within a transaction: they are made before it is executed. */

import type { ClusterRequest } from "../topology/changes.ts";
import type { Call } from "../../framework/call.ts";

/** Requests of the commands that EXEC is about to run; wrong ones reply for themselves then. */
export function queuedRequests(call: Call): readonly ClusterRequest[] {
  const { client, services, x } = call;
  const { specs } = services.table;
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
