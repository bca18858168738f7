/// <reference lib="dom" />
/** Tests of the library in the tabs of one site, in each browser. */

import { strict as assert } from "node:assert";
import type { CDPSession, Page } from "playwright-core";
import {
  type BrowserName,
  browserTest,
  nextBrowsers,
  WAIT_MS,
} from "../_support/browser.ts";
import { repositoryRoot } from "../_support/mod.ts";
import { buildPackage } from "./_installed.ts";
import { servePages, type Site } from "./_pages.ts";

/** `shown` is set while a page is ready: to whether it came from the back/forward cache. */
const PAGES = {
  "/index.html": `<!doctype html><script type="module">
    globalThis.aikv = await import("./browser/aikv.mjs");
    globalThis.shown = { persisted: false };
    onpagehide = () => delete globalThis.shown;
    onpageshow = ({ persisted }) => globalThis.shown = { persisted };
  </script><a href="other.html">Leave</a>`,
  "/other.html": `<!doctype html><script>
    onpagehide = () => delete globalThis.shown;
    onpageshow = ({ persisted }) => globalThis.shown = { persisted };
  </script>`,
  "/worker.mjs": `import { open } from "./browser/aikv.mjs";
    postMessage(await (await open("./data")).incr("n"));`,
};
const POLL_MS = 20;

export interface TabsOptions {
  /** Of every response. */
  readonly headers?: Readonly<Record<string, string>>;
  /** More texts to serve, by their paths. */
  readonly pages?: Readonly<Record<string, string>>;
  /** All, unless this is given. */
  readonly browsers?: readonly BrowserName[];
}

/**
 * Defines a test for each of its browsers. `newTab` opens another tab, in which `aikv` is the
 * module. An uncaught error in a tab fails the test.
 */
export function tabsTest(
  name: string,
  run: (
    newTab: () => Promise<Page>,
    site: Site,
    browserName: BrowserName,
  ) => Promise<void>,
  { headers, pages, browsers = nextBrowsers() }: TabsOptions = {},
): void {
  for (const browserName of browsers) {
    browserTest(`${name}, in ${browserName}`, async (browser) => {
      await (built ??= buildPackage());
      const folder = `${repositoryRoot}dist/npm`;
      await using site = servePages(folder, { ...PAGES, ...pages }, headers);
      await using context = await browser.newContext();
      context.setDefaultTimeout(WAIT_MS);
      const problems: string[] = [];
      const newTab = async (): Promise<Page> => {
        const tab = await context.newPage();
        tab.on("pageerror", (error) => problems.push(String(error)));
        await tab.goto(site.origin);
        await untilShown(tab, "/");
        return tab;
      };
      await run(newTab, site, browserName);
      assert.deepEqual(problems, []);
    }, browserName);
  }
}

let built: Promise<void> | undefined;

/**
 * Resolves to whether the page came from the back/forward cache. Playwright's own waits
 * expect a `load` event, which such a page does not have.
 */
async function untilShown(tab: Page, path: string): Promise<boolean> {
  const question = `location.pathname === "${path}" && globalThis.shown`;
  for (const endMs = Date.now() + WAIT_MS;;) {
    // A navigation destroys the context of a call.
    const answer = await tab.evaluate(question).catch((error) => error);
    if (answer?.persisted !== undefined) return answer.persisted;
    assert(Date.now() < endMs, `${path} is not shown: ${answer}`);
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
}

/** Follows a link to a page of the site that does not use the library. */
export async function followLink(tab: Page): Promise<void> {
  await tab.evaluate(() =>
    void setTimeout(() => document.querySelector("a")!.click())
  );
  await untilShown(tab, "/other.html");
}

/** Undoes {@linkcode followLink}. Resolves to `pageshow.persisted`: whether the page has kept its state. */
export async function goBack(tab: Page): Promise<boolean> {
  await tab.evaluate(() => void setTimeout(() => history.back()));
  return await untilShown(tab, "/");
}

/** Playwright's own DevTools session of a tab, which its API does not offer. */
function ownSessionOf(tab: Page): Pick<CDPSession, "send"> {
  // deno-lint-ignore no-explicit-any -- Its internals have no types.
  return (tab as any)._connection.toImpl(tab).delegate._mainFrameSession
    ._client;
}

/** Freezes a tab of Chromium, with its workers. Resolves to the function that resumes it. */
export async function freeze(tab: Page): Promise<() => Promise<void>> {
  const session = ownSessionOf(tab);
  // That session keeps the tab in the foreground, where it is never frozen.
  await session.send("Emulation.setFocusEmulationEnabled", { enabled: false });
  await session.send("Page.setWebLifecycleState", { state: "frozen" });
  return async () => {
    await session.send("Page.setWebLifecycleState", { state: "active" });
    await session.send("Emulation.setFocusEmulationEnabled", { enabled: true });
  };
}
