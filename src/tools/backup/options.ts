/** The command line of `aikv-backup`. Functions throw `UsageError`. */

import { didYouMean } from "../../base/suggestion.ts";
import { ToolOptions, UsageError } from "../../base/tool_options.ts";
import { parseMemory } from "../../config/mod.ts";
import { parseEndpoint, type TlsPaths } from "../common/address.ts";
import type { BackupOptions } from "./capture/backup.ts";
import { parsePointMs } from "./point_time.ts";
import type { RestoreOptions, StagingOptions } from "./restore/restore.ts";
import { REGION_DEFAULT, type S3Settings } from "./storage/storage.ts";

type Environment = (name: string) => string | undefined;

/** The place of an archive. */
export interface Place {
  /** A directory, or the URL of a bucket. */
  readonly location: string;
  readonly s3: S3Settings | undefined;
  readonly isCompressed: boolean;
  /** How long a request to S3 is retried; 0 for a backup, which retries whole steps. */
  readonly retryMs: number;
}

/** A command with its settings. */
export type Request =
  & { readonly tls: TlsPaths }
  & (
    | { readonly command: "back up"; place: Place; options: BackupOptions }
    | { readonly command: "list"; place: Place; isJson: boolean }
    | { readonly command: "verify"; place: Place; drill?: StagingOptions }
    | { readonly command: "prune"; place: Place; keepMs: number }
    | { readonly command: "restore"; place?: Place; options: RestoreOptions }
  );

const FLAGS = [...["--compress", "--full", "--adopt", "--json", "--drill"], ...[
  "--replace",
  "--force",
  "--users",
  "--low-memory",
]];
const PLACE = ["--archive", "--endpoint"];
const READING = [...PLACE, "--retry-for"];
const TLS = ["--cacert", "--cert", "--key"];
const BACKUP = [
  "--from",
  "--keep",
  "--compress",
  "--full",
  "--adopt",
  "--spool",
];
const POINT = ["--time", "--offset", "--shard", "--epoch", "--source"];
const STAGING = [...POINT, "--work-dir", "--low-memory"];
const TARGET = ["--to", "--replace", "--force", "--users"];
const OPTIONS = new Map<string, readonly string[]>([
  ["run", [...PLACE, ...TLS, ...BACKUP, "--snapshot-every", "--interval"]],
  ["snapshot", [...PLACE, ...TLS, ...BACKUP]],
  ["list", [...READING, "--cacert", "--json"]],
  ["verify", [...READING, "--cacert", "--drill", ...STAGING]],
  ["prune", [...READING, "--cacert", "--keep"]],
  ["restore", [...READING, ...TLS, ...STAGING, ...TARGET, "--rdb"]],
]);

const UNIT_MS = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 };
const DURATION_MS_MIN = 100;
const RETRY_MS_DEFAULT = 5 * UNIT_MS.m;

function durationMs(name: string, text: string): number {
  const [, amount, unit] = /^(\d{1,9}(?:\.\d+)?)([smhd])$/.exec(text) ?? [];
  const ms = Number(amount) * UNIT_MS[unit as keyof typeof UNIT_MS];
  if (ms >= DURATION_MS_MIN) return ms;
  throw new UsageError(
    `${name} must be a time of at least 0.1s, such as 30s, 15m, 12h or 7d`,
  );
}

function sizeBytes(name: string, text: string): number {
  const bytes = Number(parseMemory(text));
  if (bytes > 0) return bytes;
  throw new UsageError(`${name} must be a size, such as 512mb`);
}

function offsetOf(name: string, text: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new UsageError(`${name} must be a replication offset`);
}

function epochOf(name: string, text: string): number {
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new UsageError(`${name} must be a number that aikv-backup list shows`);
}

function s3Of(
  url: string,
  values: ToolOptions,
  environment: Environment,
): S3Settings {
  const [, bucket, prefix] = /^s3:\/\/([\w.-]+)(?:\/(.*))?$/.exec(url) ?? [];
  if (bucket === undefined) {
    throw new UsageError(
      "--archive must be a directory or s3://BUCKET[/PREFIX]",
    );
  }
  const variable = (name: string) => environment(name) || undefined;
  const endpoint = values.get("--endpoint") ??
    variable("AWS_ENDPOINT_URL_S3") ?? variable("AWS_ENDPOINT_URL");
  if (
    endpoint && !(/^https?:\/\/[^@]+$/.test(endpoint) && URL.canParse(endpoint))
  ) {
    throw new UsageError(
      "--endpoint or AWS_ENDPOINT_URL must be a URL such as https://s3.eu-west-1.amazonaws.com",
    );
  }
  // As in the AWS CLI, but not the SDK, these keys take precedence over AWS_PROFILE.
  const accessKeyId = variable("AWS_ACCESS_KEY_ID");
  const secretAccessKey = variable("AWS_SECRET_ACCESS_KEY");
  const sessionToken = variable("AWS_SESSION_TOKEN");
  const credentials = accessKeyId && secretAccessKey
    ? { accessKeyId, secretAccessKey, sessionToken }
    : undefined;
  if (!credentials && (accessKeyId || secretAccessKey)) {
    throw new UsageError(
      "S3 needs both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or neither",
    );
  }
  // The region of a profile or of the machine says nothing about a service that is given in full.
  const region = variable("AWS_REGION") ?? variable("AWS_DEFAULT_REGION") ??
    (endpoint && credentials ? REGION_DEFAULT : undefined);
  return {
    bucket,
    prefix: prefix ? `${prefix}/` : "",
    endpoint,
    region,
    credentials,
  };
}

