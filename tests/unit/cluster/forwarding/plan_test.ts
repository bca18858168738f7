import assert from "node:assert/strict";
import { fromText } from "../../../../src/base/byte_string.ts";
import { NOBODY } from "../../../../src/cluster/forwarding/cluster_map.ts";
import {
  plan,
  type Request,
  TransactionPlan,
} from "../../../../src/cluster/forwarding/plan.ts";
import { getKeys } from "../../../../src/framework/key_positions.ts";
import type {
  ArgumentSpec,
  CommandSpec,
} from "../../../../src/framework/spec.ts";
import { COMMAND_TABLE } from "../../../../src/composition/mod.ts";

/** Slots 0 to 9 belong to shard 0, which is this node's, and so on; from 90 on to nobody. */
const DIVISION = {
  ownerOf: (slot) => slot < 90 ? Math.floor(slot / 10) : NOBODY,
  shardCount: 9,
  own: 0,
  isAlone: false,
};

/** A request whose keys say in which slots they are: `name{12}`. */
function request(words: readonly string[]): Request {
  const [name, subcommand] = words.map((word) => word.toLowerCase());
  const entry = COMMAND_TABLE.find(`${name}|${subcommand}`) ??
    COMMAND_TABLE.find(name)!;
  return {
    name: entry.fullName,
    traits: entry.traits,
    length: words.length,
    keys: () => getKeys(entry.spec, words).map(({ index }) => index),
    slot: (index) => Number(/\{(\d+)\}/.exec(words[index])?.[1] ?? 0),
    text: (index) => fromText(words[index]),
  };
}

/** The plan for a command, as one line. */
function describe(line: string): string {
  const words = line.split(" ");
  const found = plan(request(words), DIVISION);
  switch (found.kind) {
    case "here":
    case "scan":
    case "random":
    case "spanning":
      return found.kind;
    case "whole":
      return `whole ${found.slot}`;
    case "refused":
      return found.text;
    case "everywhere":
      return `${found.at}: ${found.joining}`;
  }
}

Deno.test("a command runs where its keys are, whatever their slots, and without keys where the client is", () => {
  for (
    const [command, expected] of [
      ["GET a{12}", "whole 12"],
      ["GET a{3}", "whole 3"],
      ["SET a{12} v EX 10", "whole 12"],
      ["PING", "here"],
      ["INFO", "here"],
      ["CONFIG SET port 1", "here"],
      ["RENAME a{12} b{17}", "whole 12"],
      ["SUNIONSTORE a{12} b{17} c{10}", "whole 12"],
      ["EVAL return 2 a{12} b{13} {55}", "whole 12"],
      ["EVAL return 0 a{12}", "here"],
      ["FCALL f 1 a{12} {55}", "whole 12"],
      ["SORT a{12} BY {55} STORE b{13}", "whole 12"],
      ["XREAD COUNT 1 STREAMS a{12} b{13} 0 0", "whole 12"],
      ["BLPOP a{12} b{15} 0", "whole 12"],
      ["OBJECT ENCODING a{12}", "whole 12"],
      ["MEMORY USAGE a{12}", "whole 12"],
      ["MIGRATE h 1 a{12} 0 1", "whole 12"],
      ["MSETNX a{12} 1 b{13} 2", "whole 12"],
      ["WATCH a{12} b{13}", "whole 12"],
      ["SPUBLISH c{12} m", "whole 12"],
      ["CLUSTERSCAN 0-{12}-5 COUNT 9", "whole 12"],
      ["SSUBSCRIBE c{12}", "here"],
      ["PUBLISH c{12} m", "here"],
    ]
  ) assert.equal(describe(command), expected, command);
});

Deno.test("keys of several shards need a transaction, which MIGRATE cannot use", () => {
  const error = "CROSSSLOT Keys in request don't hash to the same shard:";
  for (
    const [command, expected] of [
      ["RENAME a{12} b{27}", "spanning"],
      ["EVAL return 2 a{12} b{33} x", "spanning"],
      ["BLPOP a{12} b{25} 0", "spanning"],
      ["MGET a{12} b{3} c{17}", "spanning"],
      ["MGET a{12} b{17}", "whole 12"],
      ["MSET a{12} {3} b{17} {3}", "whole 12"],
      ["JSON.MGET a{12} {3}", "whole 12"],
      // Its handler says what is wrong, which a replica would not let it.
      ["MSET a{12} 1 b{13}", "spanning"],
      [
        `MIGRATE h 1  0 1 KEYS a\n{1} é${"b".repeat(99)}{23}`,
        `${error} 'a?{1}' and '??${"b".repeat(62)}...'`,
      ],
      ["GET a{90}", "CLUSTERDOWN Hash slot not served"],
      ["SUNION a{12} b{90}", "CLUSTERDOWN Hash slot not served"],
      ["MGET a{12} b{90}", "CLUSTERDOWN Hash slot not served"],
    ]
  ) assert.equal(describe(command), expected, command);
});

