/** A cluster that `aikv-cluster start` runs, as the administrative commands see it. */

import { busPortOf } from "../../base/address.ts";
import { NODE_USER } from "../../cluster/bus/node_login.ts";
import type { Address } from "../common/address.ts";
import type { NodeLine } from "../common/node_lines.ts";
import { FolderError } from "../local_cluster/errors.ts";
import type { ClusterFolder, LocalNode } from "../local_cluster/folder.ts";
import type { Login } from "./connections.ts";

const LOOPBACK = "127.0.0.1";

/** Gives the addresses and credentials of a local cluster, and records which nodes leave it. */
export class LocalCluster {
  readonly folder: ClusterFolder;
  readonly addresses: readonly Address[];
  readonly #nodes: readonly LocalNode[];

  /** Throws `FolderError` or `ConfigurationError`. */
  constructor(folder: ClusterFolder) {
    this.folder = folder;
    this.#nodes = folder.nodes;
    this.addresses = this.#nodes.map(({ name, settings: { port } }) => ({
      host: LOOPBACK,
      port,
      name,
    }));
  }

  /** The credentials with which the nodes authenticate to each other. */
  get login(): Login {
    // A node that has lost its files may have an outdated password.
    const logins = this.#nodes.map((node) => this.folder.loginOf(node));
    const login = logins.find(({ user }) => user === NODE_USER) ?? logins[0];
    return {
      isTls: false,
      user: login.user ?? "",
      password: login.password ?? "",
    };
  }

  /** The local node that a line of `CLUSTER NODES` stands for, if it is one. */
  nodeOf({ ip, busPort }: NodeLine): Address | undefined {
    const index = this.#nodes.findIndex(({ settings }) =>
      busPort === (settings.clusterAnnounceBusPort || busPortOf(settings)) &&
      [settings.clusterAnnounceIp ?? LOOPBACK, ""].includes(ip)
    );
    return this.addresses[index];
  }

  /** Throws {@linkcode FolderError} if nodes are being added, or if the first would leave. */
  checkFirstStays(staying: readonly Address[]): void {
    this.checkSettled();
    const [{ name }] = this.addresses;
    if (staying.some((address) => address.name === name)) return;
    throw new FolderError(
      `${name} must stay in a local cluster: clients connect to its port, and new nodes copy its settings.`,
    );
  }

  /** Throws {@linkcode FolderError} while the supervisor is adding nodes. */
  checkSettled(): void {
    const { joined, nodes } = this.folder.facts;
    if (joined === nodes) return;
    throw new FolderError(
      `The cluster in ${this.folder.path} has not finished adding nodes; cluster.log there shows its progress.`,
    );
  }

  /** Lets the supervisor start those of these nodes that have lost their directory. */
  restore(addresses: readonly Address[]): void {
    for (const node of this.#nodes) {
      if (addresses.some(({ name }) => name === node.name)) {
        this.folder.restore(node);
      }
    }
  }

  /** Has the supervisor stop a node, and never start it again. */
  remove({ name }: Address): void {
    this.folder.noteRemoved(this.#nodes.find((node) => node.name === name)!);
  }
}
