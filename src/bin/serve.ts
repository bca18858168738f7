/**
 * Starts a server: reads arguments and configuration, assembles the subsystems,
 * and serves until told to stop.
 *
 * @module
 */

import { DATABASES_MAX } from "../base/limits.ts";
import { DefinitionChecker } from "../acl/mod.ts";
import { fromText, lowerCase } from "../base/byte_string.ts";
import { EXIT_ENVIRONMENT } from "../base/exit_code.ts";
import { fileErrorText } from "../base/file_error.ts";
import type { Network, OpenFile } from "../base/interfaces.ts";
import { CodeUnavailable } from "../base/lazy_code.ts";
import type { EventLoop, Platform } from "../base/platform.ts";
import { AIKV_VERSION } from "../base/version.ts";
import {
  COMMAND_TABLE,
  commandTable,
  OPTION_TABLE,
  SUBSYSTEMS,
} from "../composition/mod.ts";
import { Config, type Directives, startUp } from "../config/mod.ts";
import { Core } from "../core/mod.ts";
import { MetricsPort } from "../admin/prometheus/mod.ts";
import { Log } from "../monitoring/log/log.ts";
import { adoptLibraryDirectory } from "../persistence/mod.ts";
import { userContext } from "../server/execution/access.ts";
import { ServerLifecycle } from "../server/lifecycle.ts";
import { hostsOf } from "../server/clients/listen_targets.ts";
import { EarlyClients } from "../server/clients/early_clients.ts";
import { Listeners } from "../server/clients/listeners.ts";
import { ConsoleServer } from "../admin/console/console_server.ts";
import {
  clientSocketsMax,
  handshakesMax,
  limitClients,
} from "../server/clients/open_files.ts";
import type { Server } from "../server/server.ts";
import { Supervision } from "../server/supervision.ts";
import {
  assemble,
  loadData,
  openSubsystemPorts,
  openSubsystems,
  startService,
} from "../server/assembly.ts";
import { TYPE_TABLE } from "../types/derived.ts";

const encoder = new TextEncoder();

/** The part that an application takes in the start of its server. */
export interface StartHooks {
  /** The arguments are read, and nothing depends on the options yet. */
  configure?(config: Config): void;
  /** The server has its users, and has opened neither files nor ports. */
  prepare?(server: Server): void;
}

/** The first that there is of a server: its configuration, and a log. */
interface Beginning {
  readonly config: Config;
  readonly log: Log;
  readonly directives: Directives;
  /** The log tells masters from replicas as soon as there is a server. */
  noteServer(server: Server): void;
}

/** Ends a server that is starting. Only an embedded one gets as far as the error. */
function abort(platform: Platform, code: number = EXIT_ENVIRONMENT): never {
  platform.exit(code);
  throw new Error("the server has not started");
}

/** Reads command line and configuration; ends the process if told to. */
function configure(platform: Platform, args: readonly string[]): Beginning {
  const { files, clock, random, process } = platform;
  let log: Log | undefined = undefined;
  let server: Server | undefined = undefined;
  const config: Config = new Config({
    files,
    log: (level, message) => log?.log(level, message),
    temporarySuffix: () =>
      random.fraction().toString(36).slice(2, 8).padEnd(6, "0"),
  }, OPTION_TABLE);
  log = new Log({
    settings: config.values,
    files,
    clock,
    pid: process.id,
    role: () => server?.state.followsMaster ? "S" : "M",
    writeStandardOutput: (bytes) => platform.writeStandardOutput(bytes),
  });
  // `deno task start` has a console, unless the configuration says something else.
  const consolePort = platform.environment("AIKV_CONSOLE_PORT");
  if (consolePort !== undefined) config.assign("console-port", [consolePort]);
  const checker = new DefinitionChecker(userContext(COMMAND_TABLE, config));
  const startup = startUp(config, args, {
    commandExists: (name) => COMMAND_TABLE.names.has(lowerCase(name)),
    checkUser: (args) => checker.check(args),
    readStandardInput: () => platform.readStandardInput(),
  });
  if (startup.action === "exit") {
    platform.writeStandardOutput(encoder.encode(startup.stdout));
    platform.writeStandardError(encoder.encode(startup.stderr));
    abort(platform, startup.exitCode);
  }
  log.notice("oO0OoO0OoO0Oo AiKv is starting oO0OoO0OoO0Oo");
  log.notice(
    `AiKv version=${AIKV_VERSION}, pid=${process.id}, just started`,
  );
  if (startup.isConfigured) log.notice("Configuration loaded");
  else {
    log.warning(
      "No config file specified, so options that are not on the command line have their defaults. To read one, run aikv-server /path/to/redis.conf",
    );
  }
  for (const { reason } of config.ineffective()) log.warning(reason);
  return {
    config,
    log,
    directives: startup.directives,
    noteServer: (made) => server = made,
  };
}

