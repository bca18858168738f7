/**
 * Moving from one server to another while clients go on: checks, following,
 * watching, and the switch. `src/bin/follow.ts` is the program.
 *
 * @module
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
import { datatypeNotes } from "./datatypes.ts";
import { factsOfBoth } from "./facts.ts";
import { cutoverProblem, printFindings } from "./findings.ts";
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
import { EXIT, type MovingParts } from "./parts.ts";
import { Progress, type SyncStatus } from "./progress.ts";
import { passReceipts } from "./receipts.ts";
import { SwitchError, switchOver } from "./switch.ts";

export { parseOptions, USAGE } from "./options.ts";
export type { MovingOptions } from "./options.ts";
export { EXIT } from "./parts.ts";
export type { MovingParts } from "./parts.ts";

// For aikv-backup.
export { seriesLinksOf } from "./cluster/source/series_links.ts";
export { RdbCodec } from "./cluster/snapshot/codec.ts";
export { payloadKind, SERIES_TYPE } from "./cluster/snapshot/payload_kind.ts";
export {
  blessingOf,
  RdbProblem,
  type SnapshotKey,
  writingCommands,
} from "./cluster/snapshot/snapshot_reader.ts";
export {
  CommandSplitter,
  type StreamCommand,
  StreamError,
} from "./cluster/source/stream_command.ts";

const POLL_MS = 500;
/** A server that was there may be gone for this long, as for a restart. */
const ABSENCE_MS_MAX = 60_000;
/** The new server may try this long to reach the old one. */
const UNLINKED_MS_MAX = 60_000;
/** Time for the old server to begin following the new one. */
const WAY_BACK_MS_MAX = 15_000;

