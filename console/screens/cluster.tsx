/// <reference lib="dom" />
/** The screen of other servers that have the data: replicas or the master, and the cluster. */

import { replicationOf } from "../cluster/replication.ts";
import { readCluster } from "../cluster/shards.ts";
import { parseInfo } from "../overview/info.ts";
import { usePolling } from "../polling.ts";
import type { Session } from "../session.ts";
import { ReplicationPart } from "./cluster/replication_part.tsx";
import { Moves, Shards } from "./cluster/shards_part.tsx";

const PAUSE_MS = 1000;

async function read(session: Session) {
  const info = parseInfo(
    String(await session.call("INFO", "replication", "cluster")),
  );
  return {
    replication: replicationOf(info),
    storeState: info.get("cluster_store_state"),
    cluster: info.get("cluster_enabled") === "1"
      ? await readCluster(session)
      : undefined,
  };
}

export function Cluster({ session }: { session: Session }) {
  const { value, problem } = usePolling(() => read(session), PAUSE_MS, [
    session,
  ]);
  return (
    <>
      <header class="toolbar">
        <h1>Replication &amp; cluster</h1>
      </header>
      {problem && <p class="bad" role="alert">{problem}</p>}
      {value !== undefined && (
        <div class="rooms">
          <ReplicationPart
            replication={value.replication}
            isInCluster={value.cluster !== undefined}
          />
          {value.cluster === undefined
            ? (
              <section>
                <h2>Cluster</h2>
                <p>
                  Cluster mode is disabled: this server holds all keys.
                </p>
              </section>
            )
            : (
              <>
                <Shards cluster={value.cluster} storeState={value.storeState} />
                <Moves cluster={value.cluster} />
              </>
            )}
        </div>
      )}
    </>
  );
}
