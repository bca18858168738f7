/** Runs the application of `_load_program.ts` beside a deployment, and checks what it saw. */

import { strict as assert } from "node:assert";
// This puts the package into Deno's cache, since the container has no network.
import "ioredis";
import { type Container, type Engine, eventually } from "./_engine.ts";
import type { LoadSettings, Progress } from "./_load_program.ts";
import { IS_LONG, note } from "./_scenario.ts";

const STOP_MS_MAX = 300_000;

export class Load {
  readonly #container: Container;

  constructor(engine: Engine, settings: LoadSettings) {
    this.#container = engine.start({
      name: "load",
      image: "aikv",
      network: engine.connect(),
      user: "999:999",
      entrypoint: ["/image/deno", "run", "-A", "--frozen", "--cached-only"],
      args: ["/app/tests/e2e/deploy/_load_program.ts"],
      variables: {
        LOAD: JSON.stringify(settings),
        LOAD_IS_LONG: `${IS_LONG}`,
      },
    });
  }

  /** The latest report, which replaces the others in the log. */
  get #progress(): Progress | undefined {
    const lines = this.#container.log.split("\n");
    const index = lines.slice(0, -1).findLastIndex((one) => one[0] === "{");
    if (index < 0) return undefined;
    this.#container.log = lines.slice(index).join("\n");
    return JSON.parse(lines[index]);
  }

  /** Resolves when every worker has had further writes acknowledged. */
  async advances(): Promise<Progress> {
    const before = this.#progress?.counts ?? [];
    await eventually("every client writes", () => {
      assert(this.#container.isRunning, "the load has ended");
      return this.#progress?.counts.every((count, worker) =>
        count >= (before[worker] ?? 0) + 5
      ) === true;
    });
    return this.#progress!;
  }

  /** Runs a step in which requests may fail, and waits until all clients are served again. */
  async survives(what: string, step: () => Promise<void>): Promise<string[]> {
    const before = await this.advances();
    note(what);
    await step();
    const after = await this.advances();
    const failures = after.failures.slice(before.failures.length);
    const repeats = after.repeats.slice(before.repeats.length);
    const sum = ({ counts }: Progress) => counts.reduce((a, b) => a + b);
    note(
      `  ${
        sum(after) - sum(before)
      } writes, ${failures.length} failed, ${repeats.length} repeated; longest so far ${after.longestMs} ms`,
    );
    assert.deepEqual(after.lost, []);
    return [...failures, ...repeats.map((text) => `${text} was repeated`)];
  }

  /** Runs a step in which no request may fail, and no write be executed twice. */
  async isUndisturbedBy(
    what: string,
    step: () => Promise<void>,
  ): Promise<void> {
    assert.deepEqual(await this.survives(what, step), [], what);
  }

  /** Stops writing, and checks that every acknowledged write is there. */
  async verify(): Promise<void> {
    await this.#container.stop(STOP_MS_MAX);
    await eventually("the last report", () => {
      const { log } = this.#container;
      assert(!log.includes("Uncaught"), log);
      return this.#progress?.isVerified === true;
    });
    const { counts, lost } = this.#progress!;
    assert.deepEqual(lost, []);
    note(`all ${counts.reduce((a, b) => a + b)} acknowledged writes are there`);
  }
}
