/** "From one machine to many" of docs/operating/cluster.md, with its own commands, on network namespaces. */

import { strict as assert } from "node:assert";
import { aikvBinary, repositoryRoot, sleep } from "../_support/mod.ts";
import { Namespaces, type NetworkMachine } from "../_support/namespaces.ts";
import { hasProgram } from "../_support/redis_tools.ts";

const NAME = "aikv-cluster goes from one machine to many as the manual says";
const WAIT_MS_MAX = 60_000;

/** The first code block behind a text of the manual, for the namespaces' network. */
function blockAfter(text: string): string {
  const manual = Deno.readTextFileSync(
    `${repositoryRoot}docs/operating/cluster.md`,
  );
  const [, block] = /```\w*\n(.*?)```/s.exec(
    manual.slice(manual.indexOf(text)),
  )!;
  // One member is enough of an etcd.
  return block.replace(",10.0.0.2,10.0.0.3", "").replaceAll(
    "10.0.0.",
    "10.177.0.",
  );
}

async function moveToMany(directory: string, network: Namespaces) {
  const [first, second] = network.machines;
  const shell = (
    { command: [program, ...args] }: NetworkMachine,
    script: string,
  ) =>
    new Deno.Command(program, {
      args: [...args, "sh", "-c", script],
      cwd: directory,
      stdin: "null",
    });
  const run = async (machine: NetworkMachine, script: string) => {
    const { code, stdout } = await shell(machine, `exec 2>&1; ${script}`)
      .output();
    return { code, text: new TextDecoder().decode(stdout) };
  };
  const until = async (
    machine: NetworkMachine,
    script: string,
    pattern: RegExp,
  ) => {
    const deadlineMs = performance.now() + WAIT_MS_MAX;
    for (;; await sleep(100)) {
      const { text } = await run(machine, script);
      if (pattern.test(text)) return;
      assert(performance.now() < deadlineMs, `${script}\n${text}`);
    }
  };
  const url = `http://${first.address}:2379`;
  const processes = [
    shell(
      first,
      `exec etcd --listen-client-urls ${url} --advertise-client-urls ${url} >etcd.log 2>&1`,
    ).spawn(),
  ];
  const cli = `REDISCLI_AUTH=secret redis-cli`;
  try {
    await Deno.symlink(`${repositoryRoot}bin`, `${directory}/bin`);
    const start =
      "bin/aikv-cluster start --nodes 2 --replicas 1 --daemonize yes";
    assert.match((await run(first, start)).text, /^Ready/m);
    assert.equal((await run(first, "redis-cli SET key before")).text, "OK\n");

    const commands = `${
      blockAfter("### From one machine to many").trim()
    } --daemonize yes`;
    const broken = await run(
      first,
      commands.replace("--requirepass secret", ""),
    );
    assert.doesNotMatch(broken.text, /Ready/);
    assert.match(
      broken.text,
      /replication is broken: .*protected mode.*--requirepass/,
    );
    assert.equal(broken.code, 1);
    assert.equal((await run(first, "bin/aikv-cluster status")).code, 1);

    assert.match((await run(first, commands)).text, /^Ready/m);
    assert.equal((await run(first, "bin/aikv-cluster status")).code, 0);

    const configuration = blockAfter("**2. The nodes.**").replace(
      /^dir .*/m,
      "dir .",
    );
    await Deno.writeTextFile(`${directory}/second.conf`, configuration);
    processes.push(
      shell(second, `exec "${aikvBinary()}" second.conf >second.log 2>&1`)
        .spawn(),
    );
    await until(second, `${cli} CLUSTER INFO`, /cluster_state/);
    const added = await run(
      second,
      `${cli} --cluster add-node ${second.address}:6379 ${first.address}:6379 --cluster-slave`,
    );
    assert.equal(added.code, 0, added.text);
    await until(second, `${cli} INFO cluster`, /nodes_in_sync:3/);
    await until(second, `${cli} INFO keyspace`, /keys=1/);
    assert.equal((await run(second, `${cli} GET key`)).text, "before\n");
  } finally {
    await run(first, "bin/aikv-cluster stop");
    for (const process of processes) process.kill("SIGKILL");
    await Promise.all(processes.map(({ status }) => status));
  }
}

const problem = Namespaces.problem() ??
  (hasProgram("etcd") && hasProgram("redis-cli")
    ? undefined
    : "needs etcd and redis-cli");

if (problem !== undefined) {
  Deno.test.ignore(`${NAME} (ignored: ${problem})`, () => {});
} else {
  Deno.test(NAME, async () => {
    const directory = await Deno.makeTempDir({ prefix: "aikv-many-" });
    using network = new Namespaces(2);
    try {
      await moveToMany(directory, network);
    } finally {
      await Deno.remove(directory, { recursive: true });
    }
  });
}
