/**
 * Tells apart the servers and clusters from which the backups in an archive were taken.
 * Releases up to 0.6.0 let any of them write into one archive.
 */

import { asDamage, Damage } from "../errors.ts";
import { shardText, STANDALONE, timeText } from "../words.ts";
import type { Archive } from "./archive.ts";
import { areConcurrent } from "./ownership.ts";
import { readAhead } from "./read_ahead.ts";
import type { Track } from "./timeline.ts";

/** The backups of the server at one address, or of one cluster. */
export interface Origin {
  /** In the order of the archive. */
  readonly tracks: readonly Track[];
  readonly addresses: ReadonlySet<string>;
}

/** Where the last snapshot of a track was taken; undefined if that is unknown. */
async function addressOf(
  archive: Archive,
  { snapshots }: Track,
): Promise<string | undefined> {
  if (snapshots.length === 0) return undefined;
  const header = await archive.readSnapshot(snapshots.at(-1)!).catch(asDamage);
  return header instanceof Damage ? undefined : header.source;
}

/** The origins that have snapshots, with that of the latest backup last. */
export async function originsOf(
  archive: Archive,
  tracks: readonly Track[],
): Promise<Origin[]> {
  let origins: Origin[] = [];
  let index = 0;
  const reads = readAhead(tracks, (one) => addressOf(archive, one));
  for await (const address of reads) {
    const track = tracks[index++];
    const isServer = track.shard === STANDALONE;
    if (isServer && address === undefined) continue;
    const own = origins.filter((origin) =>
      isServer
        ? origin.tracks[0].shard === STANDALONE &&
          origin.addresses.has(address!)
        : origin.tracks.some((one) =>
          one.shard === track.shard || areConcurrent(one, track) ||
          (!!one.first?.cluster && one.first.cluster === track.first?.cluster)
        )
    );
    const addresses = new Set(own.flatMap((one) => [...one.addresses]));
    if (address !== undefined) addresses.add(address);
    origins = [
      ...origins.filter((one) => !own.includes(one)),
      { tracks: [...own.flatMap((one) => one.tracks), track], addresses },
    ];
  }
  return origins.filter(({ addresses }) => addresses.size > 0);
}

/** Whether any backup follows one of another origin, and nothing shows that it descends from that. */
export function isMixed(
  origins: readonly Origin[],
  tracks: readonly Track[],
): boolean {
  const originOf = new Map(
    origins.flatMap((origin) =>
      origin.tracks.map((one) => [one, origin] as const)
    ),
  );
  const backups = tracks.filter((one) =>
    originOf.has(one) && one.snapshots.length > 0
  );
  return backups.slice(1).some((track, at) =>
    track.first?.cluster === undefined &&
    track.first?.id !== backups[at].first?.id &&
    originOf.get(track) !== originOf.get(backups[at])
  );
}

/** Whether the value of `--source` names an origin: an address, or the start of a shard's ID. */
export function isNamed({ addresses, tracks }: Origin, name: string): boolean {
  return addresses.has(name) ||
    tracks.some(({ shard }) => shard !== STANDALONE && shard.startsWith(name));
}

/** For each origin, a line with its `--source`. */
export function originLines(origins: readonly Origin[]): string[] {
  return origins.map(({ addresses, tracks }) => {
    const { shard, end } = tracks.at(-1)!;
    const all = [...addresses].join(", ");
    const name = shard === STANDALONE
      ? all
      : `the cluster of ${shardText(shard)} at ${all}`;
    return `Source:     ${name}, last backed up ${timeText(end.timeMs)}`;
  });
}
