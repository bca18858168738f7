/** All that a cluster tells of itself before anything is changed. */

import { DATA_TYPES } from "../../../types/registry.ts";
import { Info } from "../../common/server.ts";
import { count, megabytes } from "../../common/words.ts";
import { type BriefFacts, factsOf, type ServerFacts } from "../facts.ts";
import type { Cluster } from "../../common/cluster/cluster.ts";
import { unfenced } from "./fence.ts";

/** The masters as if they were one server, with the users of all and the settings of the first. */
export interface ClusterFacts extends ServerFacts {
  /** For people: its products and the node that was named. */
  readonly name: string;
  readonly isSingle: boolean;
  readonly masters: readonly ServerFacts[];
}

/** Fields of INFO that are added up over the masters. */
const SUMMED = [
  ...["used_memory", "used_memory_dataset", "maxmemory"],
  "aikv_maxmemory_effective",
  ...["total_system_memory", "json_documents", "lsm_file_bytes"],
  ...DATA_TYPES.flatMap(({ oldestServer }) => oldestServer?.infoField ?? []),
  ...["blessed_keys", "set_members_expire", "stream_idmp_or_nack_used"],
];
const DATABASE =
  /^db(\d+):keys=(\d+),expires=(\d+)(?:.*\b(?:subexpiry|keys_with_volatile_items)=(\d+))?/gm;

/**
 * Asks all masters. Rejects with `ServerError` if one does not answer.
 *
 * @param commands that moving needs, one that a master refuses is told of
 */
export async function clusterFactsOf(
  cluster: Cluster,
  commands: readonly (readonly string[])[] = [],
): Promise<ClusterFacts> {
  const all = await cluster.tellMasters(async (server) => {
    const facts = await factsOf(server, commands);
    return { ...facts, settings: unfenced(facts.settings) };
  });
  const infos = all.map(({ info }) => info);
  const products = new Set(infos.map(({ product }) => product));
  const { host, port } = cluster.endpoint;
  return {
    ...all[0],
    info: sumOf(infos),
    users: [...new Set(all.flatMap(({ users }) => users))],
    isSingle: cluster.isSingle,
    refusals: new Map(all.flatMap(({ refusals }) => [...refusals])),
    name: `${[...products].join(" and ")} at ${host}:${port}`,
    masters: all,
  };
}

/** Asks all masters. Rejects with `ServerError` if one does not answer. */
export async function briefFactsOf(cluster: Cluster): Promise<BriefFacts> {
  const all = await cluster.tellMasters(async (server) => ({
    info: await server.infoWithDatatypes(),
    settings: await server.settings(),
  }));
  return { ...all[0], info: sumOf(all.map(({ info }) => info)) };
}

/** INFO of all masters as if they were one server. */
export function sumOf(infos: readonly Info[]): Info {
  const databases = new Map<string, [number, number, number]>();
  for (const info of infos) {
    for (const [, db, ...counts] of info.lines(DATABASE)) {
      const sum = databases.getOrInsert(db, [0, 0, 0]);
      counts.forEach((text, index) => sum[index] += Number(text ?? 0));
    }
  }
  const [first = new Info("")] = infos;
  const lines = first.text.split("\r\n").filter((line) => !/^db\d/.test(line));
  for (const name of SUMMED) {
    if (first.get(name) === "") continue;
    const total = infos.reduce((sum, info) => sum + info.number(name), 0);
    lines.push(`${name}:${total}`);
  }
  for (const [db, [keys, expires, fields]] of databases) {
    lines.push(`db${db}:keys=${keys},expires=${expires},subexpiry=${fields}`);
  }
  return new Info(lines.join("\r\n"));
}

/** Databases that a cluster offers: Redis has one, Valkey as many as it is told. */
export function databasesOf(
  { info, settings, isSingle }: ClusterFacts,
): number {
  return info.isAikv || isSingle
    ? Number(settings.get("databases") ?? Infinity)
    : Number(settings.get("cluster-databases") ?? 1);
}

/** `3 masters, 550,668 keys, 115.0 MB` */
export function clusterSizeText({ info, masters }: ClusterFacts): string {
  const bytes = info.number("used_memory");
  return `${count(masters.length, "master")}, ${count(info.keys, "key")}, ${
    megabytes(bytes)
  }`;
}
