/** Simple requests in an open loop at fixed rates, an idle server, and a server that has just started. */

import { sleep } from "../../src/base/sleep.ts";
import { writeTlsFiles } from "../../tests/_support/certificates.ts";
import { onSeparateCores } from "../load/affinity.ts";
import { denoProgram } from "../load/client_program.ts";
import { KEY, keys, loadData, strings } from "../load/data.ts";
import { Load } from "../load/load.ts";
import { hasOpenSsl } from "../load/tls.ts";
import type { Clients, Operation, Traffic } from "../load/traffic.ts";
import { count } from "../runner/format.ts";
import { type Endpoint, endpointOf } from "../runner/lineup.ts";
import {
  costOf,
  PACED,
  pacedCase,
  type PacedWorkload,
  type Pacer,
  startProgram,
} from "../runner/paced.ts";
import { applyProfile } from "../runner/profile.ts";
import type { Figures, Measured } from "../runner/results.ts";
import { alternate } from "../runner/rounds.ts";
import type { Case, Run, Suite } from "../runner/suite.ts";
import { untilSettled } from "../runner/trial.ts";
import {
  findFreePort,
  ServerProcess,
  temporaryDirectory,
} from "../servers/process.ts";
import type { Server } from "../servers/server.ts";

/** V8 optimizes the periodic work in this time, whatever the rate of requests. */
const WARM_UP_SECONDS = 60;
const NATIVE_WARM_UP_SECONDS_MAX = 2;
const KEYS = 10_000;
const CLIENTS: Clients = { connections: 10, pipeline: 1 };
const IDLE_CONNECTIONS = 10_000;
/** `maxclients` leaves room for the runner's own connections. */
const SPARE_CONNECTIONS = 100;
const START_PER_SECOND = 10_000;
const LOG = { appendfsync: "everysec", appendonly: "yes" };

export const GET: Operation = { send: `GET ${KEY}`, expect: "$32" };
export const SET: Operation = { send: `SET ${KEY} <text:32>`, expect: "+OK" };
/** They also work on an empty server. */
const COMMON: readonly Operation[] = [
  { ...GET, mayMiss: true },
  SET,
  { send: "INCR counter:<key>", expect: ":" },
  { send: "EXPIRE counter:<key> 3600", expect: ":" },
  { send: "DEL counter:<key>", expect: ":" },
  { send: "HSET hash:<key> field <text:32>", expect: ":" },
  { send: "HGETALL hash:<key>", expect: "*" },
  { send: "LPUSH list <text:32>", expect: ":" },
  { send: "RPOP list", expect: "$32", mayMiss: true },
  { send: "ZADD ranking <key> member:<key>", expect: ":" },
];

/** A workload of the load generator. */
interface Requests
  extends Pick<PacedWorkload, "name" | "aliases" | "perSecond"> {
  readonly title: string;
  readonly operations: readonly Operation[];
  readonly config?: Readonly<Record<string, string>>;
  readonly transport?: Clients["transport"];
}

function atRates(
  rates: readonly number[],
  requests: Omit<Requests, "perSecond">,
): Requests[] {
  const { name } = requests;
  return rates.map((perSecond) => (
    { ...requests, name: `${name}-${perSecond}`, aliases: [name], perSecond }
  ));
}

const REQUESTS: readonly Requests[] = [
  ...atRates([200, 1000, 10_000, 30_000], {
    name: "get-set",
    title: "`GET` and `SET`",
    operations: [GET, SET],
  }),
  ...atRates([1000, 10_000], {
    name: "common",
    title: "ten commands with the AOF",
    operations: COMMON,
    config: LOG,
  }),
  {
    name: "tls",
    title: "`GET` over TLS",
    perSecond: 1000,
    operations: [GET],
    transport: "tls",
  },
  {
    name: "connect",
    title: "connect, `GET`, close",
    perSecond: 500,
    operations: [GET],
    transport: "connection per request",
  },
  ...["INFO memory", "INFO"].map((send) => ({
    name: send.toLowerCase().replace(" ", "-"),
    title: `\`${send}\``,
    perSecond: 100,
    operations: [{ send, expect: "$" }],
  })),
];

function trafficOf(operations: readonly Operation[], run: Run): Traffic {
  return { variables: keys(run.scaled(KEYS)), operations };
}

/** Sends every request that is due in so many seconds, however late: none escapes the p99. */
function sendRound(
  load: Load,
  server: Endpoint,
  perSecond: number,
  seconds: number,
): Figures {
  const operations = Math.ceil(perSecond * seconds);
  const startUs = server.cpuUs();
  const result = load.run({ operations, perSecond });
  const cpuUs = server.cpuUs() - startUs;
  // A punctual run ends with its last reply, before that request's interval is over.
  const length = Math.max(result.seconds, operations / perSecond);
  const { p50Ms, p99Ms } = result;
  return { ...costOf(cpuUs, operations, length), p50Ms, p99Ms };
}

