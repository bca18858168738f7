/** The latency that one client sees while the server is idle, grows, or expires keys. */

import { sleep } from "../../src/base/sleep.ts";
import { probe } from "../load/background.ts";
import { fill, strings } from "../load/data.ts";
import { count } from "../runner/format.ts";
import type { Figures } from "../runner/results.ts";
import { scenario } from "../runner/rounds.ts";
import { type Case, ROUNDS, type Run, type Suite } from "../runner/suite.ts";
import { until } from "../servers/client.ts";
import { ServerProcess } from "../servers/process.ts";
import type { Server } from "../servers/server.ts";

const IDLE_MS = 5000;
/** Keys expire this long after their loading should have ended, so the probe is warm. */
const EXPIRY_LEAD_MS = 2000;
const LOADED_KEYS_PER_MS_MIN = 100;
const EXPIRY_SECONDS_MAX = 120;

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

function casesOf({ options, programs, rounds, scaled }: Run): Case[] {
  const inserted = scaled(options["fill-keys"] ?? 2_000_000);
  const expiring = scaled(options["expire-keys"] ?? 500_000);
  const onNewServers = (
    name: string,
    label: string,
    measure: (server: Server) => Promise<Figures>,
  ): Case =>
    scenario(name, programs, rounds, async (program) => {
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
  ];
}

export const LATENCY: Suite = {
  name: "latency",
  summary: "one client's latency while keys are inserted or expire",
  rounds: ROUNDS,
  takes: ["scale", "fill-keys", "expire-keys"],
  cases: casesOf,
};
