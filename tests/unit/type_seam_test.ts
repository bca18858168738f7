/** A data type is its folders and its lines in the two registries (decision 0002). */

import { strict as assert } from "node:assert";
import { assertNone, sources } from "./_sources.ts";

/** `vector_set` has the tag TYPE_VECTOR_SET. */
const tagOf = (folder: string): string => `TYPE_${folder.toUpperCase()}`;

/** The names of the folders in src/types or asm/types. */
function typeFolders(half: string): string[] {
  const pattern = new RegExp(`^${half}/types/(\\w+)/`);
  const names = [...sources.keys()].flatMap((path) =>
    pattern.exec(path)?.[1] ?? []
  );
  return [...new Set(names)].sort();
}

for (const half of ["src", "asm"]) {
  const registry = `${half}/types/registry.ts`;

  Deno.test(`in ${half}, a type's tag is named only in its folder and the registry`, () => {
    const folders = typeFolders(half);
    const problems = [...sources.values()]
      .filter(({ path }) => path.startsWith(`${half}/`) && path !== registry)
      .flatMap(({ path, stripped }) => {
        const words = new Set(stripped.codeOnly.match(/\bTYPE_\w+/g));
        return folders
          .filter((folder) => words.has(tagOf(folder)))
          .filter((folder) => !path.startsWith(`${half}/types/${folder}/`))
          // The store of JSON documents lies below the server, which manages its memory.
          .filter((folder) =>
            folder !== "json" || !path.startsWith("src/json/")
          )
          .map((folder) => `${path} names ${tagOf(folder)}`);
      });
    assertNone(problems, "Tag outside its type");
  });

  Deno.test(`${registry} imports every type`, () => {
    const { imports } = sources.get(registry)!;
    const missing = typeFolders(half).filter((folder) =>
      !imports.some((path) => path.startsWith(`${half}/types/${folder}/`))
    );
    assertNone(missing, "Not registered");
  });
}

Deno.test("src/types and asm/types have the same folders, each named after its tag", () => {
  const folders = typeFolders("asm");
  assert(folders.includes("string"));
  assert.deepEqual(typeFolders("src"), folders);
  const problems = folders.filter((folder) =>
    !sources.get(`asm/types/${folder}/tag.ts`)?.text
      .includes(`export const ${tagOf(folder)}:`) ||
    !sources.get(`src/types/${folder}/mod.ts`)?.text
      .includes(`tag: ${tagOf(folder)},`)
  );
  assertNone(problems, "Tag and folder differ");
});
