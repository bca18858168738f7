/**
 * Moving from one server to another while clients go on: checks, following,
 * watching, and the switch. `src/bin/follow.ts` is the program.
 */

import { fromText } from "../../base/byte_string.ts";
import type { Address } from "../common/address.ts";
import type { Screen } from "../common/screen.ts";
import {
  ignoreServerError,
  type Info,
  Server,
  ServerError,
} from "../common/server.ts";
import { count, megabytes } from "../common/words.ts";
import { check, checkCutover, isFollowing } from "./checks.ts";
import { moveCluster } from "./cluster/mod.ts";
import { datatypeNotes } from "./datatypes.ts";
import { factsOfBoth } from "./facts.ts";
import { cutoverProblem, printFindings } from "./finding.ts";
import { copyAll, copySettings, sideOfServer } from "./fixes.ts";
import { compareIndexes, needsSkipOption, SKIP_OPTION } from "./indexes.ts";
import {
  MODULE_SETTING,
  needsModuleFormat,
  useModuleFormat,
} from "./json_format.ts";
import {
  addressOfNew,
  checkHistory,
  prepareLink,
  restoreLink,
  urlOf,
} from "./link.ts";
import type { MovingOptions } from "./options.ts";
import { EXIT, type Move, type MovingParts } from "./parts.ts";
import { Progress, type SyncStatus } from "./progress.ts";
import { passReceipts } from "./receipts.ts";
import { SwitchError, switchOver } from "./switch.ts";

const POLL_MS = 500;
/** A server that was there may be gone for this long, as for a restart. */
const ABSENCE_MS_MAX = 60_000;
/** The new server may try this long to reach the old one. */
const UNLINKED_MS_MAX = 60_000;
/** Time for the old server to begin following the new one. */
const WAY_BACK_MS_MAX = 15_000;

/** Makes the new server what it was. */
type Undo = () => Promise<void>;

/** Moves as the options say; resolves to the exit code. */
export async function move(
  parts: MovingParts,
  options: MovingOptions,
): Promise<number> {
  using from = new Server(options.from, parts.connect);
  using to = new Server(options.to, parts.connect);
  try {
    const infos = [await from.info(), await to.info()];
    return infos.some((info) => info.number("cluster_enabled") === 1)
      ? await moveCluster(parts, options)
      : await moveServer({ ...parts, options, from, to });
  } catch (error) {
    if (error instanceof SwitchError) {
      parts.screen.line(`Not switched. ${error.message}`);
      return EXIT.notSwitched;
    }
    if (!(error instanceof ServerError)) throw error;
    parts.screen.line(error.message);
    return EXIT.unusable;
  }
}

async function moveServer(parts: Move<Server>): Promise<number> {
  const { from, to, options, screen } = parts;
  const { isSwitching } = options;
  const [old, fresh] = await factsOfBoth(from, to, isSwitching);
  screen.line(`Old: ${from.name}, ${sizeText(old.info)}`);
  screen.line(`New: ${to.name}, ${sizeText(fresh.info)}`);
  if (isFollowing(fresh.info, old.info, options.to)) {
    screen.line(
      "The old server is already a replica of the new one. To switch back, swap --from and --to.",
    );
    return isSwitching ? EXIT.done : EXIT.checkFailed;
  }
  const findings = [
    ...check(old, fresh, options),
    ...datatypeNotes(old.info, fresh.info),
  ];
  const exitCode = printFindings(screen, findings, options);
  if (exitCode !== undefined) return exitCode;
  const failures = await copySettings(
    parts,
    old,
    sideOfServer(options.to, fresh),
  );
  // The others are tried again at the cutover.
  const problem = cutoverProblem(
    failures.filter(({ risk }) => risk === "defaults"),
    options,
  );
  if (problem !== undefined) {
    screen.line(problem);
    return EXIT.checkFailed;
  }
  if (needsModuleFormat(old, fresh)) await useModuleFormat(from);
  if (isSwitching && needsModuleFormat(fresh, old)) {
    await useModuleFormat(to);
    screen.line(
      `To allow switching back, the new server was set to ${MODULE_SETTING}.`,
    );
  }
  if (needsSkipOption(old, fresh, options)) {
    await to.callIdempotent("CONFIG", "SET", SKIP_OPTION, "yes");
    screen.line(
      `The new server was set to ${SKIP_OPTION} yes. Its log names what it skips.`,
    );
  }
  const undo = await follow(parts, old.info, fresh.info);
  return await watch(parts, undo) ?? await cutOver(parts);
}

/** Has the new server follow the old one. Resolves to the way back, unless it did already. */
async function follow(
  parts: Move<Server>,
  fromInfo: Info,
  toInfo: Info,
): Promise<Undo | undefined> {
  const { to, options, screen } = parts;
  const { from } = options;
  if (isFollowing(fromInfo, toInfo, from)) {
    screen.line("The new server is already a replica of the old one.");
    return undefined;
  }
  const settings = await prepareLink(to, from);
  const master = toInfo.get("role") === "slave"
    ? [toInfo.get("master_host"), toInfo.get("master_port")]
    : ["NO", "ONE"];
  await to.callIdempotent("REPLICAOF", fromText(from.host), `${from.port}`)
    .catch(async (error) => {
      await restoreLink(to, settings);
      throw error;
    });
  return async () => {
    await to.callIdempotent("REPLICAOF", ...master);
    await restoreLink(to, settings);
  };
}

