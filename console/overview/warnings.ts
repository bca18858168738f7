/** Troubles of a server, also those to come, in words. */

import { linkDownText } from "../cluster/replication.ts";
import { formatBytes } from "../keys/format.ts";
import { evictionPolicyOf, hasLsmEngine, type Info, numberOf } from "./info.ts";

/** Shares of a limit from which on it is worth a word. */
const MEMORY_SHARE = 0.9;
const CLIENTS_SHARE = 0.9;

export function warningsOf(info: Info): string[] {
  const warnings: string[] = [];
  const warn = (isSo: boolean, text: string) => isSo && warnings.push(text);
  const shareOf = (name: string, limit: string) =>
    numberOf(info, limit) === 0
      ? 0
      : numberOf(info, name) / numberOf(info, limit);

  const maxmemory = numberOf(info, "maxmemory");
  const policy = evictionPolicyOf(info);
  const outcome = maxmemory === 0 || policy === "noeviction"
    ? "writes are refused"
    : `keys are evicted (${policy})`;
  const warnOfMemory = (what: string, share: number, limit: string) =>
    warn(
      // The LSM engine uses memory as a cache, which is meant to be full.
      share >= MEMORY_SHARE && !hasLsmEngine(info),
      `${what} at ${
        Math.floor(share * 100)
      } % of ${limit}. At the limit, ${outcome}.`,
    );
  const effective = numberOf(info, "aikv_maxmemory_effective");
  if (effective > 0 && effective !== maxmemory) {
    const limit = `the ${
      formatBytes(effective)
    } that the server can hold on this machine`;
    warnOfMemory(
      "Memory is",
      shareOf("used_memory", "aikv_maxmemory_effective"),
      limit,
    );
    warn(
      maxmemory > 0 && !hasLsmEngine(info),
      `maxmemory is larger than ${limit}.`,
    );
  } else {
    warnOfMemory(
      "Memory is",
      shareOf("used_memory", "maxmemory"),
      "maxmemory",
    );
  }
  const clients = shareOf("connected_clients", "maxclients");
  warn(
    clients >= CLIENTS_SHARE,
    `${
      Math.floor(clients * 100)
    } % of the connections that maxclients allows are in use.`,
  );
  warn(
    info.get("master_link_status") === "down",
    linkDownText(numberOf(info, "master_link_down_since_seconds")),
  );
  warn(
    info.get("rdb_last_bgsave_status") === "err",
    "The last snapshot failed. See the server log.",
  );
  return warnings;
}
