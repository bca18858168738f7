/** Real libraries as the clients, at the rates of a small production system. */

import { fileURLToPath } from "node:url";
import {
  type CommandLine,
  denoProgram,
  succeeds,
} from "../load/client_program.ts";
import { count } from "../runner/format.ts";
import { endpointOf } from "../runner/lineup.ts";
import {
  PACED,
  pacedCase,
  type PacedWorkload,
  startProgram,
} from "../runner/paced.ts";
import type { Suite } from "../runner/suite.ts";

const WARM_UP_SECONDS = 60;
const PHP_CHECK = "require 'Symfony/Component/Cache/autoload.php'; " +
  "exit(extension_loaded('redis') ? 0 : 1);";

interface Library
  extends Pick<PacedWorkload, "name" | "perSecond" | "missing"> {
  readonly title: string;
  /** What its operations are. */
  readonly unit: string;
  readonly commandLine: CommandLine;
}

function urlOf(path: string): URL {
  return new URL(path, import.meta.url);
}

const WORKLOADS: readonly Library[] = [
  {
    name: "bullmq",
    title: "BullMQ",
    perSecond: 50,
    unit: "jobs",
    commandLine: denoProgram(urlOf("../clients/bullmq.ts")),
  },
  {
    name: "socket-io",
    title: "Socket.IO's adapter",
    perSecond: 200,
    unit: "broadcasts",
    commandLine: denoProgram(urlOf("../clients/socket_io.ts")),
  },
  {
    name: "rate-limiter",
    title: "rate-limiter-flexible",
    perSecond: 1000,
    unit: "calls",
    commandLine: denoProgram(urlOf("../clients/rate_limiter.ts")),
  },
  {
    name: "sidekiq",
    title: "Sidekiq",
    perSecond: 200,
    unit: "jobs",
    commandLine: [
      "sidekiq",
      ...["--require", fileURLToPath(urlOf("../clients/sidekiq.rb"))],
      ...["--concurrency", "10", "--environment", "production"],
    ],
    missing: () =>
      succeeds(["sidekiq", "--version"])
        ? undefined
        : "Sidekiq (Debian's ruby-sidekiq)",
  },
  {
    name: "php",
    title: "PHP sessions with Symfony's cache",
    perSecond: 50,
    unit: "requests",
    commandLine: ["php", fileURLToPath(urlOf("../clients/sessions.php"))],
    missing: () =>
      succeeds(["php", "-r", PHP_CHECK])
        ? undefined
        : "PHP, phpredis and Symfony's cache " +
          "(Debian's php-cli, php-redis and php-symfony-cache)",
  },
];

export const LIBRARY_WORKLOADS: readonly PacedWorkload[] = WORKLOADS.map(
  ({ name, title, perSecond, unit, commandLine, missing }) => ({
    name,
    label: `${title}, ${count(perSecond)} ${unit}/s`,
    perSecond,
    warmUpSeconds: WARM_UP_SECONDS,
    missing,
    start: (side, stack) =>
      startProgram(commandLine, perSecond, endpointOf(side), stack),
  }),
);

export const LIBRARIES: Suite = {
  ...PACED,
  name: "libraries",
  summary:
    "CPU time under BullMQ, Socket.IO, a rate limiter, Sidekiq and PHP at fixed rates",
  cases: (run) => LIBRARY_WORKLOADS.map((each) => pacedCase(run, each)),
};
