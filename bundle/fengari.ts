/** fengari's modules as functions, for src/scripting/lua/fengari_modules.ts in a bundle. */

/** The modules that are in use, as far as they are not replaced. */
const MODULES = [
  ...["defs", "lapi", "ldebug", "ldo", "lfunc", "ljstype", "llimits"],
  ...["lobject", "lopcodes", "lstate", "ltm", "lzio"],
];

/**
 * Source that gives the server those modules. It must be evaluated before
 * src/scripting/lua/fengari.ts, and imports `src` from the folder `root`.
 */
export function fengariSource(root: string): string {
  const folder = "node_modules/fengari/src";
  const bodies = MODULES.map((name) => {
    const text = Deno.readTextFileSync(`${folder}/${name}.js`);
    return `${name}: (module, exports, require) => {${text}\n},`;
  });
  return `import { bundleModules } from "${root}/src/scripting/lua/fengari_modules.ts";
bundleModules({\n${bodies.join("\n")}\n});`;
}