/** Makes a server accept TLS until `stack` is disposed, and returns the port. */
async function listenForTls(
  server: Server,
  stack: AsyncDisposableStack,
): Promise<number> {
  const words = await writeTlsFiles(await temporaryDirectory(stack));
  const config: Record<string, string> = { "tls-auth-clients": "no" };
  for (let at = 0; at < words.length; at += 2) {
    config[words[at].replace(/^--/, "")] = words[at + 1];
  }
  const port = findFreePort();
  config["tls-port"] = `${port}`;
  await applyProfile(server, { config }, stack);
  return port;
}

export function requestsWorkload(run: Run, requests: Requests): PacedWorkload {
  const { title, perSecond, operations, config, transport } = requests;
  const isTls = transport === "tls";
  return {
    ...requests,
    label: `${title}, ${count(perSecond)}/s`,
    warmUpSeconds: WARM_UP_SECONDS,
    mayFallBehind: true,
    missing: () => isTls && !hasOpenSsl() ? "OpenSSL 3" : undefined,
    async start(side, stack): Promise<Pacer> {
      const { servers: [server, ...others], isNative } = side;
      loadData(server.port, [strings(run.scaled(KEYS))]);
      await applyProfile(server, { config }, stack);
      await Promise.all(side.servers.map(untilSettled));
      const port = isTls ? await listenForTls(server, stack) : server.port;
      const traffic = trafficOf(operations, run);
      const load = stack.use(
        new Load([{ port }], traffic, { ...CLIENTS, transport }),
      );
      return {
        warmUp(seconds: number): void {
          const limit = isNative ? NATIVE_WARM_UP_SECONDS_MAX : Infinity;
          load.run({ seconds: Math.min(seconds, limit), perSecond });
        },
        async round(seconds: number): Promise<Figures> {
          // A signal is heard only between tasks.
          await sleep(0);
          const send = (): Figures =>
            sendRound(load, endpointOf(side), perSecond, seconds);
          return others.length > 0 ? send() : onSeparateCores(server.pid, send);
        },
      };
    },
  };
}

export function idleWorkload(
  name: string,
  label: string,
  connections: number,
): PacedWorkload {
  const module = new URL("../clients/idle.ts", import.meta.url);
  return {
    name,
    label,
    perSecond: 0,
    warmUpSeconds: WARM_UP_SECONDS,
    async start(side, stack): Promise<Pacer> {
      const [server] = side.servers;
      const maxclients = `${connections + SPARE_CONNECTIONS}`;
      const config = connections > 0 ? { maxclients } : undefined;
      await applyProfile(server, { config }, stack);
      const program = denoProgram(module, `${connections}`);
      return await startProgram(program, 0, endpointOf(side), stack);
    },
  };
}

/** Each round starts a server, which gets its load as soon as it answers. */
async function* measureStart(run: Run): AsyncIterable<Measured> {
  const { options, programs, rounds, seconds } = run;
  if (options.port !== undefined) {
    throw new Error("it starts its own servers, so it cannot use --port");
  }
  const args = Object.entries(LOG).flatMap((
    [name, value],
  ) => [`--${name}`, value]);
  const rows = await alternate(programs, rounds, async (program) => {
    await using server = await ServerProcess.start(program, args);
    using load = new Load([server], trafficOf(COMMON, run), CLIENTS);
    return Object.fromEntries(["first", "next"].map((part) => [
      `ten commands with the AOF, ${count(START_PER_SECOND)}/s, ` +
      `${part} ${seconds} s after a start`,
      sendRound(load, server, START_PER_SECOND, seconds),
    ]));
  });
  yield* rows.map((row) => ({ ...row, fixedRate: START_PER_SECOND }));
}

function casesOf(run: Run): Case[] {
  const idle = run.scaled(IDLE_CONNECTIONS);
  const workloads = [
    ...REQUESTS.map((requests) => requestsWorkload(run, requests)),
    idleWorkload("idle", "no connections", 0),
    idleWorkload("idle-connections", `${count(idle)} idle connections`, idle),
  ];
  return [...workloads.map((workload) => pacedCase(run, workload)), {
    name: "start",
    isOptional: run.options.port !== undefined,
    measure: () => measureStart(run),
  }];
}

export const RATES: Suite = {
  ...PACED,
  name: "rates",
  summary:
    "CPU time and latency at fixed rates, when idle, and right after a start",
  takes: [...PACED.takes, "scale"],
  cases: casesOf,
};
