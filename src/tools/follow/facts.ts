/** All that a server tells of itself before anything is changed. */

import { type ByteString, lowerCase } from "../../base/byte_string.ts";
import type { RespReply } from "../../base/resp/client.ts";
import {
  byteStringOf,
  byteStringsOf,
  ifRefused,
  type Info,
  type Server,
} from "../common/server.ts";

/** The ACL categories of a server's commands and subcommands, by their names in lower case. */
export type Categories = ReadonlyMap<string, readonly string[]>;

/** The facts that are cheap enough to read while writes are paused. */
export interface BriefFacts {
  readonly info: Info;
  /** By their names; none if the server refuses `CONFIG GET`. */
  readonly settings: ReadonlyMap<string, ByteString>;
}

export interface ServerFacts extends BriefFacts {
  /** Lines of `ACL LIST`; none if the server refuses it. */
  readonly users: readonly ByteString[];
  /** None if the server refuses `COMMAND`. */
  readonly categories: Categories;
  /** Commands that moving needs and the server refuses, with its reasons. */
  readonly refusals: ReadonlyMap<string, string>;
  /** The commands of `OFTEN_DISABLED` that have been renamed or removed. */
  readonly disabled: readonly string[];
  /** Sentinels that watch it. */
  readonly sentinels: number;
  /** `EVAL` has been renamed or removed. */
  readonly lacksEval?: boolean;
}

const PSYNC = ["PSYNC", "?", "-1"];
const REPLICAOF = ["REPLICAOF", "NO", "ONE"];
const PAUSE = ["CLIENT", "PAUSE", "1", "WRITE"];
/** Each Sentinel listens there for the others. */
const HELLO_CHANNEL = "__sentinel__:hello";
/** Commands that every version has, and that operators take away with `rename-command`. */
const OFTEN_DISABLED = [
  ...["BGREWRITEAOF", "BGSAVE", "CONFIG", "DEBUG", "FLUSHALL", "FLUSHDB"],
  ...["KEYS", "MIGRATE", "MONITOR", "SAVE", "SHUTDOWN", "SWAPDB"],
];

/** The facts of the old server and the new one. */
export async function factsOfBoth(
  from: Server,
  to: Server,
  isSwitching: boolean,
): Promise<[from: ServerFacts, to: ServerFacts]> {
  return [
    await factsOf(from, isSwitching ? [PSYNC, REPLICAOF, PAUSE] : [PSYNC]),
    await factsOf(to, [REPLICAOF]),
  ];
}

/** @param commands those that the server must allow */
export async function factsOf(
  server: Server,
  commands: readonly (readonly string[])[] = [],
): Promise<ServerFacts> {
  const list = async (...command: string[]) =>
    arrayOf(await server.callIdempotent(...command).catch(ifRefused(null)));
  const info = await server.infoWithDatatypes();
  const described = await list("COMMAND", "INFO", ...OFTEN_DISABLED);
  const [, listeners = 0n] = await list("PUBSUB", "NUMSUB", HELLO_CHANNEL);
  return {
    info,
    refusals: await server.refusalsOf(commands),
    settings: await server.settings(),
    users: byteStringsOf(await list("ACL", "LIST")),
    categories: new Map((await list("COMMAND")).flatMap(categoriesOf)),
    disabled: OFTEN_DISABLED.filter((_, at) => described[at] === null),
    sentinels: Number(byteStringOf(listeners)),
    lacksEval: !await server.hasCommand("EVAL"),
  };
}

function arrayOf(reply: RespReply): readonly RespReply[] {
  return Array.isArray(reply) ? reply : [];
}

function categoriesOf(command: RespReply): [string, string[]][] {
  const [name, , , , , , names = [], , , subcommands = []] = arrayOf(command);
  return arrayOf(subcommands).length > 0
    ? arrayOf(subcommands).flatMap(categoriesOf)
    : [[lowerCase(byteStringOf(name)), byteStringsOf(names)]];
}

/** Whether a node passes changes of users and settings on to its cluster's catalog, which also keeps them. */
export function hasCatalog({ info, settings }: ServerFacts): boolean {
  return info.number("cluster_enabled") === 1 &&
    settings.get("cluster-forward") === "yes";
}

/** The commands that make a server keep a change across a restart; undefined if it has no file for it. */
export function savingCommands(
  facts: ServerFacts,
  isUser: boolean,
): string[][] | undefined {
  if (hasCatalog(facts)) return [];
  if (isUser && facts.settings.get("aclfile")) return [["ACL", "SAVE"]];
  return facts.info.get("config_file") ? [["CONFIG", "REWRITE"]] : undefined;
}
