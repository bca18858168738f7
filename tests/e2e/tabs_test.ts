/** The browsers of the tests treat a page as those of users do. */

import { strict as assert } from "node:assert";
import { followLink, freeze, goBack, tabsTest } from "./_tabs.ts";

tabsTest("a page comes back from the back/forward cache", async (newTab) => {
  const tab = await newTab();
  await tab.evaluate(() => globalThis.kept = 7);
  for (let round = 0; round < 2; round++) {
    await followLink(tab);
    assert.equal(await tab.evaluate(() => globalThis.kept), undefined);
    assert.equal(await goBack(tab), true);
    assert.equal(await tab.evaluate(() => globalThis.kept), 7);
  }
});

tabsTest(
  "a frozen tab gets its messages when it is resumed",
  async (newTab) => {
    const [tab, other] = [await newTab(), await newTab()];
    await tab.evaluate(() => {
      const events = [];
      for (const type of ["freeze", "resume"]) {
        document.addEventListener(type, () => events.push(type));
      }
      globalThis.heard = new Promise((resolve) => {
        globalThis.channel = new BroadcastChannel("news");
        channel.onmessage = () => resolve(events);
      });
    });
    const resume = await freeze(tab);
    await other.evaluate(() => new BroadcastChannel("news").postMessage(1));
    await resume();
    assert.deepEqual(await tab.evaluate(() => heard), ["freeze", "resume"]);
  },
  { browsers: ["Chromium"] },
);
