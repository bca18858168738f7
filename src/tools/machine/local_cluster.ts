/** A cluster as seen from the directory of one of its machines: its nodes' addresses, and the way in. */

import { busPortOf } from "../../base/address.ts";
import { decodeText } from "../../base/byte_string.ts";
import type { ConnectTarget, Files } from "../../base/interfaces.ts";
import { readTextFile } from "../../base/text_file.ts";
import { certificatePaths } from "../../cluster/bus/certificate_paths.ts";
import { NODE_USER } from "../../cluster/bus/node_login.ts";
import { Connections } from "../cluster_admin/connections.ts";
import type { AdminParts, NamedCluster } from "../cluster_admin/parts.ts";
import {
  ask,
  isReport,
  type ProbeFailure,
  type Report,
} from "../cluster_admin/survey.ts";
import { type Address, addressText, type Endpoint } from "../common/address.ts";
import type { NodeLine } from "../common/node_lines.ts";
import { Screen } from "../common/screen.ts";
import { addressOfMachine, localHost } from "./addresses.ts";
import { FolderError } from "./errors.ts";
import type { MachineFolder } from "./folder.ts";
import { loginOf } from "./login.ts";
import { basePortOf, type LocalNode } from "./node_files.ts";
import type { Access } from "./parts.ts";
import {
  LOCAL,
  machineOf,
  type NodeName,
  nodeName,
  numberOf,
  type Plan,
  without,
} from "./plan.ts";
import { PlanStore } from "./plan_store.ts";

const LOOPBACK = "127.0.0.1";
const CONNECT_MS_MAX = 5000;
/** A supervisor's reconciliation returns after so long without progress, to look around again. */
const STALL_MS = 5000;

/**
 * It has the settings of the moment at which it was made. A node's address has the port of
 * its clients, also if the connection goes to the port on which nodes talk to each other.
 */
export class LocalCluster implements NamedCluster {
  readonly folder: MachineFolder;
  readonly nodes: readonly LocalNode[];
  /** Those of this machine's nodes. */
  readonly addresses: readonly Address[];
  /** To all nodes, at the addresses that they announce. */
  readonly connections: Connections;
  /** To this machine's nodes, also while its network is down. */
  readonly ownConnections: Connections;
  readonly #access: Access;
  readonly #own: string;
  /** From the port of a node's clients to that of the other nodes. */
  readonly #busDistance: number;

