/** Half `GET` and half `SET`, under settings that most installations have. */

import { KEY, keys, strings } from "../load/data.ts";
import { type Lineup, startEach } from "../runner/lineup.ts";
import type { Profile } from "../runner/profile.ts";
import type { Suite } from "../runner/suite.ts";
import { withTuned } from "../runner/tuning.ts";
import {
  TURN_SECONDS,
  type Workload,
  workloadSuite,
} from "../runner/workload.ts";

const BLOCKED: Profile = { hasBlockedClient: true };
const USER: Profile = { user: "~key:* +@all -flushall" };
const MONITOR: Profile = { config: { "latency-monitor-threshold": "100" } };
const EXPIRY: Profile = { hasExpirySubscriber: true };

const ROWS: readonly (readonly [string, string, Profile])[] = [
  ["plain", "plain", {}],
  ["blocked", "one idle client in `BLPOP`", BLOCKED],
  ["acl", "a user with `~key:* -flushall`", USER],
  ["latency-monitor", "`latency-monitor-threshold 100`", MONITOR],
  ["notifications", "one subscriber to expiry notifications", EXPIRY],
  ["all", "all four together", { ...BLOCKED, ...USER, ...MONITOR, ...EXPIRY }],
];

const WITHOUT_LANE: Lineup = ({ programs }, stack) =>
  startEach(
    withTuned(programs).map((program) =>
      program.kind === "aikv"
        ? { ...program, args: [...program.args ?? [], "--fast-lane", "no"] }
        : program
    ),
    stack,
  );

export const SETTINGS: Suite = workloadSuite(
  "settings",
  "GET and SET beside a blocked client, ACL rules, monitoring and notifications",
  ["port", "flush", "turn"],
  (run): Workload[] => {
    const count = run.scaled(1_000_000);
    const common = {
      pipelines: [16],
      turnSeconds: TURN_SECONDS,
      data: [strings(count)],
      variables: keys(count),
      operations: [
        { send: `GET ${KEY}`, expect: "$32" },
        { send: `SET ${KEY} <text:32>`, expect: "+OK" },
      ],
    };
    return [
      ...ROWS.map(([name, label, profile]) => (
        { ...common, name, label, profile }
      )),
      {
        ...common,
        name: "no-lane",
        label: "plain, with AiKv's fast lane off",
        lineup: WITHOUT_LANE,
        isOptional: run.options.port !== undefined,
      },
    ];
  },
);
