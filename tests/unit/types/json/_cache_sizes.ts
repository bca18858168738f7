/** Tests that run with the default cache of trees, and with none. */

/** Without a cache, every command expands its documents and the next one packs them. */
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
