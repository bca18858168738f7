/** The socket of a client of the Sentinel port. */

import { fromBytes, toBytes } from "../../base/byte_string.ts";
import type { Stream } from "../../base/interfaces.ts";
import type { Yield } from "../../base/platform.ts";
import { CommandParser, type Grammar } from "../../base/resp/commands.ts";
import { ARRAY, LF } from "../../base/resp/encoder.ts";
import { writeAll } from "../../base/write_all.ts";
import { splitArguments } from "../../config/mod.ts";
import { error, type Reply } from "../topology/resp.ts";
import type { Session } from "./session.ts";

const COMMAND_BYTES_MAX = 4096;
/** A subscriber that leaves so much unread is disconnected. */
const UNSENT_BYTES_MAX = 64 * 1024;
const GRAMMAR: Grammar = { syntax: "strict", digitsMax: 9, argumentsMax: 256 };

/** A command and the bytes that it takes, or a protocol error; undefined if it is incomplete. */
type Parsed =
  | { readonly args: readonly string[]; readonly length: number }
  | { readonly problem: string }
  | undefined;

/** Health checks send inline commands. */
function parseInline(bytes: Uint8Array): Parsed {
  const length = bytes.indexOf(LF) + 1;
  if (length === 0) return undefined;
  const args = splitArguments(fromBytes(bytes.subarray(0, length)));
  return args ? { args, length } : { problem: "unbalanced quotes in request" };
}

function parse(bytes: Uint8Array): Parsed {
  if (bytes[0] !== ARRAY) return parseInline(bytes);
  const parser = new CommandParser(GRAMMAR);
  if (parser.parse(bytes, 0, bytes.length)) {
    return {
      args: parser.argumentsIn(bytes).map(fromBytes),
      length: parser.end,
    };
  }
  const { problem } = parser;
  return problem === "incomplete" ? undefined : { problem };
}

/** Reads commands one at a time, and sends replies and events in order. */
export class SentinelConnection {
  readonly stream: Stream;
  readonly session: Session;
  #sent: Promise<void> = Promise.resolve();
  #unsentBytes = 0;
  #isExecuting = false;

  constructor(stream: Stream, session: Session) {
    this.stream = stream;
    this.session = session;
  }

  /** Resolves when the connection is closed. */
  async serve(afterWaitingEvents: Yield): Promise<void> {
    const { stream, session } = this;
    const buffer = new Uint8Array(COMMAND_BYTES_MAX);
    for (let end = 0; !session.isOver;) {
      const count = await stream.read(buffer.subarray(end)).catch(() => 0);
      if (count === 0) break;
      const rest = await this.#execute(buffer.subarray(0, end + count));
      buffer.set(rest);
      end = rest.length;
      await new Promise<void>((resolve) => afterWaitingEvents(resolve));
    }
    stream.close();
  }

  /** Executes the complete commands, and returns the bytes behind them. */
  async #execute(bytes: Uint8Array): Promise<Uint8Array> {
    const { session } = this;
    while (!session.isOver) {
      const parsed = parse(bytes) ??
        (bytes.length < COMMAND_BYTES_MAX ? undefined : {
          problem: `a command exceeds ${COMMAND_BYTES_MAX} bytes`,
        });
      if (parsed === undefined) break;
      if ("problem" in parsed) {
        session.isOver = true;
        await this.send(error(`ERR Protocol error: ${parsed.problem}`));
        break;
      }
      const { args, length } = parsed;
      bytes = bytes.subarray(length);
      if (args.length === 0) continue;
      this.#isExecuting = true;
      const reply = await session.execute(args);
      this.#isExecuting = false;
      await this.send(reply);
    }
    return bytes;
  }

  /** Resolves when the reply has left, or never will. */
  send(reply: Reply): Promise<void> {
    const bytes = toBytes(reply(this.session.protocol));
    if (this.#unsentBytes > UNSENT_BYTES_MAX) this.close();
    this.#unsentBytes += bytes.length;
    return this.#sent = this.#sent.then(async () => {
      await writeAll(this.stream, bytes).catch(() => this.close());
      this.#unsentBytes -= bytes.length;
    });
  }

  closeAfterReply(): void {
    if (this.#isExecuting) this.session.isOver = true;
    else this.close();
  }

  close(): void {
    this.session.isOver = true;
    this.stream.close();
  }
}
