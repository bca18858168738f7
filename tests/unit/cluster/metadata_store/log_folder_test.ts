import { strict as assert } from "node:assert";
import { LogFolder } from "../../../../src/cluster/metadata_store/files/log_folder.ts";
import { DenoFiles } from "../../../../src/platform/deno/files.ts";
import { SystemRandom } from "../../../../src/platform/random.ts";

Deno.test("polling stops listing an unchanged folder, and finds each new log file", () => {
  const path = Deno.makeTempDirSync();
  const files = new DenoFiles();
  const readDirectory = files.readDirectory.bind(files);
  let listingCount = 0;
  files.readDirectory = (path) => {
    listingCount++;
    return readDirectory(path);
  };
  const add = (number: number, modifiedSeconds: number) => {
    Deno.writeTextFileSync(`${path}/log-${number}`, "");
    Deno.utimeSync(path, modifiedSeconds, modifiedSeconds);
  };
  try {
    const folder = new LogFolder(path, { files, random: new SystemRandom() });
    add(1, 1000);
    assert.equal(folder.pollLast(), 1);
    // A coarse clock gives the second change the time of the first.
    add(2, 1000);
    for (let poll = 0; poll < 20; poll++) assert.equal(folder.pollLast(), 2);
    assert.equal(listingCount, 3);
    add(7, 1002);
    assert.equal(folder.pollLast(), 7);
  } finally {
    Deno.removeSync(path, { recursive: true });
  }
});
