import { ENTRY_POINTS, layerOf, LAYERS } from "./_layers.ts";
import { assertNone, isGenerated, sources, srcFiles } from "./_sources.ts";

Deno.test("a folder of src imports only the folders below it, types included", () => {
  const rankOf = (path: string) => LAYERS.indexOf(layerOf(path));
  const problems = srcFiles.flatMap(({ path, imports }) =>
    rankOf(path) < 0 ? [`${path}: its folder is not in _layers.ts`] : imports
      .filter((target) => target.startsWith("src/"))
      .filter((target) => rankOf(target) > rankOf(path))
      .map((target) => `${path} imports ${target}`)
  );
  assertNone(problems, "Wrong direction");
});

Deno.test("only entry points import the platform", () => {
  const problems = srcFiles
    .filter(({ path }) => !["platform", ENTRY_POINTS].includes(layerOf(path)))
    .flatMap(({ path, imports }) =>
      imports.filter((target) => target.startsWith("src/platform/"))
        .map((target) => `${path} imports ${target}`)
    );
  assertNone(problems, "Import of the platform");
});

Deno.test("the protocols and formats of a subsystem know nothing of the server", () => {
  const subsystem =
    /^src\/(?:scripting|persistence|replication|cluster|search|sharing)\//;
  const connecting = /^src\/server\/|\/(?:node|commands)\/|\/subsystem\.ts$/;
  const problems = srcFiles
    .filter(({ path }) => subsystem.test(path) && !connecting.test(path))
    .flatMap(({ path, imports }) =>
      imports.filter((target) => connecting.test(target))
        .map((target) => `${path} imports ${target}`)
    );
  assertNone(problems, "Import outside node/, commands/ and subsystem.ts");
});

Deno.test("src/main.ts is the only file outside the folders of src", () => {
  const problems = srcFiles.map(({ path }) => path)
    .filter((path) => /^src\/[^/]+$/.test(path) && path !== "src/main.ts");
  assertNone(problems, "Loose files");
});

Deno.test("a library that has a mod.ts is entered through it", () => {
  const problems = srcFiles.flatMap(({ path, imports }) =>
    imports.filter((target) => {
      const layer = layerOf(target);
      const door = `src/${layer}/mod.ts`;
      return target.startsWith("src/") && layer !== layerOf(path) &&
        sources.has(door) && target !== door &&
        // The door of a subsystem is that of its library.
        !/\/(?:node|commands)\/|\/(?:subsystem|options)\.ts$/.test(target);
    }).map((target) => `${path} imports ${target}`)
  );
  assertNone(problems, "Not through mod.ts");
});

Deno.test("only src/core and the entry points import the WASM build output", () => {
  const problems = srcFiles
    .filter(({ path }) => !["core", ENTRY_POINTS].includes(layerOf(path)))
    .flatMap(({ path, imports }) =>
      imports.filter(isGenerated).map((target) => `${path} imports ${target}`)
    );
  assertNone(problems, "Import of wasm/ outside src/core");
});

const structures = [...sources.values()]
  .filter(({ path }) => path.startsWith("asm/structures/"));

Deno.test("shared structures import no data type, command or file format", () => {
  const shared = /^asm\/(?:structures\/|base\/|keyspace\/undo\.ts$)/;
  // The dict also holds the entries of the key space, and samples them.
  const ofDict = /^asm\/keyspace\/(?:entry|random)\.ts$/;
  const problems = structures.flatMap(({ path, imports }) =>
    imports
      .filter((target) => !shared.test(target))
      .filter((target) =>
        !(path.startsWith("asm/structures/dict/") && ofDict.test(target))
      )
      .map((target) => `${path} imports ${target}`)
  );
  assertNone(problems, "Import from outside asm/structures");
});

Deno.test("shared structures do not name the data types that use them", () => {
  const names = /\btypes\/\w+|\b(?:(?:sorted|vector)[ _]set|zset|stream)s?\b/gi;
  const problems = structures.flatMap(({ path, text }) =>
    [...text.matchAll(names)].map(([name]) => `${path}: ${name}`)
  );
  assertNone(problems, "Data type in asm/structures");
});

Deno.test("imports of src, asm and console exist and form no cycle, types included", () => {
  const problems: string[] = [];
  const finished = new Set<string>();
  const visit = (path: string, trail: readonly string[]) => {
    const start = trail.indexOf(path);
    if (start >= 0) {
      problems.push([...trail.slice(start), path].join(" → "));
      return;
    }
    if (finished.has(path)) return;
    for (const target of sources.get(path)?.imports ?? []) {
      if (/\.tsx?$/.test(target) && !isGenerated(target)) {
        if (!sources.has(target)) problems.push(`${path}: no ${target}`);
        visit(target, [...trail, path]);
      }
    }
    finished.add(path);
  };
  for (const path of sources.keys()) {
    if (/^(?:src|asm|console)\//.test(path)) visit(path, []);
  }
  assertNone(problems, "Cycles or missing files");
});
