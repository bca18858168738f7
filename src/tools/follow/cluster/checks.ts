/** Whether one cluster can take the place of another, from what both tell of themselves. */

import { count } from "../../common/words.ts";
import {
  checkData,
  checkKeys,
  checkMemoryOf,
  checkSurroundings,
  highestDatabase,
} from "../checks.ts";
import { checkDatatypes } from "../datatypes.ts";
import { type Finding, type Found, KINDS, stop } from "../finding.ts";
import { checkDocuments } from "../json_format.ts";
import type { MovingOptions } from "../options.ts";
import type { ClusterMap } from "../../common/cluster/cluster_map.ts";
import { type ClusterFacts, databasesOf } from "./facts.ts";

/** Results of the checks of two clusters that are whole, the gravest first. */
export function checkClusters(
  from: ClusterFacts,
  to: ClusterFacts,
  options: MovingOptions,
): Found {
  const found = [
    ...checkCommands(from, to),
    ...checkVersions(from, to),
    ...checkKeys(to.info, options),
    ...checkMemoryOf(from, to, to.masterCount),
    ...checkData(from, to),
    ...checkDocuments(from, to),
    ...checkDatatypes(from, to),
    ...checkSurroundings(from, to, options),
  ];
  return found.map(ofCluster)
    .toSorted((a, b) => KINDS.indexOf(a.kind) - KINDS.indexOf(b.kind));
}

/** Some checks are those of single servers. */
function ofCluster(finding: Finding): Finding {
  const text = finding.text.replace(/\b(old|new) server/g, "$1 cluster");
  return { ...finding, text };
}

/** Whether these are two clusters, and whole. */
export function checkMaps(from: ClusterMap, to: ClusterMap): Found {
  if ([...from.nodes.keys()].some((id) => to.nodes.has(id))) {
    return stop("--from and --to are nodes of the same cluster.");
  }
  const found: Finding[] = [];
  for (const [name, map] of [["old", from], ["new", to]] as const) {
    if (map.missingSlots === 0) continue;
    found.push(...stop(
      `${count(map.missingSlots, "slot")} of the ${name} cluster ${
        map.missingSlots === 1 ? "is" : "are"
      } not served by any node. Run redis-cli --cluster check for details.`,
    ));
  }
  return found;
}

/** Commands that moving needs, and providers may forbid. */
function checkCommands(from: ClusterFacts, to: ClusterFacts): Found {
  const found: Finding[] = [];
  for (const [name, { refusals }] of [["old", from], ["new", to]] as const) {
    for (const [command, reason] of refusals) {
      found.push(
        ...stop(`The ${name} cluster does not allow ${command} ("${reason}").`),
      );
    }
  }
  return found;
}

function checkVersions(from: ClusterFacts, to: ClusterFacts): Found {
  for (const { infos } of [from, to]) {
    const old = infos.find((info) => !info.isSince(7, 0));
    if (old !== undefined) {
      return stop(
        `${old.product} is too old: migrating a cluster requires Redis 7.0 or later.`,
      );
    }
  }
  const [old] = from.infos;
  const [fresh] = to.infos;
  const [major, minor] = old.get("redis_version").split(".").map(Number);
  if (!old.isAikv && !fresh.isAikv && !fresh.isSince(major, minor)) {
    return stop(
      `${fresh.product} cannot read the data of ${old.product}, which is newer.`,
    );
  }
  const highest = highestDatabase(from.info);
  return highest < databasesOf(to) ? [] : stop(
    `The old cluster has keys in database ${highest}, which the new one does not have.`,
  );
}
