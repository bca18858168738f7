/** The state of the server as text. */

import { lowerCase } from "../../base/byte_string.ts";
import type { Call } from "../../framework/call.ts";
import type {
  Services,
  StandaloneLook,
  WholeKeyspace,
} from "../../framework/services.ts";
import { type CommandSpec, string } from "../../framework/spec.ts";
import {
  type InfoOutput,
  type InfoSection,
  writeLines,
} from "../../framework/info_text.ts";
import { writeDatatypes } from "./info_datatypes.ts";
import { keyspaceLines } from "../../commands/server/info_keyspace.ts";
import { writeKeySizes } from "./info_keysizes.ts";
import { InfoReply } from "./info_reply.ts";
import { writeMemory } from "./info_memory.ts";
import {
  writeClients,
  writeCpu,
  writeModules,
  writeServer,
} from "./info_server.ts";
import {
  writeCommandStats,
  writeDebts,
  writeErrorStats,
  writeLatencyStats,
  writePaths,
  writeStats,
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
  { title: "Server", isDefault: true, write: writeServer },
  { title: "Clients", isDefault: true, write: writeClients },
  { title: "Memory", isDefault: true, write: writeMemory },
  { title: "Stats", isDefault: true, write: writeStats },
  { title: "CPU", isDefault: true, write: writeCpu },
  {
    title: "Modules",
    otherNames: ["module_list"],
    isDefault: true,
    write: writeModules,
  },
  { title: "Commandstats", isDefault: false, write: writeCommandStats },
  { title: "Errorstats", isDefault: true, write: writeErrorStats },
  { title: "Latencystats", isDefault: false, write: writeLatencyStats },
  { title: "Paths", isDefault: false, write: writePaths },
  { title: "Debts", isDefault: false, write: writeDebts },
  {
    title: "JSON",
    isDefault: true,
    isPresent: ({ json }) => json.count > 0,
    // Documents in memory, which other servers may not be able to take over.
    write: (out, { json }) => out.field("json_documents", json.count),
  },
  {
    title: "Datatypes",
    isDefault: false,
    isPresent: (_services, isNamed) => isNamed,
    write: writeDatatypes,
  },
  { title: "Keyspace", isDefault: true, write: writeKeyspace },
  { title: "Keysizes", isDefault: false, write: writeKeySizes },
];

/** The sections of all subsystems of a server. */
export class InfoSections {
  readonly #reply = new InfoReply();
  /** In the order of the reply, whatever the order of the arguments. */
  readonly #all: readonly InfoSection[];
  /** The names by which clients ask for each. */
  readonly #names: readonly (readonly string[])[];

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
    this.#names = this.#all.map((
      one,
    ) => [one.title.toLowerCase(), ...one.otherNames ?? []]);
  }

  /** The sections for the arguments of INFO, in lower case. Those of one title are adjacent. */
  select(services: Services, wanted: readonly string[]): InfoSection[] {
    const isDefault = wanted.length === 0 || wanted.includes("default");
    const isAll = wanted.includes("all") || wanted.includes("everything");
    return this.#all.filter((one, index) => {
      const isNamed = wanted.some((name) => this.#names[index].includes(name));
      return (isAll || isNamed || (isDefault && one.isDefault)) &&
        one.isPresent?.(services, isNamed) !== false;
    });
  }

  /**
   * The text of some sections, which is valid until the next call.
   * @param whole the figures of all shards, for a client of a forwarding port
   */
  render(
    { services, db, client }: Call,
    sections: readonly InfoSection[],
    whole: WholeKeyspace | undefined,
  ): Uint8Array {
    services.figures.settle();
    const out = this.#reply;
    out.clear();
    const look = services.cluster?.standaloneLookOf(client);
    const shown = look ? asStandalone(out, look) : out;
    let lastTitle = "";
    for (const section of sections) {
      const { title } = section;
      if (title !== lastTitle) out.heading(lastTitle = title);
      if (whole && title === "Keyspace") writeLines(out, whole.lines);
      else section.write(shown, services, db);
      if (whole && title === "Cluster") writeLines(out, [whole.ownField]);
    }
    return out.bytes;
  }
}

/** Replaces the fields from which a client would conclude that this is a cluster. */
function asStandalone(out: InfoOutput, { master }: StandaloneLook): InfoOutput {
  const replaced = new Map<string, string | number>([
    ["redis_mode", "standalone"],
    ["cluster_enabled", 0],
    ["master_host", master.host],
    ["master_port", master.port],
  ]);
  return {
    field: (name, value) => out.field(name, replaced.get(name) ?? value),
  };
}

function writeKeyspace(out: InfoOutput, services: Services): void {
  writeLines(out, keyspaceLines(services));
}

/** Values by the names of their fields; all are byte strings. */
export type InfoFields = ReadonlyMap<string, string>;

/** The sections that metrics are taken from. */
export const METRIC_SECTIONS: readonly string[] = [
  ...["server", "clients", "memory", "persistence", "stats", "replication"],
  ...["cpu", "keyspace"],
];

/** The fields of some sections, named in lower case. */
export function infoFields(
  services: Services,
  names: readonly string[],
): InfoFields {
  services.figures.settle();
  const fields = new Map<string, string>();
  const out: InfoOutput = {
    field: (name, value) => fields.set(name, `${value}`),
  };
  for (const one of services.get(InfoSections).select(services, names)) {
    one.write(out, services);
  }
  return fields;
}

/** The parts of a field such as `keys=1,expires=0`, by name. */
export function pairsOf(value: string): Record<string, string> {
  return Object.fromEntries(value.split(",").map((pair) => pair.split("=")));
}

function infoHandler(call: Call): void {
  const wanted: string[] = [];
  for (let i = 1; i < call.argc; i++) wanted.push(lowerCase(call.argText(i)));
  const { services } = call;
  const all = services.get(InfoSections);
  const sections = all.select(services, wanted);
  const reply = (end: Call, whole?: WholeKeyspace) =>
    end.reply.verbatimBytes(all.render(end, sections, whole));
  const isGathered = services.cluster !== undefined &&
    sections.some(({ title }) => title === "Keyspace") &&
    services.cluster.events.gatherKeyspace(call, reply);
  if (!isGathered) reply(call);
}
