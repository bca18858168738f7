/** Messages as RESP arrays of strings. Calls and their replies are fields; all else is JSON. */

import { fromBytes, fromText } from "../base/byte_string.ts";
import { latin1FromBytes } from "../base/latin1.ts";
import { frameOf, type Part } from "../base/resp/encoder.ts";
import { type Strings, utf8At, valueOf } from "../base/resp/values.ts";
import type { Doubt, Verb } from "./calls.ts";
import type {
  CallMessage,
  Event,
  MemberMessage,
  OwnerMessage,
  Progress,
} from "./messages.ts";

const CALL_FIELDS = 6;
const EVENT_FIELDS = 4;

const view = (bytes: Uint8Array, start: number, end: number): Uint8Array =>
  bytes.subarray(start, end);
const AS_VIEWS: Strings<Uint8Array> = { text: view, error: view };

/** Views of the strings of an array. */
export function fieldsOf(frame: Uint8Array): Uint8Array[] {
  return valueOf(frame, AS_VIEWS) as Uint8Array[];
}

const numberOf = (field: Uint8Array): number => Number(latin1FromBytes(field));
const jsonOf = (value: unknown): string => fromText(JSON.stringify(value));

function parsed<Value>(field: Uint8Array): Value {
  return JSON.parse(utf8At(field, 0, field.length));
}

function callFields(call: CallMessage): Part[] {
  const { id, verb, connection, doubt, resumption, commands } = call;
  const fields: Part[] = ["call", `${id}`, verb, `${connection}`, doubt];
  fields.push(resumption === undefined ? "" : jsonOf(resumption));
  for (const parts of commands) {
    fields.push(`${parts.length}`);
    for (const part of parts) fields.push(part);
  }
  return fields;
}

function progressFields({ sequence, events }: Progress): Part[] {
  const fields: Part[] = ["progress", `${sequence}`];
  for (const event of events) {
    if (event.kind === "reply") {
      fields.push("r", `${event.of}`, `${event.count}`, event.bytes);
    } else if (event.kind === "push") {
      fields.push("p", `${event.of}`, "", event.bytes);
    } else fields.push("", "", "", jsonOf(event));
  }
  return fields;
}

export function encode(message: MemberMessage | OwnerMessage): Uint8Array {
  if (message.kind === "call") return frameOf(callFields(message));
  if (message.kind === "progress") return frameOf(progressFields(message));
  if (message.kind !== "welcome") return frameOf(["json", jsonOf(message)]);
  const { missed, ...rest } = message;
  return frameOf(["welcome", jsonOf(rest), ...missed.map(encode)]);
}

function callOf(fields: readonly Uint8Array[]): CallMessage {
  const commands: Uint8Array[][] = [];
  for (let at = CALL_FIELDS; at < fields.length;) {
    const count = numberOf(fields[at++]);
    if (!(count >= 0)) throw new RangeError("invalid number of arguments");
    commands.push(fields.slice(at, at += count));
  }
  return {
    kind: "call",
    id: numberOf(fields[1]),
    verb: latin1FromBytes(fields[2]) as Verb,
    connection: numberOf(fields[3]),
    doubt: latin1FromBytes(fields[4]) as Doubt,
    resumption: fields[5].length === 0 ? undefined : parsed(fields[5]),
    commands,
  };
}

function progressOf(fields: readonly Uint8Array[]): Progress {
  const events: Event[] = [];
  for (let at = 2; at < fields.length; at += EVENT_FIELDS) {
    const kind = latin1FromBytes(fields[at]);
    const [of, bytes] = [numberOf(fields[at + 1]), fields[at + 3]];
    if (kind === "r") {
      const count = numberOf(fields[at + 2]);
      events.push({ kind: "reply", of, bytes, count });
    } else if (kind === "p") events.push({ kind: "push", of, bytes });
    else events.push(parsed(bytes));
  }
  return { kind: "progress", sequence: numberOf(fields[1]), events };
}

/** The result refers to the frame's bytes. Throws if they are no message. */
export function decode(frame: Uint8Array): MemberMessage | OwnerMessage {
  const fields = fieldsOf(frame);
  const kind = fromBytes(fields[0]);
  if (kind === "call") return callOf(fields);
  if (kind === "progress") return progressOf(fields);
  const message = parsed<OwnerMessage>(fields[1]);
  if (message.kind !== "welcome") return message;
  return { ...message, missed: fields.slice(2).map(decode) as Progress[] };
}
