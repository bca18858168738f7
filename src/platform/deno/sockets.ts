/** The choice between the reactor and the runtime's streams. */

import type { EventLoop } from "../../base/platform.ts";
import type { SocketCalls } from "./_socket_calls.ts";
import { DenoNetwork } from "./network.ts";
import { Reactor } from "./reactor/mod.ts";

/** This thread's sockets with a reactor; undefined if there can be none. */
export async function openReactor(
  calls: SocketCalls | undefined,
  hasBell: boolean,
): Promise<EventLoop | undefined> {
  const reactor = calls && await Reactor.open(calls, hasBell);
  return reactor && {
    network: new DenoNetwork(reactor),
    afterWaitingEvents: reactor.afterWaitingEvents,
    afterRound: reactor.afterRound,
    setTimer: reactor.setTimer,
  };
}
