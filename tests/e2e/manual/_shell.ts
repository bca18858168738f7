/** A shell in the sandbox of sandbox.sh. All its processes end with it. */

import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { dirname } from "node:path";
import { createInterface } from "node:readline";
import { repositoryRoot } from "../../_support/mod.ts";
import { temporaryDirectory } from "../../_support/temporary.ts";
import { denoCache, outputOf } from "../_installed.ts";
import { quote } from "./_examples.ts";

const NAMESPACES = ["--net", "--mount", "--pid", "--kill-child"];
/** After a split vote, the sentinels of the manual wait for two minutes. */
const TIME_LIMIT_MS = 400_000;

let registry;

/** Whether this process may make the namespaces. */
export function canSandbox() {
  return spawnSync("unshare", [...NAMESPACES, "true"]).status === 0;
}

/** Starts a shell in the checkout. It can read the directory `$PROJECT`. */
export async function openShell(project) {
  const node = dirname(await outputOf(["node", "-p", "process.execPath"]));
  registry ??= `${execFileSync("npm", ["config", "get", "registry"])}`.trim();
  const deno = dirname(Deno.execPath());
  const cache = await denoCache();
  const child = spawn("unshare", [
    ...[...NAMESPACES, `${import.meta.dirname}/sandbox.sh`],
    ...[await temporaryDirectory(), repositoryRoot, cache],
    ...[dirname(node), deno, project],
  ], {
    env: {
      PATH:
        `${repositoryRoot}bin:${deno}:${node}:/usr/bin:/usr/sbin:/bin:/sbin`,
      HOME: "/home",
      PROJECT: project,
      DENO_DIR: cache,
      // Deno's cache has a folder for each registry.
      NPM_CONFIG_REGISTRY: registry,
      // With other flags than the bundle's, each start task would build it again.
      AIKV_V8_FLAGS: Deno.env.get("AIKV_V8_FLAGS") ?? "",
      NO_COLOR: "1",
      DENO_NO_UPDATE_CHECK: "1",
      npm_config_offline: "true",
    },
    timeout: TIME_LIMIT_MS,
    killSignal: "SIGKILL",
  });
  const closed = once(child, "close");
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  let log = "";
  child.stderr.on("data", (text) => log += text);
  child.stdin.on("error", (error) => log += error);
  child.stdin.write(". tests/e2e/manual/terminal.sh\n");
  return {
    /** Runs a script. Its background jobs keep writing to a file that is then deleted. */
    async run(script) {
      child.stdin.write(
        `eval ${quote(script)} </dev/null >/run/output 2>&1
        echo $? $(base64 -w0 /run/output); rm /run/output\n`,
      );
      const { done, value } = await lines.next();
      if (done) throw new Error(`${log.slice(-3000)}\nno end of: ${script}`);
      const [code, encoded = ""] = value.split(" ");
      const output = new TextDecoder().decode(Uint8Array.fromBase64(encoded));
      log += `$ ${script}\n${output}`;
      return { code: Number(code), output };
    },
    async [Symbol.asyncDispose]() {
      child.stdin.end("interrupt $(jobs -p)\n");
      await closed;
    },
  };
}
