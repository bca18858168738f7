/** `aikv-cluster compare`: has every master compare its keys with its replicas' now. */

import { byteStringOf, Info } from "../common/server.ts";
import { discoverCluster } from "./discovery.ts";
import { type Finding, ofConsistency, problem } from "./findings.ts";
import type { AdminParts } from "./parts.ts";
import { servingShards } from "./resharding.ts";
import { print } from "./status.ts";
import type { Report } from "./survey.ts";

const POLL_MS = 200;

/** Prints the differences, and resolves to whether all replicas were compared and agree. */
export async function compare(parts: AdminParts): Promise<boolean> {
  const view = await discoverCluster(parts);
  const shards = servingShards(view).filter(({ nodes }) => nodes.length > 1);
  const findings: Finding[] = [];
  for (const { master, nodes } of shards) {
    const report = view.reportOf(master);
    const reason = report?.info.get("role") === "master"
      ? await compareShard(parts, report, nodes.length - 1)
      : "it does not answer as a master";
    if (reason === undefined) continue;
    findings.push(problem(
      `The comparison of ${
        view.nameOf(master)
      } with its replicas is incomplete: ${reason}`,
      "Run aikv-cluster status. Replicas that are writable or evict keys are not compared",
    ));
  }
  findings.push(...ofConsistency(await discoverCluster(parts)));
  if (findings.length === 0) {
    parts.screen.line(
      shards.length === 0
        ? "The cluster has no replicas."
        : "All replicas agree with their masters.",
    );
  }
  return print(parts, findings);
}

/** Resolves to the reason why the comparison is incomplete, if it is. */
async function compareShard(
  { connections, screen, sleep }: AdminParts,
  { address, name }: Report,
  replicas: number,
): Promise<string | undefined> {
  const server = connections.at(address);
  await server.call("CLUSTER", "COMPARE");
  for (;; await sleep(POLL_MS)) {
    const info = new Info(byteStringOf(await server.call("INFO", "cluster")));
    const state = info.get("cluster_compare_request");
    if (state === "running") {
      const slots = info.get("cluster_compare_pending_slots");
      screen.status(
        name,
        `Comparing ${name} with its replicas: ${slots} slots left.`,
      );
      continue;
    }
    const compared = state === "done"
      ? info.number("cluster_compare_replicas")
      : 0;
    if (compared < replicas) {
      return `${compared} of ${replicas} took part to the end`;
    }
    const skipped = info.get("cluster_compare_skipped_slots");
    return skipped === ""
      ? undefined
      : `a node lacked memory or could not read slots ${skipped}`;
  }
}
