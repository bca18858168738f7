/** The replies of the geo commands. The members that they name are in the argument frame. */
import { writeF64Fixed } from "../../../base/float_print";
import { argLength, argPtr, frameArgc } from "../../../resp/frame";
import {
  replyArray,
  replyBulk,
  replyDoubleText,
  replyInteger,
  replyNull,
  replyNullArray,
  replyText,
} from "../../../resp/reply";
import { foundScore, zsetFind } from "../edit";
import { geoDecode, geoDistance, latitude, longitude, standardHash } from "./hash";
import { geoResultDistance, geoResultScore } from "./results";
import { geoResultReply } from "./search";

const TEXT: u32 = <u32>memory.data(40);
const DISTANCE_DECIMALS: u32 = 4;
const DEGREE_DECIMALS: u32 = 17;
const ALPHABET: string = "0123456789bcdefghjkmnpqrstuvwxyz";

/** Whether a set (0: none) has the member at an argument; its score is in `foundScore`. */
function findArgument(entry: u32, index: u32): bool {
  return entry != 0 && zsetFind(entry, argPtr(index), argLength(index));
}

function replyDistance(distance: f64): void {
  if (isFinite<f64>(distance)) replyBulk(TEXT, writeF64Fixed(TEXT, distance, DISTANCE_DECIMALS));
  else replyText("inf");
}

/** Replies a coordinate without trailing zeros. */
function replyDegrees(degrees: f64): void {
  let length = writeF64Fixed(TEXT, degrees, DEGREE_DECIMALS);
  while (load<u8>(TEXT + length - 1) == 0x30) length--;
  if (load<u8>(TEXT + length - 1) == 0x2e) length--;
  replyDoubleText(TEXT, length);
}

function replyPlace(score: f64): void {
  geoDecode(score);
  replyArray(2);
  replyDegrees(longitude);
  replyDegrees(latitude);
}

/** Replies a standard geohash: 52 bits make ten characters, and the eleventh is always 0. */
function replyHash(score: f64): void {
  const hash = standardHash(score);
  for (let i: u32 = 0; i < 10; i++) {
    store<u8>(TEXT + i, <u8>ALPHABET.charCodeAt(<i32>(hash >> <u64>(47 - i * 5)) & 31));
  }
  store<u8>(TEXT, 0x30, 10);
  replyBulk(TEXT, 11);
}

/** Replies the coordinates of the members from argument 2 on. */
export function geoposReply(entry: u32): void {
  replyArray(frameArgc - 2);
  for (let i: u32 = 2; i < frameArgc; i++) {
    if (findArgument(entry, i)) replyPlace(foundScore);
    else replyNullArray();
  }
}

/** Replies the geohashes of the members from argument 2 on. */
export function geohashReply(entry: u32): void {
  replyArray(frameArgc - 2);
  for (let i: u32 = 2; i < frameArgc; i++) {
    if (findArgument(entry, i)) replyHash(foundScore);
    else replyNull();
  }
}

/** Replies the distance between the members at arguments 2 and 3, in a unit of so many metres. */
export function geodistReply(entry: u32, metres: f64): void {
  if (!findArgument(entry, 2)) return replyNull();
  const first = foundScore;
  if (!findArgument(entry, 3)) return replyNull();
  geoDecode(first);
  const x = longitude;
  const y = latitude;
  geoDecode(foundScore);
  replyDistance(geoDistance(x, y, longitude, latitude) / metres);
}

/** Replies the first `count` results of a search of this set. */
export function geoResultsReply(
  entry: u32,
  count: u32,
  metres: f64,
  withDistance: bool,
  withHash: bool,
  withPlace: bool,
): void {
  const extras = <u32>withDistance + <u32>withHash + <u32>withPlace;
  replyArray(count);
  for (let i: u32 = 0; i < count; i++) {
    if (extras != 0) replyArray(extras + 1);
    geoResultReply(entry, i);
    if (withDistance) replyDistance(geoResultDistance(i) / metres);
    if (withHash) replyInteger(<i64>geoResultScore(i));
    if (withPlace) replyPlace(geoResultScore(i));
  }
}
