/**
 * The modules that come with Redis 8 and Valkey 9, as their configuration files name
 * them. AiKv loads none of them, but accepts their lines.
 */

/** File names of the modules, and what AiKv has in their place. */
const MODULE_FILES: readonly (readonly [name: RegExp, remark: string])[] = [
  [/^(lib)?re(dis)?json/i, "AiKv has the commands of RedisJSON built in."],
  [/^libvalkeylua\b/i, "AiKv has Lua built in."],
  [/^(lib)?redisearch\b/i, "AiKv has no search commands (FT.*)."],
  [/^(lib)?redistimeseries\b/i, "AiKv has no time series (TS.*)."],
  [
    /^(lib)?redisbloom\b/i,
    "AiKv has no probabilistic types (BF.*, CF.*, CMS.*, TOPK.*, TDIGEST.*).",
  ],
];

/** The remark in the log about a bundled module; undefined for any other module. */
export function bundledModuleRemark(path: string): string | undefined {
  const fileName = path.slice(path.lastIndexOf("/") + 1);
  return MODULE_FILES.find(([name]) => name.test(fileName))?.[1];
}

/** Whether a name, in lower case, is an option of one of these modules. */
export function isBundledModuleOption(name: string): boolean {
  return /^(search|ts|bf|cf)-[\w-]+$/.test(name);
}
