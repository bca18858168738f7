/** Kernels of the fast lane for geo commands. */
import {
  areShort,
  effectNumber,
  findToRead,
  hasMemory,
  KEY_OTHER,
  laneDb,
} from "../../../commands/lane_common";
import { argWord } from "../../../commands/lane_words";
import { addKeepingKernel, addReadingKernel } from "../../../commands/kernels";
import { effectArgument, effectBegin, effectEnd, effectsRecording } from "../../../keyspace/effects_log";
import { argLength, argPtr, frameArgc } from "../../../resp/frame";
import { replyInteger } from "../../../resp/reply";
import { geoaddScores, RUN_DONE, zaddAdded, zaddRun, zaddScoreAt, zaddUpdated } from "../commands/zsets";
import { findToWrite } from "../lane";
import { TYPE_ZSET } from "../tag";
import { geodistReply, geohashReply, geoposReply } from "./reply";

const ZADD: u32 = <u32>memory.data<u8>([0x7a, 0x61, 0x64, 0x64]);
const WORD_KM: u64 = 0x6d6b;
const WORD_M: u64 = 0x6d;

/** GEOADD without options. */
function laneGeoadd(): bool {
  if (frameArgc < 5 || frameArgc % 3 != 2 || !hasMemory() || !areShort()) return false;
  if (geoaddScores(2) != 1) return false;
  const entry = findToWrite(frameArgc > 5);
  if (entry == KEY_OTHER || zaddRun(laneDb, entry, 2, 0) != RUN_DONE) return false;
  if (zaddAdded() + zaddUpdated() != 0 && effectsRecording()) recordZadd(frameArgc / 3);
  replyInteger(<i64>zaddAdded());
  return true;
}

/** The effect of GEOADD is a ZADD with the scores of the places. */
function recordZadd(count: u32): void {
  effectBegin(laneDb, 2 + 2 * count);
  effectArgument(ZADD, 4);
  effectArgument(argPtr(1), argLength(1));
  for (let i: u32 = 0; i < count; i++) {
    effectNumber(<i64>zaddScoreAt(i));
    effectArgument(argPtr(4 + 3 * i), argLength(4 + 3 * i));
  }
  effectEnd();
}

/** GEODIST in metres or kilometres. */
function laneGeodist(): bool {
  const unit = frameArgc == 4 ? WORD_M : frameArgc == 5 ? argWord(4) : 0;
  if (unit != WORD_M && unit != WORD_KM) return false;
  const entry = findToRead(TYPE_ZSET);
  if (entry == KEY_OTHER) return false;
  geodistReply(entry, unit == WORD_KM ? 1000 : 1);
  return true;
}

/** GEOPOS and GEOHASH. */
function lanePlaces(asHashes: bool): bool {
  if (frameArgc < 3) return false;
  const entry = findToRead(TYPE_ZSET);
  if (entry == KEY_OTHER) return false;
  if (asHashes) geohashReply(entry);
  else geoposReply(entry);
  return true;
}

export function addGeoKernels(): void {
  addKeepingKernel("geoadd", laneGeoadd);
  addReadingKernel("geodist", laneGeodist);
  addReadingKernel("geohash", (): bool => lanePlaces(true));
  addReadingKernel("geopos", (): bool => lanePlaces(false));
}
