/** Threads and processes that a server runs in, both in one way. */

import { join } from "node:path";
import process from "node:process";
import { failure } from "../src/sharing/errors.ts";
import { lines } from "./lines.ts";
import {
  CONTROLLED,
  type MessageEnd,
  type Output,
  type ThreadRole,
} from "./messages.ts";
import { packedFiles } from "./program.ts";
import { newThread } from "./threads.ts";

/** The thread or process of a server. It does not keep the process alive that has started it. */
export interface Host extends MessageEnd {
  /** Resolves when it has ended, however it did. */
  readonly ended: Promise<void>;
}

/** The directory of the file that this is bundled into. */
declare const __dirname: string;

type Note = (line: string) => void;

/** Starts a server in a thread; `note` is told the lines of its log. */
export function hostInThread(args: readonly string[], note: Note): Host {
  const role: ThreadRole = { aikv: "server", args };
  const worker = newThread(role, packedFiles(), true);
  const take = lines(note);
  let hear: (message: unknown) => void = () => {};
  worker.on("message", (message: unknown) => {
    const { output } = message as Partial<Output>;
    if (output === undefined) hear(message);
    else take(output);
  });
  worker.on("error", (error: Error) => note(error.stack ?? String(error)));
  worker.unref();
  return {
    send: (message) => worker.postMessage(message),
    listen: (listener) => hear = listener,
    ended: new Promise((resolve) => worker.on("exit", () => resolve())),
  };
}

/** Starts a server in a process of its own. */
export function hostInProcess(args: readonly string[], note: Note): Host {
  if (packedFiles() !== undefined) {
    throw failure(
      "AIKV_UNSUPPORTED",
      'AiKv: runAs "process" needs the files of the package: keep aikv out of the bundle',
    );
  }
  const { fork } = process.getBuiltinModule("node:child_process");
  const child = fork(join(__dirname, "cli.cjs"), [...args], {
    env: { ...process.env, [CONTROLLED]: "1" },
    execArgv: [],
    stdio: ["ignore", "pipe", "pipe", "ipc"],
  });
  const take = lines(note);
  for (const stream of [child.stdout!, child.stderr!]) {
    stream.on("data", take);
    // A pipe is a socket, whatever its type says.
    (stream as unknown as { unref?(): void }).unref?.();
  }
  child.unref();
  // Bun has no such method, and needs none.
  child.channel?.unref?.();
  return {
    send: (message) => void child.send(message as object),
    listen: (listener) => void child.on("message", listener),
    ended: new Promise((resolve) => {
      child.on("close", () => resolve());
      child.on("error", (error) => {
        note(String(error));
        resolve();
      });
    }),
  };
}
