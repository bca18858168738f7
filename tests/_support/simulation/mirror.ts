/** A key observer for tests: it keeps a description of each key that it observes. */

import { strict as assert } from "node:assert";
import { fromBytes, toBytes } from "../../../src/base/byte_string.ts";
import { CommandTable } from "../../../src/framework/entries.ts";
import type {
  KeyObserver,
  KeySelection,
  KeySubscription,
  ObserverState,
  Services,
} from "../../../src/framework/services.ts";
import type { CommandSpec } from "../../../src/framework/spec.ts";
import { commandOwners, commandSpecs } from "../../../src/composition/mod.ts";
import { TYPE_HASH, TYPE_JSON } from "../../../src/core/mod.ts";
import type { SimulatedServer, World } from "./mod.ts";

/** Describes an entry, so that different values have different descriptions. */
export type Describe = (services: Services, entry: number) => string;

/** `a=1 b=2@5000`: the fields of a hash with their values and deadlines. */
function describeHash({ core }: Services, entry: number): string {
  const { x } = core;
  const fields: string[] = [];
  x.hashEachBegin(entry);
  while (x.hashEachNext()) {
    const whenMs = x.hashEachWhen();
    x.hashEachName();
    const name = core.text(x.hashNamePtr(), x.hashNameLength());
    x.hashEachValue();
    const value = core.text(x.hashValuePtr(), x.hashValueLength());
    fields.push(`${name}=${value}${whenMs === 0n ? "" : `@${whenMs}`}`);
  }
  return fields.sort().join(" ");
}

function describeValue(services: Services, entry: number): string {
  const { core: { x }, json } = services;
  const type = x.entryType(entry);
  if (type === TYPE_HASH) return describeHash(services, entry);
  if (type === TYPE_JSON) return fromBytes(json.text(entry));
  x.digestClear(0);
  assert(x.valueDigest(0, entry));
  return `${x.digestWord(0, 0)},${x.digestWord(0, 1)}`;
}

/** The value, and the key's deadline if it has one. */
const describeEntry: Describe = (services, entry) => {
  const whenMs = services.core.x.expiryOf(entry);
  return describeValue(services, entry) + (whenMs < 0n ? "" : ` @${whenMs}`);
};

/** The mirrors of each server. */
const mirrors = new WeakMap<Services, Map<string, Mirror>>();

/** Mirrors some keys of a server, and counts what it is told. */
export class Mirror implements KeyObserver {
  readonly values = new Map<string, string>();
  readonly subscription: KeySubscription;
  readonly counts = { changes: 0, resets: 0, loads: 0 };
  /** Differences that `MIRROR.CHECK` has found. */
  readonly problems: string[] = [];
  readonly state: { -readonly [K in keyof ObserverState]: ObserverState[K] } = {
    version: "1",
    save: () => [toBytes(JSON.stringify([...this.values]))],
    load: (bytes) => {
      for (
        const [key, value] of JSON.parse([...bytes].map(fromBytes).join(""))
      ) {
        this.values.set(key, value);
      }
      this.counts.loads++;
      return true;
    },
  };

  constructor(
    readonly services: Services,
    name: string,
    readonly selection: KeySelection,
    public describe: Describe = describeEntry,
  ) {
    this.subscription = services.observers.subscribe(name, selection, this);
    const own = mirrors.get(services) ?? new Map<string, Mirror>();
    mirrors.set(services, own.set(name, this));
  }

  changed(key: string, entry: number): void {
    this.counts.changes++;
    if (entry === 0) this.values.delete(key);
    else this.values.set(key, this.describe(this.services, entry));
  }

  reset(): void {
    this.counts.resets++;
    this.values.clear();
  }

  /** What the mirror should hold, from a scan of memory and the LSM store. */
  scan(): Map<string, string> {
    const { core, core: { x }, engine } = this.services;
    const { db, prefixes, types } = this.selection;
    const names = new Set<string>();
    let cursor = 0;
    do {
      cursor = x.scanRun(db, cursor, 256, 0);
      for (let i = 0; i < x.emittedTotal(); i++) {
        const entry = x.emittedAt(i);
        names.add(core.text(x.entryKey(entry), x.entryKeyLength(entry)));
      }
    } while (cursor !== 0);
    const cold = new Set<string>();
    engine.stored.eachCold(
      db,
      undefined,
      (name) => cold.add(fromBytes(name)),
    );
    const found = new Map<string, string>();
    const wasHeld = x.isReplaying();
    x.holdExpiry(1);
    for (const name of [...names, ...cold]) {
      if (!prefixes.some((prefix) => name.startsWith(prefix))) continue;
      const entry = x.find(db, core.putText(name), name.length);
      if (types.includes(x.entryType(entry))) {
        found.set(name, this.describe(this.services, entry));
      }
      if (cold.has(name)) x.coldDrop(db, entry);
    }
    x.holdExpiry(wasHeld);
    return found;
  }

  /** A line for each key in which the mirror differs from a full scan. It does not drain. */
  differences(): string[] {
    const found = this.scan();
    return [...new Set([...found.keys(), ...this.values.keys()])]
      .filter((key) => found.get(key) !== this.values.get(key))
      .map((key) => `${key}: ${this.values.get(key)}, not ${found.get(key)}`);
  }
}

export function mirrorsOf(node: SimulatedServer): Mirror[] {
  return [...mirrors.get(node.server!)?.values() ?? []];
}

/** Waits for the backfills of a server's mirrors, and compares each with a full scan. */
export async function assertMirrored(
  world: World,
  node: SimulatedServer,
): Promise<void> {
  await world.until(
    `the mirrors of ${node.name} are complete`,
    () => mirrorsOf(node).every((one) => one.subscription.progress.isComplete),
  );
  for (const mirror of mirrorsOf(node)) {
    assert.deepEqual([...mirror.problems, ...mirror.differences()], []);
  }
}

const COMMON = {
  since: "1.0.0",
  group: "generic",
  complexity: "O(N)",
  flags: ["readonly"],
  acl: ["keyspace"],
} as const;

const MIRROR_COMMANDS: readonly CommandSpec[] = [{
  ...COMMON,
  name: "mirror.get",
  summary: "Returns what a mirror holds for a key.",
  arity: 3,
  handler(call) {
    const { services, reply } = call;
    services.observers.drain();
    const mirror = mirrors.get(services)!.get(call.argText(1))!;
    reply.text(mirror.values.get(call.argText(2)) ?? "absent");
  },
}, {
  ...COMMON,
  name: "mirror.check",
  summary: "Completes the mirrors, and compares them with a full scan.",
  arity: 1,
  handler({ services, reply }) {
    for (const mirror of mirrors.get(services)!.values()) {
      if (!mirror.subscription.finishBackfill()) continue;
      mirror.problems.push(...mirror.differences());
    }
    reply.ok();
  },
}];

const TABLE = new CommandTable(
  [...commandSpecs(), ...MIRROR_COMMANDS],
  [],
  commandOwners(),
);

/** Gives every process of the world these mirrors before it loads, and the MIRROR commands. */
export function addMirrors(
  world: World,
  selections: Readonly<Record<string, KeySelection>>,
  adjust: (mirror: Mirror) => void = () => {},
): void {
  world.table = TABLE;
  world.onCreated = (server) => {
    for (const [name, selection] of Object.entries(selections)) {
      adjust(new Mirror(server, name, selection));
    }
  };
}
