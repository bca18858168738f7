/**
 * Reports of masters that cannot reach a node over the cluster bus, for the log. The store
 * tells only whether a node runs; these lines show who is cut off from whom. No decision
 * rests on them.
 */

import type { Links } from "../bus/links.ts";
import type { ClusterView } from "../topology/view.ts";

const UNREACHABLE = "unreachable";
const REACHABLE = "reachable";
/** A connection that is made again within this time is not reported. */
const GRACE_MS = 1000;

/** Sends this node's reports, and logs those of the others. */
export class ReachReports {
  readonly #links: Pick<Links, "answer" | "ask" | "isLinked">;
  #view: ClusterView | undefined = undefined;
  /** Nodes without a connection, each with the timer for its report; undefined once it is sent. */
  readonly #lost = new Map<string, ReturnType<typeof setTimeout> | undefined>();

  constructor(
    links: Pick<Links, "answer" | "ask" | "isLinked">,
    log: { verbose(text: string): void },
  ) {
    this.#links = links;
    const states = [
      [UNREACHABLE, "as not reachable"],
      [REACHABLE, "is back online"],
    ];
    for (const [question, state] of states) {
      links.answer(question, (node, { node: reporter }) => {
        const [who, whom] = [this.#nameOf(reporter), this.#nameOf(node)];
        if (who && whom) {
          log.verbose(`Node ${who} reported node ${whom} ${state}.`);
        }
        return "";
      });
    }
  }

  /** Undefined for a node that is not in the cluster. */
  #nameOf(node: string): string | undefined {
    const facts = this.#view?.nodes.get(node)?.facts;
    return facts && `${node} (${facts.nodename})`;
  }

  /** To be called with each view. */
  follow(view: ClusterView): void {
    this.#view = view;
    for (const node of this.#lost.keys()) {
      if (!view.nodes.has(node)) this.#forget(node);
    }
  }

  /** To be called when a connection to a node is made, or is lost. */
  noteChange(node: string): void {
    if (this.#links.isLinked(node)) {
      const isReported = this.#lost.has(node) &&
        this.#lost.get(node) === undefined;
      this.#forget(node);
      if (isReported) this.#report(REACHABLE, node);
    } else if (!this.#lost.has(node) && this.#view?.nodes.has(node)) {
      const report = (): void => {
        this.#lost.set(node, undefined);
        this.#report(UNREACHABLE, node);
      };
      this.#lost.set(node, setTimeout(report, GRACE_MS));
    }
  }

  #report(question: string, node: string): void {
    const view = this.#view;
    if (!view?.isMaster) return;
    for (const to of view.nodes.keys()) {
      if (to === view.me || to === node || !this.#links.isLinked(to)) continue;
      // A lost report costs a line of the log.
      this.#links.ask(to, question, node).catch(() => {});
    }
  }

  #forget(node: string): void {
    clearTimeout(this.#lost.get(node));
    this.#lost.delete(node);
  }

  close(): void {
    this.#view = undefined;
    for (const node of this.#lost.keys()) this.#forget(node);
  }
}
