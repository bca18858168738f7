/**
 * The budget of one command for work on documents. A path of a few bytes can name
 * more places than memory holds, and look at more than a day is long for; V8
 * ends the process when its heap is full, and nobody else is served meanwhile.
 * So both are counted as they are spent, and an error ends the command.
 */

import { type Ambiguity, SEMANTICS } from "../base/semantics.ts";
import { PATH_LEVELS_MAX, PATH_STEPS_MAX, PLACES_MAX } from "./limits.ts";
import { JsonLimitError } from "./problems.ts";

/** The steps that a byte of a document's text allows: a path may look at all of it several times. */
const STEPS_PER_BYTE = 4;

/** The memory that a byte of a document's text allows, for its matches and its text in a reply. */
const BYTES_PER_BYTE = 2;

/** What is left of one command's budget. */
export class JsonWork {
  /** The command comes from a log or a master. */
  isReplay = false;
  /** The semantics of its paths; set after `begin`. */
  semantics: number = SEMANTICS;
  /** Present if that log does not name its release; set after `begin`. */
  ambiguity: Ambiguity | undefined = undefined;
  #stepsLeft = PATH_STEPS_MAX;
  #bytesLeft: number;
  /** The part of the budget that only the size of the documents releases. */
  #bytesWithheld = 0;
  /** The part that paged documents have released, which only a reply may take. */
  #replyBytes = 0;
  #placesLeft = PLACES_MAX;
  #parsedBytes = 0;
  #levelsLeft = PATH_LEVELS_MAX;
  /** The entries of the documents that have added to the steps. */
  #allowed: Set<number> | undefined = undefined;

  /** @param bytesMax of V8's heap that may be taken */
  constructor(bytesMax = Infinity) {
    this.#bytesLeft = bytesMax;
  }

  /**
   * Another command begins. One from a log has been done before: it may take as
   * long as it takes.
   */
  begin(
    isReplay: boolean,
    bytesMax: number,
    stepsMax: number = PATH_STEPS_MAX,
  ): void {
    this.isReplay = isReplay;
    this.semantics = SEMANTICS;
    this.ambiguity = undefined;
    this.#stepsLeft = isReplay ? Infinity : stepsMax;
    this.#bytesLeft = bytesMax;
    this.#bytesWithheld = this.#replyBytes = 0;
    this.#placesLeft = isReplay ? Infinity : PLACES_MAX;
    this.#levelsLeft = PATH_LEVELS_MAX;
    this.#parsedBytes = 0;
    this.#allowed = undefined;
  }

  /** The server has only so much memory to spare. */
  restrict(bytes: number): void {
    if (bytes >= this.#bytesLeft) return;
    this.#bytesWithheld += this.#bytesLeft - bytes;
    this.#bytesLeft = bytes;
  }

  /**
   * The command looks at a document: the larger, the more time and memory it may take.
   * A paged one can be far larger than memory, so it allows no more matches.
   */
  allow(entry: number, textBytes: number, isPaged = false): void {
    if (this.#allowed?.has(entry)) return;
    (this.#allowed ??= new Set()).add(entry);
    this.allowSteps(textBytes);
    const bytes = Math.min(this.#bytesWithheld, textBytes * BYTES_PER_BYTE);
    this.#bytesWithheld -= bytes;
    if (isPaged) this.#replyBytes += bytes;
    else this.#bytesLeft += bytes;
  }

  /** The command reads so much text. */
  allowSteps(textBytes: number): void {
    this.#stepsLeft += textBytes * STEPS_PER_BYTE;
  }

  /** Stored text has become a value, which stays if the next place is found in it. */
  noteParsed(bytes: number): void {
    this.#parsedBytes = bytes;
  }

  /** Takes steps: one is about looking at one place. @throws JsonLimitError */
  step(steps = 1): void {
    this.#stepsLeft -= steps;
    if (this.#stepsLeft < 0) {
      throw new JsonLimitError("ERR path is too expensive to evaluate");
    }
  }

  /** A place is found, which takes so much memory. @throws JsonLimitError */
  find(bytes: number): void {
    bytes += this.#parsedBytes;
    this.#parsedBytes = 0;
    this.#placesLeft--;
    if (this.#placesLeft < 0) this.#refusePlaces();
    this.hold(bytes);
  }

  /** Bytes of V8's heap that may still be taken. */
  get bytesLeft(): number {
    return this.#bytesLeft;
  }

  /** Bytes that the text of a reply may take. */
  get replyBytesLeft(): number {
    return this.#bytesLeft + this.#replyBytes;
  }

  /** Takes memory until the command ends. @throws JsonLimitError */
  hold(bytes: number): void {
    this.#bytesLeft -= bytes;
    if (this.#bytesLeft < 0) this.#refusePlaces();
  }

  #refusePlaces(): never {
    throw new JsonLimitError("ERR path matches too many values");
  }

  /** Goes a level deeper on the stack; `leave` goes back. @throws JsonLimitError */
  enter(): void {
    if (--this.#levelsLeft < 0) {
      throw new JsonLimitError("ERR path descends too deeply");
    }
  }

  leave(): void {
    this.#levelsLeft++;
  }
}
