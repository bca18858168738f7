/** The log of a real server: rotation, and what happens when it cannot be written. */

import { strict as assert } from "node:assert";
import { gunzipSync } from "node:zlib";
import { sleep, startServer } from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";

const LINE = /^\d+:M \d\d \w{3} \d{4} \d\d:\d\d:\d\d\.\d{3} [.*#-] .+$/;

async function until(isDone: () => boolean): Promise<void> {
  for (let i = 0; i < 1000 && !isDone(); i++) await sleep(10);
  assert(isDone());
}

function names(directory: string): string[] {
  return [...Deno.readDirSync(directory)].map(({ name }) => name).toSorted();
}

Deno.test("a server under load rotates its log by size, compresses it and loses no line", async () => {
  const directory = await temporaryDirectory();
  const options = ["--logfile", `${directory}/a.log`];
  await using server = await startServer({ options });
  using client = await server.connect();
  await client.call("CONFIG", "SET", "log-rotate-size", "4kb");
  await client.call("CONFIG", "SET", "log-rotate-keep", "1000");
  const count = 500;
  for (let i = 0; i < count; i++) await client.call("DEBUG", "LOG", `n${i}`);
  await until(() => names(directory).every((name) => /(gz|log)$/.test(name)));
  const texts = names(directory).map((name) => {
    const bytes = Deno.readFileSync(`${directory}/${name}`);
    const text = name.endsWith(".gz") ? gunzipSync(bytes) : bytes;
    assert(text.length <= 4096, `${name}: ${text.length}`);
    return new TextDecoder().decode(text);
  });
  assert(texts.length > 5);
  // The one that is written to comes first.
  const lines = [...texts.slice(1), texts[0]].join("").trimEnd().split("\n");
  assert.deepEqual(lines.filter((line) => !LINE.test(line)), []);
  assert.deepEqual(
    lines.flatMap((line) => /DEBUG LOG: n(\d+)$/.exec(line)?.[1] ?? []),
    Array.from({ length: count }, (_, i) => String(i)),
  );
});

Deno.test("CONFIG SET changes the level of one subsystem", async () => {
  const directory = await temporaryDirectory();
  const path = `${directory}/a.log`;
  const options = ["--logfile", path, "--log-levels", "storage=nothing"];
  await using server = await startServer({ options });
  using client = await server.connect();
  await client.call("SAVE");
  await client.call("CONFIG", "SET", "log-levels", "clients=verbose");
  using other = await server.connect();
  await other.call("SAVE");
  assert.deepEqual(
    (await Deno.readTextFile(path)).match(/Accepted|DB saved/g),
    ["Accepted", "DB saved"],
  );
});

Deno.test("a server whose log directory is removed serves on, and logs again when it is back", async () => {
  const directory = `${await temporaryDirectory()}/logs`;
  const path = `${directory}/a.log`;
  await Deno.mkdir(directory);
  await using server = await startServer({ options: ["--logfile", path] });
  using client = await server.connect();
  await until(() => Deno.readTextFileSync(path).includes("Ready to accept"));
  await Deno.remove(directory, { recursive: true });
  assert.equal(await client.call("DEBUG", "LOG", "lost"), "OK");
  server.signal("SIGHUP");
  assert.equal(await client.call("DEBUG", "LOG", "lost"), "OK");
  await Deno.mkdir(directory);
  await client.call("DEBUG", "LOG", "kept");
  assert.match(
    await Deno.readTextFile(path),
    /^.*DEBUG LOG: kept\n.*Log lines lost while the log was not writable: 2\n$/,
  );
});
