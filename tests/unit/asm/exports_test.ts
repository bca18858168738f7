/** The boundary of the core is as narrow as its users let it be. */
import { strict as assert } from "node:assert";
import { fileURLToPath } from "node:url";
import { stripSource } from "../_source_text.ts";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));

/** Exports through which tests make memory scarce, look at the state of the core, or reach its codec. */
const FOR_TESTS =
  /^(?:memoryLimitPages|memoryFailAfter|nextExpiry|stringViewPtr|tier(?:En|De)code|\w+Check)$/;

/** All words in some folders, comments left out: templates hold code, too. */
function wordsOf(folders: readonly string[], skipped: RegExp): string[] {
  return folders.flatMap((folder) =>
    [...Deno.readDirSync(`${ROOT}${folder}`)].flatMap((entry) => {
      const path = `${folder}/${entry.name}`;
      if (entry.isDirectory) return wordsOf([path], skipped);
      if (!path.endsWith(".ts") || skipped.test(path)) return [];
      const { withStrings } = stripSource(Deno.readTextFileSync(ROOT + path));
      return withStrings.match(/\w+/g) ?? [];
    })
  );
}

function countWords(words: readonly string[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const word of words) counts.set(word, (counts.get(word) ?? 0) + 1);
  return counts;
}

function generatedNames(file: string, pattern: RegExp): string[] {
  return [...Deno.readTextFileSync(`${ROOT}wasm/${file}`).matchAll(pattern)]
    .map((match) => match[1]);
}

Deno.test("TypeScript calls every export of the core, or tests do and the core itself", () => {
  const inServer = countWords(wordsOf(["src"], /^$/));
  const inTests = countWords(wordsOf(["tests", "bench"], /exports_test\.ts$/));
  const inCore = countWords(
    wordsOf(["asm"], /\/(?:index|constants|build|exports)\.ts$/),
  );
  const unused = ["exports.d.ts", "lsm_exports.d.ts", "search_exports.d.ts"]
    .flatMap((file) => generatedNames(file, /^ {2}(\w+)\(/gm))
    .filter((name) => !inServer.has(name))
    // A definition is one use; what only tests call is dead with its tests.
    .filter((name) =>
      !inTests.has(name) ||
      (inCore.get(name) ?? 0) < 2 && !FOR_TESTS.test(name)
    );
  assert.deepEqual(unused, []);
});

Deno.test("TypeScript uses every constant of the core that is generated for it", () => {
  const inServer = countWords(wordsOf(["src"], /^$/));
  const unused = generatedNames("constants.ts", /^export const (\w+)/gm)
    .filter((name) => !inServer.has(name));
  assert.deepEqual(unused, []);
});

/** The names that a file of re-exports or constants gives to the host. */
function exportedNames(path: string): string[] {
  const { withStrings } = stripSource(Deno.readTextFileSync(ROOT + path));
  return [...withStrings.matchAll(/^export (?:\{([^}]*)\}|\w+ (\w+))/gm)]
    .flatMap(([, list, name]) => list?.match(/\w+(?=\s*(?:,|$))/g) ?? [name]);
}

// The compiler would silently keep one of the two.
Deno.test("no two types export a function or a constant under the same name", () => {
  const folders = [...Deno.readDirSync(`${ROOT}asm/types`)]
    .filter((entry) => entry.isDirectory);
  const names = [
    "asm/index.ts",
    "asm/constants.ts",
    ...folders.flatMap(({ name }) => [
      `asm/types/${name}/exports.ts`,
      `asm/types/${name}/constants.ts`,
    ]),
  ].flatMap(exportedNames);
  assert.ok(
    names.includes("TYPE_LIST") && names.includes("STRING_ADD_OVERFLOW"),
  );
  assert.deepEqual([...countWords(names)].filter(([, count]) => count > 1), []);
});
