import { strict as assert } from "node:assert";
import * as esbuild from "esbuild";
import { PoolFiles } from "../../../src/platform/browser/files.ts";
import { MemorySlot } from "../../../src/platform/browser/slots.ts";
import { browserTest, newPage } from "../../_support/browser.ts";
import { repositoryRoot } from "../../_support/mod.ts";
import { servePages } from "../../e2e/_pages.ts";

const ASSERT = `const text = JSON.stringify;
const ok = (value, message) => { if (!value) throw new Error(message); };
const equal = (one, other) => ok(text(one) === text(other), text(one) + " is not " + text(other));
export const strict = { ok, equal, deepEqual: equal };`;

browserTest("all that files must do, in a browser", async (browser) => {
  const { outputFiles } = await esbuild.build({
    entryPoints: [`${repositoryRoot}tests/unit/platform/_in_browser.ts`],
    ...{ bundle: true, write: false, format: "esm" },
    alias: {
      "node:assert": `data:text/javascript,${encodeURIComponent(ASSERT)}`,
    },
  });
  await esbuild.stop();
  await using site = servePages("", {
    "/index.html": "",
    "/suite.js": outputFiles[0].text,
  });
  const { page } = await newPage(browser);
  await page.goto(site.origin);
  const results = await page.evaluate(() =>
    new Promise((resolve, reject) => {
      const worker = new Worker("suite.js", { type: "module" });
      worker.onmessage = ({ data }) => resolve(data);
      worker.onerror = ({ message }) => reject(new Error(message));
    })
  );
  await page.context().close();
  assert(results.length >= 16);
  assert.deepEqual(results.filter(([, outcome]) => outcome !== "ok"), []);
});

Deno.test("a pool whose table is cut short at any byte has the names from before or after", async () => {
  for (let cut = 0; cut < 120; cut++) {
    const slots = {};
    const open = () =>
      PoolFiles.open((name) =>
        Promise.resolve(slots[name] ??= new MemorySlot())
      );
    const files = await open();
    for (const name of ["old", "new"]) {
      files.open(name, { mode: "append" }).write(
        new TextEncoder().encode(name),
      );
    }
    const { write } = MemorySlot.prototype;
    slots.b.write = (bytes, at) =>
      write.call(slots.b, bytes.subarray(0, cut), at);
    assert.throws(() => files.rename("new", "old"), { code: "ENOSPC" });
    const again = await open();
    const state = again.readDirectory(".").sort()
      .map((name) =>
        `${name}=${new TextDecoder().decode(again.readFile(name))}`
      );
    assert.match(String(state), /^(new=new,old=old|old=new)$/);
    for (const name of ["a", "b"]) {
      write.call(slots[name], Uint8Array.of(0, 0), { at: 9 });
    }
    await assert.rejects(open(), /corrupt/);
  }
});
