/** `package.json` and the lock file. */
import assert from "node:assert/strict";
import manifest from "../../../package.json" with { type: "json" };
import { repositoryRoot } from "../../_support/mod.ts";
import { temporaryDirectory } from "../../_support/temporary.ts";

const read = (path: string) => Deno.readTextFileSync(repositoryRoot + path);

Deno.test("the npm package has the programs of bin/", () => {
  assert.deepEqual(
    Object.keys(manifest.bin).sort(),
    [...Deno.readDirSync(`${repositoryRoot}bin`)].map(({ name }) => name)
      .sort(),
  );
});

Deno.test("package.json does not change how Deno resolves modules", () => {
  assert.deepEqual(
    Object.keys(manifest).filter((key) => /dependencies|^type$/i.test(key)),
    [],
  );
  assert.equal(JSON.parse(read("deno.json")).nodeModulesDir, "none");
});

Deno.test("a global install from Git is refused where npm would leave a dead link", async () => {
  const cwd = `${await temporaryDirectory()}/git-cloneAb12`;
  await Deno.mkdir(cwd);
  const passes = (global: string, links: string) =>
    new Deno.Command(Deno.execPath(), {
      args: ["run", "-A", `${repositoryRoot}npm/check_install.cjs`],
      cwd,
      env: { npm_config_global: global, npm_config_install_links: links },
    }).outputSync().success;
  assert.deepEqual(
    [passes("true", ""), passes("true", "true"), passes("", "")],
    [false, true, true],
  );
});

Deno.test("the lock file names no registry", () => {
  assert.doesNotMatch(read("deno.lock"), /https?:\/\//);
});

Deno.test("a release is published after its smoke test, and names its repository", () => {
  const workflow = read(".github/workflows/release.yml");
  assert.match(
    workflow,
    /task compile[^]*offline_start_test[^]*upload-artifact/,
  );
  assert.match(workflow, /\n {2}npm:\n {4}needs: binaries\n/);
  assert.match(workflow, /\n {2}publish:\n {4}needs: binaries\n/);
  assert.match(
    workflow,
    /repository\.url=.*\$GITHUB_REPOSITORY[^]*npm publish/,
  );
});
