/** How far a replica is behind its master, which is under half the load it can take. */

import { beside } from "../load/background.ts";
import { KEY, keys } from "../load/data.ts";
import { Generator } from "../load/generator.ts";
import { nowMs } from "../load/libc.ts";
import { Load } from "../load/load.ts";
import { encode, type Reply } from "../load/resp.ts";
import type { Server } from "../servers/server.ts";

const TRAFFIC = {
  variables: keys(100_000),
  operations: [{ send: `SET ${KEY} xyz` }],
};
const CLIENTS = { connections: 50, pipeline: 16 };
const CALIBRATION = { operations: 400_000 };
const PROBE_INTERVAL_MS = 1;

/**
 * Pushes to a list on the master once a millisecond, and returns the time until a client of
 * the replica received each event. No other command makes an event of that class.
 */
function probeLags(master: Server, replica: Server, seconds: number): number[] {
  using generator = new Generator();
  const sentMs: number[] = [];
  const lagsMs: number[] = [];
  generator.connect(
    replica.port,
    { onReply: () => lagsMs.push(generator.nowMs - sentMs[lagsMs.length]) },
    ["CONFIG SET notify-keyspace-events El", "SUBSCRIBE __keyevent@0__:rpush"],
  );
  const writer = generator.connect(master.port, {
    onReply(reply: Reply): void {
      if (reply.hasError) throw reply.unexpected("RPUSH");
    },
  });
  const push = encode("RPUSH lag x");
  for (const endMs = nowMs() + seconds * 1000; nowMs() < endMs;) {
    const dueMs = nowMs() + PROBE_INTERVAL_MS;
    sentMs.push(nowMs());
    generator.send(writer, push);
    while (nowMs() < dueMs) generator.poll(dueMs - nowMs());
  }
  while (lagsMs.length < sentMs.length) generator.poll();
  return lagsMs;
}

/** The 99.9th percentile of the lag, and the rate of `SET` that the master served meanwhile. */
export async function lagUnderHalfLoad(
  master: Server,
  replica: Server,
  seconds: number,
): Promise<[p999Ms: number, perSecond: number]> {
  const { port } = master;
  using load = new Load([{ port }], TRAFFIC, CLIENTS);
  load.run(CALIBRATION);
  const perSecond = CALIBRATION.operations / load.run(CALIBRATION).seconds / 2;
  let lagsMs: number[] = [];
  const served = await beside(
    { port, traffic: TRAFFIC, clients: CLIENTS, perSecond },
    () => lagsMs = probeLags(master, replica, seconds).sort((a, b) => a - b),
  );
  const p999Ms = lagsMs[Math.ceil(0.999 * lagsMs.length) - 1];
  return [p999Ms, served.operations / served.seconds];
}
