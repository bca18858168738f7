/** Command line of `aikv-follow`. */

import { ToolOptions, UsageError } from "../../base/tool_options.ts";
import {
  type Endpoint,
  parseEndpoint,
  type TlsPaths,
} from "../common/address.ts";

/** Names of the warnings that `--waive` takes. */
export const RISKS = [
  "compactions",
  "data",
  "defaults",
  "indexes",
  "memory",
  "modules",
  "scripts",
  "sentinel",
  "settings",
  "users",
  "version",
  "writable-replica",
] as const;
export type Risk = typeof RISKS[number];
/** As many of them as fit in a line of the help. */
const NAMES_A_LINE = 6;

export interface MovingOptions {
  readonly from: Endpoint;
  readonly to: Endpoint;
  readonly isSwitching: boolean;
  readonly isReplacing: boolean;
  /** Warnings that do not stop the move: with `--force`, all. */
  readonly waived: ReadonlySet<Risk>;
  readonly endsInSync: boolean;
  readonly onlyChecks: boolean;
  /** Longest time that writes are held back by the switch. */
  readonly holdMs: number;
  readonly tls: TlsPaths;
}

export const USAGE = `Usage: aikv-follow --from URL --to URL [OPTION]...

Migrates a running server without downtime: makes the target a replica of the
source, shows progress, and reports when it is safe to cut over. Either side may
be AiKv, Redis or Valkey. A URL is redis://[user:password@]host[:port], or
rediss://... for TLS.

Users and settings are copied too. If either side is a cluster node, it stands
for its whole cluster, and aikv-follow must keep running until the cutover.

  --from URL      the source
  --to URL        the target
  --switch        cut over once in sync: the target becomes the master and the
                  source its replica; with a cluster, the source refuses writes
  --hold SECONDS  longest time that the cutover may pause writes (default 10)
  --check         run the checks only, and change nothing
  --until-synced  exit as soon as it is safe to cut over
  --replace       allow deleting the target's data
  --waive NAME    continue despite one warning; may be repeated. Names:
                  ${RISKS.slice(0, NAMES_A_LINE).join(", ")},
                  ${RISKS.slice(NAMES_A_LINE).join(", ")}
  --force         continue despite all warnings
  --cacert FILE   CA certificates to trust (PEM)
  --cert FILE     client certificate (PEM)
  --key FILE      private key of the client certificate (PEM)
  -h, --help      print this help

Passwords can also be set in AIKV_FROM_PASSWORD and AIKV_TO_PASSWORD, with the
user in the URL: redis://user@host.

Exit codes: 0 in sync, cut over, or checks passed; 1 a server is unusable; 2 bad
command line; 3 a check failed and nothing was changed; 4 the cutover did not
happen and was rolled back; 130 interrupted before the servers were in sync`;

const HOLD_SECONDS_DEFAULT = 10;
const HOLD_SECONDS_MAX = 600;
const FLAGS = ["--switch", "--check", "--until-synced", "--replace", "--force"];
const NAMES = [
  ...FLAGS,
  ...["--from", "--to", "--hold", "--waive", "--cacert", "--cert", "--key"],
];

/** Reads the command line; `environment` holds the passwords that are not in it. */
export function parseOptions(
  args: readonly string[],
  environment: (name: string) => string | undefined,
): MovingOptions {
  const values = new ToolOptions(args, {
    names: NAMES,
    flags: FLAGS,
    repeatable: NAMES,
  });
  const waived = values.all("--waive").map(riskOf);
  const endpoint = (name: string, variable: string) =>
    parseEndpoint(name, values.need(name), environment(variable));
  return {
    from: endpoint("--from", "AIKV_FROM_PASSWORD"),
    to: endpoint("--to", "AIKV_TO_PASSWORD"),
    isSwitching: values.has("--switch"),
    isReplacing: values.has("--replace"),
    waived: new Set(values.has("--force") ? RISKS : waived),
    endsInSync: values.has("--until-synced"),
    onlyChecks: values.has("--check"),
    holdMs: holdMs(values.get("--hold")),
    tls: {
      cacert: values.get("--cacert"),
      cert: values.get("--cert"),
      key: values.get("--key"),
    },
  };
}

function riskOf(text: string): Risk {
  const risk = RISKS.find((one) => one === text);
  if (risk !== undefined) return risk;
  throw new UsageError(`--waive must be one of ${RISKS.join(", ")}`);
}

function holdMs(text: string | undefined): number {
  const seconds = Number(text ?? HOLD_SECONDS_DEFAULT);
  if (!(seconds > 0 && seconds <= HOLD_SECONDS_MAX)) {
    throw new UsageError(
      `--hold must be a number of seconds up to ${HOLD_SECONDS_MAX}`,
    );
  }
  return seconds * 1000;
}
