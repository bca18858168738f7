/** Nodes of a cluster and their etcd, each in a network namespace of its own. */

import { strict as assert } from "node:assert";
import { aikvBinary, redisTest, RespClient, sleep } from "../_support/mod.ts";
import { Namespaces, type NetworkMachine } from "../_support/namespaces.ts";

/** The port of every node. */
export const PORT = 6379;
const ETCD_PORT = 2379;
const POLL_MS = 100;
/** On an overloaded machine, the restart of a node alone can take a minute. */
const WAIT_MS_MAX = 180_000;

/** Declares a test that is skipped where there are no namespaces or no etcd. */
export function networkTest(name: string, body: () => Promise<void>): void {
  const problem = Namespaces.problem();
  if (problem === undefined) redisTest(name, body, ["etcd"]);
  else Deno.test.ignore(`${name} (ignored: ${problem})`, () => {});
}

/** Starts a program on a machine. */
export function run(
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

/** The processes of nodes that have not met yet. The test reaches them by Unix sockets. */
export class NetworkedNodes {
  readonly #directory: string;
  readonly #options: readonly string[];
  readonly #etcd: Deno.ChildProcess;
  readonly #processes: Deno.ChildProcess[] = [];
  /** The machines of the nodes. */
  readonly machines: readonly NetworkMachine[];
  /** The address and port of each node. */
  readonly places: readonly string[];

  /** Starts etcd on the last machine, and a node on each of the others. */
  constructor(
    directory: string,
    machines: readonly NetworkMachine[],
    options: readonly string[] = [],
  ) {
    this.#directory = directory;
    this.machines = machines.slice(0, -1);
    this.places = this.machines.map(({ address }) => `${address}:${PORT}`);
    const etcd = machines.at(-1)!;
    const place = `${etcd.address}:${ETCD_PORT}`;
    this.#options = ["--cluster-store", `etcd://${place}/test`, ...options];
    this.#etcd = run(etcd, [
      "etcd",
      `--data-dir=${directory}/etcd`,
      `--listen-client-urls=http://${place}`,
      `--advertise-client-urls=http://${place}`,
    ]);
    for (const index of this.machines.keys()) {
      Deno.mkdirSync(`${directory}/${index}`);
      Deno.writeTextFileSync(this.#logOf(index), "");
      this.launch(index);
    }
  }

  /** Starts the process of a node, without waiting for it. */
  launch(index: number): void {
    this.#processes[index] = run(this.machines[index], [
      aikvBinary(),
      ...["--bind", "0.0.0.0", "--protected-mode", "no"],
      ...["--port", String(PORT), "--unixsocket", this.#socketOf(index)],
      ...["--dir", `${this.#directory}/${index}`, "--save", ""],
      ...["--logfile", this.#logOf(index), "--cluster-enabled", "yes"],
      ...["--cluster-secret", "a secret of these nodes"],
      ...["--cluster-require-full-coverage", "no", ...this.#options],
    ]);
  }

  async kill(index: number): Promise<void> {
    this.#processes[index].kill("SIGKILL");
    await this.#processes[index].status;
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

  /** Connects to a node, even if it is cut off. */
  connect(index: number): Promise<RespClient> {
    const address = { path: this.#socketOf(index) };
    return RespClient.connect(address, { timeoutMs: WAIT_MS_MAX });
  }

  async ask(
    index: number,
    ...command: readonly (string | number)[]
  ): Promise<unknown> {
    using client = await this.connect(index);
    return await client.call(...command);
  }

  async until(what: string, isSo: () => Promise<boolean>): Promise<void> {
    const endMs = performance.now() + WAIT_MS_MAX;
    let lastError = "";
    const onError = (error: unknown): boolean => {
      lastError = ` (${error})`;
      return false;
    };
    while (!await isSo().catch(onError)) {
      assert(performance.now() < endMs, `not in time: ${what}${lastError}`);
      await sleep(POLL_MS);
    }
  }

  /** Waits until a section of `INFO` has the given text on every node. */
  async untilAllReport(section: string, text: string): Promise<void> {
    for (const [index, place] of this.places.entries()) {
      await this.until(
        `${place} reports ${text}`,
        async () =>
          String(await this.ask(index, "INFO", section)).includes(text),
      );
    }
  }

  /** Waits until one of the given nodes is a master, and returns it. */
  async masterAmong(indexes: readonly number[]): Promise<number> {
    let found = -1;
    await this.until("a node leads", async () => {
      for (const index of indexes) {
        const [role] = await this.ask(index, "ROLE") as string[];
        if (role === "master") found = index;
      }
      return found >= 0;
    });
    return found;
  }

  /** Makes a node that is alone the replica of another. */
  async replicate(replica: number, master: number): Promise<void> {
    const id = String(await this.ask(master, "CLUSTER", "MYID"));
    const { address } = this.machines[master];
    await this.ask(replica, "CLUSTER", "MEET", address, PORT);
    await this.ask(replica, "CLUSTER", "REPLICATE", id);
  }

  async stop(): Promise<void> {
    await Promise.all([this.#etcd, ...this.#processes].map((process) => {
      try {
        process.kill("SIGKILL");
      } catch {
        // It has exited already.
      }
      return process.status;
    }));
  }
}
