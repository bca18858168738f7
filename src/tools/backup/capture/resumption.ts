/** Finds where an archive ends, so that what a new process writes comes after that. */

import type { Clock } from "../../../base/interfaces.ts";
import { ignoreServerError } from "../../common/server.ts";
import type { Archive } from "../archive/archive.ts";
import { epochsOf } from "../archive/epochs.ts";
import type { Timeline, Track } from "../archive/timeline.ts";
import { disorderTexts } from "../archive/unchecked_times.ts";
import { userVersions } from "../archive/users.ts";
import { asDamage, Damage } from "../errors.ts";
import type { BackupParts } from "../parts.ts";
import { Chain } from "./chain.ts";
import { Clocks } from "./clocks.ts";
import { SourceNode } from "./source_node.ts";
import type { Shard } from "./topology.ts";

/** By shard, the chain to continue, or the reason why that is not possible. */
export type Previous = ReadonlyMap<string, Chain | string>;

/** The state with which a backup starts. */
export interface Resumption {
  readonly previous: Previous;
  readonly clocks: Clocks;
  readonly programMs: () => number;
}

type Log = (text: string) => void;

async function resumeChain(
  archive: Archive,
  track: Track,
  log: Log,
): Promise<Chain | string> {
  const last = await archive.readSegment(track.segments.at(-1)!).catch(
    asDamage,
  );
  if (!(last instanceof Damage)) return Chain.resume(track, last);
  log(last.message);
  return "the end of its log was damaged";
}

/** A clock that never steps, and is not behind the sightings of an earlier process. */
function programClock(clock: Clock, previous: Previous): () => number {
  const seen = [...previous.values()].map((one) =>
    one instanceof Chain ? one.seenMs + 1 : 0
  );
  const originMs = Math.max(clock.nowMs(), ...seen) - clock.monotonicMs();
  return () => originMs + clock.monotonicMs();
}

/** Reads the end of the archive and the masters' clocks. Only a continuous backup continues chains. */
export async function resume(
  { platform: { clock }, connect }: Pick<BackupParts, "platform" | "connect">,
  archive: Archive,
  timeline: Timeline,
  shards: readonly Shard[],
  isContinuous: boolean,
  log: Log,
): Promise<Resumption> {
  const last = epochsOf(timeline).at(-1);
  const users = (await userVersions(archive)).at(-1);
  const previous = new Map<string, Chain | string>();
  for (const { id } of isContinuous ? shards : []) {
    const track = last?.runs.findLast(({ shard }) => shard === id);
    if (track) previous.set(id, await resumeChain(archive, track, log));
  }
  const programMs = programClock(clock, previous);
  const clocks = new Clocks(
    Math.max(last?.epoch ?? 0, users?.epoch ?? 0),
    programMs,
    log,
  );
  if (last?.epoch === clocks.epoch) {
    for (const { shard, end } of last.runs) clocks.extend(shard, end.timeMs);
    if (disorderTexts(last, clock.nowMs()).length > 0) {
      clocks.beginEpoch("a clock was wrong during earlier backups");
    }
  }
  await Promise.all(shards.map(async ({ id, master }) => {
    using node = new SourceNode(master, connect);
    // The shard's log reports a master that does not answer.
    await clocks.read(id, node).catch(ignoreServerError);
  }));
  return { previous, clocks, programMs };
}
