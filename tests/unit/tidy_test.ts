import { strict as assert } from "node:assert";
import { join, posix } from "node:path";
import { ENTRY_POINTS, layerOf } from "./_layers.ts";
import {
  assertNone,
  isGenerated,
  listFiles,
  ROOT,
  sources,
  srcFiles,
} from "./_sources.ts";
import {
  functionLengths,
  importSpecifiers,
  stripSource,
} from "./_source_text.ts";

const FILE_LINES_MAX = 700;
const FUNCTION_LINES_MAX = 100;
/** An interpreter's loop has a case for each operation, and a call for each would cost more than most of them. */
const LONG_FUNCTION_FILES = ["src/scripting/lua/vm.ts"];

/** What src/ may name only in src/platform and the entry points. */
const ENVIRONMENT =
  /\bDeno\.|\bDate\.now\b|\bnew Date\(\)|\bperformance\.now\b|\bMath\.random\b|\bcrypto\.getRandomValues\b/;

Deno.test("asm never imports src, and src never imports asm", () => {
  const problems = [...sources.values()].flatMap(({ path, imports }) =>
    imports.filter((target) =>
      (path.startsWith("asm/") && target.startsWith("src/")) ||
      (path.startsWith("src/") && target.startsWith("asm/"))
    ).map((target) => `${path} imports ${target}`)
  );
  assertNone(problems, "Import across the WASM boundary");
});

// Elsewhere the linter looks, which does not know AssemblyScript.
Deno.test("asm imports nothing that it does not use", () => {
  const problems = [...sources.values()].flatMap(({ path, stripped }) => {
    if (!path.startsWith("asm/")) return [];
    const words = stripped.codeOnly.match(/[\w$]+/g) ?? [];
    const counts = new Map<string, number>();
    for (const word of words) counts.set(word, (counts.get(word) ?? 0) + 1);
    return [...stripped.codeOnly.matchAll(/^import \{([^}]*)\}/gm)]
      .flatMap(([, names]) => names.match(/[\w$]+(?=\s*(?:,|$))/g) ?? [])
      .filter((name) => counts.get(name) === 1)
      .map((name) => `${path} does not use ${name}`);
  });
  assertNone(problems, "Unused import");
});

Deno.test("src and asm import neither tests nor bench", () => {
  const problems = [...sources.values()].flatMap(({ path, imports }) =>
    imports.filter((target) =>
      /^(src|asm)\//.test(path) && /^(tests|bench)\//.test(target)
    ).map((target) => `${path} imports ${target}`)
  );
  assertNone(problems, "Import of test code");
});

Deno.test("only src/platform and the entry points name Deno, the clock and randomness", () => {
  const problems = srcFiles
    .filter(({ path }) => !["platform", ENTRY_POINTS].includes(layerOf(path)))
    .flatMap(({ path, stripped }) =>
      stripped.codeOnly.split("\n").flatMap((line, index) =>
        ENVIRONMENT.test(line) ? [`${path}:${index + 1}: ${line.trim()}`] : []
      )
    );
  assertNone(problems, "Environment outside src/platform");
});

Deno.test("every source file is reachable from the program, the build or a test", () => {
  const allText = [...sources.values()]
    .filter(({ path }) =>
      /^(tests|bench)\//.test(path) || path === "asm/build.ts"
    )
    .map(({ text }) => text).join("\n") +
    Deno.readTextFileSync(join(ROOT, "deno.json")) +
    Deno.readTextFileSync(join(ROOT, "bin/aikv-server"));
  const named = [...new Set(allText.match(/(?<![\w./-])[\w./-]+\.tsx?/g))].join(
    "\n",
  );
  const roots = [...sources.keys()].filter((path) =>
    ["src/main.ts", "asm/index.ts", "console/main.tsx"].includes(path) ||
    ["npm/server.ts", "npm/mod.ts", "npm/asn1.ts"].includes(path) ||
    /^npm\/browser\/(mod|own|worker)\.ts$/.test(path) ||
    path === "src/bin/executable_tools.ts" ||
    path === "bundle/runtime/main.ts" ||
    /^src\/bin\/\w+_worker\.ts$/.test(path) ||
    /^asm\/types\/\w+\/constants\.ts$/.test(path) ||
    /^tests\/unit\/types\/\w+\/fixture\.ts$/.test(path) ||
    /_(?:test|bench)\.ts$/.test(path) || named.includes(path) ||
    // A script that is run by hand says how at its top.
    sources.get(path)!.text.includes(`deno run --allow-all ${path}`)
  );
  const reached = new Set<string>();
  const visit = (path: string) => {
    if (reached.has(path)) return;
    reached.add(path);
    const source = sources.get(path);
    if (source === undefined) return;
    source.imports.forEach(visit);
    // Workers and child processes are named by a relative path, not imported.
    for (const [, name] of source.text.matchAll(/"(\.\.?\/[^"]+\.ts)"/g)) {
      visit(posix.join(posix.dirname(path), name));
    }
  };
  roots.forEach(visit);
  const dead = [...sources.keys()].filter((path) => !reached.has(path));
  assertNone(dead, "Dead files");
});

Deno.test("files and functions are short enough to hold in the head", () => {
  const problems = [...sources.values()].flatMap(({ path, text, stripped }) => {
    const lineCount = text.split("\n").length - 1;
    const long = functionLengths(stripped)
      .filter((each) => each.lineCount > FUNCTION_LINES_MAX)
      .filter(() => !LONG_FUNCTION_FILES.includes(path))
      .map((each) =>
        `${path}:${each.line}: function of ${each.lineCount} lines`
      );
    return lineCount > FILE_LINES_MAX
      ? [`${path}: ${lineCount} lines`, ...long]
      : long;
  });
  assertNone(
    problems,
    `More than ${FILE_LINES_MAX} lines a file or ${FUNCTION_LINES_MAX} a function`,
  );
});

