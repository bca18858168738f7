/** The heartbeat thread of a cluster node, as Deno starts it. */

import {
  type HeartbeatPlan,
  HeartbeatSender,
} from "../cluster/bus/heartbeat_sender.ts";
import { SystemClock } from "../platform/clock.ts";
import { DenoNetwork } from "../platform/deno/network.ts";
import { SystemRandom } from "../platform/random.ts";

const scope = globalThis as unknown as Worker;

scope.onmessage = ({ data }) => {
  new HeartbeatSender(data as HeartbeatPlan, {
    clock: new SystemClock(),
    random: new SystemRandom(),
    network: new DenoNetwork(),
    mayBlock: true,
    line: {
      listen: (hear) => scope.onmessage = (event) => hear(event.data),
    },
  });
  scope.postMessage("ready");
};
