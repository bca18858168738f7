/** The memory engine's two tiers, as the overview lists them. */

import { formatBytes, formatCount } from "../keys/format.ts";
import { type Info, numberOf } from "./info.ts";

/** Names and values; none while the second tier holds nothing. */
export function tierFacts(info: Info): [name: string, value: string][] {
  if (numberOf(info, "aikv_second_tier_bytes") === 0) return [];
  const bytes = (field: string) => formatBytes(numberOf(info, `aikv_${field}`));
  const count = (field: string) => formatCount(numberOf(info, `aikv_${field}`));
  const use = (tier: string) =>
    `${bytes(`${tier}_bytes`)} of ${bytes(`${tier}_max_bytes`)}`;
  const saving: [string, string][] =
    numberOf(info, "aikv_compression_saved_bytes") > 0
      ? [["Saved by compression", bytes("compression_saved_bytes")]]
      : [];
  return [
    ["First tier", use("first_tier")],
    ["Keys in first tier", count("first_tier_keys")],
    ["Second tier", use("second_tier")],
    ["Keys in second tier", count("second_tier_keys")],
    ["Promotions", count("tier_promotions")],
    ["Demotions", count("tier_demotions")],
    ...saving,
  ];
}
