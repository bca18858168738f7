/** Single commands on a plain server, named as the tests of `redis-benchmark` are. */

import { type Data, KEY, keys, strings } from "../load/data.ts";
import { script } from "../load/scripts.ts";
import type { Operation } from "../load/traffic.ts";
import type { Run, Suite } from "../runner/suite.ts";
import { type Workload, workloadSuite } from "../runner/workload.ts";

const LARGE_BYTES = 16 * 1024;
const THREE_COMMANDS = script(
  "redis.call('INCR', KEYS[1]) redis.call('SET', KEYS[2], ARGV[1]) " +
    "return redis.call('GET', KEYS[2])",
);

/** Tests that run only when they are named. */
const OPTIONAL = /^(ping_|rpush|[lrs]pop|zpopmin|lrange_[356])/;

/** A pop follows a push, so that its key neither drains nor grows. */
const COMMANDS: Readonly<Record<string, string | Operation>> = {
  ping_inline: { send: "PING", isInline: true },
  ping_mbulk: "PING",
  incr: "INCR counter:<key>",
  incrbyfloat: "INCRBYFLOAT float:<key> 1.5",
  lpush: "LPUSH growing xyz",
  rpush: "RPUSH growing xyz",
  lpop: "RPUSH list xyz; LPOP list",
  rpop: "LPUSH list xyz; RPOP list",
  ...Object.fromEntries([100, 300, 500, 600].map((length) => [
    `lrange_${length}`,
    { send: `LRANGE list 0 ${length - 1}`, expect: `*${length}` },
  ])),
  sadd: "SADD set element:<key>",
  spop: "SADD popped element:<key>; SPOP popped",
  hset: "HSET hash element:<key> xyz",
  zadd: "ZADD zset <score> element:<key>",
  zpopmin: "ZADD ranked <score> element:<key>; ZPOPMIN ranked",
  zrange: { send: "ZRANGE zset 0 9 WITHSCORES", expect: "*20" },
  xadd: "XADD growing * field xyz",
  publish: "PUBLISH channel xyz",
  evalsha: `${THREE_COMMANDS.call} 2 counter value xyz`,
};

function stringWorkloads(
  count: number,
  bytes: number,
  suffix: string,
  pipelines: readonly number[],
): Workload[] {
  const value = `<text:${bytes}>`;
  const names = Array.from({ length: 10 }, (_, at) => `key${at}`);
  const variables = {
    ...keys(count),
    ...Object.fromEntries(names.map((name) => [name, keys(count).key])),
  };
  const data = [strings(count, value)];
  const pairs = names.map((name) => `key:<${name}> ${value}`);
  return Object.entries({
    set: { send: `SET ${KEY} ${value}`, expect: "+OK" },
    get: { send: `GET ${KEY}`, expect: `$${bytes}` },
    mset: { send: `MSET ${pairs.join(" ")}`, expect: "+OK" },
  }).map(([name, operation]) => ({
    name: name + suffix,
    label: `${name}, ${bytes} bytes`,
    pipelines,
    data,
    variables,
    operations: [operation],
  }));
}

function workloadsOf(run: Run): Workload[] {
  const count = run.scaled(run.options["key-space"] ?? 100_000);
  const variables = { ...keys(count), score: { count: 100_000 } };
  const data: Data = [
    THREE_COMMANDS.load,
    { send: "RPUSH list xyz", variables, times: 1000 },
    { send: "ZADD zset <score> first:<score>", variables, times: 1000 },
  ];
  const [set, get] = stringWorkloads(count, 32, "", [1]);
  return [
    ...(run.options["value-sizes"] ?? [32])
      .flatMap((bytes) => stringWorkloads(count, bytes, "", [16, 1])),
    ...[1, 500].flatMap((connections) =>
      [set, get].map((workload) => ({
        ...workload,
        name: `${workload.name}_c${connections}`,
        label: `${workload.label}, connections: ${connections}`,
        connections,
      }))
    ),
    ...stringWorkloads(run.scaled(5000), LARGE_BYTES, "_16kb", [1]).slice(0, 2),
    ...Object.entries(COMMANDS).map(([name, send]) => ({
      name,
      label: name,
      isOptional: OPTIONAL.test(name),
      pipelines: [16],
      data,
      variables,
      operations: [typeof send === "string" ? { send } : send],
      reset: ["DEL growing"],
    })),
  ];
}

export const THROUGHPUT: Suite = workloadSuite(
  "throughput",
  "single commands; 1 and 500 connections; values of 16 KB",
  ["port", "flush", "tests", "value-sizes", "key-space", "prepared"],
  workloadsOf,
);
