/**
 * Checks after a start that the nodes in `cluster-peers` are reachable, know the secret,
 * and use this node's store. Peers start in any order, so each is tried until it passes.
 * The check only reports: the node runs regardless, and CLUSTER MEET forms the cluster.
 */

import { ConnectError } from "../../base/connect_error.ts";
import { parsePeers, type PeerAddress } from "../../config/mod.ts";
import { NewerPeer } from "../bus/handshake.ts";
import { type Store, StoreError } from "../metadata_store/store.ts";
import { parseFacts } from "../topology/node_facts.ts";
import { nodeKey } from "../topology/store_keys.ts";
import { identify } from "./meeting.ts";
import type { Server } from "../../server/server.ts";
import type { ClusterPort } from "../bus/node/cluster_port.ts";

type PeerCheckHost = Pick<Server, "clock" | "config" | "log">;

/** The result of one attempt, and a sentence about it for the log. */
interface Finding {
  readonly state: "ok" | "unreachable" | "rejected" | "other-store" | "unknown";
  readonly text: string;
}

const RETRY_MS = 1000;
/** A problem is logged when it has lasted this long, because the peer may be starting. */
const GRACE_MS = 5000;
/** After a warning, attempts are rarer, since a peer logs those that it rejects. */
const SLOW_RETRY_MS = 5000;

const SHARED_STORE =
  "Nodes on different machines need the same cluster-store (etcd://host:2379/prefix) and cluster-secret; nodes on one machine need the same file: directory";

/** The states of the peers, and the attempts to reach those that have not passed. */
export class PeerCheck {
  readonly #server: PeerCheckHost;
  readonly #store: Store;
  readonly #port: ClusterPort;
  /** By address, in the order of the option. */
  readonly #states = new Map<string, Finding["state"]>();
  readonly #timers = new Set<ReturnType<typeof setTimeout>>();
  #isClosed = false;

  constructor(server: PeerCheckHost, store: Store, port: ClusterPort) {
    this.#server = server;
    this.#store = store;
    this.#port = port;
  }

  /** For INFO: `n2:16379=ok,n3:16379=unreachable`. */
  get text(): string {
    return [...this.#states].map((entry) => entry.join("=")).join();
  }

  start(): void {
    const peers = parsePeers(this.#server.config.values.clusterPeers)!;
    for (const peer of peers) this.#states.set(peer.text, "unknown");
    for (const peer of peers) this.#follow(peer);
  }

  close(): void {
    this.#isClosed = true;
    for (const timer of this.#timers) clearTimeout(timer);
  }

  async #follow(peer: PeerAddress): Promise<void> {
    const { clock, log } = this.#server;
    let sinceMs = clock.monotonicMs();
    let reported: Finding["state"] | undefined = undefined;
    for (;;) {
      const { state, text } = await this.#check(peer);
      if (this.#isClosed) return;
      const nowMs = clock.monotonicMs();
      if (state !== this.#states.get(peer.text)) sinceMs = nowMs;
      this.#states.set(peer.text, state);
      if (state === "ok") {
        return log.cluster.notice(`Peer ${peer.text} ${text}`);
      }
      if (state !== reported && nowMs - sinceMs >= GRACE_MS) {
        reported = state;
        log.cluster.warning(`Peer ${peer.text} ${text}`);
      }
      await this.#pause(state === reported ? SLOW_RETRY_MS : RETRY_MS);
    }
  }

  #pause(durationMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        this.#timers.delete(timer);
        resolve();
      }, durationMs);
      this.#timers.add(timer);
    });
  }

  async #check(peer: PeerAddress): Promise<Finding> {
    try {
      const { node, run } = await identify(this.#port, peer);
      // Only the running process can have written its run number to this store.
      const { entries } = await this.#store.read(nodeKey(node));
      const facts = parseFacts(entries.get(nodeKey(node))?.value ?? "");
      if (facts.run !== run) {
        return {
          state: "other-store",
          text:
            `is not registered in this node's cluster store: it uses another one, or cannot reach it. ${SHARED_STORE}`,
        };
      }
      const name = facts.nodename === "" ? "" : ` (${facts.nodename})`;
      return {
        state: "ok",
        text: `is node ${node}${name}, and uses the same cluster store`,
      };
    } catch (error) {
      return findingOf(error);
    }
  }
}

function findingOf(error: unknown): Finding {
  const reason = error instanceof Error ? error.message : String(error);
  if (error instanceof StoreError) {
    return {
      state: "unknown",
      text:
        `cannot be checked, because this node cannot read its cluster store: ${reason}`,
    };
  }
  if (error instanceof ConnectError) {
    return {
      state: "unreachable",
      text:
        `is unreachable: ${reason}. Start it, or check the address, its bind option and the firewall. Still trying`,
    };
  }
  const advice = error instanceof NewerPeer
    ? ""
    : `. Check that this is its cluster bus port (cluster-port), and that both nodes agree on cluster-certificates and tls-cluster. ${SHARED_STORE}`;
  return {
    state: "rejected",
    text: `failed the handshake: ${reason}${advice}`,
  };
}
