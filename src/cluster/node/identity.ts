/**
 * Identity of a node, in `cluster-config-file`: its id and that of its cluster.
 * Everything else is in the store. While the node runs it holds a lock on the file,
 * so that no other node takes the same identity.
 *
 *     {"format":1,"node":"<40 hex digits>","cluster":"<40 hex digits>","check":"…"}
 */

import { decodeText, fromBytes } from "../../base/byte_string.ts";
import { FileError, fileErrorText } from "../../base/file_error.ts";
import type { Files, OpenFile, Random } from "../../base/interfaces.ts";
import { randomId } from "../../base/random_id.ts";
import { isId } from "../topology/document.ts";
import { parseChecked, withCheck } from "./checked_json.ts";
import { replaceAndKeepOpen } from "../../base/replace_file.ts";

/** Ids of 40 hexadecimal digits. */
export interface Ids {
  readonly node: string;
  /** The cluster that it was in last; that may have joined another since. */
  readonly cluster: string;
}

/** The file cannot be used; the message is for people. */
export class IdentityError extends Error {
  override readonly name = "IdentityError";
}

const FORMAT = 1;

/** The node's IDs, and the locked file that holds them. */
export class Identity {
  readonly #files: Files;
  readonly #path: string;
  #ids: Ids;
  /** The file as it is now, locked. */
  #file: OpenFile | undefined = undefined;

  private constructor(files: Files, path: string, ids: Ids) {
    this.#files = files;
    this.#path = path;
    this.#ids = ids;
  }

  /** Takes the identity that the file holds, or a new one. Throws {@linkcode IdentityError}. */
  static open(
    files: Files,
    path: string,
    random: Random,
  ): { readonly identity: Identity; readonly isNew: boolean } {
    try {
      const isNew = files.stat(path) === null;
      const file = isNew ? undefined : lock(files, path);
      const ids = isNew ? newIds(random) : parse(path, files.readFile(path));
      const identity = new Identity(files, path, ids);
      identity.#file = file;
      if (isNew) identity.#write(ids);
      return { identity, isNew };
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      throw new IdentityError(
        `Can't open or create the cluster configuration file ${path}: ${error.message}`,
      );
    }
  }

  get ids(): Ids {
    return this.#ids;
  }

  /** Replaces the file; what is wrong, if it cannot be written. The new ids count all the same. */
  become(ids: Ids): string | undefined {
    this.#ids = ids;
    try {
      this.#write(ids);
      return undefined;
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      return fileErrorText(error);
    }
  }

  close(): void {
    this.#file?.close();
    this.#file = undefined;
  }

  /** The new file is locked before it takes the place of the old one. */
  #write(ids: Ids): void {
    const text = withCheck(JSON.stringify({ format: FORMAT, ...ids }));
    const file = replaceAndKeepOpen(this.#files, this.#path, (file) => {
      file.tryLock();
      file.write(new TextEncoder().encode(text));
    });
    this.#file?.close();
    this.#file = file;
  }
}

function newIds(random: Random): Ids {
  return { node: randomId(random), cluster: randomId(random) };
}

function lock(files: Files, path: string): OpenFile {
  const file = files.open(path, { mode: "append" });
  if (file.tryLock()) return file;
  file.close();
  throw new IdentityError(
    `The cluster configuration file ${path} is in use by another node. Give each node its own dir or cluster-config-file.`,
  );
}

function parse(path: string, bytes: Uint8Array): Ids {
  if (/^[0-9a-f]{40} [^ ]+ [^ ]/m.test(fromBytes(bytes))) {
    throw new IdentityError(
      `${path} is a Redis Cluster configuration file, and AiKv uses a different format. Set cluster-config-file to a file that does not exist yet.`,
    );
  }
  const { format, node, cluster } = parseChecked(decodeText(bytes) ?? "");
  if (format === FORMAT && isId(node) && isId(cluster)) {
    return { node, cluster };
  }
  if (Number(format) > FORMAT) {
    throw new IdentityError(
      `The cluster configuration file ${path} has format ${format}, which a later release of AiKv has written. Start this node with that release.`,
    );
  }
  throw new IdentityError(
    `The cluster configuration file ${path} is corrupt. Restore it from a backup. Without it, this node starts as a new node and its slots must be reassigned.`,
  );
}
