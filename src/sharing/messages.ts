/**
 * The protocol between the _owner_ of a database, which runs its server, and a _member_, which is
 * any `open()` of it (docs/internals/decisions/0052-embedding.md). The member keeps all that must
 * outlast an owner: its unanswered calls, the states of its connections, and the settings.
 *
 *   member                              owner
 *   hello                         -->
 *                                 <--   welcome, with the replies that the last owner has logged
 *   restore…, call…, resumed      -->
 *   call…                         <->   progress…, settings…
 *                                 <--   bye
 */

import type { Commands, Doubt, Resumption, Verb } from "./calls.ts";
import type { ConnectionState, StateChange } from "./connection_state.ts";
import type { ErrorWords } from "./errors.ts";
import type { OptionTexts, Settings, SettingsChange } from "./settings.ts";

export interface Hello {
  readonly kind: "hello";
  /** The member's last session, and the last `progress` that it has got there. */
  readonly lastSession: string;
  readonly received: number;
  /** The durability that it has asked for. An owner of this lineage has granted it before. */
  readonly demands: OptionTexts;
  readonly lineage: string;
  /** By this a newcomer can tell whether the member is alive. Empty if there is no way. */
  readonly presence: string;
}

export interface CallMessage {
  readonly kind: "call";
  readonly id: number;
  readonly verb: Verb;
  readonly connection: number;
  readonly doubt: Doubt;
  readonly resumption: Resumption | undefined;
  readonly commands: Commands;
}

export type MemberMessage =
  | Hello
  | CallMessage
  | {
    readonly kind: "restore";
    readonly connection: number;
    readonly state: ConnectionState;
  }
  /** Its subscriptions are in place again. */
  | { readonly kind: "resumed" }
  | { readonly kind: "ping" };

/** `of` is the ID of a call for the first three, and the number of a connection for the others. */
export type Event =
  & { readonly of: number }
  & (
    | {
      readonly kind: "reply";
      readonly bytes: Uint8Array;
      readonly count: number;
    }
    | { readonly kind: "failure"; readonly error: ErrorWords }
    | { readonly kind: "waits"; readonly resumption: Resumption }
    | { readonly kind: "push"; readonly bytes: Uint8Array }
    | { readonly kind: "state"; readonly change: StateChange }
    | { readonly kind: "closed" }
  );

/** After its events, the member has the replies of all commands that its states reflect. */
export interface Progress {
  readonly kind: "progress";
  /** Counts from 1 in each session. */
  readonly sequence: number;
  readonly events: readonly Event[];
}

export interface Welcome {
  readonly kind: "welcome";
  readonly session: string;
  readonly settings: Settings;
  /** Of the last session: what the member has missed, and whether that has all its writes. */
  readonly missed: readonly Progress[];
  readonly isConclusive: boolean;
}

export type OwnerMessage =
  | Welcome
  | Progress
  | { readonly kind: "refused"; readonly error: ErrorWords }
  | { readonly kind: "settings"; readonly change: SettingsChange }
  | { readonly kind: "pong" }
  /** Another owner is to continue. An unanswered command after this call has not run. */
  | { readonly kind: "bye"; readonly lastDoubtfulId: number }
  /** The member's database has ended. */
  | { readonly kind: "closed"; readonly error?: ErrorWords | undefined };
