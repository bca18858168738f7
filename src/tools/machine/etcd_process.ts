/** The process of a machine's etcd member. */

import { lookup } from "node:dns/promises";
import { isIP } from "node:net";
import { ConnectError } from "../../base/connect_error.ts";
import type {
  ProgramEnd,
  Programs,
  RunningProgram,
} from "../../base/interfaces.ts";
import {
  addressOfMachine,
  boundHosts,
  etcdUrl,
  localHost,
  PORT_OFFSETS,
} from "./addresses.ts";
import { FolderError } from "./errors.ts";
import type { MachineFolder } from "./folder.ts";
import type { Access, Host } from "./parts.ts";
import type { MachineName } from "./plan.ts";
import { Process } from "./process.ts";

/** The reason with which a member ends that the others no longer have. */
export const REMOVED = "it was removed from its cluster";

const POLL_MS = 100;
const ORPHAN_ATTEMPTS = 30;
/** etcd gives its clients 7 s to leave, and then transfers its leadership. */
const SHUTDOWN_MS_MAX = 10_000;

/** How a member begins. etcd ignores `members` and `state` once it has data. */
export interface EtcdStart {
  readonly members: readonly MachineName[];
  readonly state: "new" | "existing";
  /** It gives a new etcd another identity than an earlier one at the same addresses. */
  readonly generation?: number;
}

/** Its output cannot be read, but a release that does not know a flag refuses it. */
function tryFlag(
  programs: Programs,
  etcdPath: string,
  flag: string,
): Promise<ProgramEnd> {
  return programs.start(etcdPath, {
    args: [flag, "--version"],
    directory: ".",
    hasOutput: false,
    isForeign: true,
  }).end;
}

/** Throws {@linkcode FolderError} with the way to install etcd, unless it runs. */
export async function requireEtcd(
  programs: Programs,
  etcdPath: string,
): Promise<void> {
  const { code, errorText } = await tryFlag(
    programs,
    etcdPath,
    "--log-level=warn",
  );
  if (code === 0) return;
  const problem = errorText.includes("not defined: -log-level")
    ? "is too old"
    : /ENOENT|not found|No such file|run access/i.test(errorText)
    ? "was not found"
    : `failed: ${errorText.trim() || `exit code ${code}`}`;
  throw new FolderError(
    `${etcdPath} ${problem}. Install etcd 3.4 or later: "apt install etcd-server" on Debian and Ubuntu, or "conda install -c conda-forge etcd". AIKV_ETCD may give its path. To use an etcd that runs elsewhere, set --cluster-store.`,
  );
}

/** Runs etcd with mutual TLS for clients and peers, and restarts it however it ends. */
export class EtcdProcess extends Process {
  readonly #folder: MachineFolder;
  readonly #own: MachineName;
  readonly #start: EtcdStart;
  #hosts: readonly string[] = [];
  #hasNewNames = false;

  private constructor(host: Host, folder: MachineFolder, start: EtcdStart) {
    super(host, "etcd");
    this.#folder = folder;
    this.#own = folder.facts.own;
    this.#start = start;
  }

