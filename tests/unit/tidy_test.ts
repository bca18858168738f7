import { strict as assert } from "node:assert";
import { dirname, join, normalize } from "node:path";
import { fileURLToPath } from "node:url";
import {
  functionLengths,
  importSpecifiers,
  type StrippedSource,
  stripSource,
} from "./_source_text.ts";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const FILE_LINES_MAX = 700;
const FUNCTION_LINES_MAX = 100;
/** An interpreter's loop has a case for each operation, and a call for each would cost more than most of them. */
const LONG_FUNCTION_FILES = ["src/scripting/lua/vm.ts"];

/**
 * Which folders of src/ each of them may import, besides itself. `main.ts` may import all. The
 * order is: main → server → commands → keyspace → effects, core → base.
 */
const MAY_IMPORT: Readonly<Record<string, readonly string[]>> = {
  base: [],
  platform: ["base"],
  core: ["base"],
  config: ["base"],
  local_cluster: ["base", "config", "cluster"],
  moving: ["base", "commands", "replication", "cluster"],
  effects: ["base", "core"],
  keyspace: ["base", "core", "config", "effects"],
  json: ["base", "core", "keyspace"],
  observability: ["base", "core", "config", "effects", "keyspace"],
  telemetry: ["base", "commands", "observability"],
  storage: ["base", "core", "config", "effects", "keyspace"],
  acl: ["base", "core", "config", "effects", "keyspace"],
  pubsub: ["base", "core", "config", "effects", "keyspace"],
  scripting: ["base", "core", "config", "effects", "keyspace", "acl"],
  replication: ["base", "core", "config", "effects", "keyspace", "storage"],
  cluster: ["base", "core", "config", "effects", "keyspace", "storage"],
  commands: [
    ...["base", "core", "config", "effects", "keyspace", "acl", "pubsub"],
    "json",
  ],
  http: ["base", "config"],
  io_threads: ["base"],
  metrics: ["base", "commands", "observability", "cluster", "http"],
  server: [
    ...["base", "core", "config", "effects", "keyspace", "acl", "pubsub"],
    ...["commands", "json", "observability", "scripting", "storage"],
    ...["replication", "cluster", "http"],
  ],
};

/** Besides those, types of these, which are gone once compiled: interfaces, no dependencies. */
const MAY_IMPORT_TYPES: Readonly<Record<string, readonly string[]>> = {
  commands: [
    ...["observability", "storage", "scripting", "replication", "cluster"],
  ],
  server: ["platform"],
};

/**
 * Which rooms of src/server may import which others, types included. Whoever needs
 * more of the server says in an interface of its own what that is.
 */
const ROOMS: Readonly<Record<string, readonly string[]>> = {
  clients: [],
  console: [],
  changes: [],
  execution: ["clients", "changes"],
  scripts: ["execution", "changes"],
  durability: ["execution", "clients"],
  replication: ["execution", "clients"],
  migration: ["clients"],
  cluster: ["clients", "execution", "bus", "forwarding"],
  forwarding: ["execution", "clients"],
  bus: ["clients"],
};

/** What src/ may name only in src/platform and src/main.ts. */
const ENVIRONMENT =
  /\bDeno\.|\bDate\.now\b|\bnew Date\(\)|\bperformance\.now\b|\bMath\.random\b|\bcrypto\.getRandomValues\b/;

interface SourceFile {
  /** From the repository's root, with forward slashes. */
  readonly path: string;
  readonly text: string;
  readonly stripped: StrippedSource;
  /** Paths of the repository's files that it imports, types included. */
  readonly imports: readonly string[];
  /** Those of which it imports more than types. */
  readonly valueImports: readonly string[];
}

