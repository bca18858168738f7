/**
 * A stand-in for a container engine. A container is a process with network, mount and
 * host name namespaces of its own. Its root has this machine's programs, a checkout of
 * AiKv at /app, and the entry point, user and variables that its Dockerfile names.
 */

import { strict as assert } from "node:assert";
import { dirname } from "node:path";
import { sleep } from "../../_support/mod.ts";
import {
  hostNumberOf,
  Namespaces,
  type NetworkMachine,
} from "../../_support/namespaces.ts";

export type Variables = Readonly<Record<string, string>>;

/** What a container starts from. */
interface Image {
  readonly entrypointScript: string;
  readonly variables: Variables;
  readonly user: string | undefined;
  readonly mounts: readonly Mount[];
}

/** A directory or file of this machine in a container. */
export interface Mount {
  readonly source: string;
  readonly target: string;
  readonly isReadOnly?: boolean;
}

/** What to run. */
export interface ContainerSpec {
  readonly name: string;
  readonly image: string;
  readonly network: NetworkMachine;
  /** Instead of the image's entry point. */
  readonly entrypoint?: readonly string[];
  readonly args?: readonly string[];
  readonly variables?: Variables;
  readonly mounts?: readonly Mount[];
  /** `UID:GID`, instead of the image's. */
  readonly user?: string;
  readonly isReadOnly?: boolean;
}

const PATH = "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
const SYSTEM = ["/usr", "/bin", "/sbin", "/lib", "/lib64", "/etc/alternatives"];
const ETC: Variables = {
  passwd: "root:x:0:0::/root:/bin/sh\naikv:x:999:999::/data:/bin/sh\n",
  group: "root:x:0:\naikv:x:999:\n",
  // Names come from the hosts file alone.
  "nsswitch.conf": "passwd: files\ngroup: files\nhosts: files\n",
};
const WAIT_MS_MAX = 300_000;
const LOG_LINES = 25;

/** Waits for something that takes several processes to start, which a busy machine does slowly. */
export async function eventually(
  what: string,
  holds: () => boolean | Promise<boolean>,
): Promise<void> {
  const endMs = performance.now() + WAIT_MS_MAX;
  while (!await holds()) {
    assert(performance.now() < endMs, `timed out until ${what}`);
    await sleep(250);
  }
}

/** Runs a program, and returns whether it succeeded and all that it printed. */
export async function run(
  [program, ...args]: readonly string[],
  options: Deno.CommandOptions = {},
): Promise<{ success: boolean; stdout: string; text: string }> {
  const output = await new Deno.Command(program, { ...options, args }).output();
  const [stdout, stderr] = [output.stdout, output.stderr]
    .map((bytes) => new TextDecoder().decode(bytes));
  return { success: output.success, stdout, text: stdout + stderr };
}

/** A running or ended container. */
export class Container {
  readonly spec: ContainerSpec;
  readonly exit: Promise<number>;
  isRunning = true;
  log = "";
  readonly #child: Deno.ChildProcess;
  readonly #inside: readonly string[];

  /** @param inside words that make a command run with the container's user and variables */
  constructor(
    spec: ContainerSpec,
    child: Deno.ChildProcess,
    inside: readonly string[],
  ) {
    this.spec = spec;
    this.#child = child;
    this.#inside = inside;
    for (const stream of [child.stdout, child.stderr]) this.#collect(stream);
    this.exit = child.status.then(({ code }) => {
      this.isRunning = false;
      return code;
    });
  }

