/** The addresses of a cluster's machines. A machine's ports all follow from that of its first node. */

import { isIP } from "node:net";
import { PORT_MAX } from "../../base/address.ts";
import type { MachineNetwork } from "../../base/interfaces.ts";
import { ListenError } from "../../base/listen_error.ts";
import { UsageError } from "../../base/tool_options.ts";
import { type Address, addressText, parseAddress } from "../common/address.ts";
import type { MachineName } from "./plan.ts";

/** The distances from the first node's port. Debian starts an etcd of its own on etcd's usual ports. */
export const PORT_OFFSETS = {
  direct: 5000,
  shared: 15_000,
  etcd: 16_000,
  etcdPeers: 17_000,
  sentinel: 20_000,
} as const;

const WILDCARD = /^(?:0\.0\.0\.0|::|(?:::)?\*)$/;

/** Parses a list of `HOST` or `HOST:PORT`, the value of `option`. Throws {@linkcode UsageError}. */
export function parseMachines(
  option: string,
  list: string,
  port: number,
): MachineName[] {
  const texts = list.split(",");
  if (texts.includes("")) throw new UsageError(`${option} has an empty entry`);
  const machines = texts.map((text) =>
    canonical(
      option,
      parseAddress(option, /:\d*$/.test(text) ? text : `${text}:${port}`),
    )
  );
  const twice = machines.find((one, index) => machines.indexOf(one) !== index);
  if (twice !== undefined) throw new UsageError(`${twice} is listed twice`);
  return machines;
}

/** The form that etcd's URLs give back. */
function canonical(option: string, address: Address): MachineName {
  const portMax = PORT_MAX - PORT_OFFSETS.sentinel;
  if (address.port > portMax) {
    throw new UsageError(`The port of a machine can be at most ${portMax}`);
  }
  const url = etcdUrl(addressText(address), "etcdPeers");
  if (URL.canParse(url)) return machineOfUrl(url, "etcdPeers");
  throw new UsageError(`${option}: ${address.host} is not a valid host`);
}

export function addressOfMachine(machine: MachineName): Address {
  return parseAddress("A machine", machine);
}

/** @param host another address of the machine */
export function etcdUrl(
  machine: MachineName,
  kind: "etcd" | "etcdPeers",
  host: string = addressOfMachine(machine).host,
): string {
  const port = addressOfMachine(machine).port + PORT_OFFSETS[kind];
  return `https://${addressText({ host, port })}`;
}

export function machineOfUrl(
  url: string,
  kind: "etcd" | "etcdPeers",
): MachineName {
  const { hostname, port } = new URL(url);
  return `${hostname}:${Number(port) - PORT_OFFSETS[kind]}`;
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

/** The addresses on which a node with this `bind` listens; undefined for all. */
export function boundHosts(
  network: MachineNetwork,
  bind: readonly string[],
): string[] | undefined {
  const bare = (host: string): string => host.replace(/^-/, "");
  if (bind.some((host) => WILDCARD.test(bare(host)))) return undefined;
  return bind.filter((host) => host[0] !== "-" || isLocal(network, bare(host)))
    .map(bare);
}

/** Where this machine reaches what it runs with this `bind`, whatever the network does. */
export function localHost(
  network: MachineNetwork,
  bind: readonly string[],
): string {
  const hosts = boundHosts(network, bind);
  return hosts?.includes("127.0.0.1") === false ? hosts[0] : "127.0.0.1";
}

/** Throws {@linkcode UsageError} if `bind` keeps the other machines from this one's address. */
export function checkBind(
  network: MachineNetwork,
  bind: readonly string[],
  own: MachineName,
): void {
  const { host } = addressOfMachine(own);
  const hosts = boundHosts(network, bind);
  // Names, and addresses behind NAT, cannot be compared.
  if (hosts === undefined || ![host, ...hosts].every(isIP)) return;
  if (hosts.includes(host) || !isLocal(network, host)) return;
  throw new UsageError(
    `--bind must include ${host}, at which the other machines reach this one`,
  );
}

/**
 * The one of the machines that this is. Throws {@linkcode UsageError}.
 * @param announced the value of `cluster-announce-ip`, which settles it
 */
export function findOwn(
  network: MachineNetwork,
  machines: readonly MachineName[],
  port: number,
  announced: string | null,
): MachineName {
  const found = machines.filter((machine) => {
    const { host, port: its } = addressOfMachine(machine);
    return its === port &&
      (announced === null ? isLocal(network, host) : host === announced);
  });
  if (found.length === 1) return found[0];
  throw new UsageError(
    found.length === 0
      ? `None of ${
        machines.join(", ")
      } is this machine with port ${port}. Behind NAT, say which it is with --cluster-announce-ip`
      : `Each of ${
        found.join(", ")
      } is this machine. To try several on one, give them different ports`,
  );
}