/** Shows how things stand; undefined when it is time to switch. */
async function watch(
  parts: Move<Server>,
  undo?: Undo,
): Promise<number | undefined> {
  const { from, to, screen, clock, sleep, isInterrupted } = parts;
  const progress = new Progress();
  let wasInSync = false;
  let seenMs = clock.monotonicMs();
  let linkedMs = seenMs;
  let wasLinked = false;
  for (; !isInterrupted(); await sleep(POLL_MS)) {
    let status: SyncStatus;
    let info: Info;
    try {
      // In this order the new one never seems to be ahead.
      info = await from.info();
      const toInfo = await to.info();
      status = progress.add(clock.monotonicMs(), info, toInfo);
      if (status.isInSync) checkHistory(info, toInfo);
    } catch (error) {
      const isAbsent = error instanceof ServerError && error.isAbsence;
      const absenceMs = clock.monotonicMs() - seenMs;
      if (!isAbsent || absenceMs > ABSENCE_MS_MAX) throw error;
      screen.status(error.message, error.message);
      continue;
    }
    seenMs = clock.monotonicMs();
    screen.status(status.phase, status.text);
    if (status.advice !== undefined) screen.line(status.advice);
    if (status.phase === "independent") {
      screen.line(
        "The new server was made a master by a command or a restart. Run this command again to restart replication.",
      );
      return EXIT.unusable;
    }
    if (status.phase !== "connecting") {
      linkedMs = seenMs;
      wasLinked = true;
    } else if (seenMs - linkedMs > UNLINKED_MS_MAX) {
      return await giveUp(screen, wasLinked, undo);
    }
    if (status.isHopeless) return await giveUp(screen, false, undo);
    if (status.isInSync && !wasInSync) {
      wasInSync = true;
      const exitCode = await onSync(parts, info);
      if (exitCode !== "watch") return exitCode;
    }
  }
  screen.line(
    "Monitoring stopped; the new server continues to replicate.",
  );
  return wasInSync ? EXIT.done : EXIT.interrupted;
}

/** The new server does not reach the old one any more, or never did. */
async function giveUp(
  screen: Screen,
  wasLinked: boolean,
  undo?: Undo,
): Promise<number> {
  if (wasLinked) {
    screen.line(
      "The new server lost its connection to the old one and keeps retrying. Run this command again to resume monitoring.",
    );
  } else {
    await undo?.();
    screen.line(
      "Giving up: the new server cannot replicate from the old one, so replication was stopped.",
    );
  }
  return EXIT.unusable;
}

/** Continues once the new server has everything. */
async function onSync(
  parts: Move<Server>,
  { keys }: Info,
): Promise<number | undefined | "watch"> {
  const { options, screen } = parts;
  const problem = await compareIndexes(parts);
  if (problem !== undefined) throw new SwitchError(problem);
  const text = `In sync: the new server has all ${count(keys, "key")}.`;
  if (options.isSwitching) {
    screen.line(text);
    return undefined;
  }
  const advice = await findCutoverProblem(parts, false) ??
    "It is safe to switch: run the same command with --switch.";
  screen.line(`${text} ${advice}`);
  return options.endsInSync ? EXIT.done : "watch";
}

/** Repeats the checks, and copies users and settings if it is time. Resolves to the reason not to switch. */
async function findCutoverProblem(
  parts: Move<Server>,
  isCutover: boolean,
): Promise<string | undefined> {
  const { from, to, options } = parts;
  const [old, fresh] = await factsOfBoth(from, to, options.isSwitching);
  const problem = cutoverProblem(checkCutover(old, fresh, options), options);
  if (problem !== undefined || !isCutover) return problem;
  return await copyAll(parts, old, sideOfServer(options.to, fresh));
}

async function cutOver(parts: Move<Server>): Promise<number> {
  const { from, to, options, screen } = parts;
  const address = addressOfNew(await from.info(), await to.info(), options);
  if (address === undefined) {
    throw new SwitchError(
      `The old server cannot reach the new one at ${options.to.host}. For --to, use an address that the old server can reach.`,
    );
  }
  const settings = await prepareLink(from, options.to);
  const heldMs = await switchOver(
    parts,
    address,
    options.holdMs,
    () => findCutoverProblem(parts, true),
  ).catch(async (error) => {
    await restoreLink(from, settings);
    throw error;
  });
  screen.line(
    `Switched: ${to.name} is the master. Writes were paused for ${
      Math.ceil(heldMs)
    } ms.`,
  );
  await passReceipts(from, to);
  await confirmWayBack(parts, address);
  // Each writes its role to its configuration file.
  await to.callIdempotent("CONFIG", "REWRITE").catch(ignoreServerError);
  await from.callIdempotent("CONFIG", "REWRITE").catch((error) => {
    ignoreServerError(error);
    screen.line(
      `${from.name} has no writable configuration file, so it will not be a replica after a restart: start it with --replicaof "${address.host} ${address.port}".`,
    );
  });
  return EXIT.done;
}

/** Says whether the old server follows the new one now. */
async function confirmWayBack(
  parts: Move<Server>,
  address: Address,
): Promise<void> {
  const { from, options, screen, clock, sleep } = parts;
  const deadlineMs = clock.monotonicMs() + WAY_BACK_MS_MAX;
  while (clock.monotonicMs() < deadlineMs) {
    const info = await from.info().catch(() => undefined);
    if (info?.get("master_link_status") === "up") {
      screen.line(
        "The old server is now its replica, so you can switch back with " +
          `--from ${urlOf({ ...options.to, ...address })} --to ${
            urlOf(options.from)
          } --switch`,
      );
      return;
    }
    await sleep(POLL_MS);
  }
  screen.line(
    `The old server is not yet replicating from the new one at ${address.host}:${address.port}; see its log for the reason. Until it is, switching back would lose new writes.`,
  );
}

function sizeText(info: Info): string {
  return `${count(info.keys, "key")}, ${megabytes(info.number("used_memory"))}`;
}