  async #collect(stream: ReadableStream<Uint8Array>): Promise<void> {
    const decoder = new TextDecoder();
    for await (const bytes of stream) {
      this.log += decoder.decode(bytes, { stream: true });
    }
  }

  /** As `docker exec`. It fails until the container has its root. */
  async exec(...command: readonly string[]): ReturnType<typeof run> {
    const { pid } = this.#child;
    const hasRoot = this.isRunning &&
      await Deno.stat(`/proc/${pid}/root/names`).then(() => true, () => false);
    if (!hasRoot) return { success: false, stdout: "", text: "not running" };
    const enter = ["nsenter", "-t", `${pid}`, "-m", "-u", "-n", "-r", "-w"];
    return await run([...enter, ...this.#inside, ...command]);
  }

  /** Sends SIGTERM, and fails if the container would have had to be killed. */
  async stop(graceMs: number): Promise<void> {
    if (!this.isRunning) return;
    this.#child.kill("SIGTERM");
    const endMs = performance.now() + graceMs;
    while (this.isRunning && performance.now() < endMs) await sleep(50);
    assert(!this.isRunning, `${this.spec.name} did not stop in time`);
  }

  async kill(): Promise<void> {
    if (this.isRunning) this.#child.kill("SIGKILL");
    await this.exit;
  }
}

export class Engine implements AsyncDisposable {
  readonly directory = Deno.makeTempDirSync({ prefix: "aikv-engine-" });
  /** What the addresses of new containers begin with. */
  subnet: "10.177.0." | "fd77::" = "10.177.0.";
  readonly #namespaces = new Namespaces(0);
  readonly #images = new Map<string, Image>();
  readonly #containers: Container[] = [];
  /** The address that was freed last is used next, so that containers swap addresses. */
  readonly #freeOctets = Array.from({ length: 250 }, (_, index) => 250 - index);
  #isClosed = false;

  constructor() {
    this.setNames([]);
  }

  /** Gives names to the image of a built checkout, with Deno's cache filled as in its Dockerfile. */
  async build(checkout: string, ...names: readonly string[]): Promise<void> {
    const cache = this.volume(`cache-${names[0]}`);
    await Deno.mkdir(`${cache}/npm`);
    for (const name of names) {
      this.#define(
        name,
        `${checkout}/Dockerfile`,
        `${checkout}/deploy/docker/entrypoint.sh`,
        [
          { source: checkout, target: "/app", isReadOnly: true },
          { source: cache, target: "/deno-dir" },
          {
            source: `${await denoDirectory()}/npm`,
            target: "/deno-dir/npm",
            isReadOnly: true,
          },
        ],
      );
    }
    // Release 0.6.0 has a second image.
    const etcd = `${checkout}/deploy/docker/etcd`;
    if (exists(etcd)) {
      this.#define(
        "aikv-etcd:3.4",
        `${etcd}/Dockerfile`,
        `${etcd}/entrypoint.sh`,
      );
    }
    await this.runToEnd({
      name: "build",
      image: names[0],
      args: ["aikv-server", "--version"],
    });
  }

  /** Docker ends a container's other processes with its first. */
  killProcesses({ index }: NetworkMachine): void {
    this.#namespaces.killProcesses(index);
  }

  #define(
    name: string,
    dockerfile: string,
    entrypointScript: string,
    mounts: readonly Mount[] = [],
  ): void {
    const stage = Deno.readTextFileSync(dockerfile).split(/^FROM /m).at(-1)!
      .replaceAll("\\\n", "");
    const assignments = [...stage.matchAll(/^ENV (.*)/gm)]
      .flatMap(([, line]) => line.replace("$PATH", PATH).split(/\s+/));
    const variables = Object.fromEntries(
      assignments.map((assignment) => assignment.split("=")),
    );
    const user = /^USER (.*)/m.exec(stage)?.[1];
    this.#images.set(name, { entrypointScript, variables, user, mounts });
  }

  /** A directory that lasts until it is removed, and belongs to the images' user. */
  volume(name: string): string {
    const path = `${this.directory}/volumes/${name.replace(":", "-")}`;
    Deno.mkdirSync(path, { recursive: true });
    Deno.chownSync(path, 999, 999);
    return path;
  }

  /** A network namespace with an address. */
  connect(): NetworkMachine {
    return this.#namespaces.plugIn(this.subnet + this.#freeOctets.pop());
  }

  /** Nothing reaches it or leaves it any more, and its address is free. */
  disconnect({ index, address }: NetworkMachine): void {
    this.#namespaces.cut(index);
    // The next but one gets it, so a container that is recreated never has its old address.
    this.#freeOctets.splice(-1, 0, hostNumberOf(address));
  }

  /** Replaces the names that all containers resolve: pairs of a name and an address. */
  setNames(names: readonly (readonly [string, string])[]): void {
    const path = `${this.volume("names")}/hosts`;
    const lines = [["localhost", "127.0.0.1"], ...names]
      .map(([name, address]) => `${address} ${name}\n`);
    Deno.writeTextFileSync(`${path}.new`, lines.join(""));
    Deno.renameSync(`${path}.new`, path);
  }

  start(spec: ContainerSpec): Container {
    assert(!this.#isClosed, "the engine has stopped");
    const image = this.#images.get(spec.image);
    assert(image !== undefined, `there is no image ${spec.image}`);
    const root = this.#makeRoot(spec, image);
    const [uid, gid] = (spec.user ?? image.user ?? "0:0").split(":");
    const variables = {
      PATH,
      HOSTNAME: spec.name,
      NO_COLOR: "1",
      AIKV_DENO: "/image/deno",
      // Those of the tier, which save CPU time.
      AIKV_V8_FLAGS: Deno.env.get("AIKV_V8_FLAGS") ?? "",
      ...image.variables,
      ...spec.variables,
    };
    const inside = [
      ...["setpriv", `--reuid=${uid}`, `--regid=${gid}`, "--clear-groups"],
      ...["env", "-i", "-C", "/data"],
      ...Object.entries(variables).map((pair) => pair.join("=")),
    ];
    // Every step replaces the one before, so signals reach the container's program.
    const enter = 'mount -a -T "$0.fstab" && exec chroot "$0" "$@"';
    const [program, ...args] = [
      ...spec.network.command,
      ...["unshare", "--mount", "--uts", "sh", "-c", enter, root, ...inside],
      ...spec.entrypoint ?? ["/image/entrypoint"],
      ...spec.args ?? [],
    ];
    const child = new Deno.Command(program, {
      args,
      stdin: "null",
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    const container = new Container(spec, child, inside);
    this.#containers.push(container);
    return container;
  }

  /** Creates a root with its mount points, and beside it the table of its mounts. */
  #makeRoot(spec: ContainerSpec, image: Image): string {
    const root = `${this.directory}/root-${this.#containers.length}`;
    for (const path of ["etc", "data", "run", "tmp", "dev", "proc"]) {
      Deno.mkdirSync(`${root}/${path}`, { recursive: true });
    }
    if (!spec.isReadOnly) Deno.chmodSync(`${root}/tmp`, 0o1777);
    for (const [name, text] of Object.entries(ETC)) {
      Deno.writeTextFileSync(`${root}/etc/${name}`, text);
    }
    Deno.symlinkSync("/names/hosts", `${root}/etc/hosts`);
    const readOnly = (source: string, target: string): Mount => ({
      source,
      target,
      isReadOnly: true,
    });
    const mounts = [
      ...SYSTEM.filter(exists).map((path) => readOnly(path, path)),
      readOnly(this.volume("names"), "/names"),
      readOnly(Deno.execPath(), "/image/deno"),
      readOnly(image.entrypointScript, "/image/entrypoint"),
      ...["null", "urandom"].map((name) => ({
        source: `/dev/${name}`,
        target: `/dev/${name}`,
      })),
      ...image.mounts,
      ...spec.mounts ?? [],
    ] as Mount[];
    const lines = mounts.map(({ source, target, isReadOnly }) => {
      const path = root + target;
      const { isDirectory } = Deno.statSync(source);
      Deno.mkdirSync(isDirectory ? path : dirname(path), { recursive: true });
      if (!isDirectory) Deno.writeTextFileSync(path, "");
      return `${source} ${path} none bind${isReadOnly ? ",ro" : ""}\n`;
    });
    lines.push(`proc ${root}/proc proc defaults\n`);
    Deno.writeTextFileSync(`${root}.fstab`, lines.join(""));
    return root;
  }

  /** Runs a container in a network namespace of its own, and returns its log if it succeeds. */
  async runToEnd(spec: Omit<ContainerSpec, "network">): Promise<string> {
    const network = this.connect();
    const container = this.start({ ...spec, network });
    await eventually(`${spec.name} ends`, () => !container.isRunning);
    this.disconnect(network);
    assert.equal(await container.exit, 0, `${spec.name}: ${container.log}`);
    return container.log;
  }

  /** The last lines of every container, for a test that has failed. */
  logs(): string {
    const count = Number(Deno.env.get("AIKV_DEPLOY_LOG_LINES") ?? LOG_LINES);
    return this.#containers.filter(({ log }) => log !== "")
      .map(({ spec, log }) =>
        `--- ${spec.name} (${spec.image}, ${spec.network.address})\n${
          log.split("\n").slice(-count).join("\n")
        }`
      ).join("\n");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.#containers.map((container) => container.kill()));
    this.#namespaces[Symbol.dispose]();
    // The mounts were in the containers' namespaces, so here they are empty directories.
    await Deno.remove(this.directory, { recursive: true });
  }
}

function exists(path: string): boolean {
  try {
    Deno.statSync(path);
    return true;
  } catch {
    return false;
  }
}

let cacheDirectory: string | undefined;

/** Deno's cache on this machine, which has the npm packages. */
async function denoDirectory(): Promise<string> {
  cacheDirectory ??= JSON.parse(
    (await run([Deno.execPath(), "info", "--json", "--no-config"])).stdout,
  ).denoDir;
  return cacheDirectory!;
}
