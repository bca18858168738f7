/** The thread of a `BackgroundLoad`. It posts a message when it is warm, and then its result. */

import { schedulerTimes } from "../servers/server.ts";
import type { BackgroundJob, BackgroundResult } from "./background.ts";
import { Load } from "./load.ts";

const WARM_UP = { seconds: 0.3 };
/** A load that nobody stops ends by itself. */
const SECONDS_MAX = 4 * 3600;

interface Scope {
  onmessage(event: { data: [BackgroundJob, Int32Array] }): void;
  postMessage(result: BackgroundResult | undefined): void;
}

const scope = globalThis as unknown as Scope;

scope.onmessage = ({ data: [job, stop] }): void => {
  const { port, traffic, clients, perSecond, isClosedLoop, serverPid } = job;
  using load = new Load([{ port }], traffic, clients);
  load.run({ ...WARM_UP, perSecond });
  const waitedMs = (pid: number): number =>
    schedulerTimes("thread-self").waitMs + schedulerTimes(pid).waitMs;
  let lastMs = serverPid === undefined ? 0 : waitedMs(serverPid);
  let stallMs = 0;
  const onRoundTrip = serverPid === undefined ? undefined : (ms: number) => {
    const beforeMs = lastMs;
    lastMs = waitedMs(serverPid);
    // The two waits may overlap, so this may subtract too much.
    stallMs = Math.max(stallMs, ms - (lastMs - beforeMs));
  };
  scope.postMessage(undefined);
  const result = load.run(
    { seconds: SECONDS_MAX, perSecond, isClosedLoop },
    { onPoll: () => Atomics.load(stop, 0) !== 0, onRoundTrip },
  );
  scope.postMessage({ ...result, stallMs });
};
