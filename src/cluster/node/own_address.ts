/** The address that a node announces if `cluster-announce-ip` is not set. */

import { hostOf } from "../../server/clients/listen_targets.ts";

const isLoopback = (ip: string): boolean => /^(127\.|::1$)/.test(ip);
const isV6 = (ip: string): boolean => ip.includes(":");

/**
 * Returns `ip` if the node listens there, and otherwise the most similar address in `bind`.
 * The system chooses the source address of a connection without regard to that option.
 */
export function boundAddress(ip: string, bind: readonly string[]): string {
  const hosts = bind.map(hostOf);
  // A host name may stand for any address.
  const mayCover = (host: string): boolean =>
    host === ip || host === "::" || host === "0.0.0.0" ||
    !(isV6(host) || /^[\d.]+$/.test(host));
  if (hosts.some(mayCover)) return ip;
  const alike = hosts.filter((host) => isLoopback(host) === isLoopback(ip));
  return alike.find((host) => isV6(host) === isV6(ip)) ?? alike[0] ??
    hosts.find((host) => !isLoopback(host)) ?? ip;
}

/** Corrects a recorded loopback address that is not bound. Any other may be that of a NAT. */
export function correctedAddress(ip: string, bind: readonly string[]): string {
  const bound = isLoopback(ip) ? boundAddress(ip, bind) : ip;
  return isLoopback(bound) ? bound : ip;
}
