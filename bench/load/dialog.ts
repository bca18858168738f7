/** Operations whose commands depend on earlier replies, which templates cannot describe. */

import type { Generator } from "./generator.ts";
import type { Bytes, Reply } from "./resp.ts";
import type { Clients, Target } from "./traffic.ts";

/** The requests that one connection has yet to send. */
export interface Output {
  readonly bytes: Bytes;
  length: number;
}

/** Runs one operation at a time, with at most one command outstanding. It does no I/O. */
export interface Dialog {
  /** Chooses an operation and writes its first command. */
  begin(): void;
  /**
   * Returns true if the reply completes the operation, and otherwise writes the next command.
   * @throws {Error} if the reply is not as expected
   */
  accept(reply: Reply): boolean;
}

/** The source of a load's dialogs. */
export interface Dialogs<Buffer extends Output = Output> {
  newOutput(requestsMax: number): Buffer;
  /** The dialog calls `outputFor` once per command, with the index of its target. */
  newDialog(outputFor: (target: number) => Buffer): Dialog;
}

interface Connection {
  readonly index: number;
  readonly output: Output;
  /** The dialogs that await its replies, in order. */
  readonly waiting: Dialog[];
}

/** One client of a load, with a connection to every target and a pipeline of dialogs. */
export class DialogSender {
  /** When the pipeline was due, and when it was sent. */
  dueMs = 0.5;
  sentMs = 0.5;
  /** Both stay 0, because a dialog handles its own misses. */
  followUps = 0;
  misses = 0;
  readonly #generator: Generator;
  readonly #connections: readonly Connection[];
  readonly #dialogs: readonly Dialog[];
  #unfinished = 0;

  constructor(
    generator: Generator,
    targets: readonly Target[],
    dialogs: Dialogs,
    { pipeline, handshake }: Clients,
    onAnswered: (sender: DialogSender) => void,
  ) {
    this.#generator = generator;
    this.#connections = targets.map(({ port }) => {
      const waiting: Dialog[] = [];
      const index = generator.connect(port, {
        onReply: (reply) => {
          const dialog = waiting.shift();
          if (dialog === undefined) throw reply.unexpected("no request");
          if (dialog.accept(reply) && --this.#unfinished === 0) {
            onAnswered(this);
          }
        },
        onRead: () => this.#flush(),
      }, handshake);
      return { index, output: dialogs.newOutput(pipeline), waiting };
    });
    this.#dialogs = Array.from(
      { length: pipeline },
      (_, slot) =>
        dialogs.newDialog((target) => {
          const { waiting, output } = this.#connections[target];
          waiting.push(this.#dialogs[slot]);
          return output;
        }),
    );
  }

  /** Begins so many operations. */
  send(_first: number, operations: number): void {
    this.#unfinished = operations;
    for (let slot = 0; slot < operations; slot++) this.#dialogs[slot].begin();
    this.#flush();
  }

  #flush(): void {
    for (const { index, output } of this.#connections) {
      if (output.length === 0) continue;
      this.#generator.send(index, output.bytes, output.length);
      output.length = 0;
    }
  }
}
