/** What the tests of Compose and of the chart have in common. */

import { strict as assert } from "node:assert";
import { earlierRelease } from "../../_support/earlier_release.ts";
import { repositoryRoot } from "../../_support/mod.ts";
import { Namespaces } from "../../_support/namespaces.ts";
import { programTest } from "../../unit/deploy/_programs.ts";
import { type Container, Engine } from "./_engine.ts";

/** `AIKV_DEPLOY_LONG=1` adds scenarios, and keeps the delays that the chart sets. */
export const IS_LONG: boolean = Deno.env.get("AIKV_DEPLOY_LONG") === "1";

/**
 * Configuration for the short tests, which share their machine: a node that gets no CPU
 * for half a second would be replaced, and that may fail a request.
 */
export const PATIENCE: string = IS_LONG
  ? ""
  : "cluster-failover-timeout 3000\n";

/** The tag of the image from which upgrades start. */
export const EARLIER_TAG = "earlier";

/** Declares a test with an engine that has the images; it prints their logs if it fails. */
export function deploymentTest(
  program: string,
  name: string,
  scenario: (engine: Engine) => Promise<void>,
  obstacle?: string,
): void {
  const problem = obstacle ?? Namespaces.problem();
  if (problem !== undefined) {
    return Deno.test.ignore(`${name} (ignored: ${problem})`, () => {});
  }
  programTest([program, "etcd", "etcdctl", "redis-cli"], name, async () => {
    await using engine = new Engine();
    try {
      const earlier = `aikv:${EARLIER_TAG}`;
      const names = ["aikv", "aikv:current", "aikv:rebuilt"];
      const checkout = earlierRelease();
      if (checkout === undefined) names.push(earlier);
      else await engine.build(checkout, earlier);
      await engine.build(repositoryRoot, ...names);
      await scenario(engine);
    } catch (error) {
      console.log(engine.logs());
      throw error;
    }
  });
}

/** Says what a test does next, with the time, as the servers' logs do. */
export function note(text: string): void {
  console.log(`${new Date().toISOString().slice(11, 23)} ${text}`);
}

/** Checks that the slots are spread evenly over so many masters with so many replicas each. */
export async function assertShape(
  node: Container,
  shards: number,
  replicas: number,
  cli: readonly string[] = ["redis-cli"],
): Promise<void> {
  const { stdout, text } = await node.exec(...cli, "cluster", "nodes");
  const lines = stdout.trim().split("\n").map((line) => line.split(" "));
  assert.equal(lines.length, shards * (replicas + 1), text);
  const masters = lines.filter((words) => words[2].includes("master"));
  assert.equal(masters.length, shards, text);
  for (const [id, ...words] of masters) {
    const slots = words.slice(7).map((range) => range.split("-").map(Number))
      .reduce((sum, [first, last = first]) => sum + last - first + 1, 0);
    assert(Math.abs(slots - 16384 / shards) < 2, text);
    assert.equal(lines.filter((line) => line[3] === id).length, replicas, text);
  }
}
