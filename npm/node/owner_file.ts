/**
 * The file in which the owner of a directory says how to reach it. The socket is elsewhere,
 * because tools that copy or watch a directory fail on one.
 */

import fs from "node:fs";
import { join } from "node:path";
import { newFileMode } from "../../src/platform/_file_modes.ts";
import { PROTOCOL, type Secrets } from "../../src/sharing/transport/wire.ts";

const NAME = "aikv.owner";
const VERSION = 1;

export interface OwnerAddress extends Secrets {
  /** A Unix socket, or a named pipe. */
  readonly path: string;
}

export interface OwnerFile extends OwnerAddress {
  /** The protocol that the owner speaks. */
  readonly protocol?: number;
  /** The sockets of its members (presence.ts). */
  readonly members?: readonly string[];
}

/** It tells a directory from a copy of it, which has the same file. Empty if it is gone. */
export function identityOf(directory: string): string {
  try {
    const { dev, ino } = fs.statSync(directory, { bigint: true });
    return `${dev}:${ino}`;
  } catch {
    return "";
  }
}

/** Undefined if there is none, or one that this user or this version cannot use. */
export function readOwner(directory: string): OwnerFile | undefined {
  try {
    const text = fs.readFileSync(join(directory, NAME), "utf8");
    const { version, identity, ...address } = JSON.parse(text);
    const isValid = version === VERSION &&
      identity === identityOf(directory);
    return isValid ? address : undefined;
  } catch {
    return undefined;
  }
}

/** Those who may write the data files may read it. */
export function writeOwner(
  directory: string,
  address: OwnerAddress,
  members: readonly string[],
): void {
  const path = join(directory, NAME);
  const identity = identityOf(directory);
  fs.rmSync(`${path}.new`, { force: true });
  fs.writeFileSync(
    `${path}.new`,
    JSON.stringify({
      version: VERSION,
      protocol: PROTOCOL,
      identity,
      members,
      ...address,
    }),
    { mode: newFileMode(path), flag: "wx" },
  );
  fs.renameSync(`${path}.new`, path);
}

export function removeOwner(directory: string): void {
  fs.rmSync(join(directory, NAME), { force: true });
}
