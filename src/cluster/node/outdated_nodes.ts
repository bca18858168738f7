/**
 * Finds running nodes whose release has an earlier cluster protocol (decision 0035). The
 * handshake does not show that, so their facts in the store decide. Those outlast a process,
 * and a node counts as running only if the process that published them answers.
 */

import { AIKV_VERSION } from "../../base/version.ts";
import type { MessageLog } from "../../monitoring/log/log.ts";
import { requestUpgrade } from "../bus/handshake.ts";
import type { ClusterPort } from "../bus/node/cluster_port.ts";
import { type Store, StoreError } from "../metadata_store/store.ts";
import { isOutdated } from "../topology/formats.ts";
import { type NodeFacts, parseFacts } from "../topology/node_facts.ts";
import { nodeKey } from "../topology/store_keys.ts";
import type { ClusterView } from "../topology/view.ts";
import { identify } from "./meeting.ts";

const CONNECT_MS = 1000;
const ANSWER_MS = 5000;

/** Names a node that is refused. */
export function outdatedText(node: string, facts: NodeFacts): string {
  const { ip, port, tlsPort, release } = facts;
  return `Node ${node} at ${ip}:${port || tlsPort} runs ${
    release === "" ? "an early release of AiKv" : `AiKv ${release}`
  }, whose cluster protocol AiKv ${AIKV_VERSION} does not support`;
}

/** Reports outdated nodes, in this node's log and in theirs. */
export class OutdatedNodes {
  readonly #port: ClusterPort;
  readonly #store: Store;
  readonly #log: MessageLog;
  /** The last run of each node that has been looked for. */
  readonly #probed = new Map<string, string>();

  constructor(port: ClusterPort, store: Store, log: MessageLog) {
    this.#port = port;
    this.#store = store;
    this.#log = log;
  }

  /**
   * Whether this node may start, which the log explains if not. It changes nothing.
   * @param remembered stands in for the store if that is not read by `deadline`
   */
  async allowStart(
    remembered: ClusterView,
    deadline: Promise<void>,
  ): Promise<boolean> {
    const others = remembered.nodes.values()
      .filter(({ id, facts }) => id !== remembered.me && isOutdated(facts));
    const found = await Promise.all(
      others.map(async ({ id, facts }) =>
        this.#report(
          id,
          await Promise.race([this.#storedFacts(id), deadline]) ?? facts,
          "Stop all nodes of the cluster before you start any with this release. This node has changed nothing, and can be started with its former release",
        )
      ),
    );
    return !found.includes(true);
  }

  /** To be called with each view. */
  follow({ nodes }: ClusterView): void {
    for (const { id, facts } of nodes.values()) {
      if (!isOutdated(facts) || this.#probed.get(id) === facts.run) continue;
      this.#probed.set(id, facts.run);
      this.#report(
        id,
        facts,
        "Its connections are refused. Stop it, and start it with this release",
      );
    }
  }

  async #storedFacts(node: string): Promise<NodeFacts | undefined> {
    try {
      const { entries } = await this.#store.read(nodeKey(node));
      const entry = entries.get(nodeKey(node));
      return entry && parseFacts(entry.value);
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      return undefined;
    }
  }

  /** Resolves to whether the node is outdated and runs. */
  async #report(
    node: string,
    facts: NodeFacts,
    step: string,
  ): Promise<boolean> {
    if (!isOutdated(facts)) return false;
    const address = { host: facts.ip, port: facts.busPort };
    const found = await identify(this.#port, address, CONNECT_MS, ANSWER_MS)
      .catch(() => undefined);
    if (found?.run !== facts.run) return false;
    this.#log.warning(`${outdatedText(node, facts)}. ${step}`);
    await this.#port.connect(address, CONNECT_MS).then(
      requestUpgrade,
      () => {},
    );
    return true;
  }
}
