/** A control group of Linux, which limits a server's memory together with its page cache. */

import { existsSync } from "node:fs";
import { MIB } from "./server.ts";

/** The folder of this process's own group in the hierarchy that has the memory controller. */
export function ownMemoryGroup(): string {
  const text = Deno.readTextFileSync("/proc/self/cgroup");
  const [, first] = /^\d+:memory:(.*)$/m.exec(text) ?? [];
  return first === undefined
    ? `/sys/fs/cgroup${/^0::(.*)$/m.exec(text)![1]}`
    : `/sys/fs/cgroup/memory${first}`;
}

/** `using` removes it, after its processes have ended. */
export class MemoryGroup {
  /** The start of a command line that runs a program in the group. */
  readonly launcher: readonly string[];
  readonly #path: string;
  readonly #limitPath: string;

  /** @throws {Error} if `parent` is not writable, or gives its children no memory controller */
  constructor(parent: string) {
    const path = this.#path = Deno.makeTempDirSync({
      dir: parent,
      prefix: "aikv-bench-",
    });
    const limitPath = ["memory.max", "memory.limit_in_bytes"]
      .map((name) => `${path}/${name}`).find(existsSync);
    if (limitPath === undefined) {
      Deno.removeSync(path);
      throw new Error(`groups in ${parent} have no memory limit; see --cgroup`);
    }
    this.#limitPath = limitPath;
    const script = 'echo $$ > "$0" && exec "$@"';
    this.launcher = ["sh", "-c", script, `${path}/cgroup.procs`];
  }

  limit(mib: number): void {
    Deno.writeTextFileSync(this.#limitPath, String(mib * MIB));
  }

  [Symbol.dispose](): void {
    Deno.removeSync(this.#path);
  }
}
