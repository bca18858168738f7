/** A dry run of a restore, which finds all that would stop it while the target still has its data. */

import { toText } from "../../../base/byte_string.ts";
import { keySlot } from "../../../base/key_slot.ts";
import { refusalText, type Server } from "../../common/server.ts";
import type { ClusterNode } from "../../common/cluster/cluster_map.ts";
import {
  conflictsOf,
  definitionsOf,
  inverseOf,
} from "../../common/cluster/definitions.ts";
import type { Command } from "../../common/cluster/target_limits.ts";
import { writingCommands } from "../../follow/mod.ts";
import { SKIP } from "../archive/plan.ts";
import { Refusal } from "../errors.ts";
import type { BackupParts } from "../parts.ts";
import { keyText } from "../words.ts";
import { Demand } from "./demand.ts";
import { visitKeys } from "./staged_keys.ts";
import type { Part } from "./staging.ts";
import { EMPTYING, type Target } from "./target.ts";
import type { TargetLink } from "./target_link.ts";

/** The errors of a queued command that deleting the target's data would not cure. */
const LASTING =
  /^(NOPERM|READONLY|NOREPLICAS|MISCONF|CLUSTERDOWN|LOADING|ERR unknown) /;
/** The hash table that a cluster node has for each slot with keys. */
const SLOT_TABLE_BYTES = 256;

/** Whether the user may not write a key. The TTL is invalid, so nothing is written. */
async function isForbidden(
  link: TargetLink,
  name: Uint8Array | string,
): Promise<boolean> {
  return /^NOPERM .*(access|keys)/.test(
    await link.errorOf(["RESTORE", name, "-1", ""]) ?? "",
  );
}

class Preflight {
  readonly problems: string[] = [];
  /** Problems that rest on an estimate, or on a check that was not possible. */
  readonly doubts: string[] = [];
  readonly #parts: BackupParts;
  readonly #target: Target;
  readonly #staged: readonly Part[];
  readonly #demands: ReadonlyMap<ClusterNode, Demand>;

