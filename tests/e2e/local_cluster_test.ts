/** A cluster of this machine, by `bin/aikv-cluster`: started, used, hurt, stopped, started again. */

import { strict as assert } from "node:assert";
import {
  DIRECT_PORT_OFFSET,
  findFreePorts,
  RespClient,
  sleep,
} from "../_support/mod.ts";
import { etcdTest } from "../unit/cluster/metadata_store/_etcd.ts";
import {
  Clients,
  command,
  KEYS,
  PASSWORD,
  run,
  withCluster,
} from "./_local_cluster.ts";

const NODES = 3;
const RETURN_MS_MAX = 30_000;

/** Does something again until it does not fail any more. */
async function eventually(act: () => Promise<void>): Promise<void> {
  const deadlineMs = performance.now() + RETURN_MS_MAX;
  for (;;) {
    try {
      return await act();
    } catch (error) {
      if (performance.now() > deadlineMs) throw error;
    }
    await sleep(20);
  }
}

function pidIn(info: unknown): number {
  return Number(/process_id:(\d+)/.exec(String(info))![1]);
}

Deno.test("aikv-cluster makes a cluster, keeps its nodes alive, and starts it again with its data", async (context) => {
  const directory = await Deno.makeTempDir({ prefix: "aikv-local-" });
  const folder = ["--dir", `${directory}/cluster`];
  const clients = new Clients(findFreePorts(NODES));
  const program = command(
    ...["start", ...folder, "--nodes", String(NODES)],
    ...["--port", String(clients.port), "--requirepass", PASSWORD],
  ).spawn();
  const output = program.stdout.pipeThrough(new TextDecoderStream());
  const reader = output.getReader();
  const errors = program.stderr.text();
  let text = "";
  const readUntil = async (sign: string) => {
    while (!text.includes(sign)) {
      const { value, done } = await reader.read();
      assert(!done, `${text}\n${done && await errors}`);
      text += value;
    }
  };
  try {
    await readUntil("Ready. ");

    await context.step(
      "every slot is served, and keys are spread",
      async () => {
        for (const key of KEYS) await clients.call("SET", key, key);
        for (let port = clients.port; port < clients.port + NODES; port++) {
          using client = await clients.connect(port);
          const info = String(await client.call("CLUSTER", "INFO"));
          assert.match(info, /cluster_state:ok/);
          assert.match(info, /cluster_known_nodes:3/);
        }
        const { code, text } = await run("status", ...folder);
        assert.equal(code, 0, text);
        assert.match(text, /^node2 +\d+ +\d+ +master +5462-10922 +\d+ /m);
      },
    );

    await context.step("no list of processes shows the password", async () => {
      const { stdout } = await new Deno.Command("ps", { args: ["-eo", "args"] })
        .output();
      const shown = new TextDecoder().decode(stdout);
      assert(shown.includes(`${directory}/cluster/node1/redis.conf`));
      assert(!shown.includes(PASSWORD.split(" ")[0]));
    });

    await context.step("a node that is killed comes back", async () => {
      const port = clients.port + 1;
      using client = await clients.connect(port);
      const pid = pidIn(await client.call("INFO", "server"));
      Deno.kill(pid, "SIGKILL");
      await readUntil("node2 exited: killed by SIGKILL");
      await eventually(async () => {
        using client = await clients.connect(port);
        assert.notEqual(pidIn(await client.call("INFO", "server")), pid);
        await clients.assertKeys();
      });
    });

    await context.step("a second start is refused", async () => {
      const { code, text } = await run("start", ...folder);
      assert.equal(code, 1);
      assert.match(text, /is already running/);
    });

    await context.step("SIGINT ends all nodes", async () => {
      program.kill("SIGINT");
      assert.equal((await program.status).code, 0);
      await assert.rejects(clients.connect(clients.port));
      const { code, text } = await run("status", ...folder);
      assert.equal(code, 1);
      assert.match(text, /^node3 +\d+ +is not responding$/m);
    });

    await context.step(
      "start alone has the same cluster, also in the background",
      async () => {
        const started = await run("start", ...folder, "--daemonize", "yes");
        assert.equal(started.code, 0, started.text);
        assert.match(
          started.text,
          /^(Still waiting: .*\n)*Ready. Connect to any node/,
        );
        await clients.assertKeys();
        const stopped = await run("stop", ...folder);
        assert.equal(stopped.code, 0, stopped.text);
        await assert.rejects(clients.connect(clients.port));
      },
    );
  } finally {
    await run("stop", ...folder);
    await reader.cancel();
    await errors;
    await program.status;
    await Deno.remove(directory, { recursive: true });
  }
});

