/** The choice between the reactor and the runtime's streams. */

import type { EventLoop } from "../../base/platform.ts";
import type { DirectReads } from "./_direct_reads.ts";
import { runtimeCore, TESTED_VERSION } from "./_runtime_core.ts";
import type { SocketCalls } from "./_socket_calls.ts";
import { DenoNetwork } from "./network.ts";
import { Reactor } from "./reactor/mod.ts";

/** This thread's sockets with a reactor; undefined if there can be none. */
export async function openReactor(
  calls: SocketCalls | undefined,
  hasBell: boolean,
  directReads?: DirectReads,
): Promise<EventLoop | undefined> {
  const reactor = calls && await Reactor.open(calls, hasBell);
  if (directReads !== undefined) directReads.loop = reactor;
  return reactor && {
    network: new DenoNetwork(reactor),
    afterWaitingEvents: reactor.afterWaitingEvents,
    setTimer: reactor.setTimer,
  };
}

/** What the reactor needs, for the log of a server that has none. */
export function reactorNeeds(): string {
  return runtimeCore === undefined
    ? `Deno ${TESTED_VERSION}, with whose internal calls it is tested, not ${Deno.version.deno}`
    : "Linux with glibc, the FFI permission, and the network permission for 127.0.0.1 without a port";
}
