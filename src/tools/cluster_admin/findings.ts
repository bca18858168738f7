/** Diagnoses a cluster: what is wrong, and what to do about it. */

import { rangesText, uncovered } from "../../base/slot_ranges.ts";
import type { ClusterView } from "./discovery.ts";
import { chooseMasters } from "./masters.ts";
import { inSyncCount, isSyncing, type Report, type Shard } from "./survey.ts";

/** One diagnosis. */
export interface Finding {
  /** A problem affects service or redundancy now; a warning is about what may come; a note only informs. */
  readonly level: "Problem" | "Warning" | "Note";
  readonly text: string;
  /** Empty if the text includes it. */
  readonly advice: string;
  /** Its substitute under `aikv-cluster serve`, which refuses the commands that name nodes. */
  readonly serveAdvice?: string;
}

const REPLAN =
  "Run aikv-cluster resize with the --shards and --replicas that you want";

/** Shards may differ by this share of the average before it is reported, as in `redis-cli`. */
const IMBALANCE_MAX = 0.02;

/** All findings, problems first. */
export function diagnose(view: ClusterView): Finding[] {
  const serving = view.shards.filter(({ slotCount }) => slotCount > 0);
  const findings = [
    ...ofNodes(view),
    ...ofOwnReports(view),
    ...ofConsistency(view),
    ...ofBus(view),
    ...ofStore(view),
    ...serving.flatMap((shard) => [...ofReplication(view, shard)]),
    ...ofSlots(view),
    ...ofPlacement(view, serving),
    ...ofReleases(view),
    ...ofBalance(view, serving),
  ];
  const problems = findings.filter(({ level }) => level === "Problem");
  const down = view.reports.find((one) => !one.isClusterOk);
  if (problems.length === 0 && down !== undefined) {
    const text = `${down.name} reports cluster_state:fail`;
    problems.push(problem(text, "Its log says why"));
  }
  return [...problems, ...findings.filter(({ level }) => level !== "Problem")];
}

export function problem(
  text: string,
  advice: string,
  serveAdvice?: string,
): Finding {
  return { level: "Problem", text, advice, serveAdvice };
}

export function warning(
  text: string,
  advice: string,
  serveAdvice?: string,
): Finding {
  return { level: "Warning", text, advice, serveAdvice };
}

function describe({ master }: Shard): string {
  const more = master.slots.length > 3 ? ",…" : "";
  return `shard of slots ${rangesText(master.slots.slice(0, 3))}${more}`;
}

function* ofNodes(view: ClusterView): Iterable<Finding> {
  for (const line of view.lines) {
    const name = view.nameOf(line);
    const failure = view.failureOf(line);
    const formatError = view.reportOf(line)?.info.get("cluster_format_error");
    if (formatError) {
      yield problem(`${name}: ${formatError}`, "Upgrade this node");
    }
    if (failure === undefined) continue;
    if (!failure.isTemporary) {
      yield problem(failure.problem, "Check the node's settings and users");
    } else if (line.isFailed) {
      yield problem(
        `${name} is down`,
        failure.address.name === undefined
          ? "Start it or, if it is lost, run aikv-cluster replace --new HOST:PORT"
          : "cluster.log says why. If it was shut down, run aikv-cluster stop and then start",
        "Its machine's cluster.log says why. Start aikv-cluster serve there or, if the machine is lost, run aikv-cluster remove-machine",
      );
    } else {
      yield problem(
        // The address that was tried may be the node's direct port.
        failure.problem.startsWith(`${name} `)
          ? failure.problem
          : `${name} does not answer: ${failure.problem}`,
        /\bBUSY .* KILL/.test(failure.problem)
          ? "Wait for its script, or end it with SCRIPT KILL or FUNCTION KILL"
          : "Check that it runs, and that this is its address",
      );
    }
  }
}

/** What nodes report in their own words, whether or not their shard has a master. */
function* ofOwnReports(view: ClusterView): Iterable<Finding> {
  for (const { info, name } of view.reports) {
    for (const field of ["cluster_shard_problem", "cluster_catalog_problem"]) {
      const text = info.get(field).replace(/\.$/, "").replace(
        /[\da-f]{40}/g,
        (id) => {
          const line = view.lines.find((one) => one.id === id);
          return line ? view.nameOf(line) : id;
        },
      );
      if (text !== "") yield problem(`${name}: ${text}`, "");
    }
    const copies = info.number("aikv_rollback_copies");
    if (copies > 0) {
      yield {
        level: "Note",
        text: `${name} keeps ${copies} rollback ${
          copies === 1 ? "copy" : "copies"
        } of data that a full sync replaced`,
        advice: "See docs/operating/replication.md#rollback-files",
      };
    }
  }
}