  /** Throws `FolderError` or `ConfigurationError`. */
  constructor(access: Access, folder: MachineFolder) {
    const { files, network } = access;
    this.#access = access;
    this.folder = folder;
    this.nodes = folder.nodes;
    this.#own = folder.facts.own;
    const [{ settings }] = this.nodes;
    this.#busDistance = announcedBusPort(this.nodes[0]) - basePortOf(settings);
    this.addresses = this.nodes.map(({ number, name }) => ({
      ...this.addressOf(nodeName(this.#own, number)),
      name,
    }));
    // A node that has lost its files may have an outdated password.
    const logins = this.nodes.map((node) => loginOf(files, node));
    const { user, password } = logins.find(({ user }) => user === NODE_USER) ??
      logins[0];
    const isTls = settings.clusterCertificates !== null;
    const connectionsBy = (place: (endpoint: Endpoint) => Address) =>
      new Connections(
        (endpoint) =>
          network.connect(this.#targetOf(place(endpoint)), CONNECT_MS_MAX),
        { isTls, user: user ?? "", password: password ?? "" },
      );
    this.ownConnections = connectionsBy((endpoint) => {
      const { settings } = this.nodes[this.#indexOf(endpoint)];
      const port = isTls ? busPortOf(settings) : settings.port;
      return { host: localHost(network, settings.bind), port };
    });
    this.connections = connectionsBy(({ host, port }) => ({
      host,
      port: isTls ? port + this.#busDistance : port,
    }));
  }

  #indexOf(address: Address): number {
    return this.addresses.map(addressText).indexOf(addressText(address));
  }

  /** A certificate from the secret is a node's identity, whatever its address. */
  #targetOf({ host, port }: Address): ConnectTarget {
    const folder = this.nodes[0].settings.clusterCertificates;
    if (folder === null) return { kind: "tcp", host, port };
    const [authority, certificate, key] = Object
      .values(certificatePaths(folder))
      .map((path) => readTextFile(this.#access.files, path));
    return {
      ...{ kind: "tls", host, port } as const,
      authorities: [authority],
      own: { certificate, key },
      hostNameCheck: { option: "cluster-certificates", isOn: false },
    };
  }

  get isOnOneMachine(): boolean {
    return this.#own === LOCAL;
  }

  /** Where a node of the plan is. */
  addressOf(node: NodeName): Address {
    const [machine, number] = [machineOf(node), numberOf(node)];
    if (machine !== LOCAL) {
      const { host, port } = addressOfMachine(machine);
      return { host, port: port + number - 1 };
    }
    const { settings } = this.nodes.find((one) => one.number === number) ?? {};
    const port = settings
      ? basePortOf(settings)
      : basePortOf(this.nodes[0].settings) + number - 1;
    return { host: LOOPBACK, port, name: `node${number}` };
  }

  nodeOf({ ip, busPort }: NodeLine): Address | undefined {
    const index = this.nodes.findIndex((node) =>
      busPort === announcedBusPort(node) &&
      [node.settings.clusterAnnounceIp ?? LOOPBACK, ""].includes(ip)
    );
    if (this.isOnOneMachine && index >= 0) return this.addresses[index];
    if (!this.connections.isTls) return undefined;
    return { host: ip, port: busPort - this.#busDistance };
  }

  /** The node of a plan that a line of `CLUSTER NODES` stands for, if it has one. */
  nameOf(line: NodeLine, { nodes }: Plan): NodeName | undefined {
    const address = this.nodeOf(line);
    return address &&
      nodes.find((node) =>
        addressText(this.addressOf(node)) === addressText(address)
      );
  }

  /** Asks this machine's nodes. Another server on a node's port counts as no answer. */
  askOwn(): Promise<(Report | ProbeFailure)[]> {
    return Promise.all(this.addresses.map(async (address, index) => {
      const answer = await ask(this.ownConnections, address);
      if (!isReport(answer)) return answer;
      const path = decodeText(answer.info.get("config_file")) ?? "";
      const { name, configurationPath } = this.nodes[index];
      if (isSame(this.#access.files, path, configurationPath)) return answer;
      const problem =
        `${name} is not responding: another server is using port ${address.port}`;
      return { address, problem, isTemporary: true };
    }));
  }

  /** The dependencies of a reconciliation that a supervisor runs. */
  adminParts(
    plan: Plan,
    say: (line: string) => void,
    checkLease?: () => void,
  ): AdminParts {
    const { clock, files, sleep } = this.#access;
    const write = (line: string): void => say(line.trimEnd());
    const firsts = plan.machines.map((machine) => nodeName(machine, 1));
    return {
      ...{ clock, files, sleep, checkLease },
      connections: this.connections,
      seeds: (this.isOnOneMachine ? plan.nodes : firsts)
        .map((node) => this.addressOf(node)),
      // The supervisor records for itself which nodes have left.
      local: { addresses: [], nodeOf: (line) => this.nodeOf(line) },
      screen: new Screen({ columns: () => undefined, write }, clock),
      waitMs: STALL_MS,
    };
  }

  checkFirstStays(staying: readonly Address[]): void {
    const [{ name }] = this.addresses;
    if (staying.some((address) => address.name === name)) return;
    throw new FolderError(
      `${name} must stay in a local cluster: clients connect to its port, and new nodes copy its settings.`,
    );
  }

  async remove(address: Address): Promise<void> {
    const { number } = this.nodes[this.#indexOf(address)] ?? {};
    if (number === undefined) return;
    const node = nodeName(this.#own, number);
    await using plans = new PlanStore(this.#access, this.folder);
    await plans.update((plan) =>
      plan.retired.includes(node) ? plan : {
        ...plan,
        nodes: without(plan.nodes, [node]),
        retired: [...plan.retired, node],
      }
    );
  }

  [Symbol.dispose](): void {
    this.connections.close();
    this.ownConnections.close();
  }
}

function announcedBusPort({ settings }: LocalNode): number {
  return settings.clusterAnnounceBusPort || busPortOf(settings);
}

/** Whether two paths lead to one file. */
function isSame(files: Files, one: string, other: string): boolean {
  if (one === other) return true;
  const [a, b] = [one, other].map((path) => path && files.stat(path));
  return !!a && !!b && a.device === b.device && a.inode === b.inode;
}
