/**
 * `aikv-follow --from URL --to URL`: has a new server follow a running one, shows
 * how far it is, says when it is safe to switch, and switches.
 *
 * @module
 */

import { sleep } from "../../base/sleep.ts";
import { UsageError } from "../../base/tool_options.ts";
import type { ToolPlatform } from "../../base/tool_platform.ts";
import { makeConnect, makeOpen, settleLogin } from "../common/connecting.ts";
import { Screen, writerTo } from "../common/screen.ts";
import { move } from "./move.ts";
import { parseOptions, USAGE } from "./options.ts";
import { EXIT } from "./parts.ts";

/** Runs `aikv-follow` with these arguments, and exits. */
export async function runFollow(
  platform: ToolPlatform,
  commandLine: readonly string[],
): Promise<void> {
  const { clock, environment, onSignal, terminalColumns } = platform;
  const args = commandLine.filter((arg) => arg !== "");
  let isInterrupted = false;
  // A closed pipe counts as an interrupt, which never leaves a cutover half done.
  const write = writerTo(
    platform.writeStandardOutput,
    () => isInterrupted = true,
  );
  if (args.length === 0 || args.includes("--help") || args[0] === "-h") {
    write(`${USAGE}\n`);
    platform.exit(args.length === 0 ? EXIT.usage : EXIT.done);
  }
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    onSignal(signal, () => isInterrupted = true);
  }
  let exitCode: number;
  try {
    const options = parseOptions(args, environment);
    const open = makeOpen(platform, options.tls);
    const connect = makeConnect(open);
    const from = await settleLogin(options.from, connect);
    const to = await settleLogin(options.to, connect);
    exitCode = await move(
      {
        open,
        connect,
        readCore: () => platform.readProgramFile("wasm/aikv.wasm"),
        clock,
        screen: new Screen({ columns: terminalColumns, write }, clock),
        sleep,
        isInterrupted: () => isInterrupted,
      },
      { ...options, from, to },
    );
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    write(`${error.message}\naikv-follow --help lists all options.\n`);
    exitCode = EXIT.usage;
  }
  platform.exit(exitCode);
}
