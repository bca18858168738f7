/**
 * A node's copy of the catalog's users and options, beside `cluster-config-file`. With it, a
 * node that starts without the store does not let a deleted user in, and can tell whether its
 * own files have been edited since.
 */

import { fileErrorText } from "../../../base/file_error.ts";
import { FileError } from "../../../base/file_error.ts";
import { replaceFile } from "../../../base/replace_file.ts";
import type { Server } from "../../../server/server.ts";
import { parseChecked, withCheck } from "../../node/checked_json.ts";
import { optionsOf } from "../../options.ts";
import {
  CATALOG_FORMAT,
  type CatalogEntry,
  entryText,
  parseEntry,
} from "../entries.ts";

/** An entry, and what the node's files say of its item. */
export interface Copied {
  readonly entry: CatalogEntry;
  /** The item's value in those files. */
  readonly configured: string | null;
  /** They were rewritten after the node had this version, so they are no older. */
  readonly isSaved: boolean;
}

/** It holds password hashes. */
const ONLY_OWNER = 0o600;

/** Reads and replaces the file. A failure is logged. */
export class CatalogCopy {
  readonly #server: Server;
  readonly #path: string;

  constructor(server: Server) {
    this.#server = server;
    const { clusterConfigFile } = optionsOf(server);
    this.#path = `${clusterConfigFile}.catalog`;
  }

  /** Nothing if the file is missing, corrupt or of another cluster. */
  read(cluster: string): Copied[] {
    const { files, log } = this.#server;
    let content: ReturnType<typeof parseChecked>;
    try {
      if (files.stat(this.#path) === null) return [];
      content = parseChecked(
        new TextDecoder().decode(files.readFile(this.#path)),
      );
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
    }
    if (content?.format !== CATALOG_FORMAT || !Array.isArray(content.entries)) {
      log.cluster.warning(
        `Cannot read ${this.#path}; taking the catalog from the cluster`,
      );
      return [];
    }
    if (content.cluster !== cluster) return [];
    return content.entries.flatMap(([text, configured, isSaved]) => {
      const entry = parseEntry(text);
      return entry === undefined ? [] : [{ entry, configured, isSaved }];
    });
  }

  /** Returns whether the disk has it. */
  write(cluster: string, copied: readonly Copied[]): boolean {
    const { files, log } = this.#server;
    const entries = copied.map(({ entry, configured, isSaved }) => [
      entryText(entry),
      configured,
      isSaved,
    ]);
    const json = JSON.stringify({ format: CATALOG_FORMAT, cluster, entries });
    try {
      const bytes = new TextEncoder().encode(withCheck(json));
      replaceFile(files, this.#path, bytes, { permissions: ONLY_OWNER });
      return true;
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      log.cluster.warning(
        `Cannot save the catalog to ${this.#path}: ${fileErrorText(error)}`,
      );
      return false;
    }
  }
}