/** Moves as the options say; resolves to the exit code. */
export async function move(
  parts: MovingParts,
  options: MovingOptions,
): Promise<number> {
  using from = new Server(options.from, parts.connect);
  using to = new Server(options.to, parts.connect);
  try {
    const isClustered = (await to.info()).number("cluster_enabled") === 1;
    if (!isClustered) return await new Move(parts, options, from, to).run();
    // It takes the table of all commands.
    const { moveCluster } = await import("./cluster/mod.ts");
    return await moveCluster(parts, options);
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

class Move {
  readonly #parts: MovingParts;
  readonly #screen: Screen;
  readonly #options: MovingOptions;
  readonly #from: Server;
  readonly #to: Server;
  /** Makes the new server what it was, if it follows because of this. */
  #stopFollowing = async () => {};

  constructor(
    parts: MovingParts,
    options: MovingOptions,
    from: Server,
    to: Server,
  ) {
    this.#parts = parts;
    this.#screen = parts.screen;
    this.#options = options;
    this.#from = from;
    this.#to = to;
  }

  async run(): Promise<number> {
    const { isSwitching } = this.#options;
    const [from, to] = await factsOfBoth(this.#from, this.#to, isSwitching);
    this.#screen.line(`Old: ${this.#from.name}, ${sizeText(from.info)}`);
    this.#screen.line(`New: ${this.#to.name}, ${sizeText(to.info)}`);
    if (isFollowing(to.info, from.info, this.#options.to)) {
      this.#screen.line(
        "The old server is already a replica of the new one. To switch back, swap --from and --to.",
      );
      return isSwitching ? EXIT.done : EXIT.checkFailed;
    }
    const findings = [
      ...check(from, to, this.#options),
      ...datatypeNotes(from.info, to.info),
    ];
    const exitCode = printFindings(this.#screen, findings, this.#options);
    if (exitCode !== undefined) return exitCode;
    if (needsModuleFormat(from, to)) await useModuleFormat(this.#from);
    if (isSwitching && needsModuleFormat(to, from)) {
      await useModuleFormat(this.#to);
      this.#screen.line(
        `To allow switching back, the new server was set to ${MODULE_SETTING}.`,
      );
    }
    if (needsSkipOption(from, to, this.#options)) {
      await this.#to.callIdempotent("CONFIG", "SET", SKIP_OPTION, "yes");
      this.#screen.line(
        `The new server was set to ${SKIP_OPTION} yes. Its log names what it skips.`,
      );
    }
    await this.#follow(from.info, to.info);
    return await this.#watch() ?? await this.#switch();
  }

  /** Has the new server follow the old one. */
  async #follow(fromInfo: Info, toInfo: Info): Promise<void> {
    const to = this.#to;
    const { from } = this.#options;
    if (isFollowing(fromInfo, toInfo, from)) {
      this.#screen.line("The new server is already a replica of the old one.");
      return;
    }
    const settings = await prepareLink(to, from);
    const master = toInfo.get("role") === "slave"
      ? [toInfo.get("master_host"), toInfo.get("master_port")]
      : ["NO", "ONE"];
    this.#stopFollowing = async () => {
      await to.callIdempotent("REPLICAOF", ...master);
      await restoreLink(to, settings);
    };
    await to.callIdempotent("REPLICAOF", fromText(from.host), `${from.port}`)
      .catch(async (error) => {
        await restoreLink(to, settings);
        throw error;
      });
  }

  /** Shows how things stand; undefined when it is time to switch. */
  async #watch(): Promise<number | undefined> {
    const { clock, sleep, isInterrupted } = this.#parts;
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
        info = await this.#from.info();
        const toInfo = await this.#to.info();
        status = progress.add(clock.monotonicMs(), info, toInfo);
        if (status.isInSync) checkHistory(info, toInfo);
      } catch (error) {
        const isAbsent = error instanceof ServerError && error.isAbsence;
        const absenceMs = clock.monotonicMs() - seenMs;
        if (!isAbsent || absenceMs > ABSENCE_MS_MAX) throw error;
        this.#screen.status(error.message, error.message);
        continue;
      }
      seenMs = clock.monotonicMs();
      this.#screen.status(status.phase, status.text);
      if (status.advice !== undefined) this.#screen.line(status.advice);
      if (status.phase === "independent") {
        this.#screen.line(
          "The new server was made a master by a command or a restart. Run this command again to restart replication.",
        );
        return EXIT.unusable;
      }
      if (status.phase !== "connecting") {
        linkedMs = seenMs;
        wasLinked = true;
      } else if (seenMs - linkedMs > UNLINKED_MS_MAX) {
        return await this.#giveUp(wasLinked);
      }
      if (status.isHopeless) return await this.#giveUp(false);
      if (status.isInSync && !wasInSync) {
        wasInSync = true;
        const exitCode = await this.#onSync(info);
        if (exitCode !== "watch") return exitCode;
      }
    }
    this.#screen.line(
      "Monitoring stopped; the new server continues to replicate.",
    );
    return wasInSync ? EXIT.done : EXIT.interrupted;
  }

  /** The new server does not reach the old one any more, or never did. */
  async #giveUp(wasLinked: boolean): Promise<number> {
    if (wasLinked) {
      this.#screen.line(
        "The new server lost its connection to the old one and keeps retrying. Run this command again to resume monitoring.",
      );
    } else {
      await this.#stopFollowing();
      this.#screen.line(
        "Giving up: the new server cannot replicate from the old one, so replication was stopped.",
      );
    }
    return EXIT.unusable;
  }

  /** Continues once the new server has everything. */
  async #onSync(from: Info): Promise<number | undefined | "watch"> {
    const problem = await compareIndexes(
      this.#parts,
      this.#from,
      this.#to,
      this.#options,
    );
    if (problem !== undefined) throw new SwitchError(problem);
    const text = `In sync: the new server has all ${count(from.keys, "key")}.`;
    if (this.#options.isSwitching) {
      this.#screen.line(text);
      return undefined;
    }
    const advice = await this.#cutoverProblem() ??
      "It is safe to switch: run the same command with --switch.";
    this.#screen.line(`${text} ${advice}`);
    return this.#options.endsInSync ? EXIT.done : "watch";
  }

  async #cutoverProblem(): Promise<string | undefined> {
    const options = this.#options;
    const facts = await factsOfBoth(this.#from, this.#to, options.isSwitching);
    return cutoverProblem(checkCutover(...facts, options), options);
  }

  async #switch(): Promise<number> {
    const from = this.#from;
    const to = this.#to;
    const options = this.#options;
    const address = addressOfNew(await from.info(), await to.info(), options);
    if (address === undefined) {
      throw new SwitchError(
        `The old server cannot reach the new one at ${options.to.host}. For --to, use an address that the old server can reach.`,
      );
    }
    const settings = await prepareLink(from, options.to);
    const heldMs = await switchOver(
      { ...this.#parts, from, to },
      address,
      options.holdMs,
      () => this.#cutoverProblem(),
    ).catch(async (error) => {
      await restoreLink(from, settings);
      throw error;
    });
    this.#screen.line(
      `Switched: ${to.name} is the master. Writes were paused for ${
        Math.ceil(heldMs)
      } ms.`,
    );
    await passReceipts(from, to);
    await this.#confirmWayBack(address);
    // Each writes its role to its configuration file.
    await to.callIdempotent("CONFIG", "REWRITE").catch(ignoreServerError);
    await from.callIdempotent("CONFIG", "REWRITE").catch((error) => {
      ignoreServerError(error);
      this.#screen.line(
        `${from.name} has no writable configuration file, so it will not be a replica after a restart: start it with --replicaof "${address.host} ${address.port}".`,
      );
    });
    return EXIT.done;
  }

  /** Says whether the old server follows the new one now. */
  async #confirmWayBack(address: Address): Promise<void> {
    const { clock, sleep } = this.#parts;
    const { from, to } = this.#options;
    const deadlineMs = clock.monotonicMs() + WAY_BACK_MS_MAX;
    while (clock.monotonicMs() < deadlineMs) {
      const info = await this.#from.info().catch(() => undefined);
      if (info?.get("master_link_status") === "up") {
        this.#screen.line(
          "The old server is now its replica, so you can switch back with " +
            `--from ${urlOf({ ...to, ...address })} --to ${
              urlOf(from)
            } --switch`,
        );
        return;
      }
      await sleep(POLL_MS);
    }
    this.#screen.line(
      `The old server is not yet replicating from the new one at ${address.host}:${address.port}; see its log for the reason. Until it is, switching back would lose new writes.`,
    );
  }
}

function sizeText(info: Info): string {
  return `${count(info.keys, "key")}, ${megabytes(info.number("used_memory"))}`;
}
