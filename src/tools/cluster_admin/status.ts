/** `aikv-cluster status`: a table of the nodes, followed by what is wrong and what to do. */

import { toText } from "../../base/byte_string.ts";
import { rangesText } from "../../base/slot_ranges.ts";
import type { NodeAccess } from "../local_cluster/host.ts";
import { statusText, tableOf } from "../local_cluster/status.ts";
import type { Connections } from "./connections.ts";
import { type ClusterView, discoverCluster } from "./discovery.ts";
import { byteStringsOf, ignoreServerError } from "../common/server.ts";
import { diagnose, type Finding, warning } from "./findings.ts";
import { AdminError, type AdminParts } from "./parts.ts";
import type { Report } from "./survey.ts";
import { compareUsers } from "./users.ts";

const HEADINGS = ["node", "role", "slots", "keys", "memory", "release"];

/** Prints the status, and resolves to whether there is no problem. */
export async function status(
  parts: AdminParts,
  connect: NodeAccess["connect"],
): Promise<boolean> {
  const { files, local, screen } = parts;
  if (local === undefined) {
    const view = await discoverCluster(parts);
    screen.line(nodeTable(view));
    const findings = await findingsOf(parts, view);
    if (findings.every(({ level }) => level === "Note")) {
      screen.line("\nNo problems found.");
    }
    return print(parts, findings);
  }
  const { text, isWell, ids } = await statusText(
    { files, connect },
    local.folder,
  );
  screen.line(text);
  try {
    const view = await discoverCluster(parts);
    const hasOthers = view.shards.flatMap(({ nodes }) => nodes)
      .some((line) => view.reportOf(line) && !ids.includes(line.id));
    if (hasOthers) {
      screen.line(
        `\nWith the nodes outside this directory:\n${nodeTable(view)}`,
      );
    }
    return print(parts, await findingsOf(parts, view)) && isWell;
  } catch (error) {
    // No node answers, as the table says.
    if (error instanceof AdminError) return false;
    throw error;
  }
}

async function findingsOf(
  { connections }: AdminParts,
  view: ClusterView,
): Promise<Finding[]> {
  return [
    ...diagnose(view),
    ...await compareUsers(connections, view.reports),
    ...await slowScripts(connections, view.reports),
  ];
}

/** One node answers for all. A user without the command gets no advice. */
async function slowScripts(
  connections: Connections,
  reports: readonly Report[],
): Promise<Finding[]> {
  if (reports.length === 0) return [];
  const advice = await connections.at(reports[0].address)
    .call("CLUSTER", "HOTPREFIXES", "ADVICE").catch(ignoreServerError);
  return byteStringsOf(advice ?? []).map((text) => warning(toText(text), ""));
}

/** Prints findings, and returns whether none is a problem. */
export function print(
  { screen }: AdminParts,
  findings: readonly Finding[],
): boolean {
  for (const { level, text, advice } of findings) {
    screen.line(`\n${level}: ${text}.${advice && `\n  ${advice}.`}`);
  }
  return findings.every(({ level }) => level !== "Problem");
}

function nodeTable(view: ClusterView): string {
  const rows = view.shards.flatMap(({ master, nodes }) =>
    nodes.map((line) => {
      const { info } = view.reportOf(line) ?? {};
      const name = view.nameOf(line).replace(/ \(node .*/, "");
      const role = line === master ? "master" : "replica";
      const slots = rangesText(line.slots);
      return info === undefined ? [name, role, slots, "-", "-", "-"] : [
        ...[name, role, slots, info.keys.toLocaleString("en-US")],
        ...[info.get("used_memory_human"), info.get("aikv_version")],
      ];
    })
  );
  return tableOf([HEADINGS, ...rows]);
}
