/** Runs a job in a process group of its own, so that none of its servers outlives it. */

import { delimiter, dirname } from "node:path";
import { repositoryRoot } from "../_support/server.ts";
import { killGroup } from "../conformance/_suite.ts";

/** The time from SIGTERM to SIGKILL, and the wait for output after the exit. */
const GRACE_MS = 3000;

/** The shell reports the CPU time of its children, and outlasts SIGTERM while they clean up. */
const TIMED = 'trap : TERM; "$@"; code=$?; times >&2; exit $code';
const TIMES = /\d+m[\d.,]+s \S+\n(\d+)m([\d.,]+)s (\d+)m([\d.,]+)s\n/;

export interface Execution {
  /** Standard output, then standard error. */
  readonly output: string;
  readonly code: number;
  /** User and system time of the job and of all processes that it has waited for. */
  readonly cpuSeconds: number;
}

/** Runs `deno` with these arguments to its end, or until the signal aborts it. */
export async function execute(
  args: readonly string[],
  env: Readonly<Record<string, string>>,
  signal: AbortSignal,
): Promise<Execution> {
  // The programs in bin/ look for Deno on the path.
  const PATH = Deno.env.get("PATH") + delimiter + dirname(Deno.execPath());
  const child = new Deno.Command("/bin/sh", {
    args: ["-c", TIMED, "sh", Deno.execPath(), ...args],
    cwd: repositoryRoot,
    env: { ...env, PATH, NO_COLOR: "1" },
    detached: true,
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  let killer: ReturnType<typeof setTimeout> | undefined;
  const stop = () => {
    killGroup(child.pid, "SIGTERM");
    killer = setTimeout(() => killGroup(child.pid), GRACE_MS);
  };
  if (signal.aborted) stop();
  signal.addEventListener("abort", stop);
  const reading = new AbortController();
  const texts = [child.stdout, child.stderr].map((stream) =>
    readText(stream, reading.signal)
  );
  const { code } = await child.status;
  signal.removeEventListener("abort", stop);
  clearTimeout(killer);
  killGroup(child.pid);
  // A process that has left the group may still hold the pipes.
  const timer = setTimeout(() => reading.abort(), GRACE_MS);
  const output = (await Promise.all(texts)).join("");
  clearTimeout(timer);
  const cpuSeconds = (TIMES.exec(output)?.slice(1) ?? []).reduce(
    (sum, text, index) =>
      sum + Number(text.replace(",", ".")) * (index % 2 ? 1 : 60),
    0,
  );
  return { output: output.replace(TIMES, ""), code, cpuSeconds };
}

async function readText(
  stream: ReadableStream<Uint8Array<ArrayBuffer>>,
  signal: AbortSignal,
): Promise<string> {
  const reader = stream.pipeThrough(new TextDecoderStream()).getReader();
  signal.addEventListener("abort", () => reader.cancel());
  let text = "";
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return text;
    text += value;
  }
}
