/** The benchmark's workloads and checks against one real server. Nothing asserts speed. */

import { strict as assert } from "node:assert";
import { fill, strings } from "../../bench/load/data.ts";
import { UNSUPPORTED } from "../../bench/load/libc.ts";
import { Load } from "../../bench/load/load.ts";
import type { Traffic } from "../../bench/load/traffic.ts";
import { parseOptions } from "../../bench/runner/options.ts";
import { pacedCase, startProgram } from "../../bench/runner/paced.ts";
import { plansOf } from "../../bench/runner/plan.ts";
import { APPLICATIONS } from "../../bench/suites/applications.ts";
import { RATES } from "../../bench/suites/rates.ts";
import { SETTINGS } from "../../bench/suites/settings.ts";
import { SWEEP } from "../../bench/suites/sweep/mod.ts";
import { startServer } from "../_support/server.ts";
import { findPrograms } from "../../bench/runner/lineup.ts";

const CLIENTS = { connections: 3, pipeline: 4 };

/** The labels of the rows that a command line measures. */
async function measure(line: string): Promise<string[]> {
  const { options } = parseOptions(line.split(" "));
  const labels: string[] = [];
  for (
    const { run, cases } of await plansOf(
      [SETTINGS, APPLICATIONS, RATES],
      options,
      [],
    )
  ) {
    await using _ = run.stack;
    for (const one of cases) {
      for await (const { label } of one.measure()) labels.push(label);
    }
  }
  return labels;
}

Deno.test({
  name:
    "the load generator sends what a workload says, and checks what comes back" +
    (UNSUPPORTED === undefined ? "" : ` (ignored: ${UNSUPPORTED})`),
  ignore: UNSUPPORTED !== undefined,
  async fn({ step }) {
    await using server = await startServer();
    using client = await server.connect();
    const send = (traffic: Traffic, operations = 50) => {
      using load = new Load([{ port: server.port }], traffic, CLIENTS);
      return load.run({ operations });
    };

    await step("a miss is followed by a write of the same key", async () => {
      fill(server.port, strings(20));
      const variables = { key: { count: 50, digits: 12, repeats: 1 } };
      const onMiss = { send: "SET key:<key> later" };
      const result = send({
        variables,
        operations: [{ send: "GET key:<key>", onMiss }],
      });
      assert.deepEqual([result.operations, result.misses], [50, 30]);
      assert.equal(await client.call("DBSIZE"), 50);
    });

    await step("errors, nulls and wrong replies fail a run", () => {
      for (
        const operation of [
          { send: "MULTI; INCR key:000000000001; EXEC" },
          { send: "GET missing" },
          { send: "GET key:000000000001", expect: "$3" },
        ]
      ) {
        assert.throws(
          () => send({ operations: [operation] }),
          /was answered with/,
        );
      }
    });

    await step(
      "every stream entry is read by each group and acknowledged",
      async () => {
        const groups = ["one", "two"];
        for (const group of groups) {
          await client.call("XGROUP", "CREATE", "s", group, "$", "MKSTREAM");
        }
        const commands = groups.map((group) =>
          `XREADGROUP GROUP ${group} c COUNT 3 BLOCK 0 STREAMS s >`
        );
        send({
          operations: [{ send: "XADD s * f <text:9>" }],
          consumers: { commands, fanOut: 2, messageBytes: 9, backlogMax: 10 },
        });
        for (const group of groups) {
          assert.equal((await client.call("XPENDING", "s", group))[0], 0);
        }
        assert.match(
          `${await client.call("XINFO", "GROUPS", "s")}`,
          /(entries-read,50,lag,0.*){2}/,
        );
      },
    );

    const line =
      `--port ${server.port} --rounds 1 --seconds 0.01 --warm-up 0.001 ` +
      "--scale 0.001 --pipelines 2 --clients 2 --workloads";

    await step("a running server is not emptied without --flush", async () => {
      await assert.rejects(measure(`${line} plain`), /has keys/);
      assert.equal(await client.call("DBSIZE"), 51);
    });

    await step("profiles are applied, and removed again", async () => {
      const labels = await measure(
        `--flush ${line} all,sessions,leaderboard,job-queue`,
      );
      assert.equal(labels.length, 4);
      assert.deepEqual(await client.call("ACL", "USERS"), ["default"]);
      assert.match(
        `${await client.call("INFO")}`,
        /maxmemory:0\r.*aof_enabled:0/s,
      );
    });
  },
});

