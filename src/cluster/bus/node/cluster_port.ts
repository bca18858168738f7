/**
 * The cluster's port: the sockets on which other nodes are heard, and the way to
 * theirs. With `cluster-certificates` it carries all that passes between nodes, over mutual
 * TLS. Otherwise it carries only the bus, with `tls-cluster` under the clients' certificates.
 */

import { busPortOf } from "../../../base/address.ts";
import { ConnectError } from "../../../base/connect_error.ts";
import type { ConnectTarget, Stream } from "../../../base/interfaces.ts";
import type { Secrets } from "../handshake.ts";
import { Links, type LinksParts } from "../links.ts";
import { ServicePort } from "../../../server/clients/service_port.ts";
import { TlsFileError, tlsTarget } from "../../../server/clients/tls_files.ts";
import type { Services } from "../../../framework/services.ts";
import { optionsOf } from "../../options.ts";
import {
  type NodeAddress,
  type NodeCertificates,
  SecureConnections,
} from "../secure_connections.ts";
import { readNodeCertificates } from "./node_certificates.ts";
import type { PortClients } from "./port_clients.ts";

/** Facts that the links begin with. */
export interface ClusterPortSettings extends
  Secrets,
  Pick<
    LinksParts,
    "self" | "registeredRun" | "isOutdated" | "timeoutMs" | "onChange"
  > {
  /** Where a node is; undefined if that is not known. */
  addressOf(node: string): NodeAddress | undefined;
}

/** Listens on the cluster bus port, and connects to those of other nodes. */
export class ClusterPort {
  readonly links: Links;
  /** Number of the port, which stays if the one for clients is changed. */
  readonly port: number;
  /** Set by `open`, with `cluster-certificates`. */
  secure: SecureConnections | undefined = undefined;
  readonly #server: Services;
  readonly #clients: Pick<PortClients, "add" | "review">;
  readonly #listener: ServicePort;
  /** Refused certificates of other nodes that the log has named. */
  readonly #reported = new Set<string>();

  constructor(
    server: Services,
    settings: ClusterPortSettings,
    clients: Pick<PortClients, "add" | "review">,
  ) {
    this.#server = server;
    this.#clients = clients;
    this.port = busPortOf(optionsOf(server));
    this.links = new Links({
      ...settings,
      random: server.random,
      clock: server.clock,
      setTimer: server.setTimer,
      log: server.log.cluster,
      connect: (node, timeoutMs) => {
        const address = settings.addressOf(node);
        if (address !== undefined) return this.connect(address, timeoutMs);
        return Promise.reject(
          new ConnectError("the node's address is unknown"),
        );
      },
    });
    this.#listener = new ServicePort(server, {
      name: "cluster bus",
      port: () => this.port,
      log: server.log.cluster,
      isTls: () => this.secure !== undefined || server.config.values.tlsCluster,
      certificates: () => {
        if (this.secure === undefined) return undefined;
        const { authorities, own } = this.secure.certificates;
        return { ...own, authorities, clientCertificates: "yes" };
      },
      onStream: (stream) => this.#admit(stream),
    });
  }

  #admit(stream: Stream): void {
    if (this.secure === undefined) return this.links.admit(stream);
    this.secure.admit(stream, {
      bus: (one) => this.links.admit(one),
      client: (one) => this.#clients.add(one),
    });
  }

  /** Reads the files of `cluster-certificates`; returns why the former ones stay, if they do. */
  #loadCertificates(isStart: boolean): string | null {
    const { clock, config, files } = this.#server;
    const folder = config.values.clusterCertificates;
    if (!isStart && !folder !== !this.secure) {
      return "it can be turned on or off only by a restart";
    }
    if (!folder) return null;
    let certificates: NodeCertificates;
    try {
      certificates = readNodeCertificates(files, folder, clock.nowMs());
    } catch (error) {
      if (!(error instanceof TlsFileError)) throw error;
      return error.message;
    }
    if (this.secure === undefined) {
      this.secure = new SecureConnections(this.#server, certificates);
      return null;
    }
    const { secure } = this;
    const former = secure.certificates;
    secure.certificates = certificates;
    if (!this.#listener.reopen()) {
      secure.certificates = former;
      this.#listener.reopen();
      return "the TLS library refuses the files. Check server logs.";
    }
    config.settle(secure.review());
    this.#server.afterWaitingEvents(() =>
      this.#clients.review((chain) => secure.isTrusted(chain))
    );
    return null;
  }

  /** Links are retried every second, so each problem is logged once. */
  #reportCertificate(problem: string): void {
    if (!problem.includes("certificate") || this.#reported.has(problem)) return;
    this.#reported.add(problem);
    this.#server.log.cluster.warning(
      `Cannot establish a TLS connection to the node at ${problem}`,
    );
  }

  /** How to connect to a node's cluster port without `cluster-certificates`. Throws `TlsFileError`. */
  targetOf({ host, port }: NodeAddress): ConnectTarget & NodeAddress {
    const { config: { values }, files } = this.#server;
    return values.tlsCluster
      ? tlsTarget(files, values, host, port)
      : { kind: "tcp", host, port };
  }

  /** Connects to a node's cluster port. Rejects with `ConnectError`. */
  connect(address: NodeAddress, timeoutMs: number): Promise<Stream> {
    try {
      const connecting = this.secure?.connect(address, "bus", timeoutMs) ??
        this.#server.network.connect(this.targetOf(address), timeoutMs);
      return connecting.catch((error) => {
        const { host, port } = address;
        this.#reportCertificate(`${host}:${port}: ${error.message}`);
        throw error;
      });
    } catch (error) {
      if (!(error instanceof TlsFileError)) throw error;
      return Promise.reject(new ConnectError(error.message));
    }
  }

  /** Listens; false if that cannot be, and the log says why. */
  async open(): Promise<boolean> {
    const { config, log } = this.#server;
    const problem = this.#loadCertificates(true);
    config.onChange(
      "cluster-certificates",
      () => this.#loadCertificates(false),
    );
    if (!problem && await this.#listener.open(["tls-cluster"])) return true;
    log.cluster.warning(
      problem
        ? `Cannot use cluster-certificates: ${problem}`
        : `Failed listening on port ${this.port} (cluster), aborting.`,
    );
    await this.close();
    return false;
  }

  /** Resolves when nobody can connect to it any more. */
  async close(): Promise<void> {
    this.links.close();
    this.secure?.close();
    await this.#listener.close();
  }
}
