/** A proxy client's side of the shares of ../share.ts: their locks, and their cuts. */

import { defer } from "../../../base/defer.ts";
import type { Connection } from "../../../server/clients/connection.ts";
import type { Flow } from "../../bus/flow.ts";
import type {
  HeldShare,
  PipelineHold,
} from "../../transactions/node/pipeline_holds.ts";

/** Runs a share as soon as it arrives, and sees what is left of it. */
export class ShareRunner {
  /** Each piece of the flow is a share of several clients. */
  isJoined = false;
  readonly #connection: Connection;
  readonly #flow: Flow;
  /** Present while the share runs under the locks of pipelines. */
  #held:
    | { readonly hold: PipelineHold; readonly share: HeldShare }
    | undefined = undefined;

  constructor(connection: Connection, flow: Flow) {
    this.#connection = connection;
    this.#flow = flow;
  }

  /**
   * Lets the next bytes pass the locks that were taken for them, unless those are lost.
   * @param count how many shares there are in all
   */
  runUnder(
    hold: PipelineHold | undefined,
    count: number,
    missingBytes: number,
  ): void {
    if (hold === undefined) return;
    const share = { client: this.#connection.client, missingBytes };
    this.#held = { hold, share };
    hold.enter(share, count);
    if (missingBytes === 0) hold.check();
  }

  /** The client has been given so many bytes; 0 when it has sent some. */
  onProgress(byteCount: number): void {
    const connection = this.#connection;
    if (connection.client.origin!.locks === undefined) this.#held = undefined;
    const held = this.#held;
    if (byteCount === 0) {
      if (held !== undefined) defer(() => held.hold.check());
      return;
    }
    if (held === undefined && !this.isJoined) return;
    // The request for the next locks may be right behind, in the same read.
    connection.resume();
    const isCut = this.isJoined && this.#cut();
    if (held === undefined) return;
    // After a cut, the locks stay until the other node has said what it sends again.
    if (isCut) held.share.missingBytes = Infinity;
    else held.share.missingBytes -= byteCount;
    held.hold.check();
  }

  /** Drops the commands behind one that takes time; false if there is no such command. */
  #cut(): boolean {
    const connection = this.#connection;
    const { client } = connection;
    if (client.isClosed || client.isClosing) return false;
    const droppedBytes = connection.dropQuery();
    if (droppedBytes === 0 && client.wait === undefined) return false;
    this.isJoined = false;
    this.#flow.note("cut", String(droppedBytes));
    return true;
  }
}
