/** Broken connections for the tests of `bin/aikv-follow`. */

import { sleep, type TestServer } from "../_support/mod.ts";
import { ConnectionClosedError } from "../_support/resp_client.ts";

const BREAK_MS = 250;

type Nodes = { readonly nodes: readonly TestServer[] };

/** Breaks connections of a kind again and again, once the program follows. */
export class Breaker {
  #isEnding = false;
  readonly #done: Promise<void>;

  /** @param to where the program can be seen */
  constructor(
    { nodes }: Nodes,
    kind: "normal" | "replica",
    to: Nodes,
  ) {
    this.#done = this.#run(nodes, kind, to);
  }

  async #run(
    nodes: readonly TestServer[],
    kind: string,
    { nodes: [seen] }: Nodes,
  ): Promise<void> {
    let isFollowed = false;
    for (let turn = 0; !this.#isEnding; turn++) {
      await sleep(BREAK_MS);
      if (!isFollowed) {
        using client = await seen.connect();
        const reply = await client.call("PUBSUB", "NUMSUB", "aikv-follow");
        isFollowed = Number((reply as unknown[])[1]) > 0;
        continue;
      }
      using client = await nodes[turn % nodes.length].connect();
      await client.call("CLIENT", "KILL", "TYPE", kind).catch((error) => {
        // The cutover disconnects all clients of the old cluster, this one too.
        if (!(error instanceof ConnectionClosedError)) throw error;
      });
    }
  }

  async end(): Promise<void> {
    this.#isEnding = true;
    await this.#done;
  }
}