  /** One that listens where the first node does. */
  static async prepare(
    host: Host,
    folder: MachineFolder,
    start: EtcdStart,
  ): Promise<EtcdProcess> {
    const process = new EtcdProcess(host, folder, start);
    const { bind } = folder.nodes[0].settings;
    // etcd binds no names, and takes this address for all of IPv4 and IPv6.
    const hosts = boundHosts(host.network, bind) ?? ["0.0.0.0"];
    process.#hosts = await Promise.all(hosts.map(async (name) => {
      if (isIP(name)) return name;
      return (await lookup(name).catch(() => ({ address: name }))).address;
    }));
    return process;
  }

  /** A package manager may have replaced etcd since its last start. */
  protected override async beforeStart(): Promise<void> {
    const { programs, etcdPath } = this.host;
    const flag = "--peer-skip-client-san-verification";
    this.#hasNewNames = (await tryFlag(programs, etcdPath, flag)).code === 0;
  }

  protected override start(): RunningProgram {
    const { programs, etcdPath } = this.host;
    const variables = Object.entries(this.#settings())
      .map(([name, value]) => [`ETCD_${name}`, value]);
    return programs.start(etcdPath, {
      args: [],
      directory: this.#folder.path,
      hasOutput: false,
      isForeign: true,
      variables: Object.fromEntries(variables),
    });
  }

  /** etcd's shutdown can deadlock, and it ignores further signals. Its data survive a kill. */
  override end(): void {
    super.end();
    const { log, sleep } = this.host;
    sleep(SHUTDOWN_MS_MAX).then(() => {
      if (!this.isRunning) return;
      log(`etcd has not stopped in ${SHUTDOWN_MS_MAX / 1000} s. Killing it.`);
      this.program!.signal("SIGKILL");
    });
  }

  /** Unlike flags, variables that a release of etcd does not know are harmless. */
  #settings(): Record<string, string> {
    const own = this.#own;
    const { members, state, generation } = this.#start;
    const { cacert, cert, key } = this.#folder.tlsPaths;
    const urls = (kind: "etcd" | "etcdPeers"): string =>
      [...new Set(this.#hosts)].map((host) => etcdUrl(own, kind, host)).join();
    // 3.6 refuses both names together, and 3.7 ignores the old one.
    const prefix = this.#hasNewNames ? "" : "EXPERIMENTAL_";
    return {
      // It would take the place of all these.
      CONFIG_FILE: "",
      NAME: own,
      DATA_DIR: this.#folder.etcdPath,
      LISTEN_CLIENT_URLS: urls("etcd"),
      LISTEN_PEER_URLS: urls("etcdPeers"),
      ADVERTISE_CLIENT_URLS: etcdUrl(own, "etcd"),
      INITIAL_ADVERTISE_PEER_URLS: etcdUrl(own, "etcdPeers"),
      INITIAL_CLUSTER: members
        .map((one) => `${one}=${etcdUrl(one, "etcdPeers")}`)
        .join(),
      INITIAL_CLUSTER_STATE: state,
      ...generation !== undefined && { INITIAL_CLUSTER_TOKEN: `${generation}` },
      FORCE_NEW_CLUSTER: "false",
      CERT_FILE: cert,
      KEY_FILE: key,
      TRUSTED_CA_FILE: cacert,
      CLIENT_CERT_AUTH: "true",
      PEER_CERT_FILE: cert,
      PEER_KEY_FILE: key,
      PEER_TRUSTED_CA_FILE: cacert,
      PEER_CLIENT_CERT_AUTH: "true",
      // Behind NAT, or with several interfaces, a peer comes from another address.
      [`${prefix}PEER_SKIP_CLIENT_SAN_VERIFICATION`]: "true",
      AUTO_COMPACTION_MODE: "periodic",
      AUTO_COMPACTION_RETENTION: "5m",
      // The entries since a snapshot stay in memory.
      SNAPSHOT_COUNT: "10000",
      PRE_VOTE: "true",
      LOGGER: "zap",
      LOG_LEVEL: "warn",
      LOG_OUTPUTS: "stderr",
    };
  }

  /** Its exit codes say nothing. */
  protected override mayRecur(): boolean {
    return true;
  }

  protected override reasonOf(
    _processId: number,
    { code, signal, errorText }: ProgramEnd,
  ): string {
    if (errorText.includes("permanently removed")) return REMOVED;
    if (signal !== undefined) return `killed by ${signal}`;
    const fatal = errorText.split("\n")
      .findLast((line) => /^\{"level":"(?:fatal|panic)"/.test(line));
    const words = fatal?.match(/(?<="(?:msg|error)":")(?:[^"\\]|\\.)*/g);
    return words?.join(": ") ?? `exit code ${code}`;
  }
}

/**
 * Ends a member that has outlived its supervisor. Nobody reads its standard error, so it dies
 * of SIGPIPE when it logs that it has rejected a connection.
 */
export async function endOrphan(
  { network, sleep }: Access,
  { facts, numbers, nodeFiles }: MachineFolder,
): Promise<void> {
  const [{ settings }] = nodeFiles.read([1, ...numbers]);
  const host = localHost(network, settings.bind);
  const port = addressOfMachine(facts.own).port + PORT_OFFSETS.etcd;
  for (let attempt = 0; attempt < ORPHAN_ATTEMPTS; attempt++) {
    try {
      const target = { kind: "tcp", host, port } as const;
      const stream = await network.connect(target, SHUTDOWN_MS_MAX);
      await stream.write(new TextEncoder().encode("not TLS\n")).catch(() => {});
      stream.close();
    } catch (error) {
      if (error instanceof ConnectError) return;
      throw error;
    }
    await sleep(POLL_MS);
  }
}
