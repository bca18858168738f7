/** Commands that add many names to a listpack, which they do not search if all are new. */

import assert from "node:assert/strict";
import { times } from "./suite/_fixture.ts";
import { LocalNode } from "./suite/_node.ts";

const WRITES: Readonly<Record<string, (name: string) => string[]>> = {
  HSET: (name) => [name, "77"],
  SADD: (name) => [name],
  ZADD: (name) => ["77", name],
};

for (const [command, wordsOf] of Object.entries(WRITES)) {
  Deno.test(`${command} of many names adds none twice`, async () => {
    const node = await LocalNode.start();
    const add = (key: string, names: readonly string[]) =>
      node.run(command, key, ...names.flatMap(wordsOf));
    const old = ["old", "12", "-5000", "", "x".repeat(64)];
    for (const stored of [[], old]) {
      // The longest commands make the value outgrow its listpack.
      for (const count of [15, 16, 40, 126, 510]) {
        for (const last of [...old, "new0", "new9", "77", "012"]) {
          const names = [...times(count, (i) => `new${i}`), last];
          node.run("DEL", "k", "singly");
          for (const name of stored) add("k", [name]);
          const added = new Set([...stored, ...names]).size - stored.length;
          assert.equal(add("k", names), `${added}`, `${count} and "${last}"`);
          for (const name of [...stored, ...names]) add("singly", [name]);
          assert.deepEqual(
            node.run("DEBUG", "DIGEST-VALUE", "k"),
            node.run("DEBUG", "DIGEST-VALUE", "singly"),
          );
        }
      }
    }
  });
}
