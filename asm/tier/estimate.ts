/** Estimates what compression would save while it is off, by the same steps that it would take. */
import { databaseKeys, databaseRandom, databasesCount } from "../keyspace/database";
import { entryUsage } from "../keyspace/entry_value";
import { random32 } from "../keyspace/random";
import {
  isCompressing,
  isSampling,
  learnedRatio,
  learningConfigure,
  learningStep,
  PAYING_RATIO,
  sampleBegin,
  sampleClose,
  setProbing,
} from "./learning";
import { hasRecordForm, recordMake } from "./record_value";
import { RECORD_BYTES_MAX } from "./state";

const SAMPLE_BYTES: f64 = 256 * 1024;
const DRAWS_MAX: f64 = 8192;
/** Larger values take too long to serialize. */
const VALUE_BYTES_MAX: f64 = 32 * 1024;
/** At most this share of the keys is drawn, because a key that is drawn twice compresses too well. */
const DRAWN_SHARE: f64 = 1.0 / 8;

const record: u32 = <u32>memory.data(RECORD_BYTES_MAX, 8);

/** The share of the sampled keys and values that compression would save; 0 if it would not pay. */
export function tierEstimateSaving(): f64 {
  if (isCompressing) unreachable();
  let keys: f64 = 0;
  for (let db: u32 = 0; db < databasesCount(); db++) keys += <f64>databaseKeys(db);
  learningConfigure(SAMPLE_BYTES, Infinity);
  setProbing(true);
  sampleBegin();
  for (let draws = min<f64>(keys * DRAWN_SHARE, DRAWS_MAX); draws >= 1 && isSampling(); draws--) {
    let place = floor<f64>(<f64>random32() / 4294967296.0 * keys);
    let db: u32 = 0;
    for (; place >= <f64>databaseKeys(db); db++) place -= <f64>databaseKeys(db);
    const entry = databaseRandom(db);
    if (hasRecordForm(entry) && entryUsage(entry) <= VALUE_BYTES_MAX) recordMake(record, entry, 0);
  }
  setProbing(false);
  sampleClose();
  while (learningStep());
  const ratio = learnedRatio();
  learningConfigure(0, 0);
  return ratio <= PAYING_RATIO ? 1 - ratio : 0;
}
