/** The bytes on their way to one member, from its outbox to the end of their write. */

/** With more, the session takes no further output from the server. */
const BYTES_MAX = 1024 * 1024;

/** The server's memory for the backlogs of all members. */
export interface BacklogRoom {
  hold(bytes: number): void;
  release(bytes: number): void;
  /** A promise while there is no room for a copy of so much output. */
  whenRoom(bytes: number): Promise<void> | undefined;
}

/** What a wire reports. */
export interface Meter {
  noteQueued(bytes: number): void;
  /** A part of the queued bytes has left. */
  noteSent(bytes: number): void;
  /** Queued bytes are freed, whether they have left or not. */
  noteFreed(bytes: number): void;
}

export class Backlog implements Meter {
  /** The bytes that wait for the member to read, and not for the log. */
  stuckBytes = 0;
  /** All that has left so far. */
  movedBytes = 0;
  /** The member has not read for a long time. The server's stall watch sets this. */
  isStalled = false;
  #bytes = 0;
  #room: BacklogRoom | undefined = undefined;
  #drained: PromiseWithResolvers<void> | undefined = undefined;

  /** Counts it in that room, until `close`. */
  enter(room: BacklogRoom): void {
    this.#room = room;
    room.hold(this.#bytes);
  }

  /** A promise while so many bytes of output are to stay with the server. */
  whenRoom(bytes: number): Promise<void> | undefined {
    if (this.#bytes <= BYTES_MAX) return this.#room?.whenRoom(bytes);
    return (this.#drained ??= Promise.withResolvers()).promise;
  }

  hold(bytes: number): void {
    this.#bytes += bytes;
    this.#room?.hold(bytes);
  }

  release(bytes: number): void {
    this.#bytes -= bytes;
    this.#room?.release(bytes);
    if (this.#bytes > BYTES_MAX) return;
    this.#drained?.resolve();
    this.#drained = undefined;
  }

  noteQueued(bytes: number): void {
    this.stuckBytes += bytes;
    this.hold(bytes);
  }

  noteSent(bytes: number): void {
    this.movedBytes += bytes;
  }

  noteFreed(bytes: number): void {
    this.stuckBytes -= bytes;
    this.release(bytes);
  }

  /** Gives its room back, since a write to a member that has left may never end. */
  close(): void {
    this.#room?.release(this.#bytes);
    this.#room = undefined;
  }
}