Deno.test("commands about all data run in every shard, or in one after another", () => {
  for (
    const [command, expected] of [
      ["DBSIZE", "shards: sum"],
      ["KEYS *", "shards: elements"],
      ["FLUSHALL", "shards: first"],
      ["FLUSHDB ASYNC", "shards: first"],
      ["SWAPDB 0 1", "shards: first"],
      ["WAIT 1 0", "shards: least"],
      ["WAITAOF 1 1 0", "shards: least of each"],
      ["SCRIPT LOAD x", "nodes: first"],
      ["SCRIPT EXISTS x", "here"],
      ["SCRIPT KILL", "shards: any"],
      ["FUNCTION LOAD x", "shards: first"],
      ["SCAN 0", "scan"],
      ["RANDOMKEY", "random"],
    ]
  ) assert.equal(describe(command), expected, command);
});

/** Commands that each node answers for itself, although the hints say otherwise. */
const OF_THE_NODE =
  /^(acl|client|cluster|commandlog|config|hotkeys|latency|memory|slowlog)\||^(info|ping|function\|stats)$/;

Deno.test("a node that nobody has given slots yet answers for itself", () => {
  const alone = { ownerOf: () => NOBODY, shardCount: 0, own: 0, isAlone: true };
  // Tools look at a node so before they add it to a cluster.
  for (const line of ["DBSIZE", "FUNCTION RESTORE x", "SCAN 0", "RANDOMKEY"]) {
    assert.deepEqual(plan(request(line.split(" ")), alone), { kind: "here" });
  }
});

Deno.test("the hints for clusters in the command table are followed, but for what is the node's own", () => {
  const problems = COMMAND_TABLE.entries.flatMap(
    ({ fullName, spec, traits }) => {
      const hint = spec.tips?.find((tip) => tip.startsWith("request_policy:"));
      if (hint === undefined || OF_THE_NODE.test(fullName)) return [];
      // Its condition is about all keys at once: parts would not know.
      if (fullName === "msetex") return [];
      const policy = traits.forwarding;
      const isFollowed = hint.endsWith("multi_shard")
        ? policy?.kind === "groups"
        : hint.endsWith("all_nodes")
        ? policy?.kind === "everywhere" && policy.at === "nodes"
        : policy !== undefined;
      return isFollowed ? [] : [`${fullName}: ${hint}`];
    },
  );
  assert.deepEqual(problems, []);
});

/** Words of a call with everything that is not optional; each key in the next slot. */
function example(spec: CommandSpec, slots: readonly number[]): string[] {
  let keyCount = 0;
  const write = (one: ArgumentSpec): string[] => {
    if (one.optional) return [];
    const count = one.multiple && one.type !== "pure-token" ? 2 : 1;
    const value = (): string[] => {
      switch (one.type) {
        case "pure-token":
          return [];
        case "oneof":
          return write(one.arguments![0]);
        case "block":
          return one.arguments!.flatMap(write);
        case "key":
          return [`key{${slots[keyCount++ % slots.length]}}`];
        default:
          return [one.name === "numkeys" ? "2" : "1"];
      }
    };
    const values = Array.from({ length: count }, value).flat();
    return one.token === undefined ? values : [one.token, ...values];
  };
  return (spec.arguments ?? []).flatMap(write);
}

Deno.test("every command with keys runs in their shard, and never reaches another with one of them", () => {
  let checkedCount = 0;
  for (const { fullName, spec, traits } of COMMAND_TABLE.entries) {
    if (spec.handler === undefined) continue;
    const call = (slots: readonly number[]) =>
      request([...fullName.split("|"), ...example(spec, slots)]);
    const keys = call([15]).keys();
    if (keys.length === 0 || traits.forwarding?.kind === "here") continue;
    checkedCount++;
    const one = plan(call([15, 11, 19]), DIVISION);
    assert.equal(one.kind, "whole", fullName);
    if (keys.length === 1) continue;
    const across = plan(call([15, 25]), DIVISION);
    assert.equal(across.kind, "spanning", fullName);
  }
  assert.ok(checkedCount > 180, `only ${checkedCount} commands`);
});

/** Errors of the commands of a transaction, and the slot where it runs. */
function transaction(...commands: string[]): (string | undefined)[] {
  const found = new TransactionPlan();
  const errors = commands.map((line) =>
    found.add(request(line.split(" ")), DIVISION)
  );
  return [
    ...errors.filter((error) => error !== undefined),
    found.isSpanning ? "spanning" : `${found.slot}`,
  ];
}

Deno.test("a transaction runs where its keys are, and takes along what may run anywhere", () => {
  assert.deepEqual(transaction("PING", "GET a{12}", "TIME", "SET b{13} 1"), [
    "12",
  ]);
  assert.deepEqual(transaction("PING", "CONFIG GET x"), ["undefined"]);
  assert.deepEqual(transaction("CONFIG GET x", "GET a{3}"), ["3"]);
  assert.deepEqual(transaction("MGET a{12} b{13}", "PUBLISH a b"), ["12"]);
  for (
    const commands of [
      ["GET a{12}", "CONFIG GET x"],
      ["CONFIG GET x", "GET a{12}"],
      ["GET a{12}", "GET b{23}"],
      ["MGET a{12} b{23}"],
      ["DBSIZE"],
      ["WAIT 0 0"],
    ]
  ) assert.deepEqual(transaction(...commands), ["spanning"], `${commands}`);
  assert.deepEqual(transaction("FUNCTION FLUSH", "GET a{90}"), [
    "ERR 'function|flush' runs on all shards and is not allowed in a transaction",
    "CLUSTERDOWN Hash slot not served",
    "undefined",
  ]);
});
