import assert from "node:assert/strict";
import { dirname } from "node:path";
import { temporaryDirectory } from "../_support/temporary.ts";
import { lintedFiles } from "./files.ts";

const UNUSED =
  "@inline\nexport function one(): u32 { const two = 2; return 1; }\n";

async function projectWith(files) {
  const root = await temporaryDirectory();
  for (const [path, text] of Object.entries(files)) {
    await Deno.mkdir(dirname(`${root}/${path}`), { recursive: true });
    await Deno.writeTextFile(`${root}/${path}`, text);
  }
  return root;
}

async function lint(files, env = {}) {
  const { success, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "-A", import.meta.resolve("./run.ts")],
    cwd: await projectWith(files),
    env,
  }).output();
  const decoder = new TextDecoder();
  return { success, text: decoder.decode(stdout) + decoder.decode(stderr) };
}

Deno.test("new files are found by folder, extension or first line; exempt ones are not", async () => {
  const root = await projectWith({
    "asm/index.ts": "",
    "asm/new/type.ts": "",
    "bin/aikv-server": "#!/bin/sh\n",
    "bin/new": "#!/usr/bin/env bash\n",
    "bin/script": "#!/usr/bin/env node\n// not sh\n",
    "deploy/library.sh": "",
    "node_modules/other/run.sh": "",
  });
  assert.deepEqual(lintedFiles(root), {
    assemblyScript: ["asm/new/type.ts"],
    shell: ["bin/new", "deploy/library.sh"],
  });
});

Deno.test("a problem in a new AssemblyScript file fails the check", async () => {
  const { success, text } = await lint({ "asm/new.ts": UNUSED });
  assert.match(text, /no-unused-vars/);
  assert.equal(success, false);
});

Deno.test("a file that the linter cannot parse is named and skipped", async () => {
  const { success, text } = await lint({ "asm/new.ts": "function f( {{" });
  assert.match(text, /asm\/new.ts is skipped/);
  assert.equal(success, true);
});

Deno.test("a missing shellcheck fails the check in CI only", async () => {
  const files = { "new.sh": "#!/bin/sh\n" };
  const PATH = await temporaryDirectory();
  assert.equal((await lint(files, { PATH, CI: "" })).success, true);
  assert.equal((await lint(files, { PATH, CI: "true" })).success, false);
});