/** The differences that comparisons of replicas with their masters have found. */
export function* ofConsistency(view: ClusterView): Iterable<Finding> {
  const inSlots = (text: string): string =>
    text && ` in slots ${text.replace(/^((?:[^,]+,){10}).+/, "$1…")}`;
  for (const { master, nodes } of view.shards) {
    const replicas = view.reportsOf(nodes.slice(1))
      .filter(({ info }) => info.get("cluster_node_inconsistent") === "1");
    const outvoted = view.reportOf(master)?.info.get(
      "cluster_compare_outvoted_slots",
    );
    if (outvoted && replicas.length > 0) {
      yield problem(
        `All replicas agree against their master ${view.nameOf(master)}${
          inSlots(outvoted)
        }`,
        "Its data is probably wrong. To keep theirs, stop all nodes of the shard but one replica, send CLUSTER FAILOVER TAKEOVER to that, and start the others again",
      );
    }
    for (const { info, name } of replicas) {
      yield problem(
        `The replica ${name} differs from its master${
          inSlots(info.get("cluster_compare_differing_slots"))
        }, and will not be elected`,
        "If the master's data is right, send CLUSTER RESYNC to the replica; otherwise see docs/operating/cluster.md#comparing-replicas",
      );
    }
  }
}

/** The store lists a node as running even if the others cannot connect to it. */
function* ofBus(view: ClusterView): Iterable<Finding> {
  const reports = view.reports;
  const unconnected = new Map(reports.map(({ self, lines }) => [
    self.id,
    new Set(lines.filter((line) => !line.isConnected).map(({ id }) => id)),
  ]));
  const misses = (one: Report, other: Report) =>
    unconnected.get(one.self.id)!.has(other.self.id);
  const cuts = reports.map((node) => ({
    node,
    peers: reports.filter((peer) => misses(node, peer) && misses(peer, node)),
  })).sort((one, other) => other.peers.length - one.peers.length);
  // Each pair is reported once, for the node that lacks more connections.
  const reported = new Set<Report>();
  for (const { node, peers } of cuts) {
    reported.add(node);
    const names = peers.filter((peer) => !reported.has(peer))
      .map(({ name }) => name);
    if (names.length === 0) continue;
    yield warning(
      `${node.name} has no cluster bus connection to ${names.join(", ")}`,
      "If that lasts, compare their cluster-secret and check that the bus ports are open",
    );
  }
}

function* ofStore(view: ClusterView): Iterable<Finding> {
  const cures = {
    unreachable: "Check that it runs, and the nodes' cluster-store",
    unwritable: "Check its free space, and etcd's alarms",
  };
  for (const [state, cure] of Object.entries(cures)) {
    const names = view.reports
      .filter(({ info }) => info.get("cluster_store_state") === state)
      .map(({ name }) => name);
    if (names.length === 0) continue;
    yield problem(
      `The cluster store is ${state} for ${names.join(", ")}`,
      `${cure}. Until then there is no failover, so restart no node`,
    );
  }
}

function* ofReplication(view: ClusterView, shard: Shard): Iterable<Finding> {
  const master = view.reportOf(shard.master);
  const replicas = view.reportsOf(shard.nodes.slice(1));
  // Nodes that all run and need a decision have given better advice themselves.
  const reports = view.reportsOf(shard.nodes);
  if (
    reports.length === shard.nodes.length && !replicas.some(isSyncing) &&
    reports.some(({ info }) =>
      info.get("cluster_shard_problem").includes("TAKEOVER")
    )
  ) return;
  const isLinked = replicas.some(({ info }) =>
    info.get("master_link_status") === "up"
  );
  if (master === undefined ? !isLinked : master.info.get("role") !== "master") {
    yield problem(
      `The ${describe(shard)} has no master that answers`,
      replicas.length === 0 && master === undefined
        ? "Start one of its nodes with its data or, if they are lost, run aikv-cluster replace --accept-data-loss yes"
        : "Start its other nodes. The logs of the running ones say why none is elected, and whether CLUSTER FAILOVER TAKEOVER is needed",
      "Start its machines. If they are lost, run aikv-cluster remove-machine, or take-over if most machines are",
    );
    return;
  }
  const lagging = replicas.filter((replica) =>
    isSyncing(replica) || replica.info.get("master_link_status") !== "up"
  );
  for (const replica of lagging) {
    yield problem(
      `The replica ${replica.name} is out of sync`,
      isSyncing(replica)
        ? "It is loading its master's data: wait for it"
        : "It is not connected to its master. Its log says why; check cluster-secret, masterauth and the network",
    );
  }
  const expected = replicas.length - lagging.length + 1;
  if (master !== undefined && inSyncCount(master) < expected) {
    yield problem(
      `The ${describe(shard)} has ${
        inSyncCount(master)
      } of ${shard.nodes.length} nodes in sync`,
      `If that lasts, the log of ${master.name} says why`,
    );
  }
}

