/**
 * Machines of a network of their own, for tests of partitions: network namespaces on
 * a bridge, which itself is in one. Nothing of this machine's network is touched.
 */

const decoder = new TextDecoder();

/** Runs `ip` and returns its output; throws what it says if it fails. */
function ip(...args: readonly string[]): string {
  const { success, stdout, stderr } = new Deno.Command("ip", {
    args: [...args],
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
  }).outputSync();
  if (!success) {
    throw new Error(`ip ${args.join(" ")}: ${decoder.decode(stderr)}`);
  }
  return decoder.decode(stdout);
}

/** The last part of an address, read as a decimal number. */
export function hostNumberOf(address: string): number {
  return Number(address.split(/[.:]/).at(-1));
}

/** A machine. */
export interface NetworkMachine {
  readonly index: number;
  readonly address: string;
  /** Words before a command that make it run there. */
  readonly command: readonly string[];
}

/** `using` removes it all. */
export class Namespaces implements Disposable {
  readonly machines: readonly NetworkMachine[];
  readonly #names: string[] = [];
  readonly #hub: string;
  #machineCount = 0;

  constructor(count: number) {
    this.#hub = `aikv-${Deno.pid}-hub`;
    this.#add(this.#hub);
    ip("-n", this.#hub, "link", "add", "hub", "type", "bridge");
    ip("-n", this.#hub, "link", "set", "hub", "up");
    this.machines = Array.from(
      { length: count },
      (_, index) => this.plugIn(`10.177.0.${index + 1}`),
    );
  }

  /** Words before a command that make it run at the bridge, whose device `hub` sees all traffic. */
  get hubCommand(): readonly string[] {
    return ["ip", "netns", "exec", this.#hub];
  }

  /** Adds a machine with an address in 10.177.0.0/24 or fd77::/64. */
  plugIn(address: string): NetworkMachine {
    const index = this.#machineCount++;
    const name = `aikv-${Deno.pid}-${index}`;
    this.#add(name);
    const port = `port${index}`;
    const own = ["-n", name];
    const hub = ["-n", this.#hub];
    // It follows from the address, so that ARP caches stay right when that is used again.
    const octet = hostNumberOf(address).toString(16);
    const peer = ["net0", "address", `02:00:0a:b1:00:${octet}`, "netns", name];
    ip(...hub, "link", "add", port, "type", "veth", "peer", ...peer);
    ip(...hub, "link", "set", port, "master", "hub", "up");
    const isIpv6 = address.includes(":");
    const prefix = isIpv6 ? [`${address}/64`, "nodad"] : [`${address}/24`];
    ip(...own, "address", "add", ...prefix, "dev", "net0");
    ip(...own, "link", "set", "net0", "up");
    ip(...own, "link", "set", "lo", "up");
    return { index, address, command: ["ip", "netns", "exec", name] };
  }

  /** Why there can be none; undefined if there can. */
  static problem(): string | undefined {
    const name = `aikv-${Deno.pid}-try`;
    try {
      ip("netns", "add", name);
      ip("netns", "delete", name);
      return undefined;
    } catch {
      return "cannot make network namespaces";
    }
  }

  #add(name: string): void {
    ip("netns", "add", name);
    this.#names.push(name);
  }

  /** Nothing goes to a machine or comes from there, and nobody is told. */
  cut(index: number): void {
    ip("-n", this.#hub, "link", "set", `port${index}`, "down");
  }

  /** The processes on a machine, all of which the test has started. */
  processesOf(index: number): number[] {
    const text = ip("netns", "pids", `aikv-${Deno.pid}-${index}`);
    return text.match(/\d+/g)?.map(Number) ?? [];
  }

  /** Kills them, including those that have left their parent's process group. */
  killProcesses(index: number): void {
    for (const id of this.processesOf(index)) {
      try {
        Deno.kill(id, "SIGKILL");
      } catch (error) {
        if (!(error instanceof Deno.errors.NotFound)) throw error;
      }
    }
  }

  heal(index: number): void {
    ip("-n", this.#hub, "link", "set", `port${index}`, "up");
  }

  [Symbol.dispose](): void {
    for (let index = 0; index < this.#machineCount; index++) {
      this.killProcesses(index);
    }
    for (const name of this.#names) ip("netns", "delete", name);
  }
}
