import {
  ENTRY_POINTS,
  layerOf,
  MAY_IMPORT,
  MAY_IMPORT_TYPES,
} from "./_layers.ts";
import { assertNone, isGenerated, sources, srcFiles } from "./_sources.ts";

Deno.test("src imports go only in the direction that the design allows", () => {
  const problems = srcFiles.flatMap(({ path, imports, valueImports }) => {
    const layer = layerOf(path);
    if (layer === ENTRY_POINTS) return [];
    const allowed = MAY_IMPORT[layer];
    if (allowed === undefined) return [`${path}: no rule for src/${layer}`];
    return imports
      .filter((target) => target.startsWith("src/"))
      .filter((target) => {
        const types = valueImports.includes(target)
          ? []
          : MAY_IMPORT_TYPES[layer] ?? [];
        return ![layer, ...allowed, ...types].includes(layerOf(target));
      })
      .map((target) => `${path} imports ${target}`);
  });
  assertNone(problems, "Wrong direction");
});

Deno.test("src/main.ts is the only file outside the folders of src", () => {
  const problems = srcFiles.map(({ path }) => path)
    .filter((path) => /^src\/[^/]+$/.test(path) && path !== "src/main.ts");
  assertNone(problems, "Loose files");
});

Deno.test("nobody but src/bin/serve.ts is given the whole server", () => {
  const problems = srcFiles
    .filter(({ path, imports }) =>
      path !== "src/bin/serve.ts" && imports.includes("src/server/server.ts")
    )
    .map(({ path }) => path);
  assertNone(problems, "Import of src/server/server.ts");
});

Deno.test("a layer of src that has a mod.ts is entered through it", () => {
  const problems = srcFiles.flatMap(({ path, imports }) =>
    imports.filter((target) => {
      const layer = layerOf(target);
      const door = `src/${layer}/mod.ts`;
      return target.startsWith("src/") && layer !== layerOf(path) &&
        sources.has(door) && target !== door &&
        // A tool's entry point starts its main.ts.
        !/^src\/tools\/\w+\/main\.ts$/.test(target);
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
