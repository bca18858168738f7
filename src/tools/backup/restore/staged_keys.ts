/** Reads the keys that a restore takes from its staged files. */

import { keySlot } from "../../../base/key_slot.ts";
import { ServerError } from "../../common/server.ts";
import type { TargetLimits } from "../../common/cluster/target_limits.ts";
import { RdbCodec, type SnapshotKey } from "../../follow/mod.ts";
import { OWNED, SECONDARY } from "../archive/plan.ts";
import { type BackupParts, checkInterrupt } from "../parts.ts";
import { progressText } from "../words.ts";
import type { Part } from "./staging.ts";

const READ_BYTES = 1024 * 1024;

/** One pass over the keys. */
export interface KeyVisitor {
  /** The name of the pass in the progress bar. */
  readonly label: string;
  /**
   * Takes a key, or the next piece of one. It returns a promise only if it has to wait.
   *
   * @param isOwned false if an earlier key of the same name takes precedence
   */
  visit(key: SnapshotKey, slot: number, isOwned: boolean): Promise<void> | void;
  /** Takes the name of a key that is exempt from eviction, after the key, which may have expired. */
  bless?(db: number, name: Uint8Array, slot: number): void;
  /** Resolves when it can take more. */
  drain(): Promise<void>;
}

/** Visits the keys whose TTL has not passed, and resolves to the number of the others. */
export async function visitKeys(
  parts: BackupParts,
  staged: readonly Part[],
  limits: TargetLimits,
  visitor: KeyVisitor,
): Promise<number> {
  const { screen, platform: { clock, files, readProgramFile } } = parts;
  const { label } = visitor;
  const codec = await RdbCodec.start(readProgramFile("wasm/aikv.wasm"));
  const passes = [OWNED, SECONDARY].flatMap((role) =>
    staged.filter(({ roles }) => roles.includes(role)).map((part) => ({
      ...part,
      role,
    }))
  );
  const totalBytes = passes.reduce(
    (sum, { path }) => sum + files.stat(path)!.sizeBytes,
    0,
  );
  const buffer = new Uint8Array(READ_BYTES);
  let [doneBytes, expiredKeys, isExpired] = [0, 0, false];
  for (const { path, roles, role } of passes) {
    const reader = await codec.openSnapshot(limits);
    reader.onBlessed = (db, name) => {
      const slot = keySlot(name);
      if (roles[slot] === role) visitor.bless?.(db, name, slot);
    };
    const file = files.openPositioned(path);
    for (let offset = 0; !reader.isOver;) {
      const length = await file.readAtInBackground(buffer, offset);
      if (length === 0) throw new ServerError(`${path} is truncated`);
      reader.add(buffer.subarray(0, length));
      for (let key; (key = reader.next()) !== undefined;) {
        const slot = keySlot(key.name);
        if (roles[slot] !== role) continue;
        if (key.isFirst) {
          isExpired = (key.expiryMs ?? Infinity) <= clock.nowMs();
          if (isExpired) expiredKeys++;
        }
        const waiting = isExpired
          ? undefined
          : visitor.visit(key, slot, role === OWNED);
        if (waiting !== undefined) await waiting;
      }
      await visitor.drain();
      checkInterrupt(parts);
      offset += length;
      doneBytes += length;
      screen.status(label, progressText(label, doneBytes, totalBytes));
    }
    file.close();
  }
  return expiredKeys;
}
