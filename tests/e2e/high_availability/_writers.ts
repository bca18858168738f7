/**
 * Applications that add numbers to a set with their own name, and print `NAME NUMBER` for each
 * write that was acknowledged.
 */

import assert from "node:assert/strict";
import { until } from "../../_support/contents.ts";
import { repositoryRoot } from "../../_support/mod.ts";
import { CLI, DENO, PASSWORD, WAIT_MS } from "./_site.ts";

/** The names of each program's writers. */
const PROGRAMS = {
  [`${DENO} ${repositoryRoot}tests/e2e/high_availability/_writer.ts`]: [
    "ioredis",
    "node-redis",
    "haproxy",
  ],
  [`/usr/bin/python3 -u ${repositoryRoot}tests/e2e/high_availability/_writer.py`]:
    ["redis-py"],
  [`sidekiq -c 2 -r ${repositoryRoot}tests/e2e/high_availability/_writer.rb`]: [
    "sidekiq",
  ],
};

export class Writers {
  #machine;
  #programs = new Map();

  constructor({ applications, first }, names) {
    this.#machine = applications;
    const hosts = first.map(({ address }) => address).join();
    for (const [command, all] of Object.entries(PROGRAMS)) {
      const own = all.filter((name) => names.includes(name));
      if (own.length === 0) continue;
      const program = applications.start(
        `SENTINELS=${hosts} PASSWORD=${PASSWORD} WRITERS=${own} exec ${command}`,
      );
      for (const name of own) this.#programs.set(name, program);
    }
  }

  #acknowledged(name) {
    const pattern = new RegExp(`(?<=^${name} )\\d+(?=\\n)`, "gm");
    return this.#programs.get(name).text.match(pattern) ?? [];
  }

  /** Waits until each has had more writes acknowledged than could have been under way. */
  async goOn() {
    const counts = [...this.#programs.keys()]
      .map((name) => [name, this.#acknowledged(name).length]);
    for (const [name, count] of counts) {
      await until(
        `${name} writes`,
        () => this.#acknowledged(name).length > count + 10,
        WAIT_MS,
      );
    }
  }

  async verify({ address }, port = 6379) {
    for (const name of this.#programs.keys()) {
      const acknowledged = this.#acknowledged(name);
      const { text } = await this.#machine
        .run(`${CLI} -h ${address} -p ${port} SMEMBERS ${name}`);
      const found = new Set(text.split("\n"));
      assert.deepEqual(acknowledged.filter((n) => !found.has(n)), [], name);
    }
  }
}
