/**
 * A process that uses a store in files until somebody kills it: it adds one to a count
 * that all share, and to its own, in one transaction, and says each time that this is
 * done. Arguments: folder, name.
 */

import { FileStore } from "../../src/cluster/metadata_store/files/file_store.ts";
import { DenoFiles } from "../../src/platform/deno/files.ts";
import { SystemRandom } from "../../src/platform/random.ts";
import { LEASE_MS, LOG_BYTES_MIN } from "./_store_settings.ts";

const [folder, name] = Deno.args;
const store = new FileStore(folder, {
  files: new DenoFiles(),
  random: new SystemRandom(),
  logBytesMin: LOG_BYTES_MIN,
});

async function register(): Promise<void> {
  const lease = await store.openLease(LEASE_MS, () => {
    console.log("ended");
    register();
  });
  const changes = [{ key: `alive/${name}`, value: "", lease }];
  await store.commit({ conditions: [], changes });
}

await register();
for (;;) {
  const { entries } = await store.read("");
  const countOf = (key: string) => Number(entries.get(key)?.value ?? 0) + 1;
  const own = countOf(`by/${name}`);
  const outcome = await store.commit({
    conditions: [{
      key: "count",
      revision: entries.get("count")?.revision ?? 0,
    }],
    changes: [
      { key: "count", value: String(countOf("count")) },
      { key: `by/${name}`, value: String(own) },
    ],
  });
  if (outcome.kind === "unknown") console.log(outcome.reason);
  if (outcome.kind === "done") console.log(own);
}
