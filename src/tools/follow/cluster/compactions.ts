/** Finds the compaction rules of a standalone server that a cluster cannot keep. */

import { fromBytes, toBytes } from "../../../base/byte_string.ts";
import type { Stream } from "../../../base/interfaces.ts";
import { keySlot } from "../../../base/key_slot.ts";
import { RespConnectionError } from "../../../base/resp/client.ts";
import type { Part } from "../../../base/resp/encoder.ts";
import { addressText, type Endpoint } from "../../common/address.ts";
import { scanPageOf } from "../../common/pipeline.ts";
import {
  absenceOf,
  type Info,
  retryDropped,
  ServerError,
} from "../../common/server.ts";
import { count, quoted } from "../../common/words.ts";
import type { ServerFacts } from "../facts.ts";
import { type Found, risk } from "../finding.ts";
import { modulesOf } from "../modules.ts";
import { SERIES_TYPE } from "./snapshot/payload_kind.ts";
import { seriesLinksOf } from "./source/series_links.ts";
import { SourceReader } from "./source/source_reader.ts";

const SCAN_COUNT = "1000";
/** A page is read again if one of its series is deleted meanwhile. */
const ATTEMPTS_MAX = 10;

/** The warning for a rule between two keys (byte strings) in different slots. */
export function brokenRuleText(source: string, destination: string): string {
  const [from, to] = [source, destination].map(quoted);
  return `the new cluster will stop updating ${to} from ${from}, because the keys are in different slots`;
}

/** Scans all time series of a server. Rejects with `ServerError` if it does not answer. */
export async function checkCompactions(
  open: (endpoint: Endpoint) => Promise<Stream>,
  endpoint: Endpoint,
  { info, settings }: ServerFacts,
): Promise<Found> {
  const policy = settings.get("ts-compaction-policy") ?? "";
  const rules = await retryDropped(() => checkRules(open, endpoint, info))
    .catch((error) => {
      throw absenceOf(addressText(endpoint), error);
    });
  return [
    ...rules,
    ...policy === "" ? [] : risk(
      "compactions",
      "The old server has a ts-compaction-policy. A cluster puts the compactions of a new series in its slot, " +
        "so one without a hash tag gets {temp}_MAX_1000 instead of temp_MAX_1000.",
    ),
  ];
}

async function checkRules(
  open: (endpoint: Endpoint) => Promise<Stream>,
  endpoint: Endpoint,
  info: Info,
): Promise<Found> {
  // AiKv counts only the series that are in memory.
  const mayHaveSeries = info.isAikv
    ? info.get("time_series") !== "" &&
      (info.number("time_series") > 0 || info.isLsm)
    : modulesOf(info).includes("timeseries");
  if (!mayHaveSeries) return [];
  const reader = await SourceReader.open(await open(endpoint), endpoint);
  let [total, example] = [0, ""];
  try {
    for (const db of info.databases) {
      for await (const [name, reply] of seriesOf(reader, db)) {
        for (const { destination } of seriesLinksOf(reply).rules) {
          if (keySlot(toBytes(destination)) === keySlot(name)) continue;
          example ||= brokenRuleText(fromBytes(name), destination);
          total++;
        }
      }
    }
  } finally {
    reader.close();
  }
  return total === 0 ? [] : risk(
    "compactions",
    `${
      count(total, "compaction rule")
    } will be lost. For example, ${example}. RENAME the keys of each rule to have the same hash tag.`,
  );
}

/** The name of each series in a database, with its `TS.INFO`. */
async function* seriesOf(
  reader: SourceReader,
  db: number,
): AsyncGenerator<[name: Uint8Array, info: Uint8Array]> {
  let problem = "";
  const read = (commands: Part[][]) =>
    reader.readCopy(db, commands, (reason) => problem = reason);
  for (let cursor = "0", failures = 0; failures < ATTEMPTS_MAX;) {
    const scan = await read([
      ["SCAN", cursor, "TYPE", SERIES_TYPE, "COUNT", SCAN_COUNT],
    ]);
    if (scan === undefined) break;
    const [next, names] = scanPageOf(scan.results[0]);
    const infos = names.length === 0
      ? []
      : (await read(names.map((name) => ["TS.INFO", name])))?.results;
    failures = infos === undefined ? failures + 1 : 0;
    if (infos === undefined) continue;
    for (const [at, name] of names.entries()) yield [name, infos[at]];
    cursor = next;
    if (cursor === "0") return;
  }
  if (reader.isClosed) throw new RespConnectionError(problem);
  throw new ServerError(
    `The time series of the old server cannot be read: ${problem}`,
  );
}
