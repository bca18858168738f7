/** `aikv-cluster status`: a table of the nodes, followed by what is wrong and what to do. */

import { toText } from "../../base/byte_string.ts";
import { rangesText } from "../../base/slot_ranges.ts";
import type { MachineStatus } from "../machine/status.ts";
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
  machine: MachineStatus | undefined,
): Promise<boolean> {
  const { screen } = parts;
  if (machine === undefined) {
    const view = await discoverCluster(parts);
    screen.line(nodeTable(view));
    const findings = await findingsOf(parts, view);
    if (findings.every(({ level }) => level === "Note")) {
      screen.line("\nNo problems found.");
    }
    return print(parts, findings);
  }
  const { rows, isWell, ids, findings } = machine;
  screen.line(tableOf(rows));
  // Its node is alone, and shows nothing of the cluster.
  if (!machine.hasJoined) return print(parts, findings);
  try {
    const view = await discoverCluster(parts);
    const hasOthers = view.shards.flatMap(({ nodes }) => nodes)
      .some((line) => view.reportOf(line) && !ids.includes(line.id));
    if (hasOthers) {
      screen.line(
        `\nWith the nodes outside this directory:\n${nodeTable(view)}`,
      );
    }
    const ofCluster = (await findingsOf(parts, view)).map((one) => ({
      ...one,
      advice: machine.isOneOfSeveral && one.serveAdvice || one.advice,
    }));
    return print(parts, [...findings, ...ofCluster]) && isWell;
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

/** Columns as wide as they need to be; a text in the third of a short row goes beyond its own. */
function tableOf(rows: readonly (readonly string[])[]): string {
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