/** The facts Redis prints beside its logo; tools look for ` PID: `. */
function showLogo(config: Config, log: Log, pid: number): void {
  for (
    const line of [
      "   _   _  _  _",
      "  /_\\ (_)| |/ /__ __",
      ` / _ \\| || ' < \\ V /   AiKv ${AIKV_VERSION}`,
      `/_/ \\_\\_||_|\\_\\ \\_/    Port: ${config.values.port}`,
      `                      PID: ${pid}`,
    ]
  ) log.notice(line);
}

/** A server that asks for no password is at the mercy of all who can reach it. */
function warnIfOpen({ access, config, log }: Server): void {
  const { protectedMode, bind, clusterPeers } = config.values;
  if (access.users.requireAuthentication) return;
  if (protectedMode) {
    if (clusterPeers === "") return;
    return log.warning(
      "Protected mode refuses clients, replicas and redis-cli --cluster create from other machines. Set requirepass and masterauth on all nodes, or on a trusted network, protected-mode no.",
    );
  }
  const isEverywhere = hostsOf(bind).some((host) =>
    host === "0.0.0.0" || host === "::"
  );
  log.warning(
    isEverywhere
      ? "WARNING: Redis does not require authentication and is not protected by network restrictions. Anyone who can reach this machine can connect."
      : "WARNING: Redis does not require authentication. It accepts connections from any address on the configured network interface.",
  );
}

/** One line per connection type. Tools wait for the words before `on`, which are Redis's. */
function logReady(config: Config, log: Log, listeners: Listeners): void {
  for (const [type, addresses] of Object.entries(listeners.addresses)) {
    if (addresses.length === 0) continue;
    log.notice(
      `Ready to accept connections ${type} on ${addresses.join(", ")}`,
      { port: config.values.port, file: fromText(config.file ?? "") },
    );
  }
}

function writePidFile(
  { files, process }: Platform,
  config: Config,
  log: Log,
): void {
  const { pidfile } = config.values;
  if (!pidfile) return;
  try {
    const file = files.open(pidfile, { mode: "truncate", permissions: 0o644 });
    file.write(encoder.encode(`${process.id}\n`));
    file.close();
  } catch (error) {
    log.warning(`Failed to write PID file: ${fileErrorText(error)}`);
  }
}

/** The reactor, if it is wanted and possible; the log says if only the first is true. */
async function openReactor(
  platform: Platform,
  config: Config,
  log: Log,
): Promise<EventLoop | undefined> {
  if (!config.values.reactor || platform.openReactor === undefined) {
    return undefined;
  }
  const reactor = await platform.openReactor(config.values.ioThreads > 1);
  if (reactor !== undefined) return reactor;
  log.clients.notice(
    `Sockets use the runtime's streams. The faster reactor needs ${
      platform.reactorNeeds!()
    }.`,
  );
  return undefined;
}

