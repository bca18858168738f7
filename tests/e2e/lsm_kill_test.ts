import { strict as assert } from "node:assert";
import { fileURLToPath } from "node:url";
import { DenoFiles } from "../../src/platform/deno/files.ts";
import { scaledUp, SeededRandom, testSeed } from "../_support/mod.ts";
import {
  openStore,
  readAll,
  SMALL,
  sorted,
} from "../unit/persistence/lsm/_store.ts";
import { contentsAt } from "./_lsm_changes.ts";

const ROUNDS = scaledUp(4, "AIKV_KILL_ROUNDS");

/** Starts a writer, kills it after a while; the last epoch it was told is safe. */
async function writeAndKill(
  directory: string,
  killAfterMs: number,
): Promise<number> {
  const file = (path: string) => fileURLToPath(new URL(path, import.meta.url));
  const child = new Deno.Command(Deno.execPath(), {
    args: [
      ...["run", "--allow-read", "--allow-write"],
      file("./_lsm_writer.ts"),
      directory,
      file("../../wasm/aikv_lsm.wasm"),
    ],
    stdout: "piped",
    stderr: "inherit",
  }).spawn();
  let output = "";
  let killer: ReturnType<typeof setTimeout> | undefined;
  for await (const text of child.stdout.pipeThrough(new TextDecoderStream())) {
    output += text;
    if (killer === undefined && output.includes("open\n")) {
      killer = setTimeout(() => child.kill("SIGKILL"), killAfterMs);
    }
  }
  await child.status;
  return Number(output.match(/(\d+)\n[^\n]*$/)?.[1] ?? 0);
}

Deno.test("a store whose process is killed has every batch that was acknowledged, whole", async () => {
  const directory = Deno.makeTempDirSync({ prefix: "aikv-lsm-kill-" });
  try {
    const random = new SeededRandom(testSeed());
    let acknowledged = 0;
    for (let round = 0; round < ROUNDS; round++) {
      acknowledged = Math.max(
        acknowledged,
        await writeAndKill(directory, random.integer(0, 400)),
      );
      const store = await openStore(new DenoFiles(), SMALL, directory);
      const { epoch } = store;
      assert.ok(
        epoch >= acknowledged && epoch <= acknowledged + 1,
        `epoch ${epoch}, acknowledged ${acknowledged}`,
      );
      const found = JSON.stringify(await readAll(store));
      const expected = [false, true].map((isNextDropDone) =>
        JSON.stringify(sorted(contentsAt(epoch, isNextDropDone)))
      );
      assert.ok(expected.includes(found), `round ${round}: ${found}`);
      await store.close();
      acknowledged = epoch;
    }
    assert.ok(acknowledged > 0, "nothing was ever written");
  } finally {
    Deno.removeSync(directory, { recursive: true });
  }
});
