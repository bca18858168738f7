/** Commands that several shards run, each its part, with one reply for the client. */

import { fromBytes, toBytes } from "../../base/byte_string.ts";
import type { Random } from "../../base/interfaces.ts";
import { APART, type Errands } from "./errands.ts";
import {
  arrayOf,
  elements,
  errorReply,
  interleave,
  join,
  numberOf,
} from "./joined_replies.ts";
import { type Group, type Plan, UNSERVED } from "./plan.ts";
import { isError, ReplyError } from "../../base/resp/replies.ts";
import { cursorOf, marksOf, placeOf, type ScanPlace } from "./scan_cursor.ts";
import { listKeys, scanSlots, type SlotPlaces } from "./slot_scan.ts";

/** A shard that has slots, and so may have data. */
export interface ShardPlace {
  readonly id: string;
  /** One of its slots. */
  readonly slot: number;
  /** 0 if this node leads it, and 2 if its leader has gone. */
  readonly distance?: number;
}

/** The cluster's catalog, for the commands that change functions and scripts. */
export interface CodeCatalog {
  readonly isOn: boolean;
  /** Whether the catalog takes a command's change from one shard to all nodes. */
  spreads(command: readonly Uint8Array[]): boolean;
}

/** The cluster as it is known at the moment. */
export interface Places extends Partial<SlotPlaces> {
  shards(): readonly ShardPlace[];
  /** Nodes that lead no shard with slots. */
  replicas(): readonly string[];
}

/** A command of which several shards run a part. */
export interface DividedCommand {
  readonly plan: Extract<
    Plan,
    { readonly kind: "parts" | "everywhere" | "scan" | "random" }
  >;
  /** Its arguments, the name included; for a subcommand, that of its container is the first. */
  readonly command: readonly Uint8Array[];
}

const NO_SHARDS = errorReply(UNSERVED);

/**
 * Runs the parts of a command, and resolves to its reply. Rejects with `ErrandLost` if
 * nobody knows what has become of one that may have changed something.
 */
export async function runDivided(
  command: DividedCommand,
  places: Places,
  errands: Pick<Errands, "run">,
  random: Random,
  catalog?: CodeCatalog,
): Promise<Uint8Array> {
  if (places.shards().length === 0) return NO_SHARDS;
  const { plan } = command;
  try {
    if (plan.kind === "everywhere" && plan.changesCode && catalog?.isOn) {
      return await changeCode(
        command.command,
        plan.at,
        places,
        errands,
        catalog,
      );
    }
    return await run(command, places, errands, random);
  } catch (error) {
    // Such as from a node of another version.
    if (!(error instanceof ReplyError)) throw error;
    return errorReply(
      `ERR Cannot merge the replies of the shards: ${error.message}`,
    );
  }
}

async function run(
  { plan, command }: DividedCommand,
  places: Places,
  errands: Pick<Errands, "run">,
  random: Random,
): Promise<Uint8Array> {
  switch (plan.kind) {
    case "parts": {
      const replies = await Promise.all(
        plan.parts.map((part) => runPart(part, plan, command, errands)),
      );
      return plan.joining === "places"
        ? interleave(
          replies,
          plan.parts.map((part) => part.map(({ place }) => place)),
        )
        : join(replies, plan.joining);
    }
    case "everywhere":
      if (plan.joining === "elements" && hasSlots(places)) {
        return await listKeys(command, places, errands);
      }
      if (plan.at === "nodes") tellReplicas(places, errands, command);
      return join(await runInAll(places, errands, command), plan.joining);
    case "scan":
      return hasSlots(places)
        ? await scanSlots(command, places, errands)
        : await scan(command, places, errands);
    case "random":
      return await randomKey(command, places, errands, random);
  }
}

/**
 * Runs the part of one shard. If its keys turn out to be in several by now, each
 * group goes its own way.
 */
async function runPart(
  part: readonly Group[],
  { trailing, joining }: Extract<Plan, { readonly kind: "parts" }>,
  command: readonly Uint8Array[],
  errands: Pick<Errands, "run">,
): Promise<Uint8Array> {
  const run = (groups: readonly Group[]) => {
    const places = [...groups.flatMap((group) => group.arguments), ...trailing];
    const words = [command[0], ...places.map((place) => command[place])];
    return errands.run(groups[0].slot, words, groups.length > 1);
  };
  const reply = await run(part);
  const isWhole = part.length === 1 ||
    fromBytes(reply) !== fromBytes(errorReply(APART));
  if (isWhole) return reply;
  const replies = await Promise.all(part.map((group) => run([group])));
  return joining === "places"
    ? interleave(replies, replies.map((_, place) => [place]))
    : join(replies, joining);
}