/** Whether all I/O threads can have a reactor; if not, the log says how they can. */
function haveThreadsReactors(
  platform: Platform,
  config: Config,
  log: Log,
): boolean {
  const count = config.values.ioThreads;
  if (count === 1 || count <= (platform.reactorThreads ?? 0)) return true;
  log.clients.notice(
    `I/O threads use the runtime's streams. For the faster reactor, pass --io-threads ${count} on the command line.`,
  );
  return false;
}

/** The sockets of clients: the platform's, or those of threads (`io-threads`). */
async function networkForClients(
  platform: Platform,
  server: Server,
): Promise<Network> {
  const { config, log, clock } = server;
  const count = config.values.ioThreads;
  const start = platform.startIoThread;
  const filesMax = platform.openFilesMax();
  platform.network.limitHandshakes(() =>
    handshakesMax(filesMax, config.values, server.clients.count)
  );
  if (count === 1) return platform.network;
  if (start === undefined) {
    log.clients.warning(
      "io-threads has no effect: threads cannot share a port on this platform.",
    );
    config.assign("io-threads", ["1"]);
    return platform.network;
  }
  // Most servers need none of it.
  const { IoThreads } = await import("../io_threads/mod.ts");
  const threads = await IoThreads.start({
    count,
    socketsMax: clientSocketsMax(filesMax, config.values),
    clock,
    network: platform.network,
    start: (beginning) =>
      start({ ...beginning, hasReactor: server.hasReactor }),
    afterWaitingEvents: server.afterWaitingEvents,
    warn: (message) => log.clients.warning(message),
  });
  threads.onBatch = () => server.clients.endRound();
  config.onChange("tcp-keepalive", () => {
    threads.keepAlive(config.values.tcpKeepalive > 0);
    return null;
  });
  return threads;
}

/** Listens on the ports for clients and on those of HTTP; ends the process if it cannot. */
async function openPorts(
  platform: Platform,
  network: Network,
  server: Server,
  early: EarlyClients,
): Promise<Listeners> {
  const { lifecycle, log } = server;
  const listeners = new Listeners(server, network, (one) => early.add(one));
  if (!await listeners.open()) abort(platform);
  if (listeners.count === 0 && !platform.isEmbedded) {
    log.server.warning("Configured to not listen anywhere, exiting.");
    abort(platform);
  }
  listeners.follow();
  const { port } = new MetricsPort(server, platform.http);
  if (!await port.require("metrics")) abort(platform);
  lifecycle.onExit(port);
  return listeners;
}

/** The locks that last as long as the process. A file that is collected would be closed. */
const locks: OpenFile[] = [];

/** The library has locked its directory before it starts a server. */
function lockDirectory(platform: Platform, config: Config, log: Log): void {
  if (platform.isEmbedded) return;
  const lock = adoptLibraryDirectory(platform.files, config);
  if (typeof lock === "string") {
    log.warning(lock);
    abort(platform);
  }
  if (lock !== undefined) locks.push(lock);
}

function hearSignals(
  platform: Platform,
  lifecycle: ServerLifecycle,
  log: Log,
): void {
  for (const signal of ["SIGTERM", "SIGINT"] as const) {
    platform.onSignal(signal, () => lifecycle.takeSignal(signal));
  }
  platform.onSignal("SIGHUP", () => log.close());
}

/** Whether somebody has registered providers of OpenTelemetry: Deno does with `OTEL_DENO`. */
function hasTelemetry(): boolean {
  return Symbol.for("opentelemetry.js.api.1") in globalThis;
}

async function sendTelemetry(server: Server): Promise<void> {
  // Most servers need none of it.
  const { startTelemetry } = await import("../admin/otel/mod.ts");
  startTelemetry(server);
}

/** The servers of one process share the compiled code. */
const modules = new Map<string, WebAssembly.Module>();

function compileModule(platform: Platform, path: string): WebAssembly.Module {
  if (modules.has(path)) return modules.get(path)!;
  try {
    // This takes less CPU time than compiling in the background.
    modules.set(path, new WebAssembly.Module(platform.readProgramFile(path)));
  } catch (error) {
    throw new CodeUnavailable(path, error);
  }
  return modules.get(path)!;
}

