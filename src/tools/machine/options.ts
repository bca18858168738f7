/** The command lines of `aikv-cluster serve` and `take-over`. */

import { UsageError, yesOrNo } from "../../base/tool_options.ts";
import type { Directive } from "../local_cluster/configuration.ts";
import { refuseOthers, splitOptions } from "../local_cluster/options.ts";

export interface ServeOptions {
  readonly directory: string;
  /** As it was typed; a machine that has joined does not need it. */
  readonly machines: string | undefined;
  readonly replace: string | undefined;
  readonly secretFile: string;
  /** The node's configuration. */
  readonly directives: readonly Directive[];
}

export interface TakeOverOptions {
  readonly directory: string;
  readonly acceptsDataLoss: boolean;
}

/** Options that `serve` refuses, and why. */
const REFUSED: Readonly<Record<string, string>> = {
  "cluster-secret": "serve reads the secret from --secret-file",
  "cluster-secret-alternate": "serve reads it from line 2 of --secret-file",
  "daemonize": "serve stays in the foreground, for a service manager",
  "nodes": "serve runs one node on each machine",
  "replicas": "serve makes the nodes of all other machines replicas",
};

/** Throws {@linkcode UsageError}. */
export function parseServe(
  args: readonly string[],
  currentDirectory: string,
  checkDirectory?: (path: string) => void,
): ServeOptions {
  const { own, directives, directory } = splitOptions(
    args,
    ["machines", "replace", "secret-file"],
    currentDirectory,
    checkDirectory,
  );
  for (const [name] of directives) {
    if (!Object.hasOwn(REFUSED, name)) continue;
    throw new UsageError(`${REFUSED[name]}: remove --${name}`);
  }
  const secretFile = own.get("secret-file");
  if (secretFile === undefined) {
    throw new UsageError(
      "serve requires --secret-file. Make one with openssl rand -hex 32, and copy it to every machine",
    );
  }
  return {
    directory,
    machines: own.get("machines"),
    replace: own.get("replace"),
    secretFile,
    directives,
  };
}

/** Throws {@linkcode UsageError}. */
export function parseTakeOver(
  args: readonly string[],
  currentDirectory: string,
): TakeOverOptions {
  const name = "accept-data-loss";
  const { own, directives, directory } = splitOptions(
    args,
    [name],
    currentDirectory,
  );
  refuseOthers(`take-over accepts only --dir and --${name}`, directives);
  return {
    directory,
    acceptsDataLoss: yesOrNo(`--${name}`, own.get(name) ?? "no"),
  };
}
