/** The machines of a cluster. Each is known by the address of its node, and its other ports follow from that. */

import { PORT_MAX } from "../../base/address.ts";
import type { MachineNetwork } from "../../base/interfaces.ts";
import { ListenError } from "../../base/listen_error.ts";
import { UsageError } from "../../base/tool_options.ts";
import { type Address, addressText, parseAddress } from "../common/address.ts";

/** The distances from a node's port. Debian starts an etcd of its own on etcd's usual ports. */
export const PORT_OFFSETS = {
  etcd: 16_000,
  etcdPeers: 17_000,
  sentinel: 20_000,
} as const;

/** etcd recommends no more members. */
const MACHINES_MAX = 7;

/** Parses a list of `HOST` or `HOST:PORT`, the value of `option`. Throws {@linkcode UsageError}. */
export function parseMachines(
  option: string,
  list: string,
  port: number,
): Address[] {
  const machines = list.split(",").map((text) =>
    canonical(
      option,
      parseAddress(option, /:\d*$/.test(text) ? text : `${text}:${port}`),
    )
  );
  const texts = machines.map(addressText);
  const twice = texts.find((text, index) => texts.indexOf(text) !== index);
  if (twice !== undefined) throw new UsageError(`${twice} is listed twice`);
  if (machines.length <= MACHINES_MAX) return machines;
  throw new UsageError(`${option} takes at most ${MACHINES_MAX} machines`);
}

/** The form that etcd's URLs give back. */
function canonical(option: string, address: Address): Address {
  const portMax = PORT_MAX - PORT_OFFSETS.sentinel;
  if (address.port > portMax) {
    throw new UsageError(`The port of a machine can be at most ${portMax}`);
  }
  const url = etcdUrl(address, "etcdPeers");
  if (URL.canParse(url)) return machineOfPeerUrl(url);
  throw new UsageError(`${option}: ${address.host} is not a valid host`);
}

export function etcdUrl(
  { host, port }: Address,
  kind: "etcd" | "etcdPeers",
): string {
  return `https://${addressText({ host, port: port + PORT_OFFSETS[kind] })}`;
}

export function machineOfPeerUrl(url: string): Address {
  const { hostname, port } = new URL(url);
  return {
    host: hostname.replace(/^\[|\]$/g, ""),
    port: Number(port) - PORT_OFFSETS.etcdPeers,
  };
}

export function isSame(one: Address, other: Address): boolean {
  return one.host === other.host && one.port === other.port;
}

export function isAmong(list: readonly Address[], machine: Address): boolean {
  return list.some((one) => isSame(one, machine));
}

export function listText(machines: readonly Address[]): string {
  return machines.map(addressText).join(", ");
}

/** Whether a name or an IP address is one of this machine's. */
function isLocal(network: MachineNetwork, host: string): boolean {
  try {
    network.probe({ kind: "tcp", host, port: 0, backlog: 0 });
    return true;
  } catch (error) {
    if (error instanceof ListenError) return false;
    throw error;
  }
}

/**
 * The one of the machines that this is. Throws {@linkcode UsageError}.
 * @param announced the value of `cluster-announce-ip`, which settles it
 */
export function findOwn(
  network: MachineNetwork,
  machines: readonly Address[],
  port: number,
  announced: string | null,
): Address {
  const found = machines.filter((one) =>
    one.port === port &&
    (announced === null ? isLocal(network, one.host) : one.host === announced)
  );
  if (found.length === 1) return found[0];
  throw new UsageError(
    found.length === 0
      ? `None of ${
        listText(machines)
      } is this machine with port ${port}. Behind NAT, say which it is with --cluster-announce-ip`
      : `Each of ${
        listText(found)
      } is this machine. To try several on one, give them different ports`,
  );
}
