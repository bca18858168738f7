/**
 * A node's copy of what the store has of its cluster, in a file beside
 * `cluster-config-file`. A node that starts while the store is out of reach, or has
 * lost everything, goes on with that. The file may be missing, old or damaged.
 *
 *     {"format":1,"cluster":"<id>","document":{…},"nodes":{"<id>":{…}}}
 */

import { decodeText } from "../../base/byte_string.ts";
import { FileError } from "../../base/file_error.ts";
import type { Files } from "../../base/interfaces.ts";
import {
  type ClusterDocument,
  documentText,
  parseDocument,
  shardOf,
} from "../topology/document.ts";
import {
  factsText,
  type NodeFacts,
  parseFacts,
} from "../topology/node_facts.ts";
import type { MessageLog } from "../../monitoring/log/log.ts";
import { parseChecked, withCheck } from "./checked_json.ts";
import type { Ids } from "./identity.ts";
import { replaceFile, Replacement } from "../../base/replace_file.ts";

/** Facts about a cluster as a node knew them last. */
export interface Remembered {
  readonly cluster: string;
  readonly document: ClusterDocument;
  /** By ids of nodes. */
  readonly facts: ReadonlyMap<string, NodeFacts>;
}

const FORMAT = 1;
/** Changes often come many at once. */
const PAUSE_MS = 1000;

/** Reads and writes `nodes.conf.copy`. */
export class ClusterCopy {
  readonly #files: Files;
  readonly #path: string;
  readonly #log: MessageLog;
  /** Text that the file has. */
  #text = "";
  /** Newer one that has to be written. */
  #next: Remembered | undefined = undefined;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;
  #writing = Promise.resolve();
  /** Calls of `keepNow`, each of which outdates a write that is under way. */
  #overtakenCount = 0;

  /** @param configFile path of `cluster-config-file` */
  constructor(files: Files, configFile: string, log: MessageLog) {
    this.#files = files;
    this.#path = `${configFile}.copy`;
    this.#log = log;
  }

  /** Facts about the node's cluster, if the file has any. */
  read({ cluster, node }: Ids): Remembered | undefined {
    try {
      if (this.#files.stat(this.#path) === null) return undefined;
      this.#text = decodeText(this.#files.readFile(this.#path)) ?? "";
      const remembered = parse(this.#text);
      const isOurs = remembered?.cluster === cluster &&
        shardOf(remembered.document, node) !== undefined;
      return isOurs ? remembered : undefined;
    } catch (error) {
      this.#warn(error);
      return undefined;
    }
  }

  /** Has the file follow, soon. */
  keep(remembered: Remembered): void {
    this.#next = remembered;
    this.#timer ??= setTimeout(() => this.#flush(), PAUSE_MS);
  }

  /** Returns when the file has it. */
  keepNow(remembered: Remembered): void {
    this.#next = undefined;
    this.#overtakenCount++;
    const text = textOf(remembered);
    try {
      const bytes = new TextEncoder().encode(text);
      replaceFile(this.#files, this.#path, bytes, {
        path: `${this.#path}.now`,
      });
      this.#text = text;
    } catch (error) {
      this.#warn(error);
    }
  }

  #flush(): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    return this.#writing = this.#writing.then(() => this.#write());
  }

  async #write(): Promise<void> {
    const next = this.#next;
    this.#next = undefined;
    const text = next === undefined ? this.#text : textOf(next);
    if (text === this.#text) return;
    let file: Replacement | undefined;
    const overtakenCount = this.#overtakenCount;
    try {
      file = new Replacement(this.#files, this.#path);
      file.write(new TextEncoder().encode(text));
      await file.syncInBackground([]);
      if (overtakenCount !== this.#overtakenCount) return;
      file.rename();
      this.#text = text;
    } catch (error) {
      file?.discard();
      this.#warn(error);
    }
  }

  #warn(error: unknown): void {
    if (!(error instanceof FileError)) throw error;
    this.#log.warning(
      `Cannot save a copy of the cluster configuration to ${this.#path}: ${error.message}`,
    );
  }

  /** Resolves when nothing is left to be written. */
  close(): Promise<void> {
    return this.#flush();
  }
}

function textOf({ cluster, document, facts }: Remembered): string {
  const nodes = [...facts].map(([node, each]) =>
    `"${node}":${factsText(each)}`
  );
  return withCheck(
    `{"format":${FORMAT},"cluster":"${cluster}","document":${
      documentText(document)
    },"nodes":{${nodes}}}`,
  );
}

function parse(text: string): Remembered | undefined {
  const { format, cluster, document, nodes } = parseChecked(text);
  const stored = parseDocument(JSON.stringify(document ?? null));
  if (format !== FORMAT || stored.kind !== "document") return undefined;
  const facts = Object.entries(Object(nodes)).map(([node, each]) =>
    [node, parseFacts(JSON.stringify(each))] as const
  );
  return {
    cluster: String(cluster),
    document: stored.document,
    facts: new Map(facts),
  };
}
