/** `aikv-cluster` on a cluster of several machines, which loopback addresses stand for. */

import { strict as assert } from "node:assert";
import { startServer, type TestServer } from "../../_support/server.ts";
import {
  admin,
  assertLayout,
  call,
  fails,
  killAt,
  Load,
  NODE_OPTIONS,
  succeeds,
  until,
} from "./_admin.ts";

/** Nodes on machines 127.0.0.N. */
class Machines implements AsyncDisposable {
  readonly #store = Deno.makeTempDirSync({ prefix: "aikv-store-" });
  readonly #hosts = new Map<TestServer, string>();

  start(...machines: number[]): Promise<TestServer[]> {
    return Promise.all(machines.map(async (machine) => {
      const host = `127.0.0.${machine}`;
      const node = await startServer({
        options: [
          ...["--cluster-enabled", "yes", "--cluster-node-timeout", "5000"],
          ...["--cluster-store", `file:${this.#store}`, ...NODE_OPTIONS],
          ...["--bind", "127.0.0.1", host, "--cluster-announce-ip", host],
        ],
      });
      this.#hosts.set(node, host);
      return node;
    }));
  }

  get logs(): string {
    return [...this.#hosts.keys()].map(({ logs }) => logs).join("\n");
  }

  list(...nodes: TestServer[]): string {
    return nodes.map((node) => `${this.#hosts.get(node)}:${node.port}`).join();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#hosts.keys()].map((node) => node.stop()));
    await Deno.remove(this.#store, { recursive: true });
  }
}

async function untilStatus(seed: string[], code: number, ...signs: RegExp[]) {
  let text = "";
  await until("status reports it", async () => {
    const result = await admin(["status", ...seed]);
    text = result.text;
    return result.code === code && signs.every((sign) => sign.test(text));
  }).catch(() => assert.fail(`expected ${code} and ${signs}:\n${text}`));
}

Deno.test("shards are added and removed, masters restored and machines replaced", async (context) => {
  await using machines = new Machines();
  const [a1, a2, b1, b2] = await machines.start(2, 3, 3, 4);
  const seed = ["--node", machines.list(a1)];
  await fails(["status", ...seed], /Slots 0-16383 have no owner/);
  await succeeds(["apply", "--shard", machines.list(a1, a2)]);
  await using load = await Load.start(a1);
  const step = (name: string, act: () => Promise<void>) =>
    context.step(name, async () => {
      await act();
      if (load.hasFailed) console.log(machines.logs);
      load.assertNoFailure();
    });

  await step("add-shard continues after it is killed", async () => {
    await fails(
      ["add-shard", ...seed, "--shard", machines.list(b1, a2)],
      /is already in a shard with/,
    );
    const add = ["add-shard", ...seed, "--shard", machines.list(b1, b2)];
    await killAt(add, /Moving[^]*Moving/);
    await succeeds(add);
    await assertLayout([a1, a2], [b1, b2]);
    await untilStatus(seed, 0, /No problems found/);
  });

  await step("restore-masters undoes a failover", async () => {
    await call(b2, "CLUSTER", "FAILOVER");
    await untilStatus(seed, 0, /in place of the preferred node/);
    await succeeds(["restore-masters", ...seed]);
    await assertLayout([a1, a2], [b1, b2]);
  });

  await step("status names an open slot", async () => {
    const id = await call(b1, "CLUSTER", "MYID");
    await call(a1, "CLUSTER", "SETSLOT", 0, "MIGRATING", id);
    await fails(["status", ...seed], /Slots 0 are open[^]*--cluster fix/);
    await fails(
      ["remove-shard", ...seed, "--shard", machines.list(b1)],
      /Slot 0 is open/,
    );
    await call(a1, "CLUSTER", "SETSLOT", 0, "STABLE");
  });

  const [a3, b3] = await machines.start(5, 5);
  await step("replace takes over from a dead machine", async () => {
    await load.whilePaused(async () => {
      for (const node of [a2, b1]) node.signal("SIGKILL");
      await untilStatus(
        seed,
        1,
        /127.0.0.3:.* is down[^]*127.0.0.3:.* is down/,
      );
      await until(
        "b2 leads",
        async () => /^master/.test(await call(b2, "ROLE")),
      );
    });
    await fails(["restore-masters", ...seed], /Preferred masters are down/);
    const replace = ["replace", ...seed, "--old", "127.0.0.3", "--new"];
    await fails([...replace, machines.list(a3)], /one new node for each/);
    await killAt([...replace, machines.list(a3, b3)], /a replica of/);
    await killAt([...replace, machines.list(a3, b3)], /Removing/);
    await succeeds([...replace, machines.list(a3, b3)]);
    await assertLayout([a1, a3], [b3, b2]);
    assert.match(
      await succeeds([...replace, machines.list(a3, b3)]),
      /Nothing was replaced/,
    );
    await untilStatus(seed, 0, /No problems found/);
  });

  await step("remove-shard continues after it is killed", async () => {
    const remove = ["remove-shard", ...seed, "--shard", machines.list(b2)];
    await killAt(remove, /Moving[^]*Moving/);
    await succeeds(remove);
    await assertLayout([a1, a3]);
    await fails(remove, /is not in the cluster/);
    await fails(
      ["remove-shard", ...seed, "--shard", machines.list(a3)],
      /No other shard/,
    );
  });

  await step("replace retires a running machine", async () => {
    await succeeds([
      ...["replace", ...seed, "--old", "127.0.0.5"],
      ...["--new", machines.list(b2)],
    ]);
    await assertLayout([a1, b2]);
  });
  await load.verify();
});