  constructor(parts: BackupParts, target: Target, staged: readonly Part[]) {
    this.#parts = parts;
    this.#target = target;
    this.#staged = staged;
    this.#demands = new Map(
      [...target.links.keys()].map((node) => [node, new Demand()]),
    );
  }

  async run(): Promise<void> {
    this.#apportion();
    await this.#readKeys();
    const { cluster } = this.#target;
    await cluster.tellMasters((server, node) =>
      this.#checkMaster(server, node)
    );
  }

  /** Divides the sizes of the staged data among the masters. */
  #apportion(): void {
    const { isSingle, map } = this.#target.cluster;
    for (
      const { inventory: { slotBytes, indexBytes }, roles, diskBytes } of this
        .#staged
    ) {
      const totalBytes = slotBytes.reduce((sum, bytes) => sum + bytes, 0);
      const shares = new Map<Demand, number>();
      slotBytes.forEach((bytes, slot) => {
        if (bytes === 0 || roles[slot] === SKIP) return;
        const demand = this.#demands.get(map.owners[slot]!)!;
        demand.memoryBytes += bytes + (isSingle ? 0 : SLOT_TABLE_BYTES);
        shares.set(demand, (shares.get(demand) ?? 0) + bytes / totalBytes);
      });
      for (const [demand, share] of shares) {
        demand.diskBytes += diskBytes * share;
        // Heaps' law: a vocabulary grows with the square root of its text.
        demand.memoryBytes += indexBytes * (Math.sqrt(share) - share);
      }
    }
  }

  async #readKeys(): Promise<void> {
    const target = this.#target;
    // Only the pattern for all keys matches the empty one. Other users are asked for each key.
    const restricted = new Set<TargetLink>();
    for (const link of target.links.values()) {
      if (await isForbidden(link, "")) restricted.add(link);
    }
    const checkKey = async (link: TargetLink, name: Uint8Array) => {
      if (!await isForbidden(link, name) || !restricted.delete(link)) return;
      this.problems.push(
        `The user may not write the key ${keyText(name)} on ${link.name}.`,
      );
    };
    await visitKeys(this.#parts, this.#staged, target.limits, {
      label: "Checking the target",
      visit: (key, slot, isOwned) => {
        const node = target.cluster.map.owners[slot]!;
        const link = target.links.get(node)!;
        const replaces = target.isReplacing && isOwned;
        const commands = writingCommands(key, replaces);
        if (key.payload === undefined && !replaces) {
          commands.push(["EXISTS", key.name]);
        }
        this.#demands.get(node)!.add(key, commands);
        if (key.isFirst && restricted.has(link)) {
          checkKey(link, key.name.slice());
        }
      },
      drain: () => target.drain(0),
    });
  }

  async #checkMaster(server: Server, node: ClusterNode): Promise<void> {
    const { limits, isReplacing, links } = this.#target;
    const demand = this.#demands.get(node)!;
    const link = links.get(node)!;
    const info = await server.info();
    const about = (text: string): string => `${server.name} ${text}`;
    const settings = await server.settings();
    const exceeded = demand.exceededLimits(settings);
    this.problems.push(...exceeded.map(about));
    this.doubts.push(...demand.shortages(info).map(about));
    if (settings.size === 0 && isReplacing) {
      this.doubts.push(...demand.unknownLimits().map(about));
    }
    for (const db of [...demand.databases, 0]) {
      const error = await link.errorOf(["SELECT", String(db)]);
      if (error === undefined) continue;
      this.problems.push(
        error.startsWith("NOPERM")
          ? about(`refuses SELECT: ${error}`)
          : `The backup has keys in database ${db}, which ${server.name} lacks.`,
      );
    }
    // A payload above a limit would end the connection.
    const isProbed = !limits.takesChunks && exceeded.length === 0;
    for (const [kind, [name, payload]] of isProbed ? demand.payloads : []) {
      // The value has expired, so it is decoded and not stored.
      const error = await link.errorOf([
        "RESTORE",
        name,
        "1",
        payload,
        "ABSTTL",
      ]);
      if (error?.startsWith("ERR ")) {
        this.problems.push(
          about(
            `cannot read the key ${
              keyText(name)
            } and others of RDB type ${kind}: ${error}`,
          ),
        );
      }
    }
    await this.#checkCommands(link, about, [
      ...isReplacing ? EMPTYING : [],
      ["FUNCTION", "RESTORE", "", "REPLACE"],
      ...demand.samples.values(),
      ...await this.#checkDefinitions(server),
    ]);
  }

  /** Looks for conflicts, and returns the search commands that the restore would send. */
  async #checkDefinitions(server: Server): Promise<Command[]> {
    const { dropsDefinitions, isReplacing } = this.#target;
    const wanted = this.#staged.flatMap((part) => part.definitions);
    if (wanted.length === 0 && !dropsDefinitions) return [];
    const present = await definitionsOf(server).catch((error) =>
      void this.problems.push(refusalText(error))
    );
    // The keys are worth having even if the target has no search.
    if (present === undefined) return [];
    for (const conflict of isReplacing ? [] : conflictsOf(present, wanted)) {
      this.problems.push(
        `The target has a different ${
          toText(conflict)
        }. Drop it, or add --replace.`,
      );
    }
    // The prefixes of a new index are not checked while one of its name exists.
    const renamed = wanted.map((
      [command, name, ...rest],
    ) => [command, `${name} (dry run)`, ...rest]);
    return [...dropsDefinitions ? present.map(inverseOf) : [], ...renamed];
  }

  /** Queues commands in a transaction, for which a server checks them, and discards it. */
  async #checkCommands(
    link: TargetLink,
    about: (text: string) => string,
    commands: readonly Command[],
  ): Promise<void> {
    // Without a transaction, it fails in one way or the other.
    const discarding = await link.errorOf(["DISCARD"]);
    const error = LASTING.test(discarding!)
      ? discarding
      : await link.errorOf(["MULTI"]);
    if (error !== undefined) {
      if (this.#target.isReplacing) {
        this.doubts.push(
          about(`does not let the user's permissions be checked: ${error}`),
        );
      }
      return;
    }
    for (const command of commands) {
      const error = await link.errorOf(command) ?? "";
      if (!LASTING.test(error)) continue;
      this.problems.push(
        about(`refuses ${command[0]}: ${error.replace(/, with args.*/s, "")}`),
      );
    }
    link.send(0, ["DISCARD"]);
    await link.drain(0);
  }
}

/**
 * Rejects with `Refusal` unless the target can take the data.
 *
 * @param isForced what is only likely to stop the restore is a warning
 */
export async function preflight(
  parts: BackupParts,
  target: Target,
  staged: readonly Part[],
  isForced: boolean,
): Promise<void> {
  const run = new Preflight(parts, target, staged);
  await run.run();
  const { problems, doubts } = run;
  if (problems.length === 0 && (isForced || doubts.length === 0)) {
    return doubts.forEach((doubt) => parts.screen.line(`Warning: ${doubt}`));
  }
  const advice = problems.length === 0 ? " Add --force to try anyway." : "";
  throw new Refusal(
    [...new Set([...problems, ...doubts]), `Nothing was changed.${advice}`]
      .join("\n"),
  );
}

/** The parts of the backup that the target will lack. */
export function omissionsOf(
  { cluster }: Target,
  staged: readonly Part[],
): string[] {
  return staged.flatMap(({ omissions, inventory, roles }) => [
    ...omissions,
    ...inventory.crossSlotRules
      .filter(({ source }) =>
        !cluster.isSingle && roles[keySlot(source)] !== SKIP
      )
      .map(({ db, source, destination }) =>
        `The compaction rule from ${keyText(source)} to ${
          keyText(destination)
        } in database ${db}: a cluster needs both keys in one slot.`
      ),
  ]);
}
