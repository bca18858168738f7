/** The options of the server, and the table that joins them to those of data types and subsystems. */
import { assert } from "../base/assert.ts";
import { lowerCase } from "../base/byte_string.ts";
import type {
  CamelCase,
  Option,
  OptionScope,
  ValueOf,
} from "./option_types.ts";
import { MEMORY_OPTIONS } from "./options_memory.ts";
import { NETWORK_OPTIONS, TLS_OPTIONS } from "./options_network.ts";
import { PERSISTENCE_OPTIONS } from "./options_persistence.ts";
import { SHARED_CLUSTER_OPTIONS } from "./options_cluster.ts";
import { FOREIGN_OPTIONS } from "./options_foreign.ts";
import { REPLICATION_OPTIONS } from "./options_replication.ts";
import { SERVER_OPTIONS } from "./options_server.ts";
import { SPECIAL_OPTIONS } from "./options_special.ts";

type SpecialName = typeof SPECIAL_OPTIONS[number]["name"];

const special = (...names: SpecialName[]) =>
  SPECIAL_OPTIONS.filter(({ name }) => names.includes(name));

/** The options of one subject, for the reference and the console. */
export interface OptionGroup {
  readonly title: string;
  /** The scope of the options under this title that name none. The default is `node`. */
  readonly scope?: OptionScope;
  readonly options: readonly Option[];
}

/** The options that this layer declares. Others add theirs to these groups, or add groups. */
const OWN_GROUPS = [
  {
    title: "Listening, connections and clients",
    options: [
      ...special("bind"),
      ...NETWORK_OPTIONS,
      ...special("client-output-buffer-limit", "notify-keyspace-events"),
    ],
  },
  { title: "TLS", options: TLS_OPTIONS },
  {
    title: "Process, log and shutdown",
    scope: "machine",
    options: [
      ...SERVER_OPTIONS,
      ...special("log-levels", "latency-tracking-info-percentiles"),
      ...special("oom-score-adj-values"),
    ],
  },
  {
    title: "Memory, eviction and expiry",
    scope: "machine",
    options: MEMORY_OPTIONS,
  },
  { title: "Data types", scope: "cluster", options: [] },
  {
    title: "Storage engine, RDB and AOF",
    scope: "machine",
    options: [...special("dir", "save"), ...PERSISTENCE_OPTIONS],
  },
  {
    title: "Replication",
    scope: "machine",
    options: [...special("replicaof"), ...REPLICATION_OPTIONS],
  },
  { title: "Cluster", options: SHARED_CLUSTER_OPTIONS },
] as const satisfies readonly OptionGroup[];

const LAST_GROUP: OptionGroup = {
  title: "Other options of Redis 8 and Valkey 9",
  options: FOREIGN_OPTIONS,
};

type ServerOption =
  | typeof OWN_GROUPS[number]["options"][number]
  | typeof FOREIGN_OPTIONS[number];

/** The name of one of the server's options, never an alias. */
export type OptionName<Own extends Option = never> =
  (ServerOption | Own)["name"];

/** The values of some options, under their names in camel case. */
export type OptionValues<Some extends Option> = {
  readonly [O in Some as CamelCase<O["name"]>]: ValueOf<O>;
};

/** The values of the server's options. */
export type ConfigValues<Own extends Option = never> = OptionValues<
  ServerOption | Own
>;

/** A name that finds an option: its own or its alias. */
export interface OptionEntry {
  /** In lower case, as `CONFIG GET *` shows it. */
  readonly name: string;
  readonly option: Option;
  /** No pattern of `CONFIG GET` finds it. */
  readonly isHidden: boolean;
}

/** All options: those of the server, and those that data types and subsystems declare. */
export class OptionTable {
  /** In the order of `CONFIG GET *`. */
  readonly options: readonly Option[];
  readonly groups: readonly OptionGroup[];
  /** Every name, aliases included. */
  readonly entries: readonly OptionEntry[];
  readonly #entryByName: ReadonlyMap<string, OptionEntry>;

  constructor(added: readonly OptionGroup[]) {
    const all: OptionGroup[] = [...OWN_GROUPS, ...added, LAST_GROUP];
    this.groups = [...new Set(all.map(({ title }) => title))].map((title) => ({
      title,
      scope: all.find((one) => one.title === title)!.scope ?? "node",
      options: all.flatMap((one) => one.title === title ? one.options : []),
    }));
    this.options = this.groups.flatMap(({ options }) => options);
    this.entries = this.options.flatMap((option) => {
      const { name, alias, isHidden = false } = option;
      const own = { name, option, isHidden };
      if (!alias) return [own];
      const { isAliasHidden = isHidden } = option;
      return [own, { name: alias, option, isHidden: isAliasHidden }];
    });
    this.#entryByName = new Map(this.entries.map((one) => [one.name, one]));
    assert(
      this.#entryByName.size === this.entries.length,
      "two options have one name",
    );
  }

  /** An option that is secret, or that `CONFIG SET` cannot freely change, never leaves its node. */
  scopeOf(option: Option): OptionScope {
    const { isImmutable, isProtected, isSensitive, noop, scope } = option;
    if (isImmutable || isProtected || isSensitive || noop) return "node";
    return scope ??
      this.groups.find(({ options }) => options.includes(option))!.scope!;
  }

  /** The option of a name or alias, in any case. */
  find(name: string): OptionEntry | undefined {
    return this.#entryByName.get(lowerCase(name));
  }
}
