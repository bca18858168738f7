/** Where the data of a browser's database are: in a worker of this page, or of another. */

import { within } from "../../src/base/sleep.ts";
import { failure, failureOf, otherProtocol } from "../../src/sharing/errors.ts";
import type { Settings } from "../../src/sharing/settings.ts";
import { portOn } from "../../src/sharing/transport/port.ts";
import type { OpenOptions } from "../aikv.d.ts";
import {
  Link,
  type OwnerPort,
  type Place,
  type Sighting,
} from "../database/link.ts";
import {
  connect,
  dataLockOf,
  holdMembership,
  isOfThisProtocol,
  PortStream,
  survey,
  tryLock,
} from "./channels.ts";
import {
  type Beginning,
  type FileUrls,
  NO_SECRETS,
  type Report,
} from "./messages.ts";
import { copyFiles, findFiles, startWorker, workerFailure } from "./program.ts";

/** So long a newcomer leaves the lock to the members, whose timers are slow in a hidden tab. */
const YIELD_MS = 5000;

/** Without copies, a file is fetched when it is needed, and a failure is reported then. */
function ignore(): void {}

/** Resolves to whether the worker has become the owner. */
function begin(
  worker: Worker,
  beginning: Beginning,
  { onLog }: OpenOptions,
): Promise<boolean> {
  return new Promise((resolve, reject) => {
    worker.onmessage = ({ data }) => {
      const report = data as Report;
      if (report.kind === "log") onLog?.(report.line);
      else if (report.kind === "failed") reject(failureOf(report.words));
      else resolve(report.kind === "ready");
    };
    worker.onerror = () => reject(workerFailure(beginning.files));
    worker.postMessage(beginning);
  });
}

/** `data`, `./data` and `/data/` are one directory. */
function nameOf(directory: string): string {
  const parts = directory.split("/").filter((part) =>
    !["", "."].includes(part)
  );
  return encodeURIComponent(parts.join("/"));
}

class BrowserPlace implements Place {
  readonly directory: string | undefined;
  readonly presence = "";
  readonly #name: string | undefined;
  readonly #options: OpenOptions;
  /** Aborts when the page is about to be frozen. */
  #awake = new AbortController();
  #isMember = false;
  #copies: FileUrls | undefined = undefined;

  constructor(directory: string | undefined, options: OpenOptions) {
    this.directory = directory;
    this.#name = directory && nameOf(directory);
    this.#options = options;
  }

