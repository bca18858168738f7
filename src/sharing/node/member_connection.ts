/**
 * The owner's end of a connection of a member. Its output stays in the server's buffers, where
 * the memory bound counts it, while the member is behind. Subclasses find the ends of replies.
 */

import type { LocalClient } from "../../server/clients/local_client.ts";
import type { Server } from "../../server/server.ts";
import type { SessionEvents } from "../backend.ts";
import { type Call, SHARED } from "../calls.ts";
import type { ConnectionState } from "../connection_state.ts";
import { StateCapture } from "./capture.ts";

/** A connection's place in its session. */
export interface Membership {
  readonly number: number;
  /** The member is in this thread, so no other owner continues its connections. */
  readonly isLocal: boolean;
  readonly events: SessionEvents;
}

export abstract class MemberConnection {
  protected readonly local: LocalClient;
  protected readonly capture: StateCapture;
  protected readonly membership: Membership;
  /** The member has asked for its end. */
  protected isClosing = false;

  constructor(
    server: Server,
    local: LocalClient,
    membership: Membership,
    isClient: boolean,
  ) {
    this.local = local;
    this.capture = new StateCapture(server, isClient);
    this.membership = membership;
    // The replies of other members wait for the log in their outboxes.
    if (local.client !== undefined) local.client.isGated = membership.isLocal;
    local.isStalled = () => membership.events.backlog.isStalled;
    local.onClose = () => {
      const { number, events } = membership;
      this.onClose();
      if (!this.isClosing && number > SHARED) events.onClosed(number);
    };
  }

  /** Called when it has ended, for whatever reason. */
  protected abstract onClose(): void;

  /** Whether all calls that have begun are answered or blocked. */
  abstract readonly isSettled: boolean;
  /** Whether every command that has run has its reply. */
  abstract readonly isAnswered: boolean;

  abstract post(call: Call, changesState: boolean, delay?: Promise<void>): void;

  /** Continues a connection of the last owner; false if this server cannot. */
  abstract restore(state: ConnectionState): boolean;

  /** False if the replies so far must not leave before others, without which its state is unknown. */
  abstract prepareCheckpoint(): boolean;

  /** Reports a changed state and a blocked call, if the replies so far reflect them. */
  abstract checkpoint(): void;

  /** Begins no further command, if the next owner can run the rest. */
  stop(): void {}

  /** Closes it as the server would, and tells the member. */
  drop(): void {
    this.local.close();
  }

  close(): void {
    this.isClosing = true;
    this.local.close();
  }
}
