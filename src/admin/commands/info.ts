/** The state of the server as text. */

import { lowerCase } from "../../base/byte_string.ts";
import type { Call } from "../../framework/call.ts";
import type { Services } from "../../framework/services.ts";
import type { WholeKeyspace } from "../../framework/services/cluster.ts";
import { type CommandSpec, string } from "../../framework/spec.ts";
import type { InfoSection } from "../../framework/info_text.ts";
import { datatypeLines } from "./info_datatypes.ts";
import { keyspaceLines } from "../../commands/server/info_keyspace.ts";
import { keySizeLines } from "./info_keysizes.ts";
import { figureLines } from "../../persistence/commands/lsm.ts";
import { memoryLines } from "./info_memory.ts";
import { persistenceLines } from "../../persistence/commands/info_durability.ts";
import { replicationLines } from "../../replication/commands/info_replication.ts";
import {
  clientLines,
  clusterInfoLines,
  clusterLines,
  cpuLines,
  moduleLines,
  serverLines,
} from "./info_server.ts";
import {
  commandStatsLines,
  errorStatsLines,
  latencyStatsLines,
  statsLines,
} from "./info_stats.ts";

/** `INFO` */
export const info: CommandSpec = {
  name: "info",
  summary: "Returns information and statistics about the server.",
  since: "1.0.0",
  group: "server",
  complexity: "O(1)",
  arity: -1,
  flags: ["loading", "stale", "sentinel"],
  acl: ["dangerous"],
  tips: [
    "nondeterministic_output",
    "request_policy:all_shards",
    "response_policy:special",
  ],
  history: [["7.0.0", "Added support for taking multiple section arguments."]],
  arguments: [string("section", { optional: true, multiple: true })],
  handler: infoHandler,
};

/** One section and how it is asked for. */
interface Section {
  readonly title: string;
  /** The first is the usual one. */
  readonly names: readonly string[];
  readonly isDefault: boolean;
  readonly lines: InfoSection;
}

function section(
  title: string,
  isDefault: boolean,
  lines: InfoSection,
  ...otherNames: string[]
): Section {
  const names = [title.toLowerCase(), ...otherNames];
  return { title, names, isDefault, lines };
}

/** In the order of the reply, whatever the order of the arguments. */
const SECTIONS: readonly Section[] = [
  section("Server", true, serverLines),
  section("Clients", true, clientLines),
  section("Memory", true, memoryLines),
  section("Persistence", true, persistenceLines),
  section("Stats", true, statsLines),
  section("Replication", true, replicationLines),
  section("CPU", true, cpuLines),
  section("Modules", true, moduleLines, "module_list"),
  section("Commandstats", false, commandStatsLines),
  section("Errorstats", true, errorStatsLines),
  section("Latencystats", false, latencyStatsLines),
  section("Cluster", true, clusterLines),
  section("Cluster Info", false, clusterInfoLines, "cluster_info"),
  section("LSM", true, lsmLines),
  section("JSON", true, jsonLines),
  section("Search", false, searchLines),
  section("Datatypes", false, datatypeLines),
  section("Keyspace", true, keyspaceLines),
  section("Keysizes", false, keySizeLines),
];

function searchLines({ keyspace, search }: Services): string[] {
  return [
    `search_number_of_indexes:${search.catalog.indexes.size}`,
    `search_used_memory_indexes:${keyspace.indexBytes}`,
    `search_indexes_building:${search.buildingCount}`,
  ];
}

/** Figures of the LSM store; none without one. */
function lsmLines({ lsm }: Services): string[] {
  if (lsm === undefined) return [];
  return figureLines(lsm.figures()).map(([name, value]) =>
    `lsm_${name}:${value}`
  );
}

/** JSON documents in memory, which other servers may not be able to take over. */
function jsonLines({ core, json }: Services): string[] {
  return [
    `json_documents:${json.count}`,
    `json_expanded_documents:${json.trees.count}`,
    `json_expanded_bytes:${core.x.jsonTreeBytes()}`,
    `json_expansions:${json.trees.expansions}`,
  ];
}

/** The fields of some sections, named in lower case; all values are byte strings. */
export function infoFields(
  services: Services,
  names: readonly string[],
): Map<string, string> {
  services.figures.settle();
  const fields = new Map<string, string>();
  for (const one of SECTIONS) {
    if (!one.names.some((name) => names.includes(name))) continue;
    for (const line of one.lines(services)) {
      const colon = line.indexOf(":");
      fields.set(line.slice(0, colon), line.slice(colon + 1));
    }
  }
  return fields;
}

function infoHandler(call: Call): void {
  const wanted: string[] = [];
  for (let i = 1; i < call.argc; i++) wanted.push(lowerCase(call.argText(i)));
  const { services } = call;
  const sections = sectionsOf(services, wanted);
  const reply = ({ reply }: Call, whole?: WholeKeyspace) =>
    reply.verbatim(infoText(services, sections, whole));
  const isGathered = sections.some(({ title }) => title === "Keyspace") &&
    services.cluster?.events.gatherKeyspace(call, reply);
  if (!isGathered) reply(call);
}

/** Some sections, named in lower case; the default ones without names. */
function sectionsOf(services: Services, wanted: readonly string[]): Section[] {
  const isDefault = wanted.length === 0 || wanted.includes("default");
  const isAll = wanted.includes("all") || wanted.includes("everything");
  return SECTIONS.filter((one) =>
    (one.title !== "LSM" || services.lsm !== undefined) &&
    (one.title !== "Cluster Info" || services.cluster !== undefined) &&
    (one.title !== "Datatypes" || wanted.includes("datatypes")) &&
    (one.title !== "Search" || wanted.includes("search") ||
      services.search.catalog.indexes.size > 0) &&
    (one.title !== "JSON" || services.json.count > 0) &&
    (isAll || (isDefault && one.isDefault) ||
      one.names.some((name) => wanted.includes(name)))
  );
}

/** @param whole the figures of all shards, for a client of a forwarding port */
function infoText(
  services: Services,
  sections: readonly Section[],
  whole: WholeKeyspace | undefined,
): string {
  services.figures.settle();
  const linesOf = ({ title, lines }: Section): readonly string[] => {
    if (whole === undefined) return lines(services);
    if (title === "Cluster") return [...lines(services), whole.ownField];
    return title === "Keyspace" ? whole.lines : lines(services);
  };
  return sections.map((one) =>
    [`# ${one.title}`, ...linesOf(one)].map((line) => `${line}\r\n`)
      .join("")
  ).join("\r\n");
}
