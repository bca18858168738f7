/**
 * The lag probe: a process of its own that names a list on a master after the time, once a
 * millisecond, and listens on a replica for the event of that.
 *
 *     deno run --allow-all bench/_lag_probe.ts MASTER_PORT REPLICA_PORT SECONDS
 *
 * It prints the lags seen as a {@linkcode LagReport} in JSON.
 *
 * @module
 */

import { sleep } from "../src/base/sleep.ts";
import { RawClient } from "./_client.ts";
import { percentile } from "./_statistics.ts";

/** From before the master has a message until a replica's client has it, in milliseconds. */
export interface LagReport {
  readonly samples: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
  readonly maxMs: number;
}

/** No other command of the load makes an event of its class. */
const CHANNEL = "__keyevent@0__:rpush";
const LAST_MESSAGES_MS = 30_000;
/** A message is the key's name, the time in microseconds, and ends its part of the stream. */
const MESSAGE = /\$\d+\r\n(\d+)\r\n/g;

/** Notes the lag of every message until the connection is closed. */
async function listen(client: RawClient, lags: number[]): Promise<void> {
  const decoder = new TextDecoder("latin1");
  let text = "";
  for (;;) {
    const chunk = await client.readChunk();
    if (chunk === null) return;
    const nowUs = performance.now() * 1000;
    text += decoder.decode(chunk);
    let end = 0;
    for (const match of text.matchAll(MESSAGE)) {
      lags.push((nowUs - Number(match[1])) / 1000);
      end = match.index + match[0].length;
    }
    text = text.slice(end);
  }
}

async function main(
  masterPort: number,
  replicaPort: number,
  seconds: number,
): Promise<void> {
  const subscriber = await RawClient.connect(replicaPort);
  await subscriber.call("CONFIG", "SET", "notify-keyspace-events", "El");
  await subscriber.call("SUBSCRIBE", CHANNEL);
  const lags: number[] = [];
  listen(subscriber, lags).catch(() => {});
  using publisher = await RawClient.connect(masterPort);
  const endMs = performance.now() + seconds * 1000;
  let sent = 0;
  while (performance.now() < endMs) {
    const timeUs = Math.round(performance.now() * 1000);
    await publisher.call("RPUSH", timeUs, "");
    sent++;
    await sleep(1);
  }
  const deadlineMs = performance.now() + LAST_MESSAGES_MS;
  while (lags.length < sent && performance.now() < deadlineMs) await sleep(10);
  subscriber.close();
  if (lags.length < sent) {
    throw new Error(`${sent - lags.length} of ${sent} messages are missing`);
  }
  const sorted = lags.toSorted((a, b) => a - b);
  const report: LagReport = {
    samples: sorted.length,
    p50Ms: percentile(sorted, 0.5),
    p99Ms: percentile(sorted, 0.99),
    p999Ms: percentile(sorted, 0.999),
    maxMs: percentile(sorted, 1),
  };
  console.log(JSON.stringify(report));
}

if (import.meta.main) {
  const [masterPort, replicaPort, seconds] = Deno.args.map(Number);
  await main(masterPort, replicaPort, seconds);
  Deno.exit(0);
}