  async seek(): Promise<Sighting | undefined> {
    if (this.#name === undefined) return undefined;
    const { signal } = this.#awake;
    const { address, hasMembers } = await survey(this.#name);
    if (address === undefined && !hasMembers) return undefined;
    return {
      address: address ?? "members",
      yieldMs: () => Promise.resolve(hasMembers ? YIELD_MS : 0),
      async connect(): Promise<OwnerPort | undefined> {
        if (address === undefined) return undefined;
        if (!isOfThisProtocol(address)) throw otherProtocol();
        return portOn(await connect(address, signal), NO_SECRETS);
      },
    };
  }

  async own(inherited: Settings | undefined): Promise<OwnerPort | undefined> {
    const [name, { signal }] = [this.#name, this.#awake];
    if (name !== undefined && (await survey(name)).isLocked) return undefined;
    const fromSite = async (): Promise<OwnerPort | undefined> =>
      await this.#start(await findFiles(), inherited, signal);
    if (this.#copies === undefined) return await fromSite();
    // A content security policy may forbid the copies.
    return await this.#start(this.#copies, inherited, signal).catch(fromSite);
  }

  /**
   * Keeps the program's files for a directory. Other tabs depend on this one, also when the
   * network is down or the site has moved on to another release.
   */
  async keepCopies(): Promise<FileUrls | undefined> {
    if (this.#name === undefined || this.#options.preload === false) return;
    return this.#copies = await copyFiles();
  }

  async #start(
    files: FileUrls,
    inherited: Settings | undefined,
    signal: AbortSignal,
  ): Promise<OwnerPort | undefined> {
    const [name, options] = [this.#name, this.#options];
    const worker = startWorker(files);
    const terminate = (): void => {
      worker.terminate();
      signal.removeEventListener("abort", terminate);
    };
    signal.addEventListener("abort", terminate);
    let isOwner: boolean | undefined = false;
    try {
      if (signal.aborted) return undefined;
      const beginning = { name, options: cloneable(options), inherited, files };
      const begun = begin(worker, beginning, this.#options);
      const { timeout = Infinity } = options;
      isOwner =
        await (timeout && timeout < 2 ** 31
          ? within(begun, timeout, undefined)
          : begun);
    } finally {
      if (!isOwner) terminate();
    }
    if (isOwner === undefined) {
      throw failure("AIKV_NOT_STARTED", "AiKv did not open within the timeout");
    }
    if (!isOwner) return undefined;
    const { port1, port2 } = new MessageChannel();
    worker.postMessage({ port: port2 }, [port2]);
    this.keepCopies().then(
      (copies) => copies && worker.postMessage({ copies }),
      ignore,
    );
    return { ...portOn(new PortStream(port1), NO_SECRETS), close: terminate };
  }

  /** Lets go of all locks at once. */
  suspend(): void {
    this.#awake.abort();
  }

  resume(): void {
    this.#awake = new AbortController();
    if (this.#isMember) this.announce();
  }

  /** Tells newcomers that this page would take over. */
  announce(): void {
    if (this.#options.exclusive) return;
    this.#isMember = true;
    holdMembership(this.#name!, this.#awake.signal);
  }
}

/** An unknown option may be anything. */
function cloneable(options: OpenOptions): Beginning["options"] {
  const { config, exclusive, timeout, closeTimeout } = options;
  return { config: config || {}, exclusive, timeout, closeTimeout };
}

/**
 * A page in the back/forward cache, or a frozen one, keeps its locks and cannot answer. It gets no
 * time to hand over, so it ends its worker as if it were closed, and joins again when it is back.
 * Returns what ends that.
 */
function followLifecycle(link: Link, place: BrowserPlace): () => void {
  const { document } = globalThis as { document?: EventTarget };
  const listening = new AbortController();
  let isSuspended = false;
  const follow = (isFrozen: boolean) => (event: Event): void => {
    // A page that is not kept loses its locks anyway, and may still send its last calls.
    const isKept = (event as { persisted?: boolean }).persisted !== false;
    if (isFrozen === isSuspended || !isKept) return;
    isSuspended = isFrozen;
    for (const one of [place, link.member]) {
      one[isFrozen ? "suspend" : "resume"]();
    }
  };
  const stop = (): void => {
    listening.abort();
    place.suspend();
  };
  link.closed.then(stop, stop);
  if (document === undefined) return stop;
  const { signal } = listening;
  globalThis.addEventListener("pagehide", follow(true), { signal });
  globalThis.addEventListener("pageshow", follow(false), { signal });
  document.addEventListener("freeze", follow(true), { signal });
  document.addEventListener("resume", follow(false), { signal });
  return stop;
}

/**
 * A browser may evict a site's data unless they are marked as persistent. Only a page can ask
 * for that, and Firefox lets the user answer, so nothing waits for it.
 */
async function requestPersistence({ onLog }: OpenOptions): Promise<void> {
  const { storage } = navigator;
  if (await storage.persisted() || await storage.persist?.()) return;
  onLog?.(
    "The browser has not granted persistent storage: it may evict the database when its disk is full.",
  );
}

/** Resolves when it has joined the database of a directory, or started one in memory. */
export async function linkTo(
  directory: string | undefined,
  options: OpenOptions,
): Promise<Link> {
  const place = new BrowserPlace(directory, options);
  if (options.preload) await place.keepCopies();
  const link = new Link(place, options);
  const stop = directory === undefined
    ? () => {}
    : followLifecycle(link, place);
  await link.open().catch((error) => {
    stop();
    throw error;
  });
  if (directory === undefined) return link;
  place.announce();
  place.keepCopies().catch(ignore);
  requestPersistence(options).catch(ignore);
  return link;
}

/** Deletes the files of a database. */
export async function destroyDirectory(directory: string): Promise<void> {
  const name = nameOf(directory);
  const unlock = await tryLock(dataLockOf(name));
  if (unlock === undefined) {
    throw failure(
      "AIKV_LOCKED",
      `AiKv: ${directory} is open, and was not deleted`,
    );
  }
  try {
    const root = await navigator.storage.getDirectory();
    await (await root.getDirectoryHandle("aikv")).removeEntry(name, {
      recursive: true,
    });
  } catch (error) {
    const { name: kind, message } = error as Error;
    if (kind === "NotFoundError") return;
    throw failure(
      "AIKV_FAILED",
      `AiKv: cannot delete ${directory}: ${message}`,
    );
  } finally {
    unlock();
  }
}
