/** Whether one cluster can take the place of another, from what both tell of themselves. */

import { count } from "../../common/words.ts";
import {
  checkCutover,
  checkData,
  checkKeys,
  checkMemory,
  highestDatabase,
} from "../checks.ts";
import { type Finding, type Found, gravestFirst, stop } from "../finding.ts";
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
    ...checkMemory(from, to),
    ...checkData(from.info, to.info),
    // Replication changes `notify-keyspace-events` for its duration, so settings cannot wait.
    ...checkClusterCutover(from, to, options).map((finding) =>
      finding.risk === "settings" ? { ...finding, canWait: false } : finding
    ),
  ];
  return gravestFirst(found.map((one) => reworded(one, from, to)));
}

/** `checkCutover` for every master, since each node of Redis has its own users and settings. */
export function checkClusterCutover(
  from: ClusterFacts,
  to: ClusterFacts,
  options: MovingOptions,
): Found {
  const found = [
    ...from.masters.map((old) => [{ ...old, info: from.info }, to]),
    ...to.masters.map((fresh) => [from, { ...fresh, info: to.info }]),
  ].flatMap(([old, fresh]) => checkCutover(old, fresh, options));
  const unique = new Map(found.map((one) => [one.text, one])).values();
  return [...checkDatabases(from, to), ...unique]
    .map((one) => reworded(one, from, to));
}

/** The checks call both sides servers. */
function reworded(
  finding: Finding,
  from: ClusterFacts,
  to: ClusterFacts,
): Finding {
  const text = finding.text.replace(
    /\b(old|new) server/g,
    (all, side) =>
      (side === "old" ? from : to).isSingle ? all : `${side} cluster`,
  );
  return { ...finding, text };
}

/** Whether these are two clusters, and whole. */
export function checkMaps(from: ClusterMap, to: ClusterMap): Found {
  if ([...from.nodes.keys()].some((id) => to.nodes.has(id))) {
    return stop("--from and --to are nodes of the same cluster.");
  }
  return Object.entries({ old: from, new: to }).flatMap((
    [name, { missingSlots }],
  ) =>
    missingSlots === 0 ? [] : stop(
      `${count(missingSlots, "slot")} of the ${name} cluster ${
        missingSlots === 1 ? "is" : "are"
      } not served by any node. Run redis-cli --cluster check for details.`,
    )
  );
}

/** Commands that moving needs, and providers may forbid. */
function checkCommands(from: ClusterFacts, to: ClusterFacts): Found {
  return Object.entries({ old: from, new: to }).flatMap((
    [name, { refusals }],
  ) =>
    [...refusals].flatMap(([command, reason]) =>
      stop(`The ${name} server does not allow ${command} ("${reason}").`)
    )
  );
}

function checkVersions(from: ClusterFacts, to: ClusterFacts): Found {
  for (const { info } of [...from.masters, ...to.masters]) {
    if (info.isSince(7, 0)) continue;
    return stop(
      `${info.product} is too old: migrating a cluster requires Redis 7.0 or later.`,
    );
  }
  const [old, fresh] = [from.info, to.info];
  const [major, minor] = old.get("redis_version").split(".").map(Number);
  if (!old.isAikv && !fresh.isAikv && !fresh.isSince(major, minor)) {
    return stop(
      `${fresh.product} cannot read the data of ${old.product}, which is newer.`,
    );
  }
  return [];
}

function checkDatabases(from: ClusterFacts, to: ClusterFacts): Found {
  const highest = highestDatabase(from.info);
  return highest < databasesOf(to) ? [] : stop(
    `The old server has keys in database ${highest}, which the new one does not have.`,
  );
}
