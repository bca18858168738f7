/** The state of the server as text. */

import { lowerCase } from "../../base/byte_string.ts";
import type { Call } from "../../framework/call.ts";
import type { Services, WholeKeyspace } from "../../framework/services.ts";
import { type CommandSpec, string } from "../../framework/spec.ts";
import type { InfoSection } from "../../framework/info_text.ts";
import { datatypeLines } from "./info_datatypes.ts";
import { keyspaceLines } from "../../commands/server/info_keyspace.ts";
import { keySizeLines } from "./info_keysizes.ts";
import { memoryLines } from "./info_memory.ts";
import {
  clientLines,
  cpuLines,
  moduleLines,
  serverLines,
} from "./info_server.ts";
import {
  commandStatsLines,
  errorStatsLines,
  latencyStatsLines,
  pathLines,
  statsLines,
} from "./info_stats.ts";

/** `INFO` */
export const info: CommandSpec = {
  name: "info",
  summary: "Reports the server's state and counters, by section.",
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
  history: [["7.0.0", "Takes several sections."]],
  arguments: [string("section", { optional: true, multiple: true })],
  traits: { scope: "node" },
  handler: infoHandler,
};

/** The sections that no other subsystem owns, in the order of the reply. */
export const OWN_SECTIONS: readonly InfoSection[] = [
  { title: "Server", isDefault: true, lines: serverLines },
  { title: "Clients", isDefault: true, lines: clientLines },
  { title: "Memory", isDefault: true, lines: memoryLines },
  { title: "Stats", isDefault: true, lines: statsLines },
  { title: "CPU", isDefault: true, lines: cpuLines },
  {
    title: "Modules",
    otherNames: ["module_list"],
    isDefault: true,
    lines: moduleLines,
  },
  { title: "Commandstats", isDefault: false, lines: commandStatsLines },
  { title: "Errorstats", isDefault: true, lines: errorStatsLines },
  { title: "Latencystats", isDefault: false, lines: latencyStatsLines },
  { title: "Paths", isDefault: false, lines: pathLines },
  {
    title: "JSON",
    isDefault: true,
    isPresent: ({ json }) => json.count > 0,
    lines: jsonLines,
  },
  {
    title: "Datatypes",
    isDefault: false,
    isPresent: (_services, isNamed) => isNamed,
    lines: datatypeLines,
  },
  { title: "Keyspace", isDefault: true, lines: keyspaceLines },
  { title: "Keysizes", isDefault: false, lines: keySizeLines },
];

/** The sections of all subsystems of a server. */
export class InfoSections {
  /** In the order of the reply, whatever the order of the arguments. */
  readonly #all: readonly InfoSection[];

  /** The first section with a title decides its place, and later ones continue it. */
  constructor(sections: readonly InfoSection[]) {
    const firsts = sections.filter((one) =>
      one === sections.find(({ title }) => title === one.title)
    );
    const titles = firsts.filter(({ after }) => after === undefined)
      .map(({ title }) => title);
    for (const { title, after } of firsts) {
      if (after === undefined) continue;
      const index = titles.indexOf(after);
      titles.splice(index < 0 ? titles.length : index + 1, 0, title);
    }
    this.#all = titles.flatMap((title) =>
      sections.filter((one) => one.title === title)
    );
  }

  /** The sections for the arguments of INFO, in lower case. Those of one title are adjacent. */
  select(services: Services, wanted: readonly string[]): InfoSection[] {
    const isDefault = wanted.length === 0 || wanted.includes("default");
    const isAll = wanted.includes("all") || wanted.includes("everything");
    return this.#all.filter((one) => {
      const isNamed = wanted.includes(one.title.toLowerCase()) ||
        one.otherNames?.some((name) => wanted.includes(name)) === true;
      return (isAll || isNamed || (isDefault && one.isDefault)) &&
        one.isPresent?.(services, isNamed) !== false;
    });
  }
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
  for (const one of services.get(InfoSections).select(services, names)) {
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
  const sections = services.get(InfoSections).select(services, wanted);
  const reply = ({ reply }: Call, whole?: WholeKeyspace) =>
    reply.verbatim(infoText(services, sections, whole));
  const isGathered = sections.some(({ title }) => title === "Keyspace") &&
    services.cluster?.events.gatherKeyspace(call, reply);
  if (!isGathered) reply(call);
}

/** @param whole the figures of all shards, for a client of a forwarding port */
function infoText(
  services: Services,
  sections: readonly InfoSection[],
  whole: WholeKeyspace | undefined,
): string {
  services.figures.settle();
  return Array.from(new Set(sections.map(({ title }) => title)), (title) => {
    const lines = title === "Keyspace" && whole !== undefined
      ? [...whole.lines]
      : sections.flatMap((one) =>
        one.title === title ? one.lines(services) : []
      );
    if (title === "Cluster" && whole !== undefined) lines.push(whole.ownField);
    return [`# ${title}`, ...lines].map((line) => `${line}\r\n`).join("");
  }).join("\r\n");
}
