/**
 * The library under `appendfsync always` on Linux and ext4, in a machine whose power is cut.
 * A cut loses the page cache. The emulated disk has no volatile cache of its own.
 */

import { strict as assert } from "node:assert";
import { cp, mkdir, writeFile } from "node:fs/promises";
import { repositoryRoot, SeededRandom, testSeed } from "../../_support/mod.ts";
import { wholeNumberIn } from "../../_support/scale.ts";
import { temporaryDirectory } from "../../_support/temporary.ts";
import { programTest } from "../../unit/deploy/_programs.ts";
import { buildPackage, outputOf } from "../_installed.ts";
import { MACHINE_PROGRAMS, makeDisk, runUntil } from "./_machine.ts";

const CUTS = wholeNumberIn("AIKV_TEST_ROUNDS", 1) ?? 20;
const ENGINES = ["memory", "lsm"];

const INIT = `#!/busybox sh
/busybox echo booted
/busybox mount -t proc proc /proc
exec /node /writer.cjs
`;
/** Each transaction adds a key and a list's element, and raises a counter. */
const WRITER = `const { writeSync } = require("node:fs");
const { open } = require("/aikv/aikv.cjs");
const valueOf = (n) => String(n).padEnd(n % 7 * 300, "x");
for (const engine of ${JSON.stringify(ENGINES)}) {
  open("/data-" + engine, { config: { "storage-engine": engine }, exclusive: true }).then(async (db) => {
    let count = Number(await db.get("count"));
    const numbers = Array.from({ length: count }, (_, n) => n);
    const values = count === 0 ? [] : await db.mget(...numbers);
    const isWhole = numbers.every((n) => values[n] === valueOf(n)) &&
      String(await db.lrange("list", 0, -1)) === String(numbers);
    writeSync(1, "found " + engine + " " + count + " " + isWhole + "\\n");
    for (;;) {
      await db.transaction([["SET", count, valueOf(count)], ["RPUSH", "list", count], ["INCR", "count"]]);
      writeSync(1, "wrote " + engine + " " + ++count + " true\\n");
      const maintenance = engine === "lsm" ? ["LSM", "CHECKPOINT"] : ["BGREWRITEAOF"];
      if (count % 40 === 0) db.connect().call(...maintenance).catch(() => {});
    }
  });
}`;

async function makeRoot() {
  await buildPackage();
  const root = `${await temporaryDirectory()}/root`;
  const node = (await outputOf(["node", "-p", "process.execPath"])).trim();
  for (const folder of ["dev", "proc", "tmp"]) {
    await mkdir(`${root}/${folder}`, { recursive: true });
  }
  for (const [library] of (await outputOf(["ldd", node])).matchAll(/\/\S+/g)) {
    await cp(library, root + library, { dereference: true });
  }
  await cp(node, `${root}/node`);
  await outputOf(["sh", "-c", `cp "$(command -v busybox)" '${root}'`]);
  await cp(`${repositoryRoot}dist/npm`, `${root}/aikv`, { recursive: true });
  await writeFile(`${root}/init`, INIT, { mode: 0o755 });
  await writeFile(`${root}/writer.cjs`, WRITER);
  return root;
}

programTest(
  [...MACHINE_PROGRAMS, "busybox", "node", "$AIKV_TEST_KERNEL"],
  `${CUTS} power cuts lose no acknowledged write of either engine`,
  async () => {
    const root = await makeRoot();
    const disk = `${root}.disk`;
    await makeDisk(root, disk, "1G");
    const random = new SeededRandom(testSeed());
    const acknowledged = { memory: 0, lsm: 0 };
    // The last boot only checks.
    for (let boot = 0; boot <= CUTS; boot++) {
      const goals = {};
      await runUntil(disk, "init=/init", (line) => {
        const [, what, engine, count, isWhole] =
          /^(found|wrote) (\w+) (\d+) (\w+)$/.exec(line) ?? [];
        if (what === undefined) return false;
        assert(
          isWhole === "true" && count >= acknowledged[engine],
          `boot ${boot}: ${line} of ${acknowledged[engine]}`,
        );
        acknowledged[engine] = Number(count);
        goals[engine] ??= Number(count) + random.integer(1, 100);
        return ENGINES.every((one) => acknowledged[one] >= goals[one]);
      });
    }
    assert(ENGINES.every((engine) => acknowledged[engine] > CUTS));
  },
);