function listFiles(folder: string): string[] {
  const paths: string[] = [];
  try {
    for (const entry of Deno.readDirSync(join(ROOT, folder))) {
      const path = folder === "" ? entry.name : `${folder}/${entry.name}`;
      // In a work tree of its own, .git is a file.
      if (entry.isFile && !isForeign(path)) paths.push(path);
      else if (entry.isDirectory && !isForeign(path)) {
        paths.push(...listFiles(path));
      }
    }
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
  return paths.sort();
}

function isForeign(path: string): boolean {
  return [".git", ".work", "node_modules", "wasm", "dist", "console/dist"]
    .includes(path);
}

function readSources(): ReadonlyMap<string, SourceFile> {
  const paths = ["src", "asm", "tests", "bench", "console", "npm"].flatMap(
    listFiles,
  )
    .filter((path) => /\.tsx?$/.test(path));
  const known = new Set(paths);
  return new Map(paths.map((path) => {
    const text = Deno.readTextFileSync(join(ROOT, path));
    const stripped = stripSource(text);
    const relative = importSpecifiers(stripped)
      .filter(({ specifier }) => specifier.startsWith("."))
      .map(({ specifier, isTypeOnly }) => ({
        target: resolveImport(path, specifier, known),
        isTypeOnly,
      }));
    const imports = relative.map(({ target }) => target);
    const valueImports = relative.filter(({ isTypeOnly }) => !isTypeOnly)
      .map(({ target }) => target);
    return [path, { path, text, stripped, imports, valueImports }];
  }));
}

/** AssemblyScript leaves out the extension, and `index` with it. */
function resolveImport(
  from: string,
  specifier: string,
  known: ReadonlySet<string>,
): string {
  const path = normalize(join(dirname(from), specifier)).replaceAll("\\", "/");
  const candidates = [path, `${path}.ts`, `${path}/index.ts`];
  return candidates.find((candidate) => known.has(candidate)) ?? path;
}

const sources = readSources();
const srcFiles = [...sources.values()].filter(({ path }) =>
  path.startsWith("src/")
);

/** The folder of src/ that a file belongs to; `main.ts` for the files beside it. */
function folderOf(path: string): string {
  const parts = path.split("/");
  return parts.length > 2 ? parts[1] : "main.ts";
}

function assertNone(problems: readonly string[], rule: string): void {
  assert.deepEqual(problems, [], `${rule}:\n  ${problems.join("\n  ")}\n`);
}

Deno.test("src imports go only in the direction that the design allows", () => {
  const problems = srcFiles.flatMap(({ path, imports, valueImports }) => {
    const folder = folderOf(path);
    if (folder === "main.ts") return [];
    const allowed = MAY_IMPORT[folder];
    if (allowed === undefined) return [`${path}: no rule for src/${folder}`];
    return imports
      .filter((target) => target.startsWith("src/"))
      .filter((target) => {
        const targetFolder = folderOf(target);
        const isAllowedType = !valueImports.includes(target) &&
          (MAY_IMPORT_TYPES[folder] ?? []).includes(targetFolder);
        return targetFolder !== folder && !isAllowedType &&
          !allowed.includes(targetFolder);
      })
      .map((target) => `${path} imports ${target}`);
  });
  assertNone(problems, "Wrong direction");
});

Deno.test("a room of the server imports no other but those below it, not even types", () => {
  const roomOf = (path: string) =>
    /^src\/server\/(?:(\w+)\/)?(?:\w+\/)*\w+\.ts$/.exec(path)?.[1] ?? "";
  const problems = srcFiles.flatMap(({ path, imports }) => {
    const room = roomOf(path);
    if (room === "") return [];
    const allowed = ROOMS[room];
    if (allowed === undefined) return [`${path}: no rule for this room`];
    return imports
      .filter((target) => target.startsWith("src/server/"))
      .filter((target) => ![room, ...allowed].includes(roomOf(target)))
      .map((target) => `${path} imports ${target}`);
  });
  assertNone(problems, "Wrong direction between rooms");
});

Deno.test("nobody but src/serve.ts is given the whole server", () => {
  const problems = srcFiles
    .filter(({ path, imports }) =>
      path !== "src/serve.ts" && imports.includes("src/server/server.ts")
    )
    .map(({ path }) => path);
  assertNone(problems, "Import of src/server/server.ts");
});

Deno.test("a folder of src that has a mod.ts is entered through it", () => {
  const problems = srcFiles.flatMap(({ path, imports }) =>
    imports.filter((target) =>
      target.startsWith("src/") && folderOf(target) !== folderOf(path) &&
      // The base is a shelf of independent files.
      folderOf(target) !== "base" &&
      sources.has(`src/${folderOf(target)}/mod.ts`) &&
      target !== `src/${folderOf(target)}/mod.ts`
    ).map((target) => `${path} imports ${target}`)
  );
  assertNone(problems, "Not through mod.ts");
});

Deno.test("only src/core imports the WASM build output, and only src/serve.ts says where it is", () => {
  const problems = srcFiles.flatMap(({ path, imports }) =>
    imports.filter((target) => target.startsWith("wasm/"))
      .filter(() => !["core", "main.ts"].includes(folderOf(path)))
      .map((target) => `${path} imports ${target}`)
  );
  assertNone(problems, "Import of wasm/ outside src/core");
});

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

Deno.test("only src/platform and src/main.ts name Deno, the clock and randomness", () => {
  const problems = srcFiles
    .filter(({ path }) => !["platform", "main.ts"].includes(folderOf(path)))
    .flatMap(({ path, stripped }) =>
      stripped.codeOnly.split("\n").flatMap((line, index) =>
        ENVIRONMENT.test(line) ? [`${path}:${index + 1}: ${line.trim()}`] : []
      )
    );
  assertNone(problems, "Environment outside src/platform");
});

Deno.test("imports of src and of asm exist and form no cycle", () => {
  const problems: string[] = [];
  const finished = new Set<string>();
  const visit = (path: string, trail: readonly string[]) => {
    const start = trail.indexOf(path);
    if (start >= 0) {
      problems.push([...trail.slice(start), path].join(" → "));
      return;
    }
    if (finished.has(path)) return;
    for (const target of sources.get(path)?.valueImports ?? []) {
      if (target.endsWith(".ts") && !isGenerated(target)) {
        if (!sources.has(target)) problems.push(`${path}: no ${target}`);
        visit(target, [...trail, path]);
      }
    }
    finished.add(path);
  };
  for (const path of sources.keys()) {
    if (/^(?:src|asm)\//.test(path)) visit(path, []);
  }
  assertNone(problems, "Cycles or missing files");
});

function isGenerated(path: string): boolean {
  return path.startsWith("wasm/");
}

Deno.test("every source file is reachable from the program, the build or a test", () => {
  const allText = [...sources.values()]
    .filter(({ path }) =>
      /^(tests|bench)\//.test(path) || path === "asm/build.ts"
    )
    .map(({ text }) => text).join("\n") +
    Deno.readTextFileSync(join(ROOT, "deno.json")) +
    Deno.readTextFileSync(join(ROOT, "bin/aikv-server"));
  const roots = [...sources.keys()].filter((path) =>
    ["src/main.ts", "asm/index.ts", "console/main.tsx"].includes(path) ||
    ["npm/server.ts", "npm/start.ts", "npm/polyfills.ts"].includes(path) ||
    path === "src/io_worker.ts" ||
    /_(?:test|bench)\.ts$/.test(path) || allText.includes(path) ||
    // A script that is run by hand says how at its top.
    sources.get(path)!.text.includes(`deno run --allow-all ${path}`)
  );
  const reached = new Set<string>();
  const visit = (path: string) => {
    if (reached.has(path)) return;
    reached.add(path);
    for (const target of sources.get(path)?.imports ?? []) visit(target);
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

/** Folders whose comments name the thing they are about. */
const NAMING_FOLDERS = /^(?:asm|src|console)\//;

Deno.test("comments begin with the thing that they are about, not with What or Who", () => {
  // A line comment begins where the line before is none.
  const opening =
    /(?:\/\*\*[\s*]*|(?<!\/\/.*\n[ \t]*)\/\/ )(?:What|Who|Whoever)\b.*/g;
  const problems = [...sources.values()]
    .filter(({ path }) => NAMING_FOLDERS.test(path))
    .flatMap(({ path, text }) =>
      [...text.matchAll(opening)].map(([comment]) => `${path}: ${comment}`)
    );
  assertNone(problems, "Comments without a noun");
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
  ].join("\n");
  const stripped = stripSource(source);
  assert.deepEqual(importSpecifiers(stripped), [
    { specifier: "./a.ts", isTypeOnly: false },
    { specifier: "../d.ts", isTypeOnly: true },
  ]);
  assert.equal(stripped.codeOnly.includes("Deno"), false, stripped.codeOnly);
  assert.match(stripped.codeOnly, /\? 1 \/ 2 : 3;/);
  assert.equal(stripped.codeOnly.split("\n").length, 4);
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
