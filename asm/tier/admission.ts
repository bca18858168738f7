/**
 * Whether a key of the second tier that has been used stays in a full first tier.
 *
 * Some stay by chance, so keys that are used often end up there. With compression, a use of
 * the second tier costs much more, and so does the key that must make room. A key then also
 * stays if it was used shortly before, which a table of fingerprints tells, as 2Q's ghost queue does.
 */
import { random32 } from "../keyspace/random";

/** One in so many uses admits a key by chance. */
const ODDS: u32 = 32;
const ODDS_WITH_GHOSTS: u32 = 1024;
/** The table has a place for so many bytes of the memory limit. */
const LIMIT_BYTES_PER_GHOST: f64 = 49152;
const GHOSTS_MIN: f64 = 64;
const GHOSTS_MAX: u32 = 131072;

const ghosts: u32 = <u32>memory.data(GHOSTS_MAX * 2, 2);
let ghostCount: u32 = 0;
/** Whether no other key would make room. */
let isClosed: bool = false;

/** Sets the memory limit with compression, or 0 without. */
export function admissionConfigure(limitBytes: f64): void {
  const count = min<f64>(max<f64>(limitBytes / LIMIT_BYTES_PER_GHOST, GHOSTS_MIN), <f64>GHOSTS_MAX);
  ghostCount = limitBytes == 0 ? 0 : <u32>count;
  isClosed = false;
}

export function setAdmissionClosed(value: bool): void {
  isClosed = value;
}

/** Notes a use of the key with this hash, and decides. */
export function isAdmitted(hash: u64): bool {
  if (ghostCount == 0) return random32() % ODDS == 0;
  if (isClosed) return false;
  const place = ghosts + ((<u32>hash % ghostCount) << 1);
  const fingerprint = <u16>(hash >> 48);
  const isRecent = load<u16>(place) == fingerprint;
  store<u16>(place, isRecent ? ~fingerprint : fingerprint);
  return isRecent || random32() % ODDS_WITH_GHOSTS == 0;
}