function* ofSlots(view: ClusterView): Iterable<Finding> {
  const gaps = uncovered(view.lines.flatMap(({ slots }) => slots));
  if (gaps.length > 0) {
    const hasSlots = view.shards.some(({ slotCount }) => slotCount > 0);
    yield problem(
      `Slots ${rangesText(gaps)} have no owner`,
      `Run aikv-cluster ${hasSlots ? "rebalance" : "apply"}`,
      REPLAN,
    );
  }
  for (const report of view.reports) {
    const { address, migrations, name, self: { openSlots } } = report;
    if (openSlots.length > 0) {
      yield problem(
        `Slots ${openSlots} are open on ${name} for a key-by-key migration`,
        `Unless that is still running, run redis-cli --cluster fix ${address.host}:${address.port}`,
      );
    }
    for (const { slots, lastError } of migrations) {
      if (lastError === "") continue;
      yield warning(
        `${name} is retrying the migration of slots ${slots}: ${lastError}`,
        "Remove the cause, or send CLUSTER MIGRATION CANCEL ALL to the target",
      );
    }
  }
}

function* ofPlacement(
  view: ClusterView,
  serving: readonly Shard[],
): Iterable<Finding> {
  const machinesOf = (lines: Shard["nodes"]) =>
    lines.map(({ ip }) => ip).filter((ip) => ip !== "");
  // A cluster on one machine is that on purpose.
  const isSpread = new Set(machinesOf(view.lines)).size > 1;
  const hasReplicas = serving.some(({ nodes }) => nodes.length > 1);
  const chosen = chooseMasters(view, serving);
  for (const [index, shard] of serving.entries()) {
    const machines = machinesOf(shard.nodes);
    const shared = machines.find((ip, at) => machines.indexOf(ip) !== at);
    if (isSpread && shared !== undefined) {
      yield warning(
        `Nodes of the ${describe(shard)} share the machine ${shared}`,
        "Move one with aikv-cluster replace --old HOST:PORT --new HOST:PORT",
        REPLAN,
      );
    }
    if (hasReplicas && shard.nodes.length === 1) {
      yield warning(
        `The ${describe(shard)} has no replica`,
        "Add one with aikv-cluster apply",
        REPLAN,
      );
    }
    if (chosen[index] === shard.master) continue;
    const [master, better] = [shard.master, chosen[index]]
      .map((line) => view.nameOf(line));
    yield warning(
      view.preferredOf(shard) === undefined
        ? `The master ${master} is on a machine with more masters than that of its replica ${better}`
        : `${master} is a master in place of the preferred node ${better}`,
      "Run aikv-cluster restore-masters",
    );
  }
}

function* ofReleases(view: ClusterView): Iterable<Finding> {
  const groups = Map.groupBy(
    view.reports,
    ({ info }) => info.get("aikv_version"),
  );
  if (groups.size < 2) return;
  const texts = [...groups].map(([release, reports]) =>
    `${release} on ${reports.map(({ self }) => view.nameOf(self)).join(", ")}`
  );
  yield warning(
    `The nodes run different releases: ${texts.join("; ")}`,
    "Upgrade the remaining nodes one at a time",
  );
}

function* ofBalance(
  view: ClusterView,
  serving: readonly Shard[],
): Iterable<Finding> {
  const counts = serving.map(({ slotCount }) => slotCount);
  const [least, most] = [Math.min(...counts), Math.max(...counts)];
  if (most - least > Math.max(1, IMBALANCE_MAX * (least + most) / 2)) {
    yield warning(
      `The shards own between ${least} and ${most} slots`,
      "Run aikv-cluster rebalance",
    );
  }
  for (const { master, slotCount } of view.shards) {
    if (slotCount > 0 || serving.length === 0) continue;
    yield warning(
      `The master ${view.nameOf(master)} owns no slots`,
      "Run aikv-cluster add-shard or remove-shard for its shard",
      REPLAN,
    );
  }
}
