/**
 * Keyspace notifications: events of the key space as messages, of the classes
 * that `notify-keyspace-events` names.
 */

import { KeyspaceEvent } from "../config/mod.ts";
import type { EventClass, EventListener, Keyspace } from "../keyspace/mod.ts";

/** The key space, or a filter on its events. */
export type EventSource = Pick<Keyspace, "addListener" | "removeListener">;

/** The channels that notifications are published to. */
interface Channels {
  /** Clients that are subscribed to anything. */
  readonly clientCount: number;
  notify(channel: string, message: string): void;
}

const CLASS_BITS: Readonly<Record<EventClass, number>> = {
  generic: KeyspaceEvent.GENERIC,
  string: KeyspaceEvent.STRING,
  list: KeyspaceEvent.LIST,
  set: KeyspaceEvent.SET,
  hash: KeyspaceEvent.HASH,
  zset: KeyspaceEvent.ZSET,
  stream: KeyspaceEvent.STREAM,
  module: KeyspaceEvent.MODULE,
  array: KeyspaceEvent.ARRAY,
  expired: KeyspaceEvent.EXPIRED,
  evicted: KeyspaceEvent.EVICTED,
  new: KeyspaceEvent.NEW,
  overwritten: KeyspaceEvent.OVERWRITTEN,
  type_changed: KeyspaceEvent.TYPE_CHANGED,
  keymiss: KeyspaceEvent.KEY_MISS,
};

/** Channels that are told the fields of a hash with which it happened. */
const FIELD_DESTINATIONS = KeyspaceEvent.SUBKEYSPACE |
  KeyspaceEvent.SUBKEYEVENT | KeyspaceEvent.SUBKEYSPACE_ITEM |
  KeyspaceEvent.SUBKEYSPACE_EVENT;

const DESTINATIONS = KeyspaceEvent.KEYSPACE | KeyspaceEvent.KEYEVENT |
  FIELD_DESTINATIONS;

/** A byte string behind its length, so that it may hold anything. */
function withLength(text: string): string {
  return `${text.length}:${text}`;
}

/** The key that a notification is about. Other nodes send nothing but its channel and message. */
export function subjectOf(
  channel: string,
  message: string,
): { readonly db: number; readonly key: string } {
  const [prefix, kind, digits] = /^__(\w+)@(\d+)__:/.exec(channel)!;
  const db = Number(digits);
  const name = channel.slice(prefix.length);
  switch (kind) {
    case "keyevent":
      return { db, key: message };
    case "subkeyevent": {
      const start = message.indexOf(":") + 1;
      return { db, key: message.slice(start, start + parseInt(message)) };
    }
    case "subkeyspaceitem":
      return { db, key: name.slice(0, name.indexOf("\n")) };
    case "subkeyspaceevent":
      return { db, key: name.slice(name.indexOf("|") + 1) };
    default:
      return { db, key: name };
  }
}

/** Publishes what happens to keys. Listens only while somebody would hear of it. */
export class Notifications implements EventListener {
  readonly #keyspace: EventSource;
  readonly #pubsub: Channels;
  /** By event and database. A name that is built anew would have to be hashed anew. */
  readonly #eventChannels = new Map<string, string[]>();
  #bits = 0;
  #isListening = false;

  constructor(keyspace: EventSource, pubsub: Channels) {
    this.#keyspace = keyspace;
    this.#pubsub = pubsub;
  }

  /** Follows `notify-keyspace-events`, as bits. */
  configure(bits: number): void {
    this.#bits = bits;
    if (!this.update() && this.#isListening) this.#keyspace.addListener(this);
  }

  /**
   * To be called when there begin or cease to be subscribers. Returns whether it has
   * begun or ceased to listen.
   */
  update(): boolean {
    const isHeard = this.isConfigured && this.#pubsub.clientCount > 0;
    if (isHeard === this.#isListening) return false;
    this.#isListening = isHeard;
    if (isHeard) this.#keyspace.addListener(this);
    else this.#keyspace.removeListener(this);
    return true;
  }

  /** Whether the option names both a class of events and a kind of channel. */
  get isConfigured(): boolean {
    const bits = this.#bits;
    return (bits & DESTINATIONS) !== 0 && (bits & ~DESTINATIONS) !== 0;
  }

  get wantsFields(): boolean {
    return (this.#bits & FIELD_DESTINATIONS) !== 0;
  }

  wants(eventClass: EventClass): boolean {
    return (this.#bits & CLASS_BITS[eventClass]) !== 0;
  }

  event(
    eventClass: EventClass,
    event: string,
    db: number,
    key: string,
    fields: readonly string[],
  ): void {
    if (!this.wants(eventClass)) return;
    const bits = this.#bits;
    if ((bits & KeyspaceEvent.KEYSPACE) !== 0) {
      this.#pubsub.notify(`__keyspace@${db}__:${key}`, event);
    }
    if ((bits & KeyspaceEvent.KEYEVENT) !== 0) {
      this.#pubsub.notify(this.#eventChannel(event, db), key);
    }
    if (fields.length > 0) this.#announceFields(event, db, key, fields);
  }

  #eventChannel(event: string, db: number): string {
    let channels = this.#eventChannels.get(event);
    if (channels === undefined) this.#eventChannels.set(event, channels = []);
    return channels[db] ??= `__keyevent@${db}__:${event}`;
  }

  #announceFields(
    event: string,
    db: number,
    key: string,
    fields: readonly string[],
  ): void {
    const bits = this.#bits;
    const pubsub = this.#pubsub;
    const list = fields.map(withLength).join(",");
    if ((bits & KeyspaceEvent.SUBKEYSPACE) !== 0) {
      pubsub.notify(`__subkeyspace@${db}__:${key}`, `${event}|${list}`);
    }
    if ((bits & KeyspaceEvent.SUBKEYEVENT) !== 0) {
      const message = `${withLength(key)}|${list}`;
      pubsub.notify(`__subkeyevent@${db}__:${event}`, message);
    }
    // Nobody could tell where a key with a newline ends.
    if ((bits & KeyspaceEvent.SUBKEYSPACE_ITEM) !== 0 && !key.includes("\n")) {
      for (const field of fields) {
        pubsub.notify(`__subkeyspaceitem@${db}__:${key}\n${field}`, event);
      }
    }
    if ((bits & KeyspaceEvent.SUBKEYSPACE_EVENT) !== 0) {
      pubsub.notify(`__subkeyspaceevent@${db}__:${event}|${key}`, list);
    }
  }
}
