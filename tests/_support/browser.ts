/**
 * A real browser for tests of the console: Debian's Chromium. `AIKV_TEST_CHROMIUM`
 * names another.
 */

import { type Browser, chromium, type Page } from "playwright-core";
import { hasProgram, redisTest } from "./redis_tools.ts";
import { shared } from "./shared.ts";

/** It draws no window around a page, which more than halves the cost of opening one. */
const SHELL = "chromium-headless-shell";
const CHROMIUM = Deno.env.get("AIKV_TEST_CHROMIUM") ??
  (hasProgram(SHELL) ? SHELL : "chromium");
/** A machine that is busy is slow to draw. */
const WAIT_MS = 30_000;

export async function launchBrowser(): Promise<Browser> {
  return chromium.launch({
    executablePath: await pathOf(CHROMIUM),
    // Its sandbox takes rights that containers do not have. DNS is answered here.
    args: [
      "--no-sandbox",
      "--disable-gpu",
      "--host-resolver-rules=MAP *.example 127.0.0.1",
    ],
  });
}

const sharedBrowser = shared(launchBrowser);

/** Defines a test that is given a browser; ignored where there is none. */
export function browserTest(
  name: string,
  run: (browser: Browser) => Promise<void>,
): void {
  redisTest(name, async () => {
    const browser = await sharedBrowser();
    try {
      await run(browser);
    } finally {
      for (const context of browser.contexts()) await context.close();
    }
  }, [CHROMIUM]);
}

/** A page of its own, as of a new user; fails the test if a script does. */
export async function newPage(
  browser: Browser,
  options: Parameters<Browser["newContext"]>[0] = {},
): Promise<{ page: Page; problems: string[] }> {
  const context = await browser.newContext(options);
  context.setDefaultTimeout(WAIT_MS);
  const page = await context.newPage();
  const problems: string[] = [];
  page.on("pageerror", (error) => problems.push(error.stack ?? String(error)));
  page.on("console", (message) => {
    if (message.type() === "error") problems.push(message.text());
  });
  return { page, problems };
}

async function pathOf(program: string): Promise<string> {
  if (program.includes("/")) return program;
  for (const folder of (Deno.env.get("PATH") ?? "").split(":")) {
    const path = `${folder}/${program}`;
    if (await Deno.stat(path).then(() => true, () => false)) return path;
  }
  throw new Error(`no ${program} on PATH`);
}
