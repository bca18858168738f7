/**
 * Facts about its copy of a shard that a node needs when it starts again, in a file
 * beside `cluster-config-file`. The data themselves are in the server's own files.
 *
 *     {"format":1,"shard":"<id>","copy":"<id>","acceptedEpoch":3,
 *      "epochs":[{"epoch":3,"offset":120}],"record":"…","hasAsked":true,
 *      "askedFor":["<id>"],"node":"<id>","idle":{"from":3986,"to":4000},
 *      "isInconsistent":true,"endOffset":4000}
 *
 * `endOffset` is there after an orderly end: data that reach it are all that the copy
 * ever had.
 */

import { decodeText } from "../../base/byte_string.ts";
import { FileError } from "../../base/file_error.ts";
import type { Files } from "../../base/interfaces.ts";
import type { SavedCopy } from "../election/held_copy.ts";
import { isCount } from "../json_object.ts";
import { parseChecked, withCheck } from "./checked_json.ts";
import { replaceFile } from "../../base/replace_file.ts";

/** The contents of `nodes.conf.shard`. */
export interface ShardNotes {
  readonly shard: string;
  readonly saved: SavedCopy;
  /** The shard's record as it was known last, for a store that has lost it. */
  readonly record: string | undefined;
  /** The node has asked for a change of that record, and does not know the outcome. */
  readonly hasAsked?: boolean;
  /** The nodes of that change. */
  readonly askedFor?: readonly string[];
  /** The node that wrote the file. */
  readonly node?: string;
  /** The stream has only pings between these offsets, which the data files may not count. */
  readonly idle?: { readonly from: number; readonly to: number };
  /** The data were found to differ from the leader's. */
  readonly isInconsistent?: boolean;
  readonly endOffset: number | undefined;
}

const FORMAT = 1;

/** Reads and writes `nodes.conf.shard`. */
export class ShardFile {
  readonly #files: Files;
  readonly #path: string;
  readonly #log: { warning(text: string): void };

  /** @param configFile path of `cluster-config-file` */
  constructor(
    files: Files,
    configFile: string,
    log: { warning(text: string): void },
  ) {
    this.#files = files;
    this.#path = `${configFile}.shard`;
    this.#log = log;
  }

  /** Undefined if there is nothing of use. */
  read(): ShardNotes | undefined {
    try {
      if (this.#files.stat(this.#path) === null) return undefined;
      return parse(decodeText(this.#files.readFile(this.#path)) ?? "");
    } catch (error) {
      this.#warn(error);
      return undefined;
    }
  }

  /** Replaces the file; what it says is on disk then. */
  write({ shard, saved, ...rest }: ShardNotes): void {
    const content = { format: FORMAT, shard, ...saved, ...rest };
    try {
      const text = withCheck(JSON.stringify(content));
      replaceFile(this.#files, this.#path, new TextEncoder().encode(text));
    } catch (error) {
      this.#warn(error);
    }
  }

  #warn(error: unknown): void {
    if (!(error instanceof FileError)) throw error;
    this.#log.warning(
      `Cannot use ${this.#path}, so this node may need a full sync after a restart: ${error.message}`,
    );
  }
}

function parse(text: string): ShardNotes | undefined {
  const content = parseChecked(text);
  const { format, shard, copy, acceptedEpoch, epochs, record, endOffset } =
    content;
  const isValid = format === FORMAT && typeof shard === "string" &&
    typeof copy === "string" && isCount(acceptedEpoch) &&
    Array.isArray(epochs) &&
    epochs.every((one) =>
      isCount(Object(one).epoch) && isCount(Object(one).offset)
    );
  if (!isValid) return undefined;
  const { from, to } = Object(content.idle);
  return {
    shard,
    saved: { copy, acceptedEpoch, epochs },
    record: typeof record === "string" ? record : undefined,
    hasAsked: content.hasAsked === true,
    ...Array.isArray(content.askedFor) &&
      { askedFor: content.askedFor.map(String) },
    ...typeof content.node === "string" && { node: content.node },
    ...isCount(from) && isCount(to) && { idle: { from, to } },
    ...content.isInconsistent === true && { isInconsistent: true },
    endOffset: isCount(endOffset) ? endOffset : undefined,
  };
}
