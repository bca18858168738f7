/** The latency that one client sees while the server is idle, grows, expires keys, or does long work. */

import { sleep } from "../../src/base/sleep.ts";
import { beside, probe } from "../load/background.ts";
import { fill, strings } from "../load/data.ts";
import { count } from "../runner/format.ts";
import type { Figures } from "../runner/results.ts";
import { scenario } from "../runner/rounds.ts";
import { type Case, ROUNDS, type Run, type Suite } from "../runner/suite.ts";
import { until } from "../servers/client.ts";
import { saveSnapshot } from "../servers/disk.ts";
import { ServerProcess } from "../servers/process.ts";
import type { Program } from "../servers/programs.ts";
import type { Server } from "../servers/server.ts";
import { halfNoise } from "./lsm.ts";

const IDLE_MS = 5000;
/** Keys expire this long after their loading should have ended, so the probe is warm. */
const EXPIRY_LEAD_MS = 2000;
const LOADED_KEYS_PER_MS_MIN = 100;
const EXPIRY_SECONDS_MAX = 120;
const ENTRY_BYTES = 200;
const SAMPLES = 500;

async function probeExpiry(server: Server, keys: number): Promise<Figures> {
  const expiryMs = Date.now() + Math.ceil(keys / LOADED_KEYS_PER_MS_MIN) +
    EXPIRY_LEAD_MS;
  fill(server.port, strings(keys, `<text:32> PXAT ${expiryMs}`));
  await sleep(Math.max(0, expiryMs - EXPIRY_LEAD_MS - Date.now()));
  const figures = await probe(server, async () => {
    if (Date.now() >= expiryMs) throw new Error("keys expired while loading");
    await sleep(expiryMs - Date.now());
    const isEmpty = async (): Promise<boolean> =>
      await server.call("DBSIZE") === "0";
    await until(isEmpty, "expired keys were not freed", EXPIRY_SECONDS_MAX);
  });
  return { ...figures, "duration, s": (Date.now() - expiryMs) / 1000 };
}

/** A second client appends to the stream, so the snapshot cannot wait for a quiet moment. */
async function probeSave(server: Server, entries: number): Promise<Figures> {
  const send = `XADD stream * f ${halfNoise(ENTRY_BYTES)}`;
  fill(server.port, { send, variables: {}, times: entries });
  let figures: Figures = {};
  await beside({
    port: server.port,
    traffic: { operations: [{ send }] },
    clients: { connections: 1, pipeline: 1 },
    perSecond: 1000,
    isClosedLoop: true,
  }, async () => figures = await probe(server, () => saveSnapshot(server)));
  return figures;
}

function probeRange(server: Server, series: number): Promise<Figures> {
  const variables = { s: { count: series }, t: { count: SAMPLES, first: 1 } };
  const send = "TS.ADD s:<s> 1<t> 1<t> ON_DUPLICATE LAST LABELS kind cpu";
  fill(server.port, { send, variables, each: ["t", "s"], isOrdered: true });
  const query = "TS.MRANGE - + FILTER kind=cpu GROUPBY kind REDUCE avg";
  return probe(server, () => server.call(...query.split(" ")));
}

function casesOf({ options, programs, rounds, scaled }: Run): Case[] {
  const inserted = scaled(options["fill-keys"] ?? 2_000_000);
  const expiring = scaled(options["expire-keys"] ?? 500_000);
  const onNewServers = (
    name: string,
    label: string,
    measure: (server: Server) => Promise<Figures>,
    sides: readonly Program[] = programs,
  ): Case =>
    scenario(name, sides, rounds, async (program) => {
      await using server = await ServerProcess.start(program);
      return { [label]: await measure(server) };
    });
  return [
    onNewServers(
      "idle",
      "no other load",
      (server) => probe(server, () => sleep(scaled(IDLE_MS))),
    ),
    onNewServers(
      "insert",
      `inserting ${count(inserted)} keys`,
      (server) => probe(server, () => fill(server.port, strings(inserted))),
    ),
    onNewServers(
      "expire",
      `${count(expiring)} keys expire at once`,
      (server) => probeExpiry(server, expiring),
    ),
    onNewServers(
      "save-stream",
      `\`BGSAVE\` of a busy stream of ${scaled(100)} MB`,
      (server) => probeSave(server, scaled(100e6 / ENTRY_BYTES)),
    ),
    onNewServers(
      "mrange",
      `\`TS.MRANGE\` groups ${count(scaled(10_000) * SAMPLES)} samples`,
      (server) => probeRange(server, scaled(10_000)),
      programs.filter(({ kind }) => kind === "aikv"),
    ),
  ];
}

export const LATENCY: Suite = {
  name: "latency",
  summary:
    "one client's latency while keys are inserted, expire, are saved or are queried",
  rounds: ROUNDS,
  takes: ["scale", "fill-keys", "expire-keys"],
  cases: casesOf,
};
