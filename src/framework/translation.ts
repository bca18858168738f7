/**
 * Effects of commands that Redis 7.0 does not know, while some replica is a Redis,
 * whose version nobody knows. They go out twice: in older words for a Redis, which
 * AiKv passes over, and as they are for AiKv, as capabilities, which a Redis passes over:
 *
 *   REPLCONF capa aikv:pass
 *   LPUSH …
 *   REPLCONF capa aikv:run capa LMOVEM capa source capa destination …
 *
 * What only Redis 8.8 has a place for stands among the older words in a script, which
 * does nothing on an older Redis or a Valkey.
 */

import type { EffectArgument, Effects } from "../effects/mod.ts";
import type { Call } from "./call.ts";

/** Effects are for Redis only from here on, up to the next one for AiKv. */
export const PASS = "aikv:pass";
/** The capabilities behind this one are a command. */
export const RUN = "aikv:run";

/** Runs its arguments as a command, if the server is new enough for that. */
const SINCE_8_8 =
  "if redis.REDIS_VERSION_NUM >= 0x080800 then redis.pcall(unpack(ARGV)) end";

/** The command leaves nothing that Redis has a place for. */
export const NOTHING = (): void => {};

/**
 * Records for replicas what `tell` emits, and the command itself: what it was rewritten
 * to, or as it came.
 */
export function recordTranslated(
  call: Call,
  effects: Effects,
  tell: () => void,
  rewrites: readonly (readonly EffectArgument[])[] | undefined,
): void {
  const { db } = call;
  if (tell !== NOTHING) {
    effects.emit(db, ["REPLCONF", "capa", PASS]);
    tell();
  }
  for (const words of rewrites ?? [call.effectArgs()]) {
    const values = [RUN, ...words].flatMap((word) => ["capa", word]);
    effects.emit(db, ["REPLCONF", ...values]);
  }
}

/**
 * Emits a command on one key that only a Redis 8.8 is to run. Lua takes some thousand
 * arguments at most.
 */
export function tellNewerRedis(
  call: Call,
  key: EffectArgument,
  command: readonly EffectArgument[],
  db: number = call.db,
): void {
  const { effects, table } = call.services;
  // Replicas have the same `rename-command`, and would discard the whole transaction.
  if (table.find("eval") === undefined) return;
  effects.emit(db, ["EVAL", SINCE_8_8, 1, key, ...command]);
}

/**
 * The current frame is a command of a master's stream: `pass` if what follows is for
 * Redis only, `run` if it was wrapped, and is itself now, undefined if it is a plain one.
 */
export function unwrap({ core, x }: Call): "pass" | "run" | undefined {
  const argc = x.frameCount();
  const word = argc < 3 ? "" : core.text(x.argPtr(2), x.argLength(2));
  if (word === PASS) return "pass";
  if (word !== RUN) return undefined;
  const count = (argc - 3) / 2;
  for (let index = 0; index < count; index++) {
    const from = 2 * index + 4;
    x.frameReplace(index, x.argPtr(from), x.argLength(from));
  }
  x.frameSetCount(count);
  return "run";
}
