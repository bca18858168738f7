/**
 * The modules that come with Redis 8 and Valkey 9, as their configuration files name
 * them. AiKv loads none of them, but accepts their lines.
 */

/** A bundled module. */
interface BundledModule {
  readonly fileName: RegExp;
  /** The module's features, as a noun. */
  readonly subject: string;
  /** One command of each of its families of commands. */
  readonly commands: readonly string[];
}

const MODULES: readonly BundledModule[] = [{
  fileName: /^(lib)?re(dis)?json/i,
  subject: "the commands of RedisJSON",
  commands: [],
}, {
  fileName: /^libvalkeylua\b/i,
  subject: "Lua",
  commands: [],
}, {
  fileName: /^(lib)?redisearch\b/i,
  subject: "search commands",
  commands: ["ft.search"],
}, {
  fileName: /^(lib)?redistimeseries\b/i,
  subject: "time series",
  commands: ["ts.add"],
}, {
  fileName: /^(lib)?redisbloom\b/i,
  subject: "probabilistic types",
  commands: ["bf.add", "cf.add", "cms.query", "topk.add", "tdigest.add"],
}];

/**
 * The remark in the log about a bundled module, which says how much of it is built in;
 * undefined for any other module.
 */
export function bundledModuleRemark(
  path: string,
  commandExists: (name: string) => boolean,
): string | undefined {
  const name = path.slice(path.lastIndexOf("/") + 1);
  const module = MODULES.find(({ fileName }) => fileName.test(name));
  if (module === undefined) return undefined;
  const { subject, commands } = module;
  const present = families(commands.filter(commandExists));
  const absent = families(commands.filter((one) => !commandExists(one)));
  if (absent === "") return `AiKv has ${subject} built in.`;
  return present === ""
    ? `AiKv has no ${subject} (${absent}).`
    : `AiKv has ${present} built in, but not ${absent}.`;
}

/** `bf.add` and `cf.add` give `BF.*, CF.*`. */
function families(commands: readonly string[]): string {
  return commands.map((name) => `${name.split(".")[0].toUpperCase()}.*`)
    .join(", ");
}

/** Whether a name, in lower case, is an option of one of these modules. Callers look in the option table first. */
export function isBundledModuleOption(name: string): boolean {
  return /^(search|ts|bf|cf)-[\w-]+$/.test(name);
}
