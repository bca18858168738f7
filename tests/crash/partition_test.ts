/**
 * A master of a cluster is cut off from all others, but not from a client: it answers
 * nothing that the next master does not know of. Each node, an etcd and the clients
 * are on machines of their own: network namespaces.
 *
 * `AIKV_CRASH_ROUNDS` sets how often (1).
 */

import { strict as assert } from "node:assert";
import { repositoryRoot, scaled, sleep } from "../_support/mod.ts";
import { Namespaces, type NetworkMachine } from "../_support/namespaces.ts";
import { AppendedList } from "../property/_appended_list.ts";
import { NetworkedNodes, networkTest, run } from "./_networked_nodes.ts";
import type { Answer } from "./_partition_client.ts";

const ROUNDS = scaled(1, "AIKV_CRASH_ROUNDS");
const NODES = 3;
const PARTITION_MS = 2000;
/** Clocks of two processes may differ by so much. */
const CLOCK_MS = 1;

/** One shard of all the nodes. */
class Shard extends NetworkedNodes {
  async start(): Promise<void> {
    await this.untilAllReport("replication", "role:master");
    await this.ask(0, "CLUSTER", "ADDSLOTSRANGE", 0, 16383);
    for (let index = 1; index < NODES; index++) await this.replicate(index, 0);
    await this.inSync();
  }

  inSync(): Promise<void> {
    return this.untilAllReport("cluster", `in_sync:${NODES}`);
  }

  /** Resolves when both clients have appended some more. */
  async untilAppended(): Promise<void> {
    let start: number | undefined;
    await this.until("both clients append", async () => {
      const leader = await this.leader();
      start ??= Number(await this.ask(leader, "LLEN", "list"));
      const added = await this.ask(
        leader,
        "LRANGE",
        "list",
        start,
        -1,
      ) as string[];
      return ["a", "b"].every((name) =>
        added.filter((element) => element.startsWith(name)).length >= 100
      );
    });
  }

  /** The node that leads, besides one. */
  leader(besides?: number): Promise<number> {
    const indexes = [...this.machines.keys()];
    return this.masterAmong(indexes.filter((index) => index !== besides));
  }
}

/** A client on a machine; `end` has it tell what it was answered. */
function startClient(machine: NetworkMachine, name: string, shard: Shard) {
  const config = `${repositoryRoot}deno.json`;
  const program = `${repositoryRoot}tests/crash/_partition_client.ts`;
  const child = run(machine, [
    ...[Deno.execPath(), "run", "-A", "--no-check", "--config", config],
    ...[program, name, ...shard.places],
  ], "piped");
  return {
    async end(): Promise<readonly Answer[]> {
      const writer = child.stdin.getWriter();
      await writer.write(new Uint8Array(1));
      await writer.close();
      const { stdout } = await child.output();
      return JSON.parse(new TextDecoder().decode(stdout));
    },
  };
}

networkTest(
  "a master that is cut off with its clients acknowledges nothing that is lost",
  cutOffMasters,
);

async function cutOffMasters(): Promise<void> {
  const directory = await Deno.makeTempDir({ prefix: "aikv-partition-" });
  using network = new Namespaces(NODES + 2);
  const shard = new Shard(directory, network.machines.slice(0, NODES + 1));
  try {
    await shard.start();
    for (let round = 0; round < ROUNDS; round++) {
      await shard.ask(await shard.leader(), "DEL", "list");
      const former = await shard.leader();
      const clients = [
        // One goes with the master, and one stays with the others.
        startClient(network.machines[former], "a", shard),
        startClient(network.machines[NODES + 1], "b", shard),
      ];
      await shard.untilAppended();
      network.cut(former);
      const cutMs = performance.timeOrigin + performance.now();
      await shard.leader(former);
      await sleep(PARTITION_MS);
      network.heal(former);
      await shard.inSync();
      await shard.untilAppended();
      const answers = await Promise.all(clients.map((one) => one.end()));
      const elements = await shard.ask(
        await shard.leader(),
        "LRANGE",
        "list",
        0,
        -1,
      );
      check(answers.flat(), elements as string[]);
      for (const own of answers) {
        assert(own.some(({ sentMs }) => sentMs < cutMs), "no answers before");
        assert(own.some(({ sentMs }) => sentMs > cutMs), "no answers after");
      }
    }
  } catch (error) {
    throw new Error(`${(error as Error).stack}\n${shard.logs}`);
  } finally {
    await shard.stop();
    await Deno.remove(directory, { recursive: true });
  }
}

/** All that clients saw fits one order of events, whose end is the list as it is now. */
function check(answers: readonly Answer[], final: readonly string[]): void {
  const list = new AppendedList();
  for (const { element, elements, length, ...times } of answers) {
    const sentMs = times.sentMs - CLOCK_MS;
    const answeredMs = times.answeredMs + CLOCK_MS;
    if (elements !== undefined) list.noteRead(elements, { sentMs, answeredMs });
    else list.noteAppended(element!, { sentMs, answeredMs, length });
  }
  list.check(final);
}
