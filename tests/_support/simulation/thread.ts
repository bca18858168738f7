/** The heartbeat thread of a simulated server: it runs while the executing one stalls. */

import type { WorkerLine } from "../../../src/base/platform.ts";
import {
  type HeartbeatPlan,
  HeartbeatSender,
  type HeartbeatSenderParts,
} from "../../../src/cluster/bus/heartbeat_sender.ts";
import type { Actor, VirtualTime } from "./time.ts";

/** Starts the thread as `own`, beside the executing thread `parent`. */
export function startHeartbeatThread(
  time: VirtualTime,
  { parent, own }: { readonly parent: Actor; readonly own: Actor },
  parts: Omit<HeartbeatSenderParts, "line">,
  plan: HeartbeatPlan,
): Promise<WorkerLine> {
  let hear = (_message: unknown) => {};
  return new Promise((resolve) =>
    time.schedule(0, own, () => {
      const line = {
        listen: (listener: typeof hear) => void (hear = listener),
      };
      new HeartbeatSender(plan, { ...parts, line });
      time.schedule(0, parent, () =>
        resolve({
          send: (message) => void time.schedule(0, own, () => hear(message)),
          listen: () => {},
          close: () => own.isAlive = false,
        }));
    })
  );
}
