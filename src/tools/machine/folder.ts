/**
 * The directory of a machine:
 *
 * ```
 * cluster.json       the machine's name, and its copy of the cluster's plan
 * cluster.lock       held while that is edited
 * cluster.log        the log of its supervisor, which holds a lock on it
 * defaults.conf      the settings that the nodes' configuration may override
 * node1/redis.conf   the configuration of a node, beside its data and its log
 * store/             with start, where the nodes agree
 * etcd/              with serve, the data of its etcd member
 * etcd-former/       those of the member that a take-over has replaced
 * tls/               with serve, the certificates of the nodes and etcd, made anew at each start
 * ```
 */

import { decodeText, fromText, toBytes } from "../../base/byte_string.ts";
import { FileError } from "../../base/file_error.ts";
import type { Files, OpenFile } from "../../base/interfaces.ts";
import { makeDurablePath, replaceFile } from "../../base/replace_file.ts";
import {
  type CertificatePaths,
  certificatePaths,
} from "../../cluster/bus/certificate_paths.ts";
import { removeTree } from "../common/remove_tree.ts";
import { FolderBusyError, FolderError, RemovedError } from "./errors.ts";
import { type Facts, factsOf, FORMAT, parseObject } from "./facts.ts";
import { type LocalNode, NodeFiles, PRIVATE } from "./node_files.ts";
import { numbersOn } from "./plan.ts";

/** Reads, locks and changes the directory of a machine. */
export class MachineFolder {
  readonly path: string;
  readonly nodeFiles: NodeFiles;
  readonly etcdPath: string;
  readonly tlsPath: string;
  readonly tlsPaths: CertificatePaths;
  readonly #files: Files;
  readonly #factsPath: string;
  readonly #machinesPath: string;
  readonly #logPath: string;
  #log: OpenFile | undefined = undefined;

  constructor(files: Files, path: string) {
    this.#files = files;
    this.path = path;
    this.nodeFiles = new NodeFiles(files, path);
    this.#factsPath = `${path}/cluster.json`;
    this.#machinesPath = `${path}/machines.json`;
    this.#logPath = `${path}/cluster.log`;
    this.etcdPath = `${path}/etcd`;
    this.tlsPath = `${path}/tls`;
    this.tlsPaths = certificatePaths(this.tlsPath);
  }

  /** Whether there is a cluster in it. */
  get isUsed(): boolean {
    return this.#files.stat(this.#factsPath) !== null;
  }

  #parse(path: string): Readonly<Record<string, unknown>> | undefined {
    if (this.#files.stat(path) === null) return undefined;
    return parseObject(decodeText(this.#files.readFile(path)) ?? "");
  }

  /** Whether it is still as release 0.6.0, or an earlier one, has left it. */
  get hasOldFormat(): boolean {
    return this.isUsed && this.#parse(this.#factsPath)!.format !== FORMAT;
  }

  /** As they are now: another process may change them. Throws {@linkcode FolderError}. */
  get facts(): Facts {
    const cluster = this.#parse(this.#factsPath);
    if (cluster === undefined) {
      throw new FolderError(
        `No cluster found in ${this.path}. Use --dir to specify its directory.`,
      );
    }
    const facts = factsOf(cluster, this.#parse(this.#machinesPath));
    if (facts !== undefined) return facts;
    throw new FolderError(
      `${this.#factsPath} is corrupt or was written by a newer version of AiKv.`,
    );
  }

  set facts(facts: Facts) {
    const text = JSON.stringify({ format: FORMAT, ...facts }, null, 2);
    makeDurablePath(this.#files, this.path);
    replaceFile(this.#files, this.#factsPath, toBytes(fromText(`${text}\n`)), {
      permissions: PRIVATE,
    });
    if (this.#files.stat(this.#machinesPath) === null) return;
    this.#files.remove(this.#machinesPath);
  }

  /** Edits the facts while no other process does. Throws {@linkcode FolderError} if one does. */
  change(edit: (facts: Facts) => Partial<Facts>): void {
    const lock = this.#files.open(`${this.path}/cluster.lock`, {
      mode: "append",
      isShared: true,
    });
    try {
      if (!lock.tryLock()) throw new FolderBusyError(`${this.path} is busy.`);
      const { facts } = this;
      const edited = { ...facts, ...edit(facts) };
      if (JSON.stringify(edited) !== JSON.stringify(facts)) this.facts = edited;
    } finally {
      lock.close();
    }
  }

  /** The numbers of the nodes that the plan gives this machine. */
  get numbers(): number[] {
    const { own, plan } = this.facts;
    return numbersOn(own, plan.nodes);
  }

  /** These nodes with their present settings. Throws `ConfigurationError`. */
  get nodes(): readonly LocalNode[] {
    return this.nodeFiles.read(this.numbers);
  }

  /** Why a machine that the plan no longer has does not run. */
  get removedLine(): string {
    return `This machine was removed or replaced, and its data are out of date. To add it again, start it with an empty directory instead of ${this.path}.`;
  }

  /** Throws {@linkcode RemovedError} if the plan no longer has this machine. */
  requireMember(): void {
    if (this.numbers.length === 0) throw new RemovedError(this.removedLine);
  }

  /** Throws {@linkcode FolderError} if its supervisor could not read what this user writes. */
  requireOwn(): void {
    try {
      this.#files.makeOwnDirectory(`${this.path}/node1`);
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

  /** They take the place of any that were set aside before. */
  setEtcdDataAside(): void {
    if (!this.hasEtcdData) return this.removeEtcdData();
    const aside = `${this.etcdPath}-former`;
    removeTree(this.#files, aside);
    makeDurablePath(this.#files, aside);
    this.#files.rename(`${this.etcdPath}/member`, `${aside}/member`);
  }

  /** Takes the folder for this process, until it ends; false if another has it. */
  lock(): boolean {
    const log = this.#files.open(this.#logPath, {
      mode: "append",
      isShared: true,
    });
    if (log.tryLock()) {
      this.#log = log;
      return true;
    }
    log.close();
    return false;
  }

  unlock(): void {
    this.#log?.close();
    this.#log = undefined;
  }

  /** Whether another process supervises the nodes. */
  isLocked(): boolean {
    if (!this.lock()) return true;
    this.unlock();
    return false;
  }

  /** Throws {@linkcode FolderError} unless a supervisor of this release runs here. */
  requireRunning(): void {
    void this.facts;
    if (!this.isLocked()) {
      throw new FolderError(`The cluster in ${this.path} is not running.`);
    }
    if (!this.hasOldFormat) return;
    throw new FolderError(
      `An earlier release runs the cluster in ${this.path}. Stop it, and start it with this one.`,
    );
  }

  /** Adds a line to the log of the process that has the folder, if the disk takes it. */
  log(time: string, text: string): void {
    try {
      this.#log?.write(toBytes(fromText(`${time} ${text}\n`)));
    } catch (error) {
      // The nodes have to be supervised all the same.
      if (!(error instanceof FileError)) throw error;
    }
  }
}
