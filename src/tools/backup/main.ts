/**
 * `aikv-backup`: snapshots and the continuously archived log of a server or a cluster, and
 * their restore to a point in time (docs/internals/decisions/0072).
 *
 * @module
 */

import { ConnectError } from "../../base/connect_error.ts";
import { FileError } from "../../base/file_error.ts";
import { randomId } from "../../base/random_id.ts";
import { RespConnectionError } from "../../base/resp/client.ts";
import { UsageError } from "../../base/tool_options.ts";
import type { ToolPlatform } from "../../base/tool_platform.ts";
import { checkPath, pathMistake } from "../../base/typed_path.ts";
import {
  makeConnect,
  makeOpen,
  pemReader,
  settleLogin,
} from "../common/connecting.ts";
import { Screen, writerTo } from "../common/screen.ts";
import { ServerError } from "../common/server.ts";
import { count } from "../common/words.ts";
import { RdbProblem } from "../follow/mod.ts";
import { Archive } from "./archive/archive.ts";
import { prune } from "./archive/retention.ts";
import { backUp } from "./capture/backup.ts";
import {
  EXIT,
  Interrupted,
  Omissions,
  Refusal,
  StorageError,
} from "./errors.ts";
import { list, verify } from "./inspect.ts";
import { parseRequest, type Place, type Request } from "./options.ts";
import { type BackupParts, checkInterrupt, warn } from "./parts.ts";
import { drill } from "./restore/drill.ts";
import { restore } from "./restore/restore.ts";
import { BucketStorage } from "./storage/bucket_storage.ts";
import { DirectoryStorage } from "./storage/directory.ts";
import type { S3Module } from "./storage/storage.ts";
import { USAGE } from "./usage.ts";
import { barText } from "./words.ts";

const encoder = new TextEncoder();

async function pruneOnce(
  parts: BackupParts,
  archive: Archive,
  keepMs: number,
): Promise<void> {
  const { screen, platform } = parts;
  const lock = await archive.storage.lock(randomId(platform.random));
  try {
    const nowMs = platform.clock.nowMs();
    const deleted = await prune(archive, lock, keepMs, nowMs, (done, total) => {
      screen.status("prune", `Deleting: ${barText(done / total)}`);
      checkInterrupt(parts);
    });
    screen.line(`Deleted ${count(deleted, "expired object")}.`);
  } finally {
    await lock.release();
  }
}

/** Refuses the paths that look like mistakes, unless they exist. */
function checkPaths(parts: BackupParts, request: Request): void {
  const check = (name: string, path: string): void => {
    const problem = checkPath(parts.platform.files, name, path);
    if (problem?.isRefused) throw new UsageError(problem.text);
    if (problem !== undefined) warn(parts, problem.text);
  };
  const { place } = request;
  if (place !== undefined && place.s3 === undefined) {
    check("--archive", place.location);
  }
  if (request.command === "verify" && request.drill !== undefined) {
    check("--work-dir", request.drill.workDirectory);
  }
  if (request.command !== "restore") return;
  check("--work-dir", request.options.workDirectory);
  for (const path of request.options.rdbFiles) check("--rdb", path);
}

/** Refuses a prefix in a bucket that looks like a mistake, unless it has an archive. */
async function checkPrefix(
  parts: BackupParts,
  archive: Archive,
  prefix: string,
): Promise<void> {
  const mistake = pathMistake(`/${prefix.slice(0, -1)}`);
  if (mistake === undefined) return;
  const text = `--archive ${archive.storage.location} ${mistake.reason}.`;
  if (await archive.readId() === undefined) throw new UsageError(text);
  warn(parts, `Warning: ${text}`);
}

async function execute(
  parts: BackupParts,
  request: Request,
  loadS3: () => Promise<S3Module>,
): Promise<void> {
  const { files } = parts.platform;
  checkPaths(parts, request);
  const open = async ({ location, s3, retryMs, isCompressed }: Place) => {
    const authority = pemReader(files, request.tls.cacert);
    const bucket = s3 && (await loadS3()).openBucket(s3, authority);
    const storage = bucket === undefined
      ? new DirectoryStorage(files, location)
      : new BucketStorage(parts, bucket, location, retryMs);
    const archive = new Archive(storage, isCompressed);
    if (s3 !== undefined) await checkPrefix(parts, archive, s3.prefix);
    return archive;
  };
  if (request.command === "restore") {
    const archive = request.place && await open(request.place);
    const to = await settleLogin(request.options.to, parts.connect);
    return await restore(parts, archive, { ...request.options, to });
  }
  const archive = await open(request.place);
  if (request.command === "back up") {
    const from = await settleLogin(request.options.from, parts.connect);
    return await backUp(parts, archive, { ...request.options, from });
  }
  await archive.expect();
  switch (request.command) {
    case "list":
      return await list(parts, archive, request.isJson);
    case "verify":
      await verify(parts, archive);
      return request.drill && await drill(parts, archive, request.drill);
    case "prune":
      return await pruneOnce(parts, archive, request.keepMs);
  }
}

/** The message and the exit code for an error. Throws it again if it is a bug. */
function outcomeOf(error: unknown): [text: string, exitCode: number] {
  if (error instanceof UsageError) {
    const hint = "aikv-backup --help lists all options.";
    return [`${error.message}\n${hint}`, EXIT.usage];
  }
  if (error instanceof Refusal) return [error.message, EXIT.refused];
  if (error instanceof Omissions) return [error.message, EXIT.incomplete];
  if (error instanceof Interrupted) return ["Interrupted.", EXIT.interrupted];
  if (error instanceof FileError) {
    return [`Cannot use ${error.path}: ${error.message}`, EXIT.unusable];
  }
  const isExpected = [
    ServerError,
    StorageError,
    ConnectError,
    RespConnectionError,
    RdbProblem,
  ]
    .some((kind) => error instanceof kind);
  if (isExpected) return [(error as Error).message, EXIT.unusable];
  throw error;
}

/** Runs `aikv-backup` with these arguments, and exits. */
export async function runBackup(
  platform: ToolPlatform,
  args: readonly string[],
  loadS3: () => Promise<S3Module>,
): Promise<void> {
  let isInterrupted = false;
  // A backup or a restore continues when nobody reads its output.
  const write = writerTo(platform.writeStandardOutput);
  if (args.length === 0 || args.includes("--help") || args.includes("-h")) {
    write(`${USAGE}\n`);
    platform.exit(args.length === 0 ? EXIT.usage : EXIT.done);
  }
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    platform.onSignal(signal, () => isInterrupted = true);
  }
  const columns = platform.terminalColumns;
  const screen = new Screen({ columns, write }, platform.clock);
  try {
    const request = parseRequest(
      args,
      platform.environment,
      platform.clock.nowMs(),
    );
    const open = makeOpen(platform, request.tls);
    const parts: BackupParts = {
      platform,
      screen,
      open,
      connect: makeConnect(open),
      isInterrupted: () => isInterrupted,
    };
    await execute(parts, request, loadS3);
  } catch (error) {
    const [text, exitCode] = outcomeOf(error);
    if (columns() !== undefined) screen.line("");
    platform.writeStandardError(encoder.encode(`${text}\n`));
    platform.exit(exitCode);
  }
  platform.exit(EXIT.done);
}
