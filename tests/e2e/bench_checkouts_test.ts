/** The benchmark's builds of other commits, in a repository whose build only writes a file. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import {
  checkoutOf,
  commitOf,
  lastRelease,
  ROOT,
} from "../../bench/servers/checkouts.ts";
import { temporaryDirectory } from "../_support/temporary.ts";

Deno.test("the benchmark finds the release that CI names", () => {
  assert.match(lastRelease(ROOT), /^[0-9a-f]{8,40}$/);
});

Deno.test("a release is built once, a failed build is not reused, and changed sources show", async () => {
  const [root, cache] = [
    await temporaryDirectory(),
    await temporaryDirectory(),
  ];
  const git = (line) => execFileSync("git", line.split(" "), { cwd: root });
  const write = (path, text) => Deno.writeTextFileSync(`${root}/${path}`, text);
  const commit = (build) => {
    write("deno.json", JSON.stringify({ tasks: { "build-server": build } }));
    git("add .");
    git("-c user.name=test -c user.email= commit --no-gpg-sign -m build");
    return commitOf(root);
  };
  git("init --quiet");
  const [release, broken] = [
    commit("echo once >> ../builds"),
    commit("exit 1"),
  ];
  Deno.mkdirSync(`${root}/.ci`);
  write(".ci/run", `readonly LAST_RELEASE=${release}\n`);
  for (const name of ["release", "HEAD~"]) {
    assert.equal(commitOf(checkoutOf(name, root, cache)), release);
    assert.throws(() => checkoutOf(broken, root, cache), /build-server failed/);
  }
  assert.equal(Deno.readTextFileSync(`${cache}/aikv-bench/builds`), "once\n");
  assert.throws(() => checkoutOf("nothing", root, cache), /nothing is neither/);
  assert.equal(commitOf(root), broken);
  write("deno.json", "{}");
  assert.equal(commitOf(root), `${broken}-dirty`);
});
