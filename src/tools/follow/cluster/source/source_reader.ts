/**
 * Reads keys from a master of the source, with the place in its stream that they are
 * of: what a transaction reads is of one moment.
 */

import { fromBytes } from "../../../../base/byte_string.ts";
import type { Stream } from "../../../../base/interfaces.ts";
import { RespClient } from "../../../../base/resp/client.ts";
import type { Part } from "../../../../base/resp/encoder.ts";
import { bulkOf, elementsOf, lineOf } from "../../../../base/resp/replies.ts";
import {
  formCapability,
  type RdbForm,
  RELAY_CAPABILITY,
} from "../../../../replication/protocol/mod.ts";
import type { Endpoint } from "../../../common/address.ts";
import {
  errorIn,
  errorWithin,
  Pipeline,
  type Request,
} from "../../../common/pipeline.ts";
import { authenticate, prepare } from "../../../common/server.ts";

const SILENCE_MS_MAX = 10_000;

/** Takes the results of a transaction and its offset, or the reason why there are none. */
type Taker = (
  results: readonly Uint8Array[] | undefined,
  offset: number,
  problem: string,
) => void;

/** A connection that reads keys together with the replication offset at which it read them. */
export class SourceReader {
  readonly #pipeline: Pipeline;
  #db = 0;

  private constructor(stream: Stream) {
    this.#pipeline = new Pipeline(stream);
  }

  /**
   * Takes a new connection. Rejects if the log-in is refused.
   *
   * @param form in which an AiKv is to answer DUMP
   */
  static async open(
    stream: Stream,
    endpoint: Endpoint,
    form?: RdbForm,
  ): Promise<SourceReader> {
    const client = new RespClient(stream, SILENCE_MS_MAX);
    await authenticate(client, endpoint);
    if (form !== undefined) {
      await prepare(client, ["REPLCONF", "capa", formCapability(form)]);
    }
    // With it, an AiKv answers DUMP beyond `proto-max-bulk-len`.
    await client.call("REPLCONF", "capa", RELAY_CAPABILITY);
    return new SourceReader(stream);
  }

  get isClosed(): boolean {
    return this.#pipeline.isClosed;
  }

  /** Bytes that have come so far. */
  get receivedBytes(): number {
    return this.#pipeline.receivedBytes;
  }

  /** Reads by commands that are run at one moment; `take` is called in any case. */
  read(
    db: number,
    commands: readonly (readonly Part[])[],
    take: Taker,
  ): void {
    const pipeline = this.#pipeline;
    const select = db === this.#db ? [] : [["SELECT", String(db)]];
    this.#db = db;
    const bytes = pipeline.write(
      ...select,
      ["MULTI"],
      ...commands,
      ["ROLE"],
      ["EXEC"],
    );
    pipeline.send(readingOf(bytes, select.length + commands.length + 3, take));
  }

  /** Like `read`, with results that stay valid. Undefined after `onProblem` was called. */
  readCopy(
    db: number,
    commands: readonly (readonly Part[])[],
    onProblem: (problem: string) => void,
  ): Promise<{ results: Uint8Array[]; offset: number } | undefined> {
    return new Promise((resolve) =>
      this.read(db, commands, (results, offset, problem) => {
        if (results === undefined) onProblem(problem);
        resolve(
          results && { results: results.map((one) => one.slice()), offset },
        );
      })
    );
  }

  close(): void {
    this.#pipeline.close();
  }
}

/** The request for a transaction that ends with ROLE. */
function readingOf(bytes: Uint8Array, replies: number, take: Taker): Request {
  let problem: string | undefined;
  return {
    bytes,
    repliesLeft: replies,
    onReply(reply): void {
      problem ??= errorIn(reply);
      if (this.repliesLeft > 0) return;
      problem ??= errorWithin(reply);
      if (problem !== undefined) return take(undefined, 0, problem);
      const results = elementsOf(reply)!;
      const role = elementsOf(results.pop()!)!;
      if (fromBytes(bulkOf(role[0])!) !== "master") {
        return take(undefined, 0, "the node is no longer a master");
      }
      take(results, Number(lineOf(role[1])), "");
    },
    onLost: () => take(undefined, 0, "connection lost"),
  };
}
