/** Processes that share a store in files, killed and stopped at any moment. */

import { strict as assert } from "node:assert";
import { FileStore } from "../../src/cluster/metadata_store/files/file_store.ts";
import { DenoFiles } from "../../src/platform/deno/files.ts";
import { SystemRandom } from "../../src/platform/random.ts";
import { scaled, SeededRandom, sleep, testSeed } from "../_support/mod.ts";
import { LEASE_MS, LOG_BYTES_MIN } from "./_store_settings.ts";

const WORKERS = 4;
const KILLS = 25 * scaled(1, "AIKV_CRASH_ROUNDS");
const PAUSE_MS_MAX = 300;
const WAIT_MS_MAX = 30_000;
const SCRIPT = new URL("./_store_worker.ts", import.meta.url)
  .pathname;

/** A worker that is started again whenever it was killed. */
class Worker {
  readonly #folder: string;
  readonly name: string;
  #process: Deno.ChildProcess | undefined = undefined;
  #output: Promise<void> = Promise.resolve();
  /** The last count that it has said to be done. */
  doneCount = 0;
  endedLeases = 0;

  constructor(folder: string, name: string) {
    this.#folder = folder;
    this.name = name;
    this.start();
  }

  start(): void {
    this.#process = new Deno.Command(Deno.execPath(), {
      args: [
        "run",
        "--allow-all",
        "--no-check",
        SCRIPT,
        this.#folder,
        this.name,
      ],
      stdin: "null",
      stdout: "piped",
    }).spawn();
    this.#output = this.#listen(this.#process);
  }

  async #listen(process: Deno.ChildProcess): Promise<void> {
    let rest = "";
    const texts = process.stdout.pipeThrough(new TextDecoderStream());
    for await (const text of texts) {
      const lines = (rest + text).split("\n");
      rest = lines.pop()!;
      for (const line of lines) {
        if (line === "ended") this.endedLeases++;
        else this.#take(Number(line), line);
      }
    }
  }

  #take(count: number, line: string): void {
    assert.ok(count > this.doneCount, `${this.name}: ${line}`);
    this.doneCount = count;
  }

  signal(signal: Deno.Signal): void {
    this.#process!.kill(signal);
  }

  async kill(): Promise<void> {
    this.signal("SIGKILL");
    await this.#process!.status;
    await this.#output;
  }
}

async function until(isDone: () => boolean | Promise<boolean>): Promise<void> {
  const end = performance.now() + WAIT_MS_MAX;
  while (!await isDone()) {
    assert.ok(performance.now() < end, "it does not go on");
    await sleep(10);
  }
}

Deno.test("a store in files goes on, and keeps what it said, whoever is killed or stopped", async () => {
  const random = new SeededRandom(testSeed());
  const directory = await Deno.makeTempDir({ prefix: "aikv-store-" });
  const folder = `${directory}/cluster`;
  const workers = Array.from(
    { length: WORKERS },
    (_, index) => new Worker(folder, `w${index}`),
  );
  const store = new FileStore(folder, {
    files: new DenoFiles(),
    random: new SystemRandom(),
    logBytesMin: LOG_BYTES_MIN,
  });
  try {
    const [stopped, ...others] = workers;
    await until(() => workers.every(({ doneCount }) => doneCount > 0));
    stopped.signal("SIGSTOP");
    const before = others.map(({ doneCount }) => doneCount);
    await until(() =>
      others.every(({ doneCount }, index) => doneCount > before[index] + 5)
    );
    // It is as good as gone, until it goes on.
    const isAlive = async () =>
      (await store.read("alive/")).entries.has(`alive/${stopped.name}`);
    await until(async () => !await isAlive());
    const { doneCount } = stopped;
    stopped.signal("SIGCONT");
    await until(() => stopped.doneCount > doneCount + 5);
    await until(isAlive);
    assert.equal(stopped.endedLeases, 1);

    for (let kills = 0; kills < KILLS; kills++) {
      const victim = random.pick(workers);
      await sleep(random.integer(0, PAUSE_MS_MAX));
      await victim.kill();
      await check(store, workers);
      victim.start();
    }
    await Promise.all(workers.map((worker) => worker.kill()));
    await check(store, workers);
    await sleep(LEASE_MS);
    await until(async () => (await store.read("alive/")).entries.size === 0);
  } finally {
    await Promise.all(workers.map((worker) => worker.kill().catch(() => {})));
    await store.close();
    await Deno.remove(directory, { recursive: true });
  }
});

/** Nothing that was said to be done is missing, and all of it was done once and as a whole. */
async function check(
  store: FileStore,
  workers: readonly Worker[],
): Promise<void> {
  const said = workers.map(({ doneCount }) => doneCount);
  const { entries } = await store.read("");
  const countOf = (key: string) => Number(entries.get(key)?.value ?? 0);
  const counts = workers.map(({ name }) => countOf(`by/${name}`));
  for (const [index, count] of counts.entries()) {
    assert.ok(count >= said[index], `${count} of ${said[index]}`);
  }
  const sum = counts.reduce((total, count) => total + count, 0);
  assert.equal(countOf("count"), sum);
}
