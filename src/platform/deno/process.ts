/** Figures of the process and the machine. */

import type { CpuSeconds } from "../../base/platform.ts";
import { NodeProcess } from "../_process.ts";

/** The metrics for which Deno has better calls of its own. */
export class DenoProcess extends NodeProcess {
  readonly #threadCpuSeconds: (() => CpuSeconds) | undefined;
  #system: string | undefined = undefined;

  constructor(
    threadCpuSeconds?: () => CpuSeconds,
    readonly trimMalloc?: () => void,
    readonly socketCallCount?: () => number,
  ) {
    super();
    this.#threadCpuSeconds = threadCpuSeconds;
  }

  override mainThreadCpuSeconds(): CpuSeconds {
    return this.#threadCpuSeconds?.() ?? super.mainThreadCpuSeconds();
  }

  override memoryLimitBytes(): number {
    // The launcher reads the limit where Deno misses it.
    const givenBytes = Number(environment("AIKV_CONTAINER_MEMORY_BYTES"));
    return Math.min(
      super.memoryLimitBytes(),
      givenBytes > 0 ? givenBytes : Infinity,
    );
  }

  override operatingSystem(): string {
    const name = Deno.build.os === "linux" ? "Linux" : Deno.build.os;
    return this.#system ??= `${name} ${Deno.osRelease()} ${Deno.build.arch}`;
  }
}

/** The environment variable of this name, if it may be read. */
export function environment(name: string): string | undefined {
  try {
    return Deno.env.get(name);
  } catch {
    return undefined;
  }
}

/** The same, and nobody sees the variable any more, programs that this one starts included. */
export function takeEnvironment(name: string): string | undefined {
  const value = environment(name);
  if (value !== undefined) Deno.env.delete(name);
  return value;
}

/** Calls `listener` on a signal; false where the platform has no such signal. */
export function onSignal(
  signal: "SIGTERM" | "SIGINT" | "SIGHUP",
  listener: () => void,
): boolean {
  try {
    Deno.addSignalListener(signal, listener);
    return true;
  } catch {
    return false;
  }
}

/** Calls `listener` on what nobody caught, in a callback or a promise, instead of the runtime. */
export function onUncaught(listener: (error: unknown) => void): void {
  addEventListener("error", (event) => {
    event.preventDefault();
    listener(event.error);
  });
  addEventListener("unhandledrejection", (event) => {
    event.preventDefault();
    listener(event.reason);
  });
}
