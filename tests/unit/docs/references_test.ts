import { strict as assert } from "node:assert";
import { dirname, join, normalize } from "node:path";
import { fileURLToPath } from "node:url";

const ROOT = fileURLToPath(new URL("../../../", import.meta.url));
/** Folders whose files the documentation names. Build output may be missing. */
const FOLDERS = [
  "asm",
  "bench",
  "bin",
  "bundle",
  "console",
  "deploy",
  "docs",
  "examples",
  "model",
  "npm",
  "playground",
  "src",
  "tests",
];

/** Paths of all files and folders below `folder`, relative to the root. */
function* pathsBelow(folder: string): Generator<string> {
  for (const entry of Deno.readDirSync(join(ROOT, folder))) {
    const path = join(folder, entry.name);
    yield path;
    if (entry.isDirectory) yield* pathsBelow(path);
  }
}

const PATHS = [
  ...[...Deno.readDirSync(ROOT)].map(({ name }) => name),
  ...FOLDERS.flatMap((folder) => [...pathsBelow(folder)]),
];

/** Files may be named without the folders that the text is about. */
function exists(name: string): boolean {
  const path = normalize(name).replace(/\/$/, "");
  return PATHS.some((one) => one === path || one.endsWith(`/${path}`));
}

/** The anchors that GitHub gives the headings of a page. */
function anchorsOf(text: string): string[] {
  return [...text.matchAll(/^#+ (.+)$/gm)].map(([, heading]) =>
    heading.toLowerCase().replace(/[^\w\s-]/g, "").replaceAll(" ", "-")
  );
}

Deno.test("the documentation names and links only what exists", () => {
  const missing: string[] = [];
  for (const document of PATHS.filter((path) => path.endsWith(".md"))) {
    const text = Deno.readTextFileSync(join(ROOT, document));
    for (const [, name] of text.matchAll(/`([\w./-]+)`/g)) {
      const isFile = /\.(?:ts|md)$/.test(name);
      const isFolder = FOLDERS.includes(name.split("/")[0]) &&
        name.includes("/");
      if ((isFile || isFolder) && !exists(name)) {
        missing.push(`${document}: ${name}`);
      }
    }
    for (const link of text.matchAll(/\]\(([\w./-]*)(?:#([\w-]+))?\)/g)) {
      const [, file, anchor] = link;
      const path = file === ""
        ? document
        : join(dirname(document), file).replace(/\/$/, "");
      const isThere = PATHS.includes(path) && (anchor === undefined ||
        anchorsOf(Deno.readTextFileSync(join(ROOT, path))).includes(anchor));
      if (!isThere) missing.push(`${document}: ${link[0]}`);
    }
  }
  assert.deepEqual(missing, []);
});

Deno.test("every decision is in the list of decisions", () => {
  const folder = join(ROOT, "docs/internals/decisions");
  const list = Deno.readTextFileSync(join(folder, "README.md"));
  const listed = [...list.matchAll(/^- \[\d+\]\((.+?)\)/gm)].map(([, name]) =>
    name
  );
  const files = [...Deno.readDirSync(folder)].map(({ name }) => name).sort();
  assert.deepEqual([...listed, "README.md"], files);
});
