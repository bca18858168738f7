/**
 * The directory of a machine. It is that of a local cluster of one node, with these additions:
 *
 * ```
 * machines.json   the cluster's machines, and changes that are under way
 * defaults.conf   the node's settings that its configuration may override
 * etcd/           the data of its etcd member
 * tls/            the certificates of etcd and its clients, made anew at each start
 * ```
 */

import { decodeText, fromText, toBytes } from "../../base/byte_string.ts";
import { FileError } from "../../base/file_error.ts";
import type { Files } from "../../base/interfaces.ts";
import {
  makeDurableDirectory,
  makeDurablePath,
  replaceFile,
} from "../../base/replace_file.ts";
import type { Address } from "../common/address.ts";
import { removeTree } from "../common/remove_tree.ts";
import { withDirectives } from "../local_cluster/configuration.ts";
import { FolderError } from "../local_cluster/errors.ts";
import {
  ClusterFolder,
  MACHINES_FILE,
  parseObject,
  PRIVATE,
} from "../local_cluster/folder.ts";
import { isAmong, isSame } from "./addresses.ts";
import type { Credentials } from "./credentials.ts";

/** The content of `machines.json`. */
export interface MachineFacts {
  /** False if the cluster uses an external etcd. */
  readonly hasEtcd: boolean;
  readonly own: Address;
  /** All machines, this one included. */
  readonly machines: readonly Address[];
  /** It has been in the cluster, so the fields above no longer come from the command line. */
  readonly hasJoined: boolean;
  /** The machines that this one replaces, until they are removed. */
  readonly leaving: readonly Address[];
  /** The IDs of the nodes that a take-over gives up, until they are removed. */
  readonly lostNodes?: readonly string[];
  /** The part that is next to go on alone. */
  readonly takeOver?: "etcd" | "node";
}

/** The other machines, including those that are being replaced. */
export function othersOf({ own, machines, leaving }: MachineFacts): Address[] {
  return [...machines, ...leaving.filter((one) => !isAmong(machines, one))]
    .filter((one) => !isSame(one, own));
}

const FORMAT = 1;
const FIRST_CONFIGURATION =
  `# Settings of this machine's node. "aikv-cluster serve --OPTION VALUE" changes an option,
# and so does an edit or CONFIG REWRITE.
`;

/** Reads and writes the files of a machine. */
export class MachineFolder {
  readonly cluster: ClusterFolder;
  readonly path: string;
  readonly defaultsPath: string;
  readonly etcdPath: string;
  readonly tlsPaths: Readonly<Record<"cacert" | "cert" | "key", string>>;
  readonly #files: Files;
  readonly #factsPath: string;

  constructor(files: Files, path: string) {
    this.#files = files;
    this.path = path;
    this.#factsPath = `${path}/${MACHINES_FILE}`;
    this.defaultsPath = `${path}/defaults.conf`;
    const include = ["include", fromText(this.defaultsPath)] as const;
    const first = withDirectives(FIRST_CONFIGURATION, [include]);
    this.cluster = new ClusterFolder(files, path, first);
    this.etcdPath = `${path}/etcd`;
    this.tlsPaths = {
      cacert: `${path}/tls/authorities.crt`,
      cert: `${path}/tls/own.crt`,
      key: `${path}/tls/own.key`,
    };
  }

  /** As they are now: `take-over` changes them from another process. Throws {@linkcode FolderError}. */
  get facts(): MachineFacts {
    if (this.cluster.kind !== "serve") {
      throw new FolderError(
        `aikv-cluster serve has not run in ${this.path}. Use --dir to specify its directory.`,
      );
    }
    const text = decodeText(this.#files.readFile(this.#factsPath)) ?? "";
    const { format, ...facts } = parseObject(text);
    const isSound = format === FORMAT &&
      [[facts.own], facts.machines, facts.leaving].every((list) =>
        Array.isArray(list) &&
        list.every((one) =>
          typeof one?.host === "string" && Number.isInteger(one.port)
        )
      );
    if (isSound) return facts;
    throw new FolderError(
      `${this.#factsPath} is corrupt or was written by a newer version of AiKv.`,
    );
  }

  set facts(facts: MachineFacts) {
    makeDurablePath(this.#files, this.path);
    const text = JSON.stringify({ format: FORMAT, ...facts });
    this.#write(this.#factsPath, `${text}\n`);
  }

  /** Writes only if something differs. */
  change(changes: Partial<MachineFacts>): void {
    const before = this.facts;
    const after = { ...before, ...changes };
    if (JSON.stringify(after) !== JSON.stringify(before)) this.facts = after;
  }

  /** Throws {@linkcode FolderError} if its supervisor could not read what this user writes. */
  requireOwn(): void {
    try {
      this.#files.makeOwnDirectory(`${this.path}/tls`);
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      throw new FolderError(`Run this as the user who owns ${this.path}.`);
    }
  }

  get hasEtcdData(): boolean {
    return this.#files.stat(`${this.etcdPath}/member/wal`) !== null;
  }

  removeEtcdData(): void {
    removeTree(this.#files, `${this.etcdPath}/member`);
  }

  get hasDefaults(): boolean {
    return this.#files.stat(this.defaultsPath) !== null;
  }

  writeDefaults(text: string): void {
    this.#write(this.defaultsPath, text);
  }

  writeCredentials({ authorities, own }: Credentials): void {
    makeDurableDirectory(this.#files, `${this.path}/tls`, true);
    this.#write(this.tlsPaths.cacert, authorities.join(""));
    this.#write(this.tlsPaths.cert, own.certificate);
    this.#write(this.tlsPaths.key, own.key);
  }

  #write(path: string, text: string): void {
    const bytes = toBytes(fromText(text));
    replaceFile(this.#files, path, bytes, { permissions: PRIVATE });
  }
}