Deno.test({
  name: "servers that take turns are each measured in every round" +
    (UNSUPPORTED === undefined ? "" : ` (ignored: ${UNSUPPORTED})`),
  ignore: UNSUPPORTED !== undefined,
  async fn() {
    const { options } = parseOptions(
      ("--peers none --baseline . --rounds 2 --seconds 0.03 --turn 0.01 --warm-up 0.001 " +
        "--pipelines 2 --workloads job-queue").split(" "),
    );
    const programs = findPrograms(options);
    const [{ run, cases }] = await plansOf([APPLICATIONS], options, programs);
    await using _ = run.stack;
    const [{ sides }] = await Array.fromAsync(cases[0].measure());
    assert.deepEqual(
      sides.map(({ figures }) => figures.perSecond.map((rate) => rate > 0)),
      [[true, true], [true, true]],
    );
  },
});

Deno.test({
  name: "loads at a fixed rate do what they say" +
    (UNSUPPORTED === undefined ? "" : ` (ignored: ${UNSUPPORTED})`),
  ignore: UNSUPPORTED !== undefined,
  async fn({ step }) {
    await using server = await startServer();
    using client = await server.connect();

    await step(
      "workloads at fixed rates leave a running server as it was",
      async () => {
        const connections = async () =>
          Number(
            /total_connections_received:(\d+)/.exec(
              `${await client.call("INFO")}`,
            )![1],
          );
        const before = await connections();
        const labels = await measure(
          `--port ${server.port} --rounds 1 --seconds 0.2 --warm-up 0.001 ` +
            "--scale 0.001 --workloads common-1000,connect",
        );
        assert.equal(labels.length, 2);
        assert.ok(await connections() - before > 100);
        assert.equal(await client.call("DBSIZE"), 0);
        assert.match(`${await client.call("INFO")}`, /aof_enabled:0/);
      },
    );

    await step(
      "a client program that misses its rate or exits fails a run",
      async () => {
        const { options } = parseOptions(
          `--port ${server.port} --rounds 1 --seconds 0.05 --warm-up 0.001`
            .split(" "),
        );
        const [{ run }] = await plansOf([RATES], options, []);
        for (
          const [script, message] of [
            ["while read _; do echo $((n += 1)); done", /instead of 1,000/],
            ["read _; echo 0", /the client has exited/],
          ] as const
        ) {
          const one = pacedCase(run, {
            ...{
              name: "program",
              label: "",
              perSecond: 1000,
              warmUpSeconds: 0,
            },
            start: ({ servers }, stack) =>
              startProgram(["sh", "-c", script], 1000, servers[0], stack),
          });
          await assert.rejects(Array.fromAsync(one.measure()), message);
        }
      },
    );
  },
});

Deno.test({
  name: "the sweep measures steps for every type" +
    (UNSUPPORTED === undefined ? "" : ` (ignored: ${UNSUPPORTED})`),
  ignore: UNSUPPORTED !== undefined,
  async fn() {
    const { options } = parseOptions(["--scale", "0.0002"]);
    const programs = findPrograms({ peers: ["none"] });
    const [{ cases }] = await plansOf([SWEEP], options, programs);
    for (const { name, measure } of cases) {
      if (!name.endsWith("-memory-empty")) continue;
      const [{ sides: [{ figures }] }] = await Array.fromAsync(measure());
      assert.ok(figures.cpuStep[0] > 0 && figures.memoryStep[0] > 0, name);
    }
  },
});