/** Text files that people write; what tools generate is left out. */
function writtenFiles(): string[] {
  return listFiles("").filter((path) =>
    !/\.(?:wasm|svg|png|ico|rdb|aof|bin|lock|log)$/.test(path)
  );
}

Deno.test("no comment holds a leftover marker", () => {
  // Put together here, so that this file does not hold them.
  const markers = [["TO", "DO"], ["FIX", "ME"], ["XX", "X"]]
    .map((halves) => halves.join("")).join("|");
  const pattern = new RegExp(`(?://|^\\s*/?\\*|#|<!--).*\\b(?:${markers})\\b`);
  assertNone(linesMatching(writtenFiles(), pattern), "Leftover markers");
});

Deno.test("commands are told apart by their traits, not by their names", () => {
  const paths = [...sources.keys()].filter((path) =>
    /^src\/(server|cluster|persistence|replication)\//.test(path)
  );
  const pattern =
    /fullName [!=]== "|\.has\((\w+\.)?fullName\)|\[(\w+\.)?fullName\]/;
  assertNone(linesMatching(paths, pattern), "Comparison of a command's name");
});

/** Their tables have a small bound, or are rarely used. */
const SMALL_TABLE_FILES = [
  "src/cluster/bus/pending_handshakes.ts",
  "src/cluster/node/delta_store.ts",
  "src/cluster/node/cluster_bus.ts",
  "src/cluster/slot_migration/node/stored_orders.ts",
  "src/cluster/topology/route.ts",
  "src/core/record_segments.ts",
  "src/persistence/lsm/read_ahead.ts",
  "src/platform/_http_servers.ts",
  "src/tools/cluster_admin/rotate_secret.ts",
];

// A new iterator walks all deleted entries at the front. LinkedMap and Queue have none.
Deno.test("no Map or Set is used as a queue", () => {
  const problems = srcFiles
    .filter(({ path }) => !SMALL_TABLE_FILES.includes(path))
    .flatMap(({ path, stripped: { codeOnly } }) => {
      const tables = [...codeOnly.matchAll(
        /(#?\w+)(?:: [^=\n]+)? = new (?:Map|Set)\b/g,
      )].map(([, name]) => name);
      const ofIterator =
        /\.(?:keys|values|entries)\(\)\s*\.next\(\)|const \[\w+\] = [\w.#]+\.(?:keys|values|entries)\(\)/g;
      const ofTable = /const \[.*\] = (?:this\.)?(#?\w+);/g;
      return [
        ...codeOnly.matchAll(ofIterator),
        ...[...codeOnly.matchAll(ofTable)]
          .filter(([, name]) => tables.includes(name)),
      ].map(([text]) => `${path}: ${text}`);
    });
  assertNone(problems, "First entry of a new iterator");
});

Deno.test("no file names a path of somebody's machine", () => {
  const folders = ["work", "home", "root", "Users"].join("|");
  const pattern = new RegExp(`(?<![\\w.~/}*)-])/(?:${folders})/\\w`);
  assertNone(linesMatching(writtenFiles(), pattern), "Machine paths");
});

function linesMatching(paths: readonly string[], pattern: RegExp): string[] {
  return paths.flatMap((path) =>
    Deno.readTextFileSync(join(ROOT, path)).split("\n")
      .flatMap((line, index) =>
        pattern.test(line) ? [`${path}:${index + 1}: ${line.trim()}`] : []
      )
  );
}

Deno.test("the image has the build output that the programs load", () => {
  const loaded = srcFiles.flatMap(({ text, valueImports }) => [
    ...valueImports.filter(isGenerated),
    ...[...text.matchAll(/readProgramFile\(\s*"(wasm\/[^"]+)"/g)]
      .map(([, path]) => path),
  ]);
  assert(loaded.length > 0);
  const dockerfile = Deno.readTextFileSync(join(ROOT, "Dockerfile"));
  const missing = [...new Set(loaded)].filter((path) =>
    !dockerfile.includes(`/app/${path}`)
  );
  assertNone(missing, "Not copied by the Dockerfile");
});

Deno.test("source stripping keeps code and drops comments and strings", () => {
  const source = [
    'import { a } from "./a.ts"; // Deno.x',
    'const b = `t ${a("}", `${1}`)} Deno.y`; /* Deno.z',
    '*/ const c = /["`/]/.test("Deno.q") ? 1 / 2 : 3;',
    'export type { d } from "../d.ts";',
    'let e: import("./e.ts").E;',
  ].join("\n");
  const stripped = stripSource(source);
  assert.deepEqual(importSpecifiers(stripped), [
    { specifier: "./a.ts", isTypeOnly: false },
    { specifier: "../d.ts", isTypeOnly: true },
    { specifier: "./e.ts", isTypeOnly: false },
  ]);
  assert.equal(stripped.codeOnly.includes("Deno"), false, stripped.codeOnly);
  assert.match(stripped.codeOnly, /\? 1 \/ 2 : 3;/);
  assert.equal(stripped.codeOnly.split("\n").length, 5);
});

Deno.test("function lengths count from the head to the closing brace", () => {
  const source = stripSource(
    [
      "function one() {",
      "  if (x) {",
      "  }",
      "}",
      "class Two {",
      "  async #three(a: number) {",
      "    return a;",
      "  }",
      "}",
      "export function four(",
      "  a: number,",
      "): void {",
      "}",
    ].join("\n"),
  );
  assert.deepEqual(functionLengths(source), [
    { line: 1, lineCount: 4 },
    { line: 6, lineCount: 3 },
    { line: 10, lineCount: 4 },
  ]);
});
