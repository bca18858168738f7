/** `aikv-cluster certificates`: the certificates of `serve`, for nodes and an etcd that run without it. */

import { isIP } from "node:net";
import { toBytes } from "../../base/byte_string.ts";
import type { Files } from "../../base/interfaces.ts";
import { makeDurablePath, replaceFile } from "../../base/replace_file.ts";
import { ToolOptions, UsageError } from "../../base/tool_options.ts";
import { certificatePaths } from "../../cluster/bus/certificate_paths.ts";
import { readSecrets } from "../common/secret_file.ts";
import {
  type Credentials,
  credentialsOf,
  SECRET_LENGTH_MIN,
} from "./credentials.ts";

const HOST_NAME = /^(\*\.)?[\w-]+(\.[\w-]+)*$/;

/** Runs the command with the words that follow its name. Throws {@linkcode UsageError} and `FileError`. */
export function writeCertificates(files: Files, args: readonly string[]): void {
  const options = new ToolOptions(args, {
    names: ["--secret-file", "--hosts", "--dir"],
    refusesDashedValues: true,
  });
  const hosts = options.need("--hosts").split(",");
  const invalid = hosts.find((host) => !isIP(host) && !HOST_NAME.test(host));
  if (invalid !== undefined) {
    throw new UsageError(
      `--hosts takes host names and IP addresses without ports, not "${invalid}"`,
    );
  }
  const directory = options.need("--dir");
  const path = options.need("--secret-file");
  const secrets = readSecrets(files, path, SECRET_LENGTH_MIN, 2);
  writeCredentials(files, directory, credentialsOf(secrets, ...hosts));
}

/** Writes the files of `cluster-certificates`. Throws `FileError`. */
export function writeCredentials(
  files: Files,
  directory: string,
  { authorities, own }: Credentials,
): void {
  const write = (path: string, text: string): void =>
    replaceFile(files, path, toBytes(text), { permissions: 0o600 });
  const { cacert, cert, key } = certificatePaths(directory);
  makeDurablePath(files, directory);
  write(cacert, authorities.join(""));
  write(key, own.key);
  write(cert, own.certificate);
}
