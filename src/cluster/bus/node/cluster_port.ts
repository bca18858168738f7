/**
 * The cluster's port: the sockets on which other nodes are heard, and the way to
 * theirs. Over TLS with `tls-cluster`, by the certificates that clients see, too.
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

/** Address of a node's cluster port. */
export interface NodeAddress {
  readonly host: string;
  readonly port: number;
}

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
  readonly #server: Services;
  readonly #listener: ServicePort;
  /** Refused certificates of other nodes that the log has named. */
  readonly #reported = new Set<string>();

  constructor(server: Services, settings: ClusterPortSettings) {
    this.#server = server;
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
      isTls: () => server.config.values.tlsCluster,
      onStream: (stream) => this.links.admit(stream),
    });
  }

  /** Links are retried every second, so each problem is logged once. */
  #reportCertificate(problem: string): void {
    if (!problem.includes("certificate") || this.#reported.has(problem)) return;
    this.#reported.add(problem);
    this.#server.log.cluster.warning(
      `Cannot establish a TLS connection to the node at ${problem}`,
    );
  }

  /** How to connect to a node's cluster port. Throws `TlsFileError`. */
  targetOf({ host, port }: NodeAddress): ConnectTarget {
    const { config: { values }, files } = this.#server;
    return values.tlsCluster
      ? tlsTarget(files, values, host, port)
      : { kind: "tcp", host, port };
  }

  /** Connects to a node's cluster port. Rejects with `ConnectError`. */
  connect(address: NodeAddress, timeoutMs: number): Promise<Stream> {
    try {
      const target = this.targetOf(address);
      return this.#server.network.connect(target, timeoutMs).catch((error) => {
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
    if (await this.#listener.open(["tls-cluster"])) return true;
    this.#server.log.cluster.warning(
      `Failed listening on port ${this.port} (cluster), aborting.`,
    );
    await this.close();
    return false;
  }

  /** Resolves when nobody can connect to it any more. */
  async close(): Promise<void> {
    this.links.close();
    await this.#listener.close();
  }
}
