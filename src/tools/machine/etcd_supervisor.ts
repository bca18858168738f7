/** The process of a machine's etcd member. */

import { ConnectError } from "../../base/connect_error.ts";
import type {
  ProgramEnd,
  Programs,
  RunningProgram,
} from "../../base/interfaces.ts";
import { type Address, addressText } from "../common/address.ts";
import { FolderError } from "../local_cluster/errors.ts";
import type { Host } from "../local_cluster/host.ts";
import { Supervisor } from "../local_cluster/supervisor.ts";
import { etcdUrl, PORT_OFFSETS } from "./addresses.ts";
import type { MachineFolder } from "./folder.ts";

/** The reason with which a member ends that the others no longer have. */
export const REMOVED = "it was removed from its cluster";

const POLL_MS = 100;
const ORPHAN_ATTEMPTS = 30;
/** etcd gives its clients 7 s to leave, and then transfers its leadership. */
const SHUTDOWN_MS_MAX = 10_000;

/** How a member begins. etcd ignores `members` and `state` once it has data. */
export interface EtcdStart {
  readonly members: readonly Address[];
  /** `alone`: it removes all other members from its data. */
  readonly state: "new" | "existing" | "alone";
}

/** Dependencies of {@linkcode EtcdSupervisor}. */
export interface EtcdHost extends Host {
  readonly etcdPath: string;
}

/** Throws {@linkcode FolderError} with the way to install etcd, unless it runs. */
export async function requireEtcd(
  programs: Programs,
  etcdPath: string,
): Promise<void> {
  const { code, errorText } = await programs.start(etcdPath, {
    // Its output cannot be read, but releases before 3.4 refuse this flag.
    args: ["--log-level=warn", "--version"],
    directory: ".",
    hasOutput: false,
    isForeign: true,
  }).end;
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
export class EtcdSupervisor extends Supervisor<EtcdHost> {
  readonly #folder: MachineFolder;
  readonly #own: Address;
  #start: EtcdStart;

  constructor(host: EtcdHost, folder: MachineFolder, start: EtcdStart) {
    super(host, "etcd");
    this.#folder = folder;
    this.#own = folder.facts.own;
    this.#start = start;
  }

  /** A restart must not remove the members that join from now on. */
  noteAlone(): void {
    this.#start = { members: [this.#own], state: "existing" };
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
    const { members, state } = this.#start;
    const { cacert, cert, key } = this.#folder.tlsPaths;
    // A name or an address behind NAT cannot be bound. This one includes IPv6.
    const bound = { ...own, host: "0.0.0.0" };
    return {
      // It would take the place of all these.
      CONFIG_FILE: "",
      NAME: addressText(own),
      DATA_DIR: this.#folder.etcdPath,
      LISTEN_CLIENT_URLS: etcdUrl(bound, "etcd"),
      LISTEN_PEER_URLS: etcdUrl(bound, "etcdPeers"),
      ADVERTISE_CLIENT_URLS: etcdUrl(own, "etcd"),
      INITIAL_ADVERTISE_PEER_URLS: etcdUrl(own, "etcdPeers"),
      INITIAL_CLUSTER: members
        .map((one) => `${addressText(one)}=${etcdUrl(one, "etcdPeers")}`)
        .join(),
      INITIAL_CLUSTER_STATE: state === "new" ? "new" : "existing",
      FORCE_NEW_CLUSTER: `${state === "alone"}`,
      CERT_FILE: cert,
      KEY_FILE: key,
      TRUSTED_CA_FILE: cacert,
      CLIENT_CERT_AUTH: "true",
      PEER_CERT_FILE: cert,
      PEER_KEY_FILE: key,
      PEER_TRUSTED_CA_FILE: cacert,
      PEER_CLIENT_CERT_AUTH: "true",
      // Behind NAT, or with several interfaces, a peer comes from another address.
      EXPERIMENTAL_PEER_SKIP_CLIENT_SAN_VERIFICATION: "true",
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
  { connect, sleep }: Pick<Host, "connect" | "sleep">,
  { port }: Address,
): Promise<void> {
  for (let attempt = 0; attempt < ORPHAN_ATTEMPTS; attempt++) {
    try {
      const stream = await connect(port + PORT_OFFSETS.etcd);
      await stream.write(new TextEncoder().encode("not TLS\n")).catch(() => {});
      stream.close();
    } catch (error) {
      if (error instanceof ConnectError) return;
      throw error;
    }
    await sleep(POLL_MS);
  }
}
