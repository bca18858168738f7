/** Kinds of data that not every server has: what a move, or the way back, does with them. */

import { isFormAtLeast } from "../../base/rdb_form.ts";
import { serverFor, type TypeTraits } from "../../keyspace/mod.ts";
import type { RdbForm } from "../../replication/protocol/mod.ts";
import { DATA_TYPES } from "../../types/registry.ts";
import type { Info } from "../common/server.ts";
import { count } from "../common/words.ts";
import type { BriefFacts, ServerFacts } from "./facts.ts";
import { type Found, loss, note, risk, stop } from "./finding.ts";
import { modulesOf } from "./modules.ts";

interface Datatype {
  readonly name: string;
  /** Whether a server other than AiKv is sent such data. */
  isHeldBy(info: Info): boolean;
  /** How much of it a server has, in words; undefined if it has none. */
  amountOf(info: Info): string | undefined;
  /** The remedy if a server without it cannot follow at all; else it follows without. */
  readonly remedy?: string;
}

/** The newest form of the data that a server reads. */
export function formOf(info: Info): RdbForm {
  if (info.isAikv) return "aikv";
  if (info.isValkeySince(9, 0)) return "valkey-9.0";
  if (info.isSince(8, 8)) return "redis-8.8";
  return info.isSince(7, 4) ? "redis-7.4" : "redis-7.0";
}

const isRedis88 = (info: Info): boolean => formOf(info) === "redis-8.8";

function counted(amount: number, ...nouns: [string, string?]) {
  return amount > 0 ? count(amount, ...nouns) : undefined;
}

/** The hashes with fields that expire, by database. */
const EXPIRING_HASHES =
  /^db\d+:.*\b(?:subexpiry|keys_with_volatile_items)=(\d+)/gm;

const STREAM_STATE = "stream producers (XADD IDMP) and XNACK marks";

function mayHaveStreamState(info: Info): boolean {
  return info.isLsm || info.number("stream_idmp_or_nack_used") > 0;
}

/** The entry for a registered type, unless every server can be sent it. */
function newerType(type: TypeTraits): Datatype[] {
  const { name, nouns, module, oldestServer } = type;
  if (oldestServer === undefined) return [];
  return [{
    name: nouns[1],
    isHeldBy: (info) =>
      isFormAtLeast(formOf(info), oldestServer.form) &&
      (module === undefined || modulesOf(info).includes(module.name)),
    amountOf: (info) => counted(info.number(oldestServer.infoField), ...nouns),
    remedy: `Use ${
      serverFor(type)
    } as the new server, or delete them (find them with SCAN 0 TYPE ${name}).`,
  }];
}

const DATATYPES: readonly Datatype[] = [
  {
    name: "hash fields that expire",
    isHeldBy: (info) => formOf(info) !== "redis-7.0",
    amountOf: (info) =>
      counted(
        info.sum(EXPIRING_HASHES),
        "hash with fields that expire",
        "hashes with fields that expire",
      ),
    remedy:
      "Use Redis 7.4, Valkey 9 or later as the new server, or remove the TTLs with HPERSIST.",
  },
  ...DATA_TYPES.flatMap(newerType),
  {
    name: "set members that expire",
    isHeldBy: () => false,
    amountOf: (info) =>
      info.number("set_members_expire") > 0
        ? "sets with members that expire"
        : undefined,
    remedy: "Remove the TTLs with SPERSIST.",
  },
  {
    name: STREAM_STATE,
    isHeldBy: isRedis88,
    amountOf: (info) =>
      !mayHaveStreamState(info)
        ? undefined
        : info.isLsm
        ? `${STREAM_STATE}, if any`
        : STREAM_STATE,
  },
  {
    name: "BLESS flags",
    isHeldBy: () => false,
    amountOf: (info) => counted(info.number("blessed_keys"), "BLESS flag"),
  },
];

function lackedBy(info: Info): readonly Datatype[] {
  return info.isAikv ? [] : DATATYPES.filter((type) => !type.isHeldBy(info));
}

function namesOf(types: readonly Datatype[]): string {
  return types.map(({ name }) => name).join(", ");
}

/** Data of the old server that the new one has no place for. */
export function checkDatatypes(
  { info: from }: BriefFacts,
  { info: to }: BriefFacts,
): Found {
  return lackedBy(to).flatMap(({ amountOf, remedy }): Found => {
    const amount = amountOf(from);
    if (amount === undefined) return [];
    return remedy === undefined
      ? loss(`${amount}: ${to.product} does not preserve them`)
      : stop(`${amount}: ${to.product} does not support such data. ${remedy}`);
  });
}

/** Settings by which a replica of AiKv misses what only Redis 8.8 has in its streams. */
export function checkStreamLink(from: ServerFacts, to: ServerFacts): Found {
  if (from.info.isAikv === to.info.isAikv) return [];
  const [aikv, other] = from.info.isAikv ? [from, to] : [to, from];
  const { product } = other.info;
  const isUsed = mayHaveStreamState(aikv.info) || other.info.isSince(8, 6);
  if (other.lacksEval && !aikv.lacksEval) {
    const text =
      `${product} has no EVAL, so as a replica of AiKv it would discard XADD IDMP, XCFGSET and XNACK. ` +
      "Give both servers the same rename-command lines.";
    return isUsed ? risk("scripts", text) : note(text);
  }
  if (!isRedis88(other.info)) return [];
  const missed = (condition: string): Found => {
    const text =
      `${STREAM_STATE} are not replicated to ${product} ${condition}`;
    return other === to ? loss(text) : note(text);
  };
  if (aikv.lacksEval) return missed("while AiKv has no EVAL");
  return other.settings.get("repl-rdb-channel") === "no"
    ? missed("in a full sync while it has repl-rdb-channel no")
    : [];
}

/** Notes on data that the checks cannot see: written after the switch, or on disk only. */
export function datatypeNotes(from: Info, to: Info): Found {
  const other = to.isAikv ? from : to;
  if (other.isAikv || !to.isAikv && !from.isLsm) return [];
  const { refused = [], dropped = [] } = Object.groupBy(
    lackedBy(other),
    ({ remedy }) => remedy === undefined ? "dropped" : "refused",
  );
  const limits = `${other.product} does not support ${namesOf(refused)}`;
  const text = to.isAikv
    ? `If you need to switch back: ${limits}, and does not preserve ${
      namesOf(dropped)
    }.`
    : `${limits}. If keys on disk are of these kinds, replication will fail.`;
  return note(text);
}
