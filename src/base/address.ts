/** Addresses of servers and clients. */

export const PORT_MAX = 65535;

/** A node's port for other nodes is so far above that for clients, unless it is given. */
export const BUS_PORT_DISTANCE = 10_000;

/** A node's port for other nodes, by its options. */
export function busPortOf(
  { clusterCertificates, clusterPort, port, tlsCluster, tlsPort }: {
    readonly clusterCertificates: string | null;
    readonly clusterPort: number;
    readonly port: number;
    readonly tlsCluster: boolean;
    readonly tlsPort: number;
  },
): number {
  const base = clusterCertificates
    ? clientPortOf({ port, tlsPort }, tlsCluster)
    : (tlsCluster ? tlsPort : port);
  return clusterPort || base + BUS_PORT_DISTANCE;
}

/** The port of the preferred kind, or the other one if that is closed. */
export function clientPortOf(
  { port, tlsPort }: { readonly port: number; readonly tlsPort: number },
  prefersTls: boolean,
): number {
  return prefersTls ? tlsPort || port : port || tlsPort;
}

/** Options that decide whether a node has direct ports, and which. */
interface DirectPortOptions {
  readonly clusterEnabled: boolean;
  readonly clusterForward: boolean;
  readonly clusterDirectPortOffset: number;
}

/**
 * The port for cluster-aware clients that belongs to a forwarding node's `port` or
 * `tls-port`; 0 if there is none.
 */
export function directPortOf(port: number, options: DirectPortOptions): number {
  const { clusterEnabled, clusterForward, clusterDirectPortOffset: offset } =
    options;
  if (!clusterEnabled || !clusterForward || offset === 0 || port === 0) {
    return 0;
  }
  return port + offset <= PORT_MAX ? port + offset : port - offset;
}

/** `ip` of `ip:port` or `[ip6]:port`. */
export function hostOf(address: string): string {
  return address.slice(0, address.lastIndexOf(":")).replace(/^\[(.*)\]$/, "$1");
}
