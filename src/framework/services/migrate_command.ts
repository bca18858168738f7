/** Keys that are handed over to other servers. */

/** Keys, and the server they go to. Texts are byte strings. */
export interface Shipment {
  readonly host: string;
  readonly port: number;
  /** Number of the database there. */
  readonly db: bigint;
  /** Arguments of AUTH; empty: none is sent. */
  readonly credentials: readonly string[];
  /** Time after which a connection on which nothing moves is given up. */
  readonly timeoutMs: number;
  readonly keys: readonly string[];
  /** The keys stay here, too. */
  readonly isCopy: boolean;
  /** Keys of the same names are replaced there. */
  readonly replaces: boolean;
}

/** Result of a shipment. */
export interface Delivery {
  /** Keys that the other server has confirmed. */
  readonly keys: readonly string[];
  /** The first problem, as an error text. */
  readonly problem: string | undefined;
}

/** MIGRATE. */
export interface MigrationControl<Call> {
  /**
   * Hands keys over while others are served; only where `call.canBlock`, and from
   * a handler that has neither changed anything nor replied. `finish` ends the
   * command later, as a handler would. It may also be that the command is run
   * again, from the start, when a connection is there.
   */
  ship(
    call: Call,
    shipment: Shipment,
    finish: (call: Call, delivery: Delivery) => void,
  ): void;
  /** Connections to other servers that are kept for the next time. */
  readonly connectionCount: number;
}
