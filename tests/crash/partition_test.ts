/**
 * A master of a cluster is cut off from all others, but not from a client: it answers
 * nothing that the next master does not know of. Each node, an etcd and the clients
 * are on machines of their own: network namespaces.
 *
 * `AIKV_CRASH_ROUNDS` sets how often (2).
 */

import { strict as assert } from "node:assert";
import {
  aikvBinary,
  redisTest,
  repositoryRoot,
  RespClient,
  scaled,
  sleep,
} from "../_support/mod.ts";
import { Namespaces, type NetworkMachine } from "../_support/namespaces.ts";
import { AppendedList } from "../property/_appended_list.ts";
import type { Answer } from "./_partition_client.ts";

const ROUNDS = scaled(2, "AIKV_CRASH_ROUNDS");
const NODES = 3;
const PORT = 6379;
const ETCD_PORT = 2379;
const POLL_MS = 20;
const WAIT_MS_MAX = 30_000;
const PARTITION_MS = 2000;
/** Clocks of two processes may differ by so much. */
const CLOCK_MS = 1;

/** Starts a program on a machine. */
function run(
  { command: [first, ...rest] }: NetworkMachine,
  words: readonly string[],
  stdin: "null" | "piped" = "null",
): Deno.ChildProcess {
  return new Deno.Command(first, {
    args: [...rest, ...words],
    stdin,
    stdout: stdin === "piped" ? "piped" : "null",
    stderr: "null",
  }).spawn();
}

/** A shard with an etcd, and their processes. */
class Shard {
  readonly #directory: string;
  readonly #processes: Deno.ChildProcess[] = [];
  readonly places: readonly string[];
  readonly machines: readonly NetworkMachine[];

  constructor(directory: string, machines: readonly NetworkMachine[]) {
    this.#directory = directory;
    this.machines = machines;
    const nodes = machines.slice(0, NODES);
    this.places = nodes.map(({ address }) => `${address}:${PORT}`);
    const etcd = machines[NODES];
    const url = `http://${etcd.address}:${ETCD_PORT}`;
    this.#processes.push(run(etcd, [
      "etcd",
      `--data-dir=${directory}/etcd`,
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
    ]));
    for (const [index, node] of nodes.entries()) {
      Deno.mkdirSync(`${directory}/${index}`);
      this.#processes.push(run(node, [
        aikvBinary(),
        ...["--bind", "0.0.0.0", "--protected-mode", "no"],
        ...["--port", String(PORT), "--unixsocket", this.#socketOf(index)],
        ...["--dir", `${directory}/${index}`, "--save", ""],
        ...["--logfile", this.#logOf(index), "--cluster-enabled", "yes"],
        ...["--cluster-store", `etcd://${etcd.address}:${ETCD_PORT}/test`],
        ...["--cluster-secret", "a secret of these nodes"],
        ...["--cluster-require-full-coverage", "no"],
      ]));
    }
  }

  #socketOf(index: number): string {
    return `${this.#directory}/${index}/socket`;
  }

  #logOf(index: number): string {
    return `${this.#directory}/${index}/log`;
  }

  get logs(): string {
    return this.places.map((place, index) =>
      `${place}:\n${Deno.readTextFileSync(this.#logOf(index)).slice(-3000)}`
    ).join("\n");
  }

  /** Asks a node, however its network is. */
  async ask(
    index: number,
    ...command: readonly (string | number)[]
  ): Promise<unknown> {
    using client = await RespClient.connect({ path: this.#socketOf(index) });
    return await client.call(...command as [string]);
  }

  async until(
    what: string,
    isSo: () => Promise<boolean>,
  ): Promise<void> {
    const endMs = performance.now() + WAIT_MS_MAX;
    while (!await isSo().catch(() => false)) {
      assert(performance.now() < endMs, `not in time: ${what}`);
      await sleep(POLL_MS);
    }
  }

  async start(): Promise<void> {
    for (let index = 0; index < NODES; index++) {
      await this.until(
        "a node answers",
        async () =>
          String(await this.ask(index, "INFO", "replication"))
            .includes("role:master"),
      );
    }
    await this.ask(0, "CLUSTER", "ADDSLOTSRANGE", 0, 16383);
    const id = String(await this.ask(0, "CLUSTER", "MYID"));
    for (let index = 1; index < NODES; index++) {
      const { address } = this.machines[0];
      await this.ask(index, "CLUSTER", "MEET", address, PORT);
      await this.ask(index, "CLUSTER", "REPLICATE", id);
    }
    await this.inSync();
  }

  async inSync(): Promise<void> {
    for (let index = 0; index < NODES; index++) {
      await this.until(
        "all copies are in sync",
        async () =>
          String(await this.ask(index, "INFO", "cluster"))
            .includes(`in_sync:${NODES}`),
      );
    }
  }

  /** The node that leads, besides one. */
  async leader(besides?: number): Promise<number> {
    let found = -1;
    await this.until("a node leads", async () => {
      for (let index = 0; index < NODES; index++) {
        if (index === besides) continue;
        const [role] = await this.ask(index, "ROLE") as string[];
        if (role === "master") found = index;
      }
      return found >= 0;
    });
    return found;
  }

  async stop(): Promise<void> {
    for (const process of this.#processes) process.kill("SIGKILL");
    await Promise.all(this.#processes.map(({ status }) => status));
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

const NAME =
  "a master that is cut off with its clients acknowledges nothing that is lost";
const problem = Namespaces.problem();
if (problem === undefined) redisTest(NAME, cutOffMasters, ["etcd"]);
else Deno.test.ignore(`${NAME} (ignored: ${problem})`, () => {});

async function cutOffMasters(): Promise<void> {
  const directory = await Deno.makeTempDir({ prefix: "aikv-partition-" });
  using network = new Namespaces(NODES + 2);
  const shard = new Shard(directory, network.machines);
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
      await sleep(1500);
      network.cut(former);
      const cutMs = performance.timeOrigin + performance.now();
      const next = await shard.leader(former);
      await sleep(PARTITION_MS);
      network.heal(former);
      await shard.inSync();
      const answers = await Promise.all(clients.map((one) => one.end()));
      const elements = await shard.ask(next, "LRANGE", "list", 0, -1);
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
