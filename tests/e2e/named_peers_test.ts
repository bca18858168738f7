/** The manual's `--multi-raft` command line on three machines, which are network namespaces. */

import { strict as assert } from "node:assert";
import { until } from "../_support/contents.ts";
import { aikvBinary, sleep } from "../_support/mod.ts";
import { Namespaces } from "../_support/namespaces.ts";
import { hasProgram } from "../_support/redis_tools.ts";

const NAME = "three nodes start with --multi-raft, and redis-cli joins them";
const NODES = ["n1", "n2", "n3"];

async function formCluster(directory: string, { machines }: Namespaces) {
  const hosts = machines.map(({ address }, i) => `${address} ${NODES[i]}\n`);
  await Deno.writeTextFile(`${directory}/hosts`, hosts.join(""));
  // The names resolve only in the command's own mount namespace.
  const shell = (index: number, script: string) => {
    const [program, ...args] = machines[index].command;
    const setUp = `mount --bind ../hosts /etc/hosts && ${script}`;
    return new Deno.Command(program, {
      args: [...args, "unshare", "--mount", "sh", "-c", setUp],
      cwd: `${directory}/${NODES[index]}`,
      stdin: "null",
    });
  };
  const run = async (index: number, script: string) =>
    new TextDecoder().decode(
      (await shell(index, `${script} 2>&1`).output()).stdout,
    );
  const untilSays = async (index: number, script: string, text: RegExp) =>
    await until(`${script} says ${text}`, async () => {
      await sleep(100);
      return text.test(await run(index, script));
    });
  const servers: Deno.ChildProcess[] = [];
  try {
    for (const [index, name] of NODES.entries()) {
      await Deno.mkdir(`${directory}/${name}`);
      const peers = NODES.filter((other) => other !== name)
        .map((other) => `${other}:16379`).join();
      // One home directory gives the nodes the same default store.
      const script =
        `export DENO_DIR="\${DENO_DIR:-$HOME/.cache/deno}" HOME=${directory}
        exec ${aikvBinary()} --multi-raft --node-id ${name} --bind 0.0.0.0 --port 6379 --cluster-port 16379 --peers ${peers} >log 2>&1`;
      servers.push(shell(index, script).spawn());
    }
    for (const index of NODES.keys()) {
      const passed = /cluster_peers:n\d:16379=ok,n\d:16379=ok/;
      await untilSays(index, "redis-cli INFO cluster", passed);
      await untilSays(index, "cat log", /Protected mode refuses clients/);
      await run(index, "redis-cli CONFIG SET protected-mode no");
    }
    const create =
      "timeout 100 redis-cli --cluster create n1:6379 n2:6379 n3:6379 --cluster-yes";
    assert.match(await run(0, create), /All 16384 slots covered/);
    await untilSays(0, "redis-cli -c -h n1 SET a 1", /^OK/);
    await untilSays(1, "redis-cli -c -h n2 GET a", /^1/);
    const members = await run(2, "redis-cli CLUSTER MEMBERS");
    for (const name of NODES) assert(members.includes(`name\n${name}\n`));
  } finally {
    for (const server of servers) {
      try {
        server.kill("SIGKILL");
      } catch {
        // It has ended by itself.
      }
      await server.status;
    }
  }
}

const problem = Namespaces.problem() ??
  (hasProgram("redis-cli") ? undefined : "needs redis-cli");

if (problem !== undefined) {
  Deno.test.ignore(`${NAME} (ignored: ${problem})`, () => {});
} else {
  Deno.test(NAME, async () => {
    const directory = await Deno.makeTempDir({ prefix: "aikv-peers-" });
    using network = new Namespaces(NODES.length);
    try {
      await formCluster(directory, network);
    } finally {
      await Deno.remove(directory, { recursive: true });
    }
  });
}
