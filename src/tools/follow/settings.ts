/** Compares the settings of two servers, which replication does not copy. */

import { toText } from "../../base/byte_string.ts";
import { OPTION_TABLE } from "../../composition/mod.ts";
import { describeOptions } from "../../config/mod.ts";
import type { ServerFacts } from "./facts.ts";
import {
  atCutover,
  difference,
  fixable,
  type Found,
  note,
  risk,
  stop,
} from "./finding.ts";

/** Whether the new server's value can lose data or change results, given that it differs. */
type IsHarmful = (old: string, fresh: string, to: ServerFacts) => boolean;

const ALWAYS: IsHarmful = () => true;
const NEVER: IsHarmful = () => false;
const IF_LOWER: IsHarmful = (old, fresh) => Number(fresh) < Number(old);

/** The values of `appendfsync`, the least durable first. */
const FSYNC_POLICIES = ["no", "everysec", "always"];
const EVENTS = "notify-keyspace-events";
/** The classes of keyspace notifications that `A` stands for. */
const ALL_EVENTS = "g$lshzxetda";

function hasLog({ settings }: ServerFacts): boolean {
  return settings.get("appendonly") === "yes" ||
    settings.get("storage-engine") === "lsm";
}

function lacksEvents(old: string, fresh: string): boolean {
  const sent = fresh.includes("A") ? fresh + ALL_EVENTS : fresh;
  return [...old].some((letter) => !sent.includes(letter));
}

/** The settings that are compared even if they are not copied. A harmful difference prevents the cutover. */
const COMPARED: Readonly<Record<string, IsHarmful>> = {
  "maxmemory": NEVER,
  "maxmemory-policy": ALWAYS,
  "maxmemory-db-policy": ALWAYS,
  "maxclients": NEVER,
  "databases": NEVER,
  "appendonly": (_old, _fresh, to) => !hasLog(to),
  "appendfsync": (old, fresh) =>
    FSYNC_POLICIES.indexOf(fresh) < FSYNC_POLICIES.indexOf(old),
  "save": (_old, fresh, to) => fresh === "" && !hasLog(to),
  "min-replicas-to-write": IF_LOWER,
  "min-replicas-to-acknowledge": IF_LOWER,
  "lua-transactional": ALWAYS,
  "search-default-dialect": ALWAYS,
  "search-default-scorer": ALWAYS,
  "search-partial-access": ALWAYS,
};

const NOT_COPIED = [
  // These two could weaken the new server's protection.
  "acl-pubsub-default",
  "sanitize-dump-payload",
  // Valkey has another default, and clients see no difference.
  "lazyfree-lazy-user-flush",
];

/** The defaults of the options that are copied: those that all nodes of a cluster share. */
const COPIED: ReadonlyMap<string, string> = new Map(
  describeOptions(OPTION_TABLE).flatMap(({ options }) => options)
    .filter(({ name }) =>
      OPTION_TABLE.scopeOf(OPTION_TABLE.find(name)!.option) === "cluster" &&
      !NOT_COPIED.includes(name)
    ).map(({ name, defaultText }) => [name, defaultText]),
);

/** The parameters of new keys. Redis replicates the commands that create them without these. */
const TYPE_DEFAULTS = /^(?:bf|cf|ts|stream-idmp)-/;
/** Redis 8.12 replicates JSON writes without the paths that this option has created for them. */
const DEEP_PATHS = "json-auto-create-deep-paths";

/** Reports the settings that differ, with the commands that copy them. */
export function checkSettings(from: ServerFacts, to: ServerFacts): Found {
  if (
    from.settings.get(DEEP_PATHS) === "yes" &&
    to.settings.get(DEEP_PATHS) !== "yes"
  ) {
    return stop(
      `The old server has ${DEEP_PATHS} yes, so the new one would lose JSON writes below a missing path. ` +
        "Restart the old one without that option, or migrate with an RDB file.",
    );
  }
  if (from.settings.size === 0 || to.settings.size === 0) {
    const side = from.settings.size === 0 ? "old" : "new";
    return atCutover(
      "settings",
      `The ${side} server refuses CONFIG GET, so no settings are copied. Set them on the new one yourself, above all ${EVENTS} and maxmemory-policy.`,
    );
  }
  const names = new Set([...Object.keys(COMPARED), ...COPIED.keys()]);
  return [...names].flatMap((name) => checkSetting(name, from, to));
}

/** A value that the operator has chosen for the new server is never overwritten. */
function checkSetting(name: string, from: ServerFacts, to: ServerFacts): Found {
  const old = from.settings.get(name);
  const fresh = to.settings.get(name);
  const initial = COPIED.get(name);
  if (old === undefined || old === fresh) return [];
  if (fresh === undefined) {
    const isLost = COMPARED[name] === ALWAYS && old !== initial;
    const text = `${name}: "${old}" on the old server, unknown to the new one`;
    return isLost ? atCutover("settings", text) : [];
  }
  const text = toText(
    `${name}: "${old}" on the old server, "${fresh}" on the new one`,
  );
  const isForNewKeys = TYPE_DEFAULTS.test(name);
  const isUrgent = isForNewKeys && !from.info.isAikv;
  if (name === EVENTS && !lacksEvents(old, fresh)) return [];
  if (name === EVENTS || fresh === initial) {
    const value = name === EVENTS ? fresh + old : old;
    const command = ["CONFIG", "SET", name, value];
    return fixable(isUrgent ? "defaults" : "settings", text, command, to);
  }
  if (isUrgent) {
    const effect = "Keys that are created during the migration would differ";
    return risk("defaults", `${text}. ${effect}.`);
  }
  return isForNewKeys || COMPARED[name]?.(old, fresh, to)
    ? atCutover("settings", `${text}. Change it with CONFIG SET.`)
    : difference(text);
}

/** Reports the state of the old server that no command reads or sets. */
export function checkUncopied(from: ServerFacts, to: ServerFacts): Found {
  const enabled = from.disabled.filter((name) => !to.disabled.includes(name));
  return [
    ...enabled.length === 0 ? [] : atCutover(
      "settings",
      `Only the old server has renamed or removed ${
        enabled.join(", ")
      }. Give the new one the same rename-command lines.`,
    ),
    ...from.info.number("number_of_cached_scripts") === 0 ? [] : note(
      "Cached scripts cannot be read from the old server, so EVALSHA gets NOSCRIPT until clients load them again.",
    ),
  ];
}
