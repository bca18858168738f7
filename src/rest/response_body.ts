/** The body of a response. A long one is sent in pieces, and the next is made when the peer has read. */

import { Buffer } from "node:buffer";
import type {
  HttpBody,
  HttpExchange,
  HttpHeaders,
} from "../base/interfaces.ts";
import { PIECE_BYTES } from "./responses.ts";

export type Piece = string | Uint8Array;

/** The client that gets a response. */
interface Reader {
  noteProgress(bytes: number): void;
}

export class ResponseBody {
  /** It can change until the response has begun. */
  status = 200;
  readonly #exchange: HttpExchange;
  readonly #headers: HttpHeaders;
  readonly #reader: Reader;
  /** All text, or all bytes. */
  readonly #unsent: Piece[] = [];
  #unsentLength = 0;
  #stream: HttpBody | undefined = undefined;

  constructor(exchange: HttpExchange, headers: HttpHeaders, reader: Reader) {
    this.#reader = reader;
    this.#exchange = exchange;
    this.#headers = headers;
  }

  get hasBegun(): boolean {
    return this.#stream !== undefined;
  }

  /** Returns a promise if the rest of the pieces wait for the peer. */
  add(pieces: Iterator<Piece>): Promise<void> | undefined {
    const room = this.#addSome(pieces);
    return room && this.#addRest(room, pieces);
  }

  #addSome(pieces: Iterator<Piece>): Promise<void> | undefined {
    for (let next = pieces.next(); !next.done; next = pieces.next()) {
      this.#unsent.push(next.value);
      this.#unsentLength += next.value.length;
      const room = this.#unsentLength > PIECE_BYTES ? this.flush() : undefined;
      if (room !== undefined) return room;
    }
  }

  async #addRest(
    room: Promise<void> | undefined,
    pieces: Iterator<Piece>,
  ): Promise<void> {
    for (; room !== undefined; room = this.#addSome(pieces)) await room;
  }

  #takeUnsent(): Piece {
    const pieces = this.#unsent.splice(0);
    this.#unsentLength = 0;
    return typeof pieces[0] === "object"
      ? Buffer.concat(pieces as Uint8Array[])
      : pieces.join("");
  }

  /** Sends what has been added. Returns a promise while the peer has much to read. */
  flush(): Promise<void> | undefined {
    this.#stream ??= this.#exchange.stream(this.status, this.#headers);
    this.#reader.noteProgress(this.#unsentLength);
    return this.#stream.write(this.#takeUnsent());
  }

  end(last?: string): void {
    if (last !== undefined) this.#unsent.push(last);
    if (this.#stream !== undefined) this.#stream.end(this.#takeUnsent());
    else this.#exchange.respond(this.status, this.#headers, this.#takeUnsent());
  }
}