/** Counts up keys of all shards until told to stop; resolves to how often each reply came. */
function countUp(clients: Clients): () => Promise<ReadonlyMap<string, number>> {
  const acknowledged = new Map<string, number>();
  let isEnding = false;
  const writing = Promise.all(
    KEYS.slice(0, 4).map(async (key) => {
      for (let count = 1; !isEnding; count++) {
        await clients.call("INCR", `count:${key}`);
        acknowledged.set(`count:${key}`, count);
        await sleep(20);
      }
    }),
  );
  return async () => {
    isEnding = true;
    await writing;
    return acknowledged;
  };
}

Deno.test("a running cluster gets more nodes while clients write, and nobody notices", async () => {
  await withCluster(["--nodes", "1"], async (clients, folder) => {
    for (const key of KEYS) await clients.call("SET", key, key);
    const endWriting = countUp(clients);
    const { code, text } = await run("start", ...folder, "--nodes", "2");
    const counts = await endWriting();
    assert.equal(code, 0, text);
    assert.match(text, /^Slots are balanced across all masters.$/m);
    for (const [key, count] of counts) {
      assert.equal(await clients.call("GET", key), String(count));
    }
    await clients.assertKeys();
    const status = await run("status", ...folder);
    assert.match(status.text, /^node1 .* master +0-8191 /m);
    assert.match(status.text, /^node2 .* master +8192-16383 /m);
  });
});

Deno.test("a replica takes the place of a master that is killed, which comes back as its replica", async () => {
  const options = ["--nodes", "2", "--replicas", "1"];
  await withCluster(options, async (clients, folder) => {
    const { port } = clients;
    for (const key of KEYS) await clients.call("SET", key, key);
    using client = await clients.connect(port);
    // A replica that is not in sync yet could not take over.
    await eventually(async () =>
      assert.match(
        String(await client.call("INFO", "cluster")),
        /nodes_in_sync:2\r/,
      )
    );
    Deno.kill(pidIn(await client.call("INFO", "server")), "SIGKILL");
    const replica = new Clients(port + 1);
    await eventually(() => replica.assertKeys());
    await eventually(async () => {
      const { text } = await run("status", ...folder);
      assert.match(text, /^node1 .* replica of node2 /m);
    });
  });
});

Deno.test("nodes meet at the ports for each other that they are given", async () => {
  const busPort = findFreePorts(2);
  const options = ["--nodes", "2", "--cluster-port", String(busPort)];
  await withCluster(options, async (clients) => {
    const nodes = String(await clients.call("CLUSTER", "NODES"));
    for (const index of [0, 1]) {
      const port = clients.port + DIRECT_PORT_OFFSET + index;
      const address = `:${port}@${busPort + index} `;
      assert(nodes.includes(address), nodes);
    }
  });
});

etcdTest(
  "a cluster of one machine goes on with an etcd, where others can join it",
  async (etcd) => {
    await withCluster(["--nodes", "2"], async (clients, folder) => {
      for (const key of KEYS) await clients.call("SET", key, key);
      await run("stop", ...folder);
      const { code, text } = await run(
        ...["start", ...folder, "--daemonize", "yes"],
        ...["--cluster-secret", "a secret of these nodes", "--cluster-store"],
        `etcd://${new URL(etcd.endpoints[0]).host}/local`,
      );
      assert.equal(code, 0, text);
      await clients.assertKeys();
      const node = `127.0.0.1:${clients.port + DIRECT_PORT_OFFSET + 1}`;
      const nodes = String(await clients.call("CLUSTER", "NODES"));
      assert(nodes.includes(node), "addresses are known");
    });
  },
);

Deno.test("aikv-cluster says why a node cannot start, and leaves none behind", async () => {
  const directory = await Deno.makeTempDir({ prefix: "aikv-local-" });
  const first = findFreePorts(NODES);
  using _taken = Deno.listen({ hostname: "127.0.0.1", port: first + 1 });
  const { code, text } = await run(
    ...["start", "--dir", directory, "--nodes", "2", "--port", String(first)],
    ...["--bind", "127.0.0.1", "--daemonize", "yes"],
  );
  assert.equal(code, 1);
  assert.match(text, /^node2 cannot start: .*listening on port/m);
  await assert.rejects(RespClient.connect({ port: first }));
  await Deno.remove(directory, { recursive: true });
});
