/** Refuses a `CONFIG SET` after which other nodes, or the clients that they send here, could not connect. */

import { hostOf } from "../../base/address.ts";
import type { Config } from "../../config/mod.ts";
import type { Links } from "../bus/links.ts";
import { optionsOf } from "../options.ts";
import { correctedAddress, isBound } from "./own_address.ts";
import type { ViewTracker } from "./view_tracker.ts";

/** To be called before the listeners follow the options, so that nothing is closed in vain. */
export function guardPorts(
  config: Config,
  tracker: Pick<ViewTracker, "view" | "update">,
  links: Pick<Links, "all">,
): void {
  const values = optionsOf({ config });
  config.onChange(["port", "tls-port"], () => {
    const { clusterCertificates, port, tlsPort, tlsReplication } = values;
    if (port === 0 && tlsPort === 0) {
      return "a cluster node needs port or tls-port";
    }
    const isNeeded = (tlsReplication ? tlsPort : port) === 0;
    return isNeeded && !clusterCertificates
      ? "replicas connect to this port. Change tls-replication on all nodes first, or start them with cluster-certificates"
      : null;
  });
  config.onChange("bind", () => {
    const { bind, clusterAnnounceIp } = values;
    const { me, nodes } = tracker.view;
    const ip = clusterAnnounceIp ??
      correctedAddress(nodes.get(me)!.facts.ip, bind);
    // An announced address may be that of a NAT, which only the connections see through.
    const reached = clusterAnnounceIp === null ? [ip] : [...links.all()]
      .filter(({ isOutgoing, peer }) => !isOutgoing && peer.node !== me)
      .map(({ localAddress }) => hostOf(localAddress));
    const lost = reached.find((one) => one !== "" && !isBound(one, bind));
    if (lost !== undefined && !isBound(ip, bind)) {
      return `other nodes reach this one at ${lost}. To move it, set cluster-announce-ip in the same command`;
    }
    tracker.update();
    return null;
  });
}
