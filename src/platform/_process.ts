/** The metrics of the process and its machine, from the modules of Node.js, which Deno has as well. */

import os from "node:os";
import process from "node:process";
import { getHeapStatistics } from "node:v8";
import { memoryLimitBytes } from "./_memory_limit.ts";
import { collectGarbage } from "./collector.ts";
import type { Platform } from "../base/platform.ts";

const IS_BUN = "bun" in process.versions;

/** The implementation of {@linkcode Platform.process}. */
export class NodeProcess {
  readonly coreCount: number = navigator.hardwareConcurrency;
  /** The last reading. */
  #residentBytes: number | undefined = undefined;

  residentBytes(): number {
    try {
      return this.#residentBytes = process.memoryUsage.rss();
    } catch {
      // On Linux this opens a file, for which there may be no descriptor.
      return this.#residentBytes ?? process.resourceUsage().maxRSS * 1024;
    }
  }

  heapLimitBytes(): number {
    // Bun's heap has no limit of its own, and its size includes the memory of WASM.
    if (IS_BUN) return this.memoryLimitBytes();
    return getHeapStatistics().heap_size_limit;
  }

  heapUsedBytes(): number {
    // Bun walks its whole heap for the statistics of V8.
    if (IS_BUN) return process.memoryUsage().heapUsed;
    return getHeapStatistics().used_heap_size;
  }

  /** Of Bun's figures, only this one leaves out the memory of WASM at all times. */
  readonly objectBytes = IS_BUN
    ? (): number => process.memoryUsage().heapTotal
    : undefined;

  collectGarbage(): void {
    collectGarbage();
  }

  cpuSeconds(): ReturnType<Platform["process"]["cpuSeconds"]> {
    const { user, system } = process.cpuUsage();
    return {
      user: user / 1e6,
      system: system / 1e6,
      childrenUser: 0,
      childrenSystem: 0,
    };
  }

  mainThreadCpuSeconds(): { user: number; system: number } {
    const { user, system } = process.threadCpuUsage();
    return { user: user / 1e6, system: system / 1e6 };
  }

  blocksRead(): number {
    return process.resourceUsage().fsRead;
  }

  totalSystemMemoryBytes(): number {
    return os.totalmem();
  }

  memoryLimitBytes(): number {
    return memoryLimitBytes(this.totalSystemMemoryBytes());
  }

  operatingSystem(): string {
    return `${os.type()} ${os.release()} ${os.machine()}`;
  }

  get multiplexing(): string {
    const { platform } = process;
    if (platform === "linux" || platform === "android") return "epoll";
    return platform === "win32" ? "iocp" : "kqueue";
  }

  get id(): number {
    return process.pid;
  }

  get homePath(): string {
    return os.homedir();
  }
}
