/** The state that the classes of this folder share, and their view of the classes above them. */

import { moduleDataText } from "../../base/rdb_names.ts";
import { WaitQueue } from "../../framework/wait.ts";
import { Scripting } from "../../scripting/node/scripting.ts";
import type { Server } from "../../server/server.ts";
import {
  type AofFigures,
  type CatalogKeeper,
  type ReplicationPosition,
  type RewriteStart,
  type SaveParts,
  TransactionLedger,
  Watermark,
} from "../mod.ts";
import { PERSISTENCE_OPTIONS, type PersistenceValues } from "../options.ts";
import type { LogControl } from "./log_control.ts";
import { RepairState } from "./repair_state.ts";

/** The append-only file. It is also the log of an LSM store, whose checkpoints are its rewrites. */
export interface CheckpointLog {
  readonly control: LogControl;
  readonly figures: AofFigures;
  readonly isRewriting: boolean;
  /** The number of the file that is being written, or that will be the first. */
  readonly logSequence: number;
  /** Resolves when a restart would find the file of `logSequence`; rejects if it never will. */
  readonly whenLogNamed: Promise<void>;
  /** The position in the stream of effects after the last one that was logged. */
  readonly loggedOffset: number;
  rewrite(): RewriteStart;
  syncPosition(): boolean;
  undoReplacement(): void;
}

/** The catalog of a server without search. */
const NO_CATALOG: CatalogKeeper = {
  save: () => new Uint8Array(0),
  clear: () => {},
  omissionsOf: (data) => [moduleDataText(data)],
  loadCode: () => {},
  load: () => {},
};

/** The base of `Storage`. `Engine` is a parameter only because the engine imports this file. */
export abstract class StorageState<Engine = unknown> {
  abstract readonly appendOnly: CheckpointLog;
  abstract readonly isPersistent: boolean;
  abstract readonly snapshots: { readonly writer: { saveParts(): SaveParts } };
  readonly watermark: Watermark = new Watermark();
  /** The clients whose writes wait for a base, or for the disk. */
  readonly heldWriters: WaitQueue = new WaitQueue("disk");
  /** The LSM engine, once it is open. */
  engine: Engine | undefined = undefined;
  readonly options: PersistenceValues;
  readonly repair: RepairState;
  /** Where replication stands between turns; undefined where that is of no use later. */
  position: () => ReplicationPosition | undefined = () => undefined;
  /** Whether data without a position would be replaced by that of any other node. */
  isElectedByPosition: () => boolean = () => false;

  // The data that is saved beside the keys.
  readonly scripting: Scripting;
  readonly ledger: TransactionLedger;
  catalog: CatalogKeeper = NO_CATALOG;

  constructor(server: Server) {
    this.options = server.config.of(PERSISTENCE_OPTIONS).values;
    this.repair = new RepairState(server, this);
    this.scripting = server.get(Scripting);
    this.ledger = new TransactionLedger(server.core, server.effects);
  }

  /** Whether a later start may have a use for the RDB file. */
  get startsFromSnapshot(): boolean {
    return this.engine === undefined;
  }

  /** Admits writes anew, after a change of the disk's state. */
  abstract reviewWrites(): void;

  /** Removes the function libraries, the ledger's records and the definitions of indexes. */
  clearMetadata(): void {
    this.scripting.libraries.clear();
    this.ledger.clear();
    this.catalog.clear();
  }
}
