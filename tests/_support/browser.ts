/**
 * Real browsers for tests: Debian's Chromium and Firefox. `AIKV_TEST_CHROMIUM` and
 * `AIKV_TEST_FIREFOX` name others.
 */

import { type Browser, chromium, firefox, type Page } from "playwright-core";
import { hasProgram, redisTest } from "./redis_tools.ts";
import { sampled } from "./scale.ts";
import { shared } from "./shared.ts";

/** It draws no window around a page, which more than halves the cost of opening one. */
const SHELL = "chromium-headless-shell";
const CHROMIUM = Deno.env.get("AIKV_TEST_CHROMIUM") ??
  (hasProgram(SHELL) ? SHELL : "chromium");
const FIREFOX = Deno.env.get("AIKV_TEST_FIREFOX") ?? "firefox-esr";
/** A machine that is busy is slow to draw. */
export const WAIT_MS = 30_000;

/** Switches off the background networking that Playwright's profile leaves on. */
const FIREFOX_PREFERENCES = {
  "browser.region.network.url": "",
  "browser.region.update.enabled": false,
  "browser.topsites.contile.enabled": false,
  "dom.push.connection.enabled": false,
  "extensions.blocklist.enabled": false,
  "extensions.systemAddon.update.enabled": false,
  "network.captive-portal-service.enabled": false,
  "network.dns.disabled": true,
  "network.trr.mode": 5,
};

/** Chromium, with the back/forward cache that its users have. */
export async function launchBrowser(): Promise<Browser> {
  return chromium.launch({
    executablePath: await pathOf(CHROMIUM),
    ignoreDefaultArgs: ["--disable-back-forward-cache"],
    // Its sandbox takes rights that containers do not have. DNS is answered here.
    args: [
      "--no-sandbox",
      "--disable-gpu",
      "--host-resolver-rules=MAP *.example 127.0.0.1",
      // The shell has no such cache otherwise.
      "--enable-bfcache",
    ],
  });
}

export async function launchFirefox(): Promise<Browser> {
  return firefox.launch({
    // This channel speaks WebDriver BiDi, so it needs no patched build. From 1.65 on,
    // Playwright sends a command that Firefox ESR 153 lacks.
    channel: "moz-firefox",
    executablePath: await pathOf(FIREFOX),
    firefoxUserPrefs: FIREFOX_PREFERENCES,
  });
}

const BROWSERS = {
  Chromium: { program: CHROMIUM, get: shared(launchBrowser) },
  Firefox: { program: FIREFOX, get: shared(launchFirefox) },
};

export type BrowserName = keyof typeof BROWSERS;
export const BROWSER_NAMES = Object.keys(BROWSERS) as readonly BrowserName[];

let turn = 0;

/** The browsers for a test that suits all. Below scale 1, the tests of a file take them in turn. */
export function nextBrowsers(): readonly BrowserName[] {
  return sampled(BROWSER_NAMES, [BROWSER_NAMES[turn++ % BROWSER_NAMES.length]]);
}

/** Defines a test that is given a browser; ignored where there is none. */
export function browserTest(
  name: string,
  run: (browser: Browser) => Promise<void>,
  browserName: BrowserName = "Chromium",
): void {
  const { program, get } = BROWSERS[browserName];
  redisTest(name, async () => {
    const browser = await get();
    try {
      await run(browser);
    } finally {
      for (const context of browser.contexts()) await context.close();
    }
  }, [program]);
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
