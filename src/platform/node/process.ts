/** The limits, signals and uncaught errors of a process on Node.js. */

import { readFileSync } from "node:fs";
import process from "node:process";

/** Node.js has raised the soft limit to the hard one when it started. */
export function openFilesMax(): number {
  try {
    const limits = readFileSync("/proc/self/limits", "latin1");
    const [, soft] = /^Max open files\s+(\d+)/m.exec(limits) ?? [];
    return soft === undefined ? Infinity : Number(soft);
  } catch {
    return Infinity;
  }
}

export function onSignal(
  signal: "SIGTERM" | "SIGINT" | "SIGHUP",
  listener: () => void,
): boolean {
  process.on(signal, listener);
  return true;
}

export function onUncaught(listener: (error: unknown) => void): void {
  process.on("uncaughtException", listener);
  process.on("unhandledRejection", listener);
}
