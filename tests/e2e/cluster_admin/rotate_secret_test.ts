/** `aikv-cluster rotate-secret` against real nodes. */

import { strict as assert } from "node:assert";
import { startServer, type TestServer } from "../../_support/server.ts";
import {
  addressOf,
  call,
  fails,
  killAt,
  Load,
  NODE_OPTIONS,
  shardOptions,
  succeeds,
  until,
} from "./_admin.ts";

const OLD = "the secret of last year";
const NEW = "the secret of this year";

Deno.test("the secret is rotated under load, also after an interruption", async () => {
  const directory = await Deno.makeTempDir({ prefix: "aikv-secret-" });
  await using stack = new AsyncDisposableStack();
  stack.defer(() => Deno.remove(directory, { recursive: true }));
  const start = async (secret: string, hasFile: boolean) =>
    stack.use(
      await startServer({
        config: hasFile ? `cluster-secret "${secret}"` : undefined,
        options: [
          ...["--cluster-enabled", "yes", ...NODE_OPTIONS],
          ...["--cluster-store", `file:${directory}/store`],
          ...hasFile ? [] : ["--cluster-secret", secret],
        ],
      }),
    );
  const nodes = [await start(OLD, true), await start(OLD, true)];
  const rotation = async (secret: string) => {
    const path = await Deno.makeTempFile({ dir: directory });
    await Deno.writeTextFile(path, `${secret}\n`);
    const seed = addressOf(nodes[0]);
    return ["rotate-secret", "--node", seed, "--secret-file", path];
  };
  const secretsOf = (node: TestServer) =>
    Promise.all(
      ["cluster-secret", "cluster-secret-alternate"].map(async (name) =>
        (await call(node, "CONFIG", "GET", name)).slice(name.length + 1)
      ),
    );
  await succeeds(["apply", ...shardOptions([nodes[0]], [nodes[1]])]);
  await using load = await Load.start(nodes[0]);

  await fails(await rotation("too short"), /one line of 16 to 1024/);
  await killAt(await rotation(NEW), /2\/3/);
  assert.doesNotMatch(await succeeds(await rotation(NEW)), /this year/);
  for (const node of nodes) {
    assert.deepEqual(await secretsOf(node), [NEW, ""]);
    const file = await Deno.readTextFile(`${node.directory}/redis.conf`);
    assert(file.includes(NEW) && !file.includes(OLD), file);
  }

  const late = await start(OLD, false);
  const three = ["apply", ...shardOptions([nodes[0], late], [nodes[1]])];
  await fails(three, /different cluster secret/);
  await call(late, "CONFIG", "SET", "cluster-secret", NEW);
  await succeeds(three);

  const third = await rotation("yet another secret");
  await fails(third, /without a config file\nThe secret is unchanged/);
  assert.deepEqual(await secretsOf(nodes[0]), [NEW, ""]);
  assert.match(await succeeds([...third, "--persist", "no"]), /not saved/);
  assert.deepEqual(await secretsOf(late), ["yet another secret", ""]);
  await load.verify();

  // The heartbeat thread needs the latest secret for its link to a new replica.
  const last = await start("yet another secret", false);
  await succeeds([
    "apply",
    ...shardOptions([nodes[0], late, last], [nodes[1]]),
  ]);
  // Only stalls that outlast this are logged.
  await call(last, "CONFIG", "SET", "cluster-failover-timeout", 500);
  await until("the replica hears that its master is busy", async () => {
    await call(nodes[0], "DEBUG", "SLEEP", 1);
    return /has been busy for/.test(last.logs);
  });
});
