/** The projects in examples/, and the package under bundlers and Jest. */

import { strict as assert } from "node:assert";
import { cp, rm, writeFile } from "node:fs/promises";
import { browserTest, newPage } from "../_support/browser.ts";
import { findFreePort, repositoryRoot } from "../_support/mod.ts";
import { findNode } from "../_support/node.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { blocksOf } from "../unit/docs/_manual.ts";
import {
  installPackage,
  npmInstall,
  outputOf,
  packageToInstall,
  pinned,
} from "./_installed.ts";

const JEST = ["jest@30.5.2", "jest-environment-jsdom@30.5.2"];
const ENV = { NEXT_TELEMETRY_DISABLED: "1", NO_COLOR: "1" };
const node = await findNode();

function nodeTest(name, fn) {
  Deno.test({ name: name + node.reason, ignore: node.path === undefined, fn });
}

async function installExample(name) {
  const cwd = await temporaryDirectory();
  await cp(`${repositoryRoot}examples/${name}`, cwd, { recursive: true });
  await npmInstall(cwd, await packageToInstall());
  return cwd;
}

/** Runs a program, with all that it starts, until it is disposed of. */
function begin(cwd, [program, ...args], env = {}) {
  const child = new Deno.Command(program, {
    ...{ args, cwd, env: { ...ENV, ...env }, detached: true },
    ...{ stdin: "null", stdout: "null", stderr: "inherit" },
  }).spawn();
  return {
    async [Symbol.asyncDispose]() {
      Deno.kill(-child.pid, "SIGKILL");
      await child.status;
    },
  };
}

/** Asks until the response matches. */
async function untilServed(url, pattern) {
  for (let text, tries = 0;; tries++) {
    text = await fetch(url).then((response) => response.text()).catch(String);
    if (pattern.test(text)) return;
    assert(tries < 600, `${url}: ${text.slice(0, 2000)}`);
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
}

nodeTest(
  "the Next.js example works in development, after a hot reload, and in production",
  async () => {
    const cwd = await installExample("next");
    const serve = (script) => {
      const port = findFreePort();
      const words = [
        "npm",
        "run",
        script,
        "--",
        "-H",
        "127.0.0.1",
        "-p",
        `${port}`,
      ];
      return { url: `http://127.0.0.1:${port}`, ...begin(cwd, words) };
    };
    const visit = async (url) =>
      Number(/Visit (\d+)/.exec(await (await fetch(url)).text())[1]);
    let visits;
    {
      await using dev = serve("dev");
      await untilServed(`${dev.url}/visits`, /"visits":0/);
      assert.equal(await visit(dev.url), 1);
      await writeFile(`${cwd}/app/db.js`, 'await db.set("visits", 100);', {
        flag: "a",
      });
      await untilServed(`${dev.url}/visits`, /"visits":100/);
      await cp(`${repositoryRoot}examples/next/app/db.js`, `${cwd}/app/db.js`);
      visits = await visit(dev.url);
    }
    await outputOf(["npm", "run", "build"], { cwd, env: ENV });
    await using production = serve("start");
    await untilServed(
      `${production.url}/visits`,
      new RegExp(`"visits":${visits}`),
    );
    assert.equal(await visit(production.url), visits + 1);
  },
);

nodeTest(
  "the web process and the worker of the queue example each outlive the other",
  async () => {
    const cwd = await installExample("queue");
    const PORT = `${findFreePort()}`;
    const url = `http://127.0.0.1:${PORT}`;
    const post = async (body) =>
      assert((await fetch(url, { method: "POST", body })).ok);
    await using stack = new AsyncDisposableStack();
    {
      await using _web = begin(cwd, ["node", "web.mjs"], { PORT });
      await untilServed(url, /^\[\]$/);
      await post("one");
      stack.use(begin(cwd, ["node", "worker.mjs"]));
      await untilServed(url, /ONE/);
    }
    stack.use(begin(cwd, ["node", "web.mjs"], { PORT }));
    await untilServed(url, /ONE/);
    await post("two");
    await untilServed(url, /TWO/);
  },
);

browserTest(
  "the Vite example works in development and in production",
  async (browser) => {
    const cwd = await installExample("vite");
    await outputOf(["npm", "run", "build"], { cwd, env: ENV });
    for (const script of ["dev", "start"]) {
      const port = `${findFreePort()}`;
      const url = `http://127.0.0.1:${port}`;
      await using _vite = begin(cwd, [
        "npm",
        "run",
        script,
        "--",
        "--host",
        "127.0.0.1",
        "--port",
        port,
      ]);
      await untilServed(url, /Clicks/);
      const { page } = await newPage(browser);
      const other = await page.context().newPage();
      for (const tab of [page, other]) await tab.goto(url);
      await other.getByText("Clicks: 0").waitFor();
      await page.getByText("Clicks: 0").click();
      await other.getByText("Clicks: 1").waitFor();
      await page.close();
      await other.reload();
      await other.getByText("Clicks: 1").click();
      await other.getByText("Clicks: 2").waitFor();
      await other.close();
    }
  },
);

const PROGRAM = `import { open, start } from "aikv";
(async () => {
  const db = await open("data", { config: { "storage-engine": "lsm" } });
  await db.ftCreate("i", "SCHEMA", "t", "TEXT").catch(() => {});
  const count = await db.eval("return redis.call('INCR', 'n')", 0);
  await db.close();
  const server = await start();
  await server.stop();
  console.log(count, await start({ runAs: "process" }).catch(({ code }) => code));
})();`;

nodeTest(
  "the package works as the READMEs print it, in a bundle, and in Jest's jsdom",
  async (t) => {
    const cwd = await installPackage(
      pinned("esbuild"),
      pinned("ioredis"),
      ...JEST,
    );
    await t.step("READMEs", async () => {
      for (const page of ["README.md", "npm/README.md"]) {
        const { text } = blocksOf(page).find(({ text }) =>
          text.includes("open(")
        );
        await writeFile(`${cwd}/readme.mjs`, text);
        assert.equal(
          await outputOf(["node", "readme.mjs"], { cwd }),
          "hello\n",
        );
      }
    });
    await t.step("esbuild", async () => {
      const alone = await temporaryDirectory();
      await writeFile(`${cwd}/main.js`, PROGRAM);
      const forms = [["out.cjs"], ["out.mjs", "--format=esm", "--minify"]];
      for (const [index, [name, ...options]] of forms.entries()) {
        await outputOf([
          ...["npx", "esbuild", "main.js", "--bundle", "--platform=node"],
          ...[`--outfile=${alone}/${name}`, ...options],
        ], { cwd });
        assert.equal(
          await outputOf(["node", name], { cwd: alone, env: ENV }),
          `${index + 1} AIKV_UNSUPPORTED\n`,
        );
      }
      await rm(`${cwd}/main.js`);
    });
    await t.step("Jest", async () => {
      await writeFile(
        `${cwd}/db.test.js`,
        `const { open } = require("aikv");
      test("a database", async () => {
        const db = await open();
        await db.rpush("l", "é", new Uint8Array([97]));
        expect(await db.lrange("l", 0, -1)).toStrictEqual(["é", "a"]);
        await expect(db.get("l")).rejects.toThrow(/WRONGTYPE/);
        await expect(db.multi()).rejects.toBeInstanceOf(TypeError);
        await db.close();
      });`,
      );
      for (const env of ["jsdom", "node"]) {
        await outputOf(["npx", "jest", `--env=${env}`], { cwd });
      }
    });
  },
);
