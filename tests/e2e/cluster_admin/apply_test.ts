/** `aikv-cluster apply` against real nodes. */

import { strict as assert } from "node:assert";
import { writeTlsFiles } from "../../_support/certificates.ts";
import { findFreePort, startServer } from "../../_support/server.ts";
import {
  addressOf,
  assertLayout,
  call,
  fails,
  killAt,
  Load,
  NODE_OPTIONS,
  shardOptions,
  startNodes,
  succeeds,
  until,
} from "./_admin.ts";

Deno.test("apply forms, grows and shrinks a cluster under load, however often it is killed", async () => {
  await using cluster = await startNodes(6);
  const [a, b, c] = [0, 2, 4].map((at) => cluster.nodes.slice(at, at + 2));
  const two = ["apply", ...shardOptions(a, b)];
  const three = [...two, ...shardOptions(c)];
  await killAt(two, /a replica of/);
  await killAt(two, /Assigning/);
  await succeeds(two);
  await assertLayout(a, b);
  assert.match(await succeeds(two), /^(?:Waiting.*\n)*The cluster is ready/);

  await using load = await Load.start(a[0]);
  await killAt(three, /Moving[^]*Moving/);
  assert.match(await succeeds(three), /\(\d+ of \d+ moved, \d+%\)/);
  await assertLayout(a, b, c);

  const without = ["apply", ...shardOptions(a, c)];
  assert.match(await succeeds(without), /kept without --remove yes/);
  await assertLayout(a, b, c);
  await killAt([...without, "--remove", "yes"], /Moving[^]*Moving/);
  await succeeds([...without, "--remove", "yes"]);
  await assertLayout(a, c);

  const swapped = c.toReversed();
  const swap = ["apply", ...shardOptions(a, swapped)];
  await succeeds([...swap, "--keep-masters", "yes"]);
  await assertLayout(a, c);
  await succeeds(swap);
  await assertLayout(a, swapped);
  await load.verify();
});

Deno.test("apply takes back a node that returns empty, but gives up no keys unless told to", async () => {
  await using cluster = await startNodes(3);
  const { nodes } = cluster;
  const store = (await call(nodes[0], "CONFIG", "GET", "cluster-store"))
    .split(",")[1];
  const wipe = async (index: number) => {
    const { port } = nodes[index];
    nodes[index].signal("SIGKILL");
    await nodes[index].stop();
    const options = ["--cluster-enabled", "yes", "--cluster-store", store];
    nodes[index] = await startServer({
      port,
      options: [...options, ...NODE_OPTIONS],
    });
  };
  const args = ["apply", ...shardOptions(nodes.slice(0, 2), [nodes[2]])]
    .map((arg) => arg.replaceAll("127.0.0.1", "localhost"));
  await succeeds(args);
  // Slot 3300, in the first shard.
  await call(nodes[0], "SET", "b", "kept");
  await wipe(0);
  await succeeds(args);
  await assertLayout(nodes.slice(0, 2), [nodes[2]]);
  assert.equal(await call(nodes[0], "GET", "b"), "kept");

  await wipe(2);
  await fails([...args, "--wait", "2"], /No progress for 2 s/);
  await succeeds([...args, "--accept-data-loss", "yes"]);
  await assertLayout(nodes.slice(0, 2), [nodes[2]]);
  assert.equal(await call(nodes[2], "GET", "b"), "kept");
});

Deno.test("apply and status use TLS and an ACL user", async () => {
  const directory = await Deno.makeTempDir({ prefix: "aikv-tls-" });
  await using stack = new AsyncDisposableStack();
  stack.defer(() => Deno.remove(directory, { recursive: true }));
  const options = [
    ...await writeTlsFiles(directory),
    ...[
      "--cluster-enabled",
      "yes",
      "--cluster-store",
      `file:${directory}/store`,
    ],
    ...["--tls-cluster", "yes", "--requirepass", "of the default user"],
    ...["--user", "admin", "on", ">of the admin", "+@all"],
  ];
  const addresses: string[] = [];
  for (const port of [findFreePort(), findFreePort()]) {
    const ports = [
      "--tls-port",
      `${port}`,
      "--cluster-port",
      `${findFreePort()}`,
    ];
    stack.use(await startServer({ options: [...options, ...ports] }));
    addresses.push(`localhost:${port}`);
  }
  const login = [
    ...["--user", "admin", "--tls", "yes"],
    ...["--cacert", `${directory}/tls-ca-cert-file`],
    ...["--cert", `${directory}/tls-cert-file`],
    ...["--key", `${directory}/tls-key-file`],
  ];
  const env = { AIKV_PASSWORD: "of the admin" };
  const shards = addresses.flatMap((address) => ["--shard", address]);
  await succeeds(["apply", ...shards, ...login], env);
  await until(
    "status finds nothing wrong",
    async () =>
      /0-8191[^]*8192-16383[^]*No problems found/.test(
        await succeeds(["status", "--node", addresses[0], ...login], env),
      ),
  );
});

Deno.test("apply refuses nodes that it cannot use, and changes nothing", async () => {
  await using cluster = await startNodes(2, "--requirepass", "pass word");
  await using standalone = await startServer();
  const [one, other] = cluster.nodes;
  const env = { REDISCLI_AUTH: "pass word" };
  const both = ["apply", ...shardOptions([one], [other])];
  await fails(both, /requires a password: set AIKV_PASSWORD/);
  await fails(both, /Authentication .* failed/, { AIKV_PASSWORD: "wrong" });
  await fails(
    ["apply", ...shardOptions([standalone])],
    /is not a cluster node/,
  );
  await fails(
    ["apply", "--shard", addressOf({ port: findFreePort() }), "--wait", "1"],
    /No progress for 1 s: .* cannot be reached/,
  );
  await fails(
    ["apply", "--shard", `${addressOf(one)},localhost:${one.port}`],
    /are the same node/,
    env,
  );
  await succeeds(["apply", ...shardOptions([one])], env);
  await succeeds(["apply", ...shardOptions([other])], env);
  await fails(both, /belong to different clusters/, env);
});
