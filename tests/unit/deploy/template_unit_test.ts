/** The systemd template `aikv@.service`. The test does what systemd would to start it. */

import assert from "node:assert/strict";
import { until } from "../../_support/contents.ts";
import {
  aikvBinary,
  findFreePort,
  repositoryRoot,
  RespClient,
} from "../../_support/mod.ts";
import { programTest } from "./_programs.ts";

const unitText = (name: string) =>
  Deno.readTextFileSync(`${repositoryRoot}deploy/systemd/${name}.service`);
const TEMPLATE = unitText("aikv@");

/** The value of a setting for an instance, with its paths below `root`. */
function settingOf(name: string, instance: string, root: string): string {
  return new RegExp(`^${name}=(.*)$`, "m").exec(TEMPLATE)![1]
    .replaceAll("%i", instance)
    .replace(/\/(?:etc|var)\//g, `${root}$&`)
    .replace("/usr/bin/aikv-server", aikvBinary());
}

async function startInstance(root: string, port: number) {
  const setting = (name: string) => settingOf(name, String(port), root);
  for (const path of setting("StateDirectory").split(" ")) {
    await Deno.mkdir(`${root}/var/lib/${path}`, { recursive: true });
  }
  await Deno.writeTextFile(
    setting("AssertPathExists"),
    `port ${port}\nbind 127.0.0.1\ncluster-enabled yes\nappendonly yes\n`,
  );
  const [program, ...args] = setting("ExecStart").split(" ");
  const denoDir = Deno.env.get("DENO_DIR") ??
    `${Deno.env.get("HOME")}/.cache/deno`;
  const child = new Deno.Command(program, {
    args,
    cwd: setting("WorkingDirectory"),
    env: { HOME: `${root}/var/lib/aikv`, DENO_DIR: denoDir },
    stdin: "null",
    stdout: "null",
  }).spawn();
  const call = async (...command: (string | number)[]) => {
    using client = await RespClient.connect({ port });
    return String(await client.call(...command));
  };
  const says = (text: string, ...command: string[]) =>
    until(
      `${command} says ${text}`,
      () => call(...command).then((reply) => reply.includes(text), () => false),
    );
  let isStopped = false;
  const stop = async () => {
    if (!isStopped) child.kill("SIGTERM");
    isStopped = true;
    return (await child.status).code;
  };
  return { call, says, stop, [Symbol.asyncDispose]: stop };
}

Deno.test("the template has every setting of the plain unit, except for its paths", () => {
  const own =
    /^(Description|After|AssertPathExists|ExecStart|SyslogIdentifier|(State|Runtime|Working)Directory)=/;
  const settings = (text: string) =>
    text.split("\n").filter((line) => /^\w+=/.test(line) && !own.test(line));
  assert(settings(TEMPLATE).length > 30);
  assert.deepEqual(settings(TEMPLATE), settings(unitText("aikv")));
});

Deno.test("the unit of a machine has the same sandbox", () => {
  const sandbox = (text: string) => text.slice(text.indexOf("# No more"));
  assert.match(sandbox(TEMPLATE), /^ProtectSystem=strict$/m);
  assert.equal(sandbox(unitText("aikv-cluster")), sandbox(TEMPLATE));
});

programTest(
  ["systemd-analyze"],
  "systemd understands the template and the unit of a machine",
  async () => {
    const directory = await Deno.makeTempDir();
    try {
      for (const name of ["aikv@", "aikv-cluster"]) {
        // The program need not be installed.
        await Deno.writeTextFile(
          `${directory}/${name}.service`,
          unitText(name).replace(/^ExecStart=\S+/m, "ExecStart=/bin/true"),
        );
      }
      const { code, stderr } = await new Deno.Command("systemd-analyze", {
        args: ["verify", "./aikv@6379.service", "./aikv-cluster.service"],
        cwd: directory,
      }).output();
      assert.deepEqual([code, new TextDecoder().decode(stderr)], [0, ""]);
    } finally {
      await Deno.remove(directory, { recursive: true });
    }
  },
);

Deno.test("two instances form a shard, and stopping the master hands over", async () => {
  const root = await Deno.makeTempDir();
  try {
    await Deno.mkdir(`${root}/etc/aikv`, { recursive: true });
    const ports = [findFreePort(), findFreePort()];
    await using master = await startInstance(root, ports[0]);
    await using replica = await startInstance(root, ports[1]);
    for (const node of [master, replica]) {
      await node.says("\nloading:0", "INFO");
    }
    await master.says("OK", "CLUSTER", "ADDSLOTSRANGE", "0", "16383");
    await replica.says("OK", "CLUSTER", "MEET", "127.0.0.1", `${ports[0]}`);
    const id = await master.call("CLUSTER", "MYID");
    await replica.says("OK", "CLUSTER", "REPLICATE", id);
    await master.says("in_sync:2", "INFO", "cluster");
    await master.call("SET", "a", "kept");
    assert.equal(await master.stop(), 0);
    await replica.says("kept", "GET", "a");
    for (const port of ports) {
      await Deno.stat(`${root}/var/lib/aikv/${port}/appendonlydir`);
    }
  } finally {
    await Deno.remove(root, { recursive: true });
  }
});
