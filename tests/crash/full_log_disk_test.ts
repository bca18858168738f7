/** A server whose log is on a disk that is full, and then is not. */

import { strict as assert } from "node:assert";
import { startServer } from "../_support/mod.ts";
import { SmallDisk } from "./_small_disk.ts";

const DISK_MEGABYTES = 8;
const LINES = 300;
const LINE = /^\d+:M \d\d \w{3} \d{4} \d\d:\d\d:\d\d\.\d{3} [.*#-] .+$/;

const probe = SmallDisk.make(DISK_MEGABYTES);
const isThere = typeof probe !== "string";
if (isThere) probe[Symbol.dispose]();
const reason = isThere ? "" : ` (ignored: cannot mount a small disk: ${probe})`;

Deno.test({
  name: `a server whose log is on a full disk serves on${reason}`,
  ignore: !isThere,
  fn: async () => {
    using disk = SmallDisk.make(DISK_MEGABYTES) as SmallDisk;
    const path = `${disk.directory}/a.log`;
    const options = ["--logfile", path, "--log-rotate-size", "16kb"];
    await using server = await startServer({ options });
    using client = await server.connect();
    disk.fill(0);
    for (let i = 0; i < LINES; i++) {
      assert.equal(await client.call("DEBUG", "LOG", "x".repeat(50)), "OK");
    }
    disk.empty();
    assert.equal(await client.call("DEBUG", "LOG", "kept"), "OK");
    const lines = (await Deno.readTextFile(path)).trimEnd().split("\n");
    const [kept, lost] = lines.slice(-2);
    assert.match(kept, /DEBUG LOG: kept$/);
    const lostCount = Number(
      /Log lines lost while the log was not writable: (\d+)$/.exec(lost)?.[1],
    );
    assert(lostCount > 0 && lostCount <= LINES, lost);
    // The line for which there was room only in part.
    const torn = lines.filter((line) => !LINE.test(line));
    assert(torn.length <= 1, torn.join("\n"));
  },
});
