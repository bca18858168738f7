/** The ways to one other node: one for small messages, and one for each use of flows. */

import type { Clock } from "../../base/interfaces.ts";
import { Flows } from "./flow.ts";
import type { Link } from "./link.ts";
import { Outgoing } from "./outgoing.ts";
import { Questions } from "./questions.ts";
import type { WireEvents } from "./wire.ts";

/**
 * Uses of links that carry flows. Messages of PUBLISH have one of their own, as it is
 * closed when too many of them wait.
 */
export type FlowUse = "flows" | "publish";

/** Dependencies of {@linkcode Peer}. */
export interface PeerParts {
  readonly clock: Clock;
  /** Makes a link; rejects if that cannot be. */
  connect(
    use: "messages" | FlowUse,
    events: WireEvents,
    signal: AbortSignal,
    peer: Peer,
  ): Promise<Link>;
  /** The link for messages is there, or is lost. */
  onChange(): void;
  onFailure(reason: string): void;
}

/** The outgoing connections to one node, and the requests that await its answers. */
export class Peer {
  readonly messages: Outgoing;
  readonly questions = new Questions();
  readonly #flowWays: Readonly<Record<FlowUse, FlowWay>>;
  /** Another node was met at its address. */
  isReplaced = false;
  /** The log has said that it speaks only a newer protocol. */
  isNewer = false;

  constructor(parts: PeerParts) {
    const events: WireEvents = {
      onFrame: (frame) => this.questions.onFrame(frame),
      onSent: () => {},
      onLost: (reason) => this.messages.lose(reason),
    };
    this.messages = new Outgoing({
      clock: parts.clock,
      connect: (signal) => parts.connect("messages", events, signal, this),
      onLink: () => parts.onChange(),
      onFailure: (reason) => {
        parts.onFailure(reason);
        this.questions.close(reason);
        parts.onChange();
      },
    });
    this.#flowWays = {
      flows: new FlowWay(parts, "flows", this),
      publish: new FlowWay(parts, "publish", this),
    };
  }

  /** The way of the links for a use. */
  wayOf(use: FlowUse): Outgoing {
    return this.#flowWays[use].outgoing;
  }

  /** Flows of the present link for a use. */
  flowsOf(use: FlowUse): Flows | undefined {
    return this.#flowWays[use].flows;
  }

  /** All ways, that of messages first. */
  get ways(): readonly Outgoing[] {
    const { flows, publish } = this.#flowWays;
    return [this.messages, flows.outgoing, publish.outgoing];
  }
}

/** A way whose links carry flows. */
class FlowWay {
  readonly outgoing: Outgoing;
  flows: Flows | undefined = undefined;

  constructor(
    { clock, connect, onFailure }: PeerParts,
    use: FlowUse,
    peer: Peer,
  ) {
    const events: WireEvents = {
      onFrame: (frame) => this.flows!.onFrame(frame),
      onSent: () => this.flows?.onSent(),
      onLost: (reason) => this.outgoing.lose(reason),
    };
    this.outgoing = new Outgoing({
      clock,
      connect: (signal) => connect(use, events, signal, peer),
      onLink: (link) => this.flows = new Flows(link),
      onFailure: (reason) => {
        onFailure(reason);
        const { flows } = this;
        this.flows = undefined;
        flows?.close();
      },
    });
  }
}
