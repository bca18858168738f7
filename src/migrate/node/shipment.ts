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
