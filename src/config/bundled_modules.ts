/**
 * The modules that come with Redis 8 and Valkey 9, as their configuration files name
 * them. All of them are built in, so AiKv accepts their lines and loads nothing.
 */

/** A bundled module. */
interface BundledModule {
  readonly fileName: RegExp;
  /** The module's features, as a noun. */
  readonly subject: string;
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
}, {
  fileName: /^(lib)?redisbloom\b/i,
  subject: "probabilistic types",
}];

/** The remark in the log about a bundled module; undefined for any other module. */
export function bundledModuleRemark(path: string): string | undefined {
  const name = path.slice(path.lastIndexOf("/") + 1);
  const module = MODULES.find(({ fileName }) => fileName.test(name));
  return module && `AiKv has ${module.subject} built in.`;
}

/** Whether a name, in lower case, is an option of one of these modules. Callers look in the option table first. */
export function isBundledModuleOption(name: string): boolean {
  return /^(search|ts|bf|cf)-[\w-]+$/.test(name);
}
