/** Becomes the owner of a directory that this process has locked, or of data in memory. */

import process from "node:process";
import type { Stream } from "../../src/base/interfaces.ts";
import { memoryStreams } from "../../src/base/memory_stream.ts";
import type { Platform } from "../../src/base/platform.ts";
import { SystemClock } from "../../src/platform/clock.ts";
import { NodeFiles } from "../../src/platform/node/files.ts";
import type { Session } from "../../src/sharing/backend.ts";
import { Backlog } from "../../src/sharing/backlog.ts";
import type { OwnerMessage } from "../../src/sharing/messages.ts";
import type { Database } from "../../src/sharing/node/database.ts";
import type { Owner, Peer } from "../../src/sharing/owner.ts";
import type { Settings } from "../../src/sharing/settings.ts";
import type { Config, OpenOptions } from "../aikv.d.ts";
import type { OwnerPort } from "../database/link.ts";
import { Guest } from "../owner/guest.ts";
import { Ownership } from "../owner/open.ts";
import { DURABLE } from "../settings.ts";
import { setQuietTimer } from "../timer.ts";
import type { Claim } from "./claim.ts";
import { ScratchFiles } from "./scratch_files.ts";

/** A process that was about to exit, and is still there after so long, admits others again. */
const EXIT_MS = 50;

export interface OwnRequest {
  /** Undefined for data in memory. */
  readonly claim: Claim | undefined;
  readonly options: OpenOptions;
  readonly inherited: Settings | undefined;
  /** The application's `Date.now`, which a test may replace. */
  readonly unixMs: () => number;
}

/** The way to an owner in this thread. Its messages are calls. */
function localPort(owner: Owner, database: Database): OwnerPort {
  let onMessage: (message: OwnerMessage) => void = () => {};
  let session: Session | undefined;
  let isEnded = false;
  const peer: Peer = {
    kind: "local",
    send: (message) => onMessage(message),
    backlog: new Backlog(),
    close: () => void (isEnded = true),
  };
  const accept = (stream: Stream): void => database.accept(stream);
  return {
    listen: (listener) => void (onMessage = listener),
    send: (message) => owner.receive(peer, message),
    run: (call, delay) =>
      (session ??= owner.sessionOf(peer)!).request(call, delay),
    accept,
    openClient() {
      const [stream, servers] = memoryStreams();
      accept(servers);
      return Promise.resolve({ stream, doubt: () => database.diskProblem });
    },
    close(): void {
      onMessage = () => {};
      // The owner has refused its own member.
      if (!isEnded && database.isOpen) database.close(() => {});
    },
  };
}

/** Rejects if the server does not start. The claim is released with the server. */
export async function ownDatabase(
  host: Platform,
  { claim, options, inherited, unixMs }: OwnRequest,
): Promise<OwnerPort> {
  const scratch = claim === undefined ? new ScratchFiles() : undefined;
  // A process that ends by itself leaves no call of the others in doubt.
  const handOver = async (): Promise<void> => {
    if (!claim?.hasHeirs) return;
    await database.handOver().catch(() => ownership.owner.dismiss());
    setQuietTimer(() => database.reopen(), EXIT_MS);
  };
  const watchExit = (): void => {
    process.off("beforeExit", handOver);
    if (claim?.hasHeirs) process.on("beforeExit", handOver);
  };
  const ownership: Ownership = new Ownership(
    host.random,
    {
      isLasting: claim !== undefined,
      hasHeirs: () => claim?.hasHeirs === true,
      onMembers(presences): void {
        claim?.announce(presences);
        watchExit();
      },
      onExit(): void {
        process.off("beforeExit", handOver);
        claim?.stopListening();
      },
      unlock(): void {
        scratch?.discard();
        claim?.release();
      },
    },
    options,
    inherited,
  );
  const { acceptor, config, owner } = ownership;
  const guest = new Guest(
    { ...host, clock: new SystemClock(undefined, unixMs) },
    scratch ?? new NodeFiles(),
    { ...options, config },
  );
  claim?.serve(
    (stream, secrets) => acceptor.admit(stream, secrets),
    guest.note,
  );
  const needed = (): Config => {
    if (claim === undefined) return {};
    const { files } = guest.platform;
    files.changeDirectory(claim.directory);
    const isLsm = files.stat(`${config["lsm-dir"] ?? "lsm"}/CURRENT`) !== null;
    return isLsm ? { ...DURABLE, "storage-engine": "lsm" } : DURABLE;
  };
  const database = await ownership.start(guest, needed);
  watchExit();
  return localPort(owner, database);
}
