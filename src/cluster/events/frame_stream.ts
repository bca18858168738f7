/**
 * A feed is a flow on which one node (the subscriber) tells another (the source) what
 * its clients listen to, and is sent the matching events (decision 0040).
 *
 * To the source:
 *
 *     <kind> <name> <count>     so many clients listen to a name (interests.ts)
 *     classes <bits>            the subscriber's `notify-keyspace-events`
 *     sync <number>             asks for `synced`
 *     n <flow> track <key>      report the key's next change
 *     n <flow> untrack          forget all tracked keys
 *
 * To the subscriber:
 *
 *     event <channel> <text>    a keyspace notification
 *     message <channel> <text>  a message of SPUBLISH
 *     changed <key> <author>    a key has changed; the author is a client ID or empty
 *     gone <key>                the source does not track the key any more
 *     flushed                   any key may have changed
 *     fence <node>              later events follow those that the node has sent
 *     synced <number>           all that came before `sync` has taken effect
 *
 * Notes bypass flow control, so `track` arrives before any command that is sent on the
 * same link afterwards.
 */

import { concatenated, fromBytes } from "../../base/byte_string.ts";
import type { Flow } from "../bus/flow.ts";
import { FrameReader } from "../bus/frame_reader.ts";

/** Flows of this kind are feeds. */
export const FEED_FLOWS = "events";

/** The longest frame holds a channel and a message of the longest bulk string each. */
const FRAME_BYTES_MAX = 1024 * 1024 * 1024;

/** Frames in both directions of a flow. */
export class FrameStream {
  readonly flow: Flow;
  /** Bytes that the flow has had no room for. */
  waitingBytes = 0;
  readonly #reader = new FrameReader(FRAME_BYTES_MAX);
  readonly #waiting: Uint8Array[] = [];

  constructor(flow: Flow) {
    this.flow = flow;
  }

  /** Sends encoded frames behind those that wait. */
  write(frames: readonly Uint8Array[]): void {
    if (frames.length === 0) return;
    const bytes = frames.length === 1 ? frames[0] : concatenated(frames);
    this.#waiting.push(bytes);
    this.waitingBytes += bytes.length;
    this.resume();
  }

  /** Sends as much as the flow has room for. */
  resume(): void {
    this.waitingBytes -= this.flow.offerAll(this.#waiting);
  }

  /** Passes each frame that the bytes complete to `take`, as byte strings. */
  read(bytes: Uint8Array, take: (words: readonly string[]) => void): void {
    this.#reader.feed(bytes);
    for (let frame; (frame = this.#reader.next()) !== undefined;) {
      take(frame.map(fromBytes));
    }
  }
}