async function startCore(platform: Platform, config: Config): Promise<Core> {
  const seed = new Uint8Array(24);
  platform.random.fill(seed);
  return await Core.start(
    compileModule(platform, "wasm/aikv.wasm"),
    config.values.databases,
    seed,
    config.values.clusterEnabled,
  );
}

/**
 * Starts a server with the arguments of its command line; resolves when it is ready.
 * It goes on until it is told to stop, and then ends the program, as it does when it
 * cannot start.
 */
export async function serve(
  runtime: Platform,
  args: readonly string[],
  hooks: StartHooks = {},
): Promise<Server> {
  const { config, log, directives, noteServer } = configure(runtime, args);
  hooks.configure?.(config);
  lockDirectory(runtime, config, log);
  const reactor = await openReactor(runtime, config, log);
  const platform = { ...runtime, network: (reactor ?? runtime).network };
  const { clock, files, random, process } = platform;
  const { renames, users } = directives;
  const supervision = new Supervision(platform, config, log);
  const lifecycle = new ServerLifecycle({
    config,
    log,
    random,
    files,
    clock,
    startedMs: clock.nowMs(),
    processId: process.id,
    executable: platform.environment("AIKV_EXECUTABLE") ?? "aikv-server",
    supervisor: supervision.manager,
    exit: (code) => platform.exit(code),
  });
  platform.onUncaught((error) => lifecycle.crash("uncaught exception", error));
  if (!limitClients(config, log, platform.openFilesMax())) {
    abort(platform);
  }
  if (config.values.databases > DATABASES_MAX) {
    log.warning(`databases must be at most ${DATABASES_MAX}.`);
    abort(platform);
  }
  const server = assemble(
    {
      core: await startCore(platform, config),
      config,
      table: renames.length === 0 ? COMMAND_TABLE : commandTable(renames),
      log,
      clock,
      random,
      files,
      network: platform.network,
      process,
      releasePages: platform.releasePages,
      lifecycle,
      isEmbedded: platform.isEmbedded,
      hasReactor: reactor !== undefined &&
        haveThreadsReactors(runtime, config, log),
      afterWaitingEvents: reactor?.afterWaitingEvents ??
        await platform.makeYield(),
      setTimer: reactor?.setTimer ?? platform.setTimer,
      compileModule: (path) => compileModule(platform, path),
    },
    TYPE_TABLE,
    SUBSYSTEMS,
  );
  noteServer(server);
  const problems = server.access.loadAtStart(users);
  if (problems !== undefined) {
    for (const problem of problems) log.warning(problem);
    abort(platform);
  }
  hooks.prepare?.(server);
  if (!await openSubsystems(server, platform)) abort(platform);
  const network = await networkForClients(platform, server);
  hearSignals(platform, lifecycle, log);
  const early = new EarlyClients((stream) => server.clients.admit(stream));
  const listeners = await openPorts(
    platform,
    network,
    server,
    early,
  );
  // By then loading has begun.
  server.afterWaitingEvents(() => {
    early.admit();
    server.events.emit("accepting");
  });
  // Clients that wait for the process id in the log may connect then, as to Redis.
  if (config.values.alwaysShowLogo) showLogo(config, log, process.id);
  log.notice("Server initialized");
  warnIfOpen(server);
  if (!await loadData(server)) abort(platform);
  if (!platform.isEmbedded && hasTelemetry()) await sendTelemetry(server);
  if (!await openSubsystemPorts(server, platform)) abort(platform);
  startService(server, listeners);
  lifecycle.onExit(supervision);
  const consoleServer = new ConsoleServer(server, platform);
  lifecycle.onExit(consoleServer);
  await consoleServer.start();
  writePidFile(platform, config, log);
  logReady(config, log, listeners);
  supervision.noteReady(server.state.followsMaster);
  return server;
}