function hasSlots(places: Places): places is Places & SlotPlaces {
  return places.isCurrent === true;
}

/** They are not waited for: one may be down. */
function tellReplicas(
  places: Places,
  errands: Pick<Errands, "run">,
  command: readonly Uint8Array[],
): void {
  for (const node of places.replicas()) {
    errands.run(node, command).catch(() => {});
  }
}

/** The nearest shard checks and runs the command, and the catalog takes it to the others. */
async function changeCode(
  command: readonly Uint8Array[],
  at: "shards" | "nodes",
  places: Places,
  errands: Pick<Errands, "run">,
  catalog: CodeCatalog,
): Promise<Uint8Array> {
  const [first, ...others] = places.shards()
    .toSorted(({ distance: a = 1 }, { distance: b = 1 }) => a - b);
  const isSpread = catalog.spreads(command);
  const reply = await errands.run(first.slot, command);
  if (isError(reply) || isSpread && catalog.spreads(command)) return reply;
  if (at === "nodes") tellReplicas(places, errands, command);
  // The catalog may have brought the other shards all or a part of the change.
  const again = at === "nodes" ? command : replacing(command);
  const replies = await Promise.all(
    others.map(({ slot }) => errands.run(slot, again)),
  );
  return replies.find((one) =>
    isError(one) && !fromBytes(one).startsWith("-ERR Library not found")
  ) ?? reply;
}

/** The form of a `FUNCTION` command that does not mind libraries that exist. */
function replacing(command: readonly Uint8Array[]): readonly Uint8Array[] {
  const [container, name, payload, policy] = command;
  const replace = toBytes("REPLACE");
  if (/^load$/i.test(fromBytes(name))) {
    return [container, name, replace, command.at(-1)!];
  }
  const isAppending = /^restore$/i.test(fromBytes(name)) &&
    (policy === undefined || /^append$/i.test(fromBytes(policy)));
  return isAppending ? [container, name, payload, replace] : command;
}

function runInAll(
  places: Places,
  errands: Pick<Errands, "run">,
  command: readonly Uint8Array[],
): Promise<Uint8Array[]> {
  return Promise.all(
    places.shards().map(({ slot }) => errands.run(slot, command)),
  );
}

/** One step of a scan, in the shard that the cursor names, while some node cannot scan by slot. */
async function scan(
  [name, cursor, ...options]: readonly Uint8Array[],
  places: Places,
  errands: Pick<Errands, "run">,
): Promise<Uint8Array> {
  const place = placeOf(fromBytes(cursor));
  if (place === undefined) return errorReply("ERR invalid cursor");
  const shards = places.shards();
  const marks = marksOf(shards.map(({ id }) => id));
  const following = [...marks.keys()].filter((mark) => mark >= place.mark);
  // The shards that are left may have gone meanwhile.
  if (following.length === 0) return stepOf("0", arrayOf([]));
  const [mark, next] = following;
  const slot = shards.find(({ id }) => id === marks.get(mark))!.slot;
  const inner = mark === place.mark ? place.cursor : 0n;
  const reply = await errands.run(slot, [
    name,
    toBytes(String(inner)),
    ...options,
  ]);
  if (isError(reply)) return reply;
  const [reached, keys] = elements(reply);
  return stepOf(cursorBehind(reached, mark, next), keys);
}

/** The cursor of the next step, given that of the shard as a bulk string. */
function cursorBehind(
  reached: Uint8Array,
  mark: number,
  next: number | undefined,
): string {
  const cursor = BigInt(fromBytes(reached).split("\r\n")[1]);
  const place: ScanPlace = cursor > 0n
    ? { mark, cursor }
    : { mark: next ?? 0, cursor: 0n };
  return cursorOf(place);
}

function stepOf(cursor: string, keys: Uint8Array): Uint8Array {
  return arrayOf([toBytes(`$${cursor.length}\r\n${cursor}\r\n`), keys]);
}

/** A key of any shard, each shard as likely as it has keys. */
async function randomKey(
  command: readonly Uint8Array[],
  places: Places,
  errands: Pick<Errands, "run">,
  random: Random,
): Promise<Uint8Array> {
  const shards = places.shards();
  const sizes = await runInAll(places, errands, [toBytes("DBSIZE")]);
  const error = sizes.find(isError);
  if (error !== undefined) return error;
  const counts = sizes.map(numberOf);
  let left = random.fraction() * counts.reduce((sum, count) => sum + count, 0);
  const chosen = counts.findIndex((count) => (left -= count) < 0);
  return await errands.run(shards[Math.max(0, chosen)].slot, command);
}
