/** Tests that run with the default cache of trees, and with none. */

/** Without a cache, a command packs the documents that the one before has expanded. */
export const CACHE_SETTINGS: readonly Readonly<Record<string, string>>[] = [
  {},
  { "json-cache-size": "0" },
];

/** Declares a test for each of those settings. */
export function testEachCache(
  name: string,
  test: (cache: Readonly<Record<string, string>>) => Promise<void>,
): void {
  for (const cache of CACHE_SETTINGS) {
    const suffix = "json-cache-size" in cache ? ", without a cache" : "";
    Deno.test(name + suffix, () => test(cache));
  }
}

/** Gives documents of database 0 their trees, as heavy use would. */
export function expand({ server: { core, json } }, ...keys: string[]): void {
  for (const key of keys) {
    json.begin(false);
    json.trees.of(core.x.find(0, core.putText(key), key.length));
  }
}
