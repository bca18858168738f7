/** The address that a node announces if `cluster-announce-ip` is not set. */

import { hostOf } from "../../server/clients/listen_targets.ts";

const isLoopback = (ip: string): boolean => /^(127\.|::1$)/.test(ip);
const isV6 = (ip: string): boolean => ip.includes(":");

/** Whether the node may listen at an address. A host name in `bind` may stand for any. */
export function isBound(ip: string, bind: readonly string[]): boolean {
  return bind.map(hostOf).some((host) =>
    host === ip || host === "::" || host === "0.0.0.0" ||
    !(isV6(host) || /^[\d.]+$/.test(host))
  );
}

/**
 * Returns `ip` if the node listens there, and otherwise the most similar address in `bind`.
 * The system chooses the source address of a connection without regard to that option.
 */
export function boundAddress(ip: string, bind: readonly string[]): string {
  if (isBound(ip, bind)) return ip;
  const hosts = bind.map(hostOf);
  const alike = hosts.filter((host) => isLoopback(host) === isLoopback(ip));
  return alike.find((host) => isV6(host) === isV6(ip)) ?? alike[0] ??
    hosts.find((host) => !isLoopback(host)) ?? ip;
}

/** Corrects a recorded loopback address that is not bound. Any other may be that of a NAT. */
export function correctedAddress(ip: string, bind: readonly string[]): string {
  const bound = isLoopback(ip) ? boundAddress(ip, bind) : ip;
  return isLoopback(bound) ? bound : ip;
}
