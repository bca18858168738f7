/** Table of the nodes of a cluster on this machine. */

import { type NodeLine, parseNodeLines } from "../common/node_lines.ts";
import type { ClusterFolder, LocalNode } from "./folder.ts";
import type { NodeAccess } from "./host.ts";
import { NodeClient, NodeError } from "./node_client.ts";
import { replicationProblem } from "./replication.ts";

/** Facts that a node tells of itself. */
interface NodeReport extends NodeLine {
  readonly processId: string;
  readonly keys: number;
  readonly memory: string;
  /** Empty if the node serves and its shard is replicated. */
  readonly problems: readonly string[];
}

const HEADINGS = ["node", "port", "pid", "role", "slots", "keys", "memory"];

/** The state of a folder's nodes. */
interface LocalStatus {
  readonly text: string;
  /** Whether all nodes run, see all slots served and are replicated. */
  readonly isWell: boolean;
  /** The IDs of those that answer. */
  readonly ids: readonly string[];
}

/** Asks each node of a folder. */
export async function statusText(
  host: NodeAccess,
  { nodes }: ClusterFolder,
): Promise<LocalStatus> {
  const reports = await Promise.all(nodes.map((node) => ask(host, node)));
  const nameOf = (id: string) =>
    nodes.find((_, index) => Object(reports[index]).id === id)?.name ?? id;
  const rows = reports.map((report, index) => {
    const { name, settings } = nodes[index];
    const start = [name, String(settings.port)];
    if (typeof report === "string") return [...start, report];
    const { processId, master, slotsText, keys, memory, problems } = report;
    const role = master === undefined
      ? "master"
      : `replica of ${nameOf(master)}`;
    return [
      ...start,
      ...[processId, role, slotsText, keys.toLocaleString("en-US"), memory],
      ...problems,
    ];
  });
  return {
    text: tableOf([HEADINGS, ...rows]),
    ids: reports.flatMap((one) => typeof one === "string" ? [] : [one.id]),
    isWell: reports.every((one) =>
      typeof one !== "string" && one.problems.length === 0
    ),
  };
}

/** A node's report, or why there is none. */
async function ask(
  host: NodeAccess,
  node: LocalNode,
): Promise<NodeReport | string> {
  try {
    using client = await NodeClient.connect(host, node);
    const info = await client.info("INFO");
    const cluster = await client.text("CLUSTER", "INFO");
    const nodes = await client.text("CLUSTER", "NODES");
    const own = parseNodeLines(nodes).find(({ isAsked }) => isAsked)!;
    const replication = replicationProblem(node, info.text);
    return {
      ...own,
      processId: info.get("process_id"),
      keys: info.keys,
      memory: info.get("used_memory_human"),
      problems: [
        ...cluster.includes("cluster_state:ok") ? [] : ["cluster_state:fail"],
        ...replication === undefined ? [] : [replication.text],
      ],
    };
  } catch (error) {
    if (error instanceof NodeError) return error.problem;
    throw error;
  }
}

/** Columns as wide as they need to be; a text in the third of a short row goes beyond its own. */
export function tableOf(rows: readonly (readonly string[])[]): string {
  const [headings] = rows;
  const whole = rows.filter(({ length }) => length >= headings.length);
  const widths = headings.map((_, column) =>
    Math.max(...whole.map((row) => row[column].length))
  );
  return rows.map((row) =>
    row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join("  ")
      .trimEnd()
  ).join("\n");
}
