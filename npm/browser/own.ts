/** The worker's part of a database in a browser: it runs the server. */

import { EXIT_ENVIRONMENT } from "../../src/base/exit_code.ts";
import { PoolFiles } from "../../src/platform/browser/files.ts";
import { browserPlatform } from "../../src/platform/browser/mod.ts";
import {
  MemorySlot,
  REVOCATION_LOOK_MS,
  storedSlots,
} from "../../src/platform/browser/slots.ts";
import { SystemRandom } from "../../src/platform/random.ts";
import { failure } from "../../src/sharing/errors.ts";
import { Guest } from "../owner/guest.ts";
import { Ownership } from "../owner/open.ts";
import { DURABLE } from "../settings.ts";
import { dataLockOf, listen, PortStream, tryLock } from "./channels.ts";
import { type Beginning, NO_SECRETS, type Report } from "./messages.ts";

/** What the worker's entry point provides. */
export interface Scope {
  readFile(path: string): Uint8Array<ArrayBuffer>;
  report(report: Report): void;
}

async function openFiles(name: string | undefined): Promise<PoolFiles> {
  try {
    return await PoolFiles.open(
      name === undefined
        ? () => Promise.resolve(new MemorySlot())
        : await storedSlots(name),
    );
  } catch (error) {
    const text = `AiKv: cannot open ${name}: ${(error as Error).message}`;
    throw failure("AIKV_NOT_STARTED", text);
  }
}

/** Resolves to the function that takes the page's port; undefined if it has reported why not. */
export async function own(
  { name, options, inherited }: Beginning,
  { readFile, report }: Scope,
): Promise<((port: MessagePort) => void) | undefined> {
  const isLasting = name !== undefined;
  const unlock = isLasting ? await tryLock(dataLockOf(name)) : () => {};
  if (unlock === undefined) return void report({ kind: "locked" });
  const ownership: Ownership = new Ownership(
    new SystemRandom(),
    {
      isLasting,
      // Each of them holds a lock that says so.
      onMembers: () => {},
      onExit: () => stopListening(),
      unlock: () => files.release().finally(unlock),
    },
    options,
    inherited,
  );
  const { acceptor, config } = ownership;
  const stopListening = isLasting && !options.exclusive
    ? await listen(name, (stream) => acceptor.admit(stream, NO_SECRETS))
    : () => {};
  const files = await openFiles(name);
  const onLog = (line: string): void => report({ kind: "log", line });
  const guest = new Guest(browserPlatform(files, readFile), files, {
    config,
    onLog,
  });
  await ownership.start(guest, () => isLasting ? DURABLE : {});
  // The request that clears the site's data waits until this worker has ended.
  const look = (): void => {
    if (guest.ending !== undefined) return;
    if (!files.isRevoked) return void setTimeout(look, REVOCATION_LOOK_MS);
    guest.note("The browser has closed the files of the database.");
    guest.exit(EXIT_ENVIRONMENT);
  };
  if (isLasting) look();
  report({ kind: "ready" });
  return (port) => acceptor.admit(new PortStream(port), NO_SECRETS, "own");
}
