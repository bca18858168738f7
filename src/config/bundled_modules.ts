/**
 * The modules that come with Redis 8 and Valkey 9, as their configuration files name
 * them. All of them are built in, so AiKv accepts their lines and loads nothing.
 */

import { upperCase } from "../base/byte_string.ts";

/** The options of search by their names in `loadmodule` and `FT.CONFIG`. */
export const SEARCH_OPTION_NAMES: ReadonlyMap<string, string> = new Map([
  ["TIMEOUT", "search-timeout"],
  ["ON_TIMEOUT", "search-on-timeout"],
  ["DEFAULT_DIALECT", "search-default-dialect"],
  ["MAXSEARCHRESULTS", "search-max-search-results"],
  ["MAXAGGREGATERESULTS", "search-max-aggregate-results"],
  ["MAXEXPANSIONS", "search-max-prefix-expansions"],
  ["MAXPREFIXEXPANSIONS", "search-max-prefix-expansions"],
  ["DEFAULT_SCORER", "search-default-scorer"],
  ["BM25STD_TANH_FACTOR", "search-bm25std-tanh-factor"],
  ["ENABLE_UNSTABLE_FEATURES", "search-enable-unstable-features"],
  ["INDEX_CURSOR_LIMIT", "search-index-cursor-limit"],
  ["MULTI_TEXT_SLOP", "search-multi-text-slop"],
  ["MINPREFIX", "search-min-prefix"],
  ["CURSOR_MAX_IDLE", "search-cursor-max-idle"],
]);

/** The value of an option that is set by such a name, where -1 results are unlimited and `true` is `yes`. */
export function searchOptionValue(option: string, value: string): string {
  if (option.endsWith("-features")) {
    return value.replace(/^true$/i, "yes").replace(/^false$/i, "no");
  }
  return option.endsWith("-results") && value === "-1"
    ? String(2 ** 31)
    : value;
}

/** A bundled module. */
interface BundledModule {
  readonly fileName: RegExp;
  /** The module's features, as a noun. */
  readonly subject: string;
  /** The options that the arguments of its `loadmodule` line stand for, by their upper-case names. */
  readonly arguments?: ReadonlyMap<string, string>;
  /** The same for arguments whose settings are lenient. */
  readonly lenientArguments?: ReadonlyMap<string, string>;
}

const MODULES: readonly BundledModule[] = [{
  fileName: /^(lib)?re(dis)?json/i,
  subject: "the commands of RedisJSON",
}, {
  fileName: /^libvalkeylua\b/i,
  subject: "Lua",
}, {
  fileName: /^lib(valkey[-_]?)?json\./i,
  subject: "JSON commands",
}, {
  fileName: /^lib(valkey[-_]?)?search\./i,
  subject: "search commands",
}, {
  fileName: /^libvalkey[-_]?bloom\./i,
  subject: "Bloom filter commands",
}, {
  fileName: /^(lib)?redisearch\b/i,
  subject: "search commands",
  lenientArguments: SEARCH_OPTION_NAMES,
}, {
  fileName: /^(lib)?redistimeseries\b/i,
  subject: "time series",
  arguments: new Map([
    ...[
      "chunk_size_bytes",
      "compaction_policy",
      "duplicate_policy",
      "encoding",
    ],
    ...[
      "ignore_max_time_diff",
      "ignore_max_val_diff",
      "num_threads",
      "retention_policy",
    ],
  ].map((name) => [upperCase(name), `ts-${name.replaceAll("_", "-")}`])),
  lenientArguments: new Map([
    ["CHUNK_TYPE", "ts-encoding"],
    ["TS-NUM-THREADS", "ts-num-threads"],
  ]),
}, {
  fileName: /^(lib)?redisbloom\b/i,
  subject: "probabilistic types",
  arguments: new Map([
    ["ERROR_RATE", "bf-error-rate"],
    ["INITIAL_SIZE", "bf-initial-size"],
    ["CF_MAX_EXPANSIONS", "cf-max-expansions"],
  ]),
}];

/** An option that an argument of `loadmodule` sets. */
export interface ModuleSetting {
  readonly option: string;
  readonly value: string;
  /**
   * It is skipped with a warning if it is invalid or the option is already set, since
   * the module accepts other values than the option does.
   */
  readonly isLenient: boolean;
}

/** The meaning of a bundled module's `loadmodule` line. */
export interface ModuleLine {
  /** The remark in the log. It quotes no argument, because one may be a password. */
  readonly remark: string;
  readonly settings: readonly ModuleSetting[];
}

/** Interprets the arguments of `loadmodule`; undefined if the module is not bundled. */
export function bundledModuleLine(
  [path, ...args]: readonly string[],
): ModuleLine | undefined {
  const name = path.slice(path.lastIndexOf("/") + 1);
  const module = MODULES.find(({ fileName }) => fileName.test(name));
  if (module === undefined) return undefined;
  const settings: ModuleSetting[] = [];
  for (let at = 0; at + 1 < args.length; at++) {
    const word = upperCase(args[at]);
    const lenient = module.lenientArguments?.get(word);
    const option = lenient ?? module.arguments?.get(word);
    if (option === undefined) continue;
    const value = searchOptionValue(option, args[++at]);
    settings.push({ option, value, isLenient: lenient !== undefined });
  }
  const sentences = [`AiKv has ${module.subject} built in.`];
  if (settings.length > 0) {
    const options = settings.map(({ option }) => option).join(", ");
    sentences.push(`The line's arguments stand for ${options}.`);
  }
  if (2 * settings.length < args.length) {
    const which = settings.length > 0 ? "Its other" : "The line's";
    sentences.push(
      `${which} arguments have no effect; docs/reference/options.md lists the options.`,
    );
  }
  return { remark: sentences.join(" "), settings };
}

/** Whether a name, in lower case, is an option of one of these modules. Callers look in the option table first. */
export function isBundledModuleOption(name: string): boolean {
  return /^((search|ts|bf|cf)-|(search|json|bf)\.)[\w-]+$/.test(name);
}
