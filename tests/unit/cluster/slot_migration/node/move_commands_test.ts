/** Arguments, replies and errors of the commands for slots that move in one step. */

import { strict as assert } from "node:assert";
import { simulate } from "../../../../_support/simulation/mod.ts";
import { nodeIdOf, startCluster } from "../../node/_nodes.ts";

type Command = readonly (string | number)[];

Deno.test("moves that cannot be are refused, with the words of Redis and Valkey", async () => {
  await simulate(async (world) => {
    const [first, second, third] = await startCluster(world, 3);
    const me = await nodeIdOf(first);
    const other = await nodeIdOf(second);
    const unknown = "0".repeat(40);
    const refusals: readonly (readonly [Command, string])[] = [
      [["MIGRATION", "X", 1], "ERR unknown argument"],
      [
        ["MIGRATION", "IMPORT"],
        "ERR wrong number of arguments for 'cluster|migration' command",
      ],
      [
        ["MIGRATION", "IMPORT", 1],
        "ERR wrong number of arguments for 'cluster|migration' command",
      ],
      [["MIGRATION", "IMPORT", "x", 7], "ERR Invalid or out of range slot"],
      [["MIGRATION", "IMPORT", 7, 16384], "ERR Invalid or out of range slot"],
      [
        ["MIGRATION", "IMPORT", 8, 7],
        "ERR start slot number 8 is greater than end slot number 7",
      ],
      [
        ["MIGRATION", "IMPORT", 7, 8, 8, 9],
        "ERR Slot 8 specified multiple times",
      ],
      [
        ["MIGRATION", "IMPORT", 7, 8],
        "ERR this node is already the owner of the slot range",
      ],
      [
        ["MIGRATION", "IMPORT", 6000, 16000],
        "ERR slots belong to different source nodes",
      ],
      [["MIGRATION", "STATUS", "X"], "ERR unknown argument"],
      [
        ["MIGRATION", "STATUS", "ID"],
        "ERR wrong number of arguments for 'cluster|migration' command",
      ],
      [
        ["MIGRATION", "CANCEL", "ALL", 1],
        "ERR wrong number of arguments for 'cluster|migration' command",
      ],
      [["MIGRATESLOTS", "X", 1, 2], "ERR syntax error"],
      [
        ["MIGRATESLOTS", "SLOTSRANGE", 2, 1, "NODE", other],
        "ERR Start slot number 2 is greater than end slot number 1.",
      ],
      [
        ["MIGRATESLOTS", "SLOTSRANGE", "NODE", other],
        "ERR No slot ranges specified",
      ],
      [
        ["MIGRATESLOTS", "SLOTSRANGE", 1, 2, 3],
        "ERR No end slot for final slot range",
      ],
      [
        ["MIGRATESLOTS", "SLOTSRANGE", 1, 2, 2, 3, "NODE", other],
        "ERR Slot range 2-3 overlaps with previous range 1-2.",
      ],
      [
        ["MIGRATESLOTS", "SLOTSRANGE", 1, 2, "NODE", me],
        "ERR Target node can not be this node.",
      ],
      [
        ["MIGRATESLOTS", "SLOTSRANGE", 1, 2, "NODE", unknown],
        `ERR Unknown node name: ${unknown}`,
      ],
      [
        ["MIGRATESLOTS", "SLOTSRANGE", 1, 2, "NODE", "x"],
        "ERR Invalid node name: x",
      ],
      [
        ["MIGRATESLOTS", "SLOTSRANGE", 6000, 6001, "NODE", other],
        "ERR Slots are not served by this node.",
      ],
      [
        ["MIGRATESLOTS", "SLOTSRANGE", 1, 16000, "NODE", other],
        "ERR Requested slots span multiple shards",
      ],
      [[
        "MIGRATESLOTS",
        "SLOTSRANGE",
        1,
        2,
        "NODE",
        other,
        "SLOTSRANGE",
        2,
        3,
        "NODE",
        other,
      ], "ERR Slot ranges in migrations overlap"],
      [["CANCELSLOTMIGRATIONS"], "ERR No migrations ongoing"],
    ];
    for (const [command, text] of refusals) {
      await assert.rejects(
        first.call("CLUSTER", ...command),
        { message: text },
        command.join(" "),
      );
    }
    assert.deepEqual(await first.call("CLUSTER", "GETSLOTMIGRATIONS"), []);
    assert.deepEqual(
      await first.call("CLUSTER", "MIGRATION", "STATUS", "ID", "x"),
      [],
    );
    assert.equal(await first.call("CLUSTER", "MIGRATION", "CANCEL", "ALL"), 0);
    const opening = ["CLUSTER", "SETSLOT", 9, "MIGRATING", other];
    await first.call(...opening);
    const give = ["CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", 1, 2, "NODE", other];
    await assert.rejects(
      first.call(...give),
      /Slots are being manually migrated/,
    );
    await assert.rejects(
      first.call("CLUSTER", "MIGRATION", "IMPORT", 6000, 6000),
      /all slot states must be STABLE to start a slot migration task\./,
    );
    await third.call("CLUSTER", "DELSLOTS", 16000);
    await assert.rejects(
      third.call("CLUSTER", "MIGRATION", "IMPORT", 16000, 16000),
      /slot has no owner: 16000/,
    );
  });
});

Deno.test("slots move to several nodes at once, which both nodes tell of", async () => {
  await simulate(async (world) => {
    const [first, second, third] = await startCluster(world, 3);
    const ids = await Promise.all([first, second, third].map(nodeIdOf));
    assert.equal(
      await first.call(
        ...["CLUSTER", "MIGRATESLOTS"],
        ...["SLOTSRANGE", 10, 12, 13, 14, 20, 20, "NODE", ids[1]],
        ...["SLOTSRANGE", 30, 31, "NODE", ids[2]],
      ),
      "OK",
    );
    const jobsOf = async (node: typeof first) => {
      const jobs = await node.call("CLUSTER", "GETSLOTMIGRATIONS");
      return (jobs as unknown[][]).map((fields) =>
        ["operation", "slot_ranges", "source_node", "target_node", "state"]
          .map((name) => fields[fields.indexOf(name) + 1])
      );
    };
    const isDone = async (node: typeof first, count: number) => {
      const jobs = await jobsOf(node);
      return jobs.length === count && jobs.every((job) => job[4] === "success");
    };
    await world.until(
      "the slots have moved",
      async () =>
        await isDone(first, 2) && await isDone(second, 1) &&
        await isDone(third, 1),
    );
    assert.deepEqual(await jobsOf(first), [
      ["EXPORT", "30-31", ids[0], ids[2], "success"],
      ["EXPORT", "10-14 20-20", ids[0], ids[1], "success"],
    ]);
    assert.deepEqual(await jobsOf(third), [
      ["IMPORT", "30-31", ids[0], ids[2], "success"],
    ]);
    const nodes = String(await third.call("CLUSTER", "NODES"));
    assert.match(nodes, / 0-9 15-19 21-29 32-5461\n/);
  });
});
