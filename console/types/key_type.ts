/** The console's description of a data type. */

import type { ComponentType } from "preact";
import type { Argument, Session } from "../session.ts";

/** Given to the view of a value. */
export interface ValueProps {
  readonly session: Session;
  readonly name: Uint8Array;
  /** Called when the value has been changed. */
  readonly onChange: () => void;
}

export interface KeyType {
  /** The reply of TYPE. */
  readonly name: string;
  readonly title: string;
  /** The command that returns the length, and the unit that it counts. */
  readonly length:
    | readonly [command: string, unit: string, plural?: string]
    | undefined;
  /** Labels of the one or two inputs from which a new key is made. */
  readonly inputs: readonly string[];
  /** Whether the first input is the whole value, which may have many lines. */
  readonly isText?: boolean;
  /** The command that makes a key from those inputs. */
  create(key: Uint8Array, cells: readonly Uint8Array[]): Argument[];
  readonly View: ComponentType<ValueProps & { isGeospatial: boolean }>;
}