function placeOf(values: ToolOptions, environment: Environment): Place {
  const text = values.need("--archive");
  const location = text.replace(/(?<=[^/])\/+$/, "");
  const isUrl = /^\w+:\/\//.test(text);
  const hasServer = values.has("--from") || values.has("--to");
  const unused = ["--endpoint", "--retry-for", ...hasServer ? [] : ["--cacert"]]
    .find((name) => values.has(name));
  if (!isUrl && unused !== undefined) {
    throw new UsageError(`${unused} applies only to an archive at s3://`);
  }
  const s3 = isUrl ? s3Of(location, values, environment) : undefined;
  const retryMs = values.has("--from")
    ? 0
    : values.parse("--retry-for", durationMs) ?? RETRY_MS_DEFAULT;
  return { location, s3, retryMs, isCompressed: values.has("--compress") };
}

function backupOf(
  values: ToolOptions,
  environment: Environment,
  isContinuous: boolean,
): BackupOptions {
  return {
    from: parseEndpoint(
      "--from",
      values.need("--from"),
      environment("AIKV_FROM_PASSWORD"),
    ),
    isContinuous,
    isFull: values.has("--full"),
    isAdopting: values.has("--adopt"),
    intervalMs: values.parse("--interval", durationMs) ?? 2 * UNIT_MS.s,
    snapshotMs: values.parse("--snapshot-every", durationMs) ?? UNIT_MS.d,
    spoolBytes: values.parse("--spool", sizeBytes) ?? 1024 ** 3,
    keepMs: values.parse("--keep", durationMs),
  };
}

function stagingOf(
  values: ToolOptions,
  environment: Environment,
  nowMs: number,
): StagingOptions {
  if (values.has("--shard") && !values.has("--offset")) {
    throw new UsageError("--shard applies only to --offset");
  }
  return {
    timeMs: values.parse("--time", (_, text) => parsePointMs(text, nowMs)),
    offset: values.parse("--offset", offsetOf),
    epoch: values.parse("--epoch", epochOf),
    shard: values.get("--shard"),
    source: values.get("--source"),
    workDirectory: values.get("--work-dir") ??
      (environment("TMPDIR") || "/tmp"),
    stagesOnDisk: values.has("--low-memory"),
  };
}

function restoreOf(
  values: ToolOptions,
  environment: Environment,
  nowMs: number,
): RestoreOptions {
  const rdbFiles = values.all("--rdb");
  const other = [...READING, ...POINT, "--users"].find((name) =>
    values.has(name)
  );
  if (rdbFiles.length > 0 && other !== undefined) {
    throw new UsageError(`--rdb cannot be combined with ${other}`);
  }
  return {
    ...stagingOf(values, environment, nowMs),
    to: parseEndpoint(
      "--to",
      values.need("--to"),
      environment("AIKV_TO_PASSWORD"),
    ),
    rdbFiles,
    isReplacing: values.has("--replace"),
    isForced: values.has("--force"),
    restoresUsers: values.has("--users"),
  };
}

/** Reads a command line, and the credentials that belong to it from the environment. */
export function parseRequest(
  [command, ...args]: readonly string[],
  environment: Environment,
  nowMs: number,
): Request {
  if (!OPTIONS.has(command)) {
    const names = [...OPTIONS.keys()];
    throw new UsageError(
      `The command must be one of ${names.join(", ")}${
        didYouMean(command, names, ". ")
      }`,
    );
  }
  const values = new ToolOptions(args, {
    names: OPTIONS.get(command)!,
    flags: FLAGS,
    repeatable: ["--rdb"],
    variadic: "--rdb",
    unknown: (word) => `${command} has no option ${word}`,
  });
  const [cacert, cert, key] = TLS.map((name) => values.get(name));
  const tls = { cacert, cert, key };
  if (command === "restore") {
    const options = restoreOf(values, environment, nowMs);
    if (options.rdbFiles.length > 0) return { command, tls, options };
    return { command, tls, options, place: placeOf(values, environment) };
  }
  const place = placeOf(values, environment);
  switch (command) {
    case "list":
      return { command, tls, place, isJson: values.has("--json") };
    case "verify": {
      if (values.has("--drill")) {
        const drill = stagingOf(values, environment, nowMs);
        return { command, tls, place, drill };
      }
      const unused = STAGING.find((name) => values.has(name));
      if (unused === undefined) return { command, tls, place };
      throw new UsageError(`${unused} applies only to --drill`);
    }
    case "prune": {
      const keepMs = durationMs("--keep", values.need("--keep"));
      return { command, tls, place, keepMs };
    }
  }
  const options = backupOf(values, environment, command === "run");
  return { command: "back up", tls, place, options };
}
