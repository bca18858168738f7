/** The two steps of every change of the catalog: compare-and-swap, and the word of the other nodes. */

import { sleep, within } from "../../../base/sleep.ts";
import type { Links } from "../../bus/links.ts";
import type { Swap } from "../../metadata_store/store_mirror.ts";
import type { ViewKeeper } from "../../node/view_keeper.ts";
import { UNKNOWN_FACTS } from "../../topology/node_facts.ts";
import { type Formats, writableFormats } from "../../topology/formats.ts";
import type { ClusterView } from "../../topology/view.ts";

/** Longer than it takes the store to notice that a node has gone. */
const NODES_MS_MAX = 10_000;
const ASK_AGAIN_MS = 100;
/** A node that seems to have gone, but still has a link, gets so long. */
const ABSENT_MS_MAX = 1000;

/** The other nodes, by whether they have a change. */
export interface Confirmation {
  /** All have answered, and have it on disk. */
  readonly isUnanimous: boolean;
  /** A node that runs and has not answered. */
  readonly silent: string | undefined;
}

/** The format gate (decision 0075). A node that is just joining has published nothing yet. */
export function formatsOf({ nodes }: ClusterView): Formats {
  return writableFormats(
    [...nodes.values()].filter(({ facts }) => facts !== UNKNOWN_FACTS)
      .map(({ facts }) => facts.formats),
  );
}

/** See the top of the file. */
export class CatalogStore {
  readonly #keeper: ViewKeeper;
  readonly #links: Links;

  constructor(keeper: ViewKeeper, links: Links) {
    this.#keeper = keeper;
    this.#links = links;
  }

  /**
   * Writes the values that `edit` makes of those in the mirror, which it is asked for again
   * if another node was faster. Rejects with `StoreError`.
   */
  async update(
    edit: () => readonly Omit<Swap, "revision">[],
  ): Promise<readonly Omit<Swap, "revision">[]> {
    const { mirror } = this.#keeper;
    for (;;) {
      const swaps = edit()
        .map((one) => ({ ...one, revision: mirror.revisionOf(one.key) }));
      if (swaps.length === 0 || await mirror.swap(swaps)) return swaps;
    }
  }

  /** Asks each other node until it answers, or has gone. An empty answer means "on disk". */
  async confirm(question: string, text: string): Promise<Confirmation> {
    this.#keeper.catchUp();
    const { nodes, me } = this.#keeper.view;
    const others = [...nodes.keys()].filter((node) => node !== me);
    const answers = await Promise.all(
      others.map((node) => this.#ask(node, question, text)),
    );
    return {
      isUnanimous: answers.every((answer) => answer === ""),
      silent: others.find((node, at) =>
        answers[at] === undefined && this.#runs(node)
      ),
    };
  }

  #runs(node: string): boolean {
    return this.#keeper.view.nodes.get(node)?.health === "online";
  }

  async #ask(
    node: string,
    question: string,
    text: string,
  ): Promise<string | undefined> {
    let answer: Promise<string | undefined> | undefined = undefined;
    for (let ms = 0; ms < NODES_MS_MAX; ms += ASK_AGAIN_MS) {
      const isAwaited = this.#runs(node) ||
        ms < ABSENT_MS_MAX && this.#links.isLinked(node);
      if (!isAwaited) break;
      answer ??= this.#links.ask(node, question, text).catch(() => undefined);
      const found: string | undefined | null = await within(
        answer,
        ASK_AGAIN_MS,
        null,
      );
      if (typeof found === "string") return found;
      if (found === null) continue;
      answer = undefined;
      await sleep(ASK_AGAIN_MS);
    }
    return undefined;
  }
}
