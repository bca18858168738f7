/** `aikv-backup restore` on a made-up archive with cross-shard transactions. */

import { strict as assert } from "node:assert";
import { dirname } from "node:path";
import { Archive } from "../../src/tools/backup/archive/archive.ts";
import {
  sampled,
  SeededRandom,
  startServer,
  testSeed,
} from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { History, KEYS, START_MS } from "../unit/tools/backup/_history.ts";
import { MemoryStorage } from "../unit/tools/backup/_memory_storage.ts";
import { TestArchive, urlOf } from "./_backup.ts";

for (const skewMs of sampled([0, 3000], [0])) {
  Deno.test(`with clocks up to ${skewMs} ms off, a restored server has whole transactions`, async () => {
    const storage = new MemoryStorage();
    const made = new Archive(storage);
    await made.create("id");
    const history = new History(new SeededRandom(testSeed()), {
      durationMs: 20_000,
      skewMs,
      engine: "memory",
      isEventful: false,
    });
    await history.run(made);
    const archive = new TestArchive(await temporaryDirectory());
    for (const [name, bytes] of storage.objects) {
      const path = `${archive.place}/${name}`;
      await Deno.mkdir(dirname(path), { recursive: true });
      await Deno.writeFile(path, bytes);
    }
    await using server = await startServer();
    using client = await server.connect();
    const restored = async (): Promise<Set<string>> => {
      const values = await client.call("MGET", ...KEYS) as string[];
      return history.assertConsistent(
        new Map(KEYS.map((key, index) => [key, values[index] ?? ""])),
      );
    };
    const timeMs = START_MS + 10_000;
    await archive.restore(server, timeMs);
    const present = await restored();
    assert(
      history.acknowledgedBy(timeMs - skewMs).every((id) => present.has(id)),
    );
    const options = ["--to", urlOf(server), "--replace", "--low-memory"];
    await archive.expect(0, "restore", ...options);
    assert((await restored()).size > present.size);
  });
}
