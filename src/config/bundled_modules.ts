/**
 * The modules that come with Redis 8 and Valkey 9, as their configuration files name
 * them. All of them are built in, so AiKv accepts their lines and loads nothing.
 */

/** A bundled module. */
interface BundledModule {
  readonly fileName: RegExp;
  /** The module's features, as a noun. */
  readonly subject: string;
  /** The options that the arguments of its `loadmodule` line stand for, by their lower-case names. */
  readonly arguments?: ReadonlyMap<string, string>;
}

const MODULES: readonly BundledModule[] = [{
  fileName: /^(lib)?re(dis)?json/i,
  subject: "the commands of RedisJSON",
}, {
  fileName: /^libvalkeylua\b/i,
  subject: "Lua",
}, {
  fileName: /^(lib)?redisearch\b/i,
  subject: "search commands",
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
  ].map((name) => [name, `ts-${name.replaceAll("_", "-")}`])),
}, {
  fileName: /^(lib)?redisbloom\b/i,
  subject: "probabilistic types",
  arguments: new Map([
    ["error_rate", "bf-error-rate"],
    ["initial_size", "bf-initial-size"],
    ["cf_max_expansions", "cf-max-expansions"],
  ]),
}];

/** The meaning of a bundled module's `loadmodule` line. */
export interface ModuleLine {
  /** The remark in the log. It quotes no argument, because one may be a password. */
  readonly remark: string;
  /** The options that its arguments set. */
  readonly settings: readonly (readonly [option: string, value: string])[];
}

/** Interprets the arguments of `loadmodule`; undefined if the module is not bundled. */
export function bundledModuleLine(
  [path, ...args]: readonly string[],
): ModuleLine | undefined {
  const name = path.slice(path.lastIndexOf("/") + 1);
  const module = MODULES.find(({ fileName }) => fileName.test(name));
  if (module === undefined) return undefined;
  const settings: [string, string][] = [];
  for (let at = 0; at + 1 < args.length; at++) {
    const option = module.arguments?.get(args[at].toLowerCase());
    if (option !== undefined) settings.push([option, args[++at]]);
  }
  const sentences = [`AiKv has ${module.subject} built in.`];
  if (settings.length > 0) {
    const options = settings.map(([option]) => option).join(", ");
    sentences.push(`The line's arguments set ${options}.`);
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
  return /^(search|ts|bf|cf)-[\w-]+$/.test(name);
}
