/**
 * Keys on their way to another server, and the clients whose commands wait for
 * them to arrive. From the moment that a key is serialised until its fate is
 * known, nobody may change it, nor read it if it is to leave: its new master may
 * have changed it already. Decision 0032 says why.
 */

import type { Core } from "../../core/mod.ts";
import type { Client } from "../../framework/client.ts";
import {
  ACL_BITS,
  type CommandEntry,
  FLAG_BITS,
} from "../../framework/entries.ts";
import { FrameArguments } from "../../framework/frame_arguments.ts";
import { getKeys } from "../../framework/key_positions.ts";
import { WaitQueue } from "../../framework/wait.ts";
import type { KeyInterest } from "../../keyspace/mod.ts";
import {
  ANY_DATABASE,
  someCommand,
} from "../../server/execution/queued_commands.ts";

const WRITE = FLAG_BITS.write;
const READS_OR_WRITES = FLAG_BITS.readonly | WRITE;

const SCRIPTING = ACL_BITS.scripting;

/** Keys that travel together. */
export interface Load {
  readonly db: number;
  /** Byte strings. */
  readonly keys: ReadonlySet<string>;
  /** The keys stay here, too: they may be read meanwhile. */
  readonly isCopy: boolean;
}

/** The keys that are being migrated, and the clients that wait for them. */
export class KeysInTransit {
  readonly #core: Core;
  readonly #interest: KeyInterest;
  readonly #onChange: () => void;
  readonly #loads = new Set<Load>();
  /** The clients whose commands are held up until keys have arrived. */
  readonly waiting: WaitQueue = new WaitQueue("migrate");
  /** Called once when there are none, before anybody can send more. */
  whenEmpty: (() => void) | undefined = undefined;

  /** `onChange` is told when there begin or cease to be any. */
  constructor(core: Core, interest: KeyInterest, onChange: () => void) {
    this.#core = core;
    this.#interest = interest;
    this.#onChange = onChange;
  }

  get isEmpty(): boolean {
    return this.#loads.size === 0;
  }

  hasAny(test: (key: string) => boolean): boolean {
    return !this.isEmpty &&
      [...this.#loads].some(({ keys }) => [...keys].some(test));
  }

  begin(load: Load): void {
    this.#loads.add(load);
    this.#interest.countGuarded(load.keys, 1);
    if (this.#loads.size === 1) this.#onChange();
  }

  /** Has the clients look again whether they may go on. */
  end(load: Load): void {
    if (this.#loads.delete(load)) this.#interest.countGuarded(load.keys, -1);
    if (this.isEmpty) {
      this.#onChange();
      const { whenEmpty } = this;
      this.whenEmpty = undefined;
      whenEmpty?.();
    }
    this.waiting.resumeAll();
  }

  /** Whether the command in the current frame may concern keys on their way. */
  holdsUp(client: Client, entry: CommandEntry): boolean {
    if (this.isEmpty) return false;
    // Else those who wait for all keys to arrive might wait for ever.
    if (entry.traits.transfersKeys && this.waiting.size > 0) return true;
    const concerns = this.#concerns.bind(this);
    return someCommand(this.#core, client, entry, concerns) ?? true;
  }

  #concerns(entry: CommandEntry, db: number): boolean {
    const { aclBits, flagBits, spec, traits } = entry;
    // A script may reach any key.
    if (traits.awaitsTransfers || (aclBits & SCRIPTING) !== 0) return true;
    if ((flagBits & READS_OR_WRITES) === 0) return false;
    const isWrite = (flagBits & WRITE) !== 0;
    const loads = [...this.#loads].filter(({ isCopy }) => isWrite || !isCopy);
    if (loads.length === 0) return false;
    const args = new FrameArguments(this.#core, 0);
    const keys = getKeys(spec, args).map(({ index }) => args.text(index));
    // A command that names no key looks at all of them.
    if (keys.length === 0) return true;
    const isAnywhere = db === ANY_DATABASE ||
      traits.leavesDatabase !== undefined;
    return loads.some((load) =>
      (isAnywhere || load.db === db) && keys.some((key) => load.keys.has(key))
    );
  }
}
