/** Starts the server of a database in this thread, and its owner. */

import { defer } from "../../src/base/defer.ts";
import { EXIT_ENVIRONMENT } from "../../src/base/exit_code.ts";
import { forgetLatin1Buffer } from "../../src/base/latin1.ts";
import { isCodeUnavailable } from "../../src/base/lazy_code.ts";
import { randomId } from "../../src/base/random_id.ts";
import { serve } from "../../src/bin/serve.ts";
import { preload } from "../../src/composition/preload.ts";
import { Storage } from "../../src/persistence/node/storage.ts";
import type { Server } from "../../src/server/server.ts";
import { failure, wordsOf } from "../../src/sharing/errors.ts";
import { Database } from "../../src/sharing/node/database.ts";
import { Inheritance } from "../../src/sharing/node/inheritance.ts";
import {
  discardBequest,
  loadBequest,
} from "../../src/sharing/node/snapshots.ts";
import { Owner } from "../../src/sharing/owner.ts";
import { firstSettings, type Settings } from "../../src/sharing/settings.ts";
import { Acceptor } from "../../src/sharing/transport/acceptor.ts";
import type { Config, OpenOptions } from "../aikv.d.ts";
import { argumentsOf, HOST, optionsText } from "../settings.ts";
import { setQuietTimer } from "../timer.ts";
import type { Guest } from "./guest.ts";

const DEFAULTS: Config = { port: 0, bind: HOST, save: "", loglevel: "warning" };
const CLOSE_TIMEOUT_MS = 5000;
/** The longest that a successor waits for a subscriber of the last owner. */
const GRACE_MS = 3000;
/** Each write of the log names its owner. */
const ID_DIGITS = 12;

/** The part of `OpenOptions` that can be sent to a worker. */
export type OwnerOptions = Omit<OpenOptions, "onLog">;

/** The data of an owner, which it has locked. */
export interface Holding {
  /** Other owners may have them before and after this one. */
  readonly isLasting: boolean;
  /** Whether some would take over, even if they have not joined this owner yet. */
  hasHeirs?(): boolean;
  onMembers(presences: readonly string[]): void;
  /** The server has ended, and nobody is to connect any more. */
  onExit(): void;
  /** Nothing can write any more. */
  unlock(): Promise<void> | void;
}

/** An owner from its lock on. Members that arrive before `start` has ended wait. */
export class Ownership {
  readonly owner: Owner;
  readonly acceptor: Acceptor;
  /** The options of the first owner, on which the files and the access depend. */
  readonly config: Config;
  readonly #options: OwnerOptions;
  readonly #holding: Holding;
  readonly #isSuccessor: boolean;

  constructor(
    random: Parameters<typeof randomId>[0],
    holding: Holding,
    options: OwnerOptions,
    inherited: Settings | undefined,
  ) {
    const id = randomId(random).slice(0, ID_DIGITS);
    const own = options.config || {};
    const settings = inherited ?? firstSettings(id, optionsText(own));
    this.config = inherited ? JSON.parse(inherited.options) : own;
    this.#options = options;
    this.#holding = holding;
    this.#isSuccessor = inherited !== undefined;
    this.owner = new Owner({
      id,
      settings: { ...settings, lineage: settings.lineage || id },
      graceMs: Math.min(GRACE_MS, options.timeout || Infinity),
      setTimer: setQuietTimer,
      defer,
      onMembers: (presences) => holding.onMembers(presences),
    });
    this.acceptor = new Acceptor(this.owner);
  }

  /** After a failure, all is released. */
  async start(guest: Guest, needed: () => Config): Promise<Database> {
    const { owner, acceptor } = this;
    let database: Database | undefined;
    guest.onExit = () => {
      owner.end();
      this.#holding.onExit();
      database?.end();
    };
    const released = guest.released.then(async () => {
      forgetLatin1Buffer();
      await Promise.all([this.#holding.unlock(), acceptor.close()]);
      owner.release(guest.hasFailed ? wordsOf(guest.ending) : undefined);
    });
    try {
      const server = await guest.unlessEnded(this.#serve(guest, needed()));
      if (guest.ending !== undefined) throw guest.ending;
      database = new Database(server, guest, owner, {
        closeTimeoutMs: this.#options.closeTimeout || CLOSE_TIMEOUT_MS,
        isSuccessor: this.#isSuccessor,
        hasHeirs: () => this.#holding.hasHeirs?.() ?? owner.hasOthers,
        preload,
      });
      owner.open(database);
      return database;
    } catch (error) {
      const hasExited = guest.ending !== undefined;
      guest.exit(EXIT_ENVIRONMENT);
      await released;
      if (isCodeUnavailable(error)) {
        throw failure(
          "AIKV_NOT_STARTED",
          `AiKv did not open: ${error.message}`,
        );
      }
      if (!hasExited) throw error;
      throw guest.log.failure("AIKV_NOT_STARTED", "did not open");
    }
  }

  async #serve(guest: Guest, needed: Config): Promise<Server> {
    const { owner } = this;
    const args = argumentsOf(DEFAULTS, needed, this.config);
    if (!this.#holding.isLasting) return await serve(guest.platform, args);
    const inheritance = new Inheritance(owner.settings, this.#isSuccessor);
    const server = await serve(guest.platform, args, {
      configure: (config) => inheritance.configure(config),
      prepare(server): void {
        inheritance.prepare(server);
        server.get(Storage).appendOnly.annotator = {
          read: (line) => owner.journal.read(line),
          distrust: () => owner.distrustJournal(),
          hasLines: () => owner.hasAnnotations,
          takeLines: (isFirst) => owner.takeAnnotations(isFirst),
        };
      },
    });
    if (this.#isSuccessor) await loadBequest(server);
    discardBequest(server);
    await inheritance.complete(server);
    // A program does not live longer for having inherited a port.
    if (this.#isSuccessor) guest.unrefPorts();
    inheritance.follow(server, (change) => owner.publish(change));
    return server;
  }
}
