/** Compares the settings of two servers, which replication does not copy. */

import { toText } from "../../base/byte_string.ts";
import type { ServerFacts } from "./facts.ts";
import { atCutover, type Found, risk, stop } from "./finding.ts";

/** Whether the new server's value can lose data or change results, given that it differs. */
type IsHarmful = (old: string, fresh: string, to: ServerFacts) => boolean;

const ALWAYS: IsHarmful = () => true;
const NEVER: IsHarmful = () => false;
const IF_LOWER: IsHarmful = (old, fresh) => Number(fresh) < Number(old);

/** The values of `appendfsync`, the least durable first. */
const FSYNC_POLICIES = ["no", "everysec", "always"];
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

/** The settings whose differences are reported. A harmful difference prevents the cutover. */
const SETTINGS: Readonly<Record<string, IsHarmful>> = {
  "maxmemory": NEVER,
  "maxmemory-policy": ALWAYS,
  "maxmemory-db-policy": ALWAYS,
  "maxclients": NEVER,
  "timeout": NEVER,
  "databases": NEVER,
  "proto-max-bulk-len": NEVER,
  "appendonly": (_old, _fresh, to) => !hasLog(to),
  "appendfsync": (old, fresh) =>
    FSYNC_POLICIES.indexOf(fresh) < FSYNC_POLICIES.indexOf(old),
  "save": (_old, fresh, to) => fresh === "" && !hasLog(to),
  "notify-keyspace-events": lacksEvents,
  "client-output-buffer-limit": NEVER,
  "min-replicas-to-write": IF_LOWER,
  "min-replicas-to-acknowledge": IF_LOWER,
  "lua-transactional": ALWAYS,
  "search-default-dialect": ALWAYS,
  "search-default-scorer": ALWAYS,
  "search-partial-access": ALWAYS,
};

/** The parameters of new keys. Redis replicates the commands that create them without these. */
const TYPE_DEFAULTS = /^(?:bf|cf|ts|stream-idmp)-(?!num-threads|libmr)/;
/** Redis 8.12 replicates JSON writes without the paths that this option has created for them. */
const DEEP_PATHS = "json-auto-create-deep-paths";

/** Reports the settings that the new server has not been given. */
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
      `The ${side} server refuses CONFIG GET, so compare the settings yourself.`,
    );
  }
  const defaults = [...from.settings.keys()]
    .filter((name) => TYPE_DEFAULTS.test(name)).sort();
  return [...Object.keys(SETTINGS), ...defaults].flatMap((name): Found => {
    const old = from.settings.get(name);
    const fresh = to.settings.get(name);
    if (old === undefined || fresh === undefined || old === fresh) return [];
    const text = toText(
      `${name}: "${old}" on the old server, "${fresh}" on the new one`,
    );
    if (defaults.includes(name) && !from.info.isAikv) {
      const effect = "Keys that are created during the migration would differ";
      return risk("defaults", `${text}. ${effect}.`);
    }
    return (SETTINGS[name] ?? ALWAYS)(old, fresh, to)
      ? atCutover("settings", text)
      : [{ kind: "copy", text }];
  });
}
