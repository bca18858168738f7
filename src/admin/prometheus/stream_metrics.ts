/**
 * Metrics of consumer groups. Only streams that the configuration names are looked up,
 * so a scrape costs the same however many others there are.
 */

import {
  type ByteString,
  fromBytes,
  trimAscii,
} from "../../base/byte_string.ts";
import { percentDecoded } from "../../base/percent_encoding.ts";
import { elementsOf } from "../../base/resp/replies.ts";
import type { Services } from "../../framework/services.ts";
import { groupsReply } from "../../types/stream/commands/groups_reply.ts";
import { labels, type MetricsText } from "../../monitoring/metrics_text.ts";

/** A stream that somebody wants to know about. */
interface NamedStream {
  readonly db: number;
  readonly key: ByteString;
}

/** A group's fields of XINFO GROUPS, and the labels of its metrics. */
interface Group {
  readonly labels: string;
  readonly fields: ReadonlyMap<string, string>;
}

/**
 * Streams as redis_exporter is told of them: `jobs,db1=mails`, with `%2C` for a comma.
 * Each comes once, since Prometheus refuses metrics that come twice.
 */
export function namedStreams(text: ByteString): NamedStream[] {
  const streams = new Map<string, NamedStream>();
  for (const part of text.split(",").map(trimAscii)) {
    const [, db = "0", name = part] = /^(?:db)?(\d+)=(.+)$/s.exec(part) ?? [];
    const key = percentDecoded(name);
    if (key !== "") {
      streams.set(`${Number(db)}=${key}`, { db: Number(db), key });
    }
  }
  return [...streams.values()];
}

/** Adds those of all groups of the streams that are named. */
export function addStreamMetrics(text: MetricsText, services: Services): void {
  const { config, keyspace } = services;
  const groups = namedStreams(config.values.metricsStreams)
    .filter(({ db }) => db < keyspace.databases)
    .flatMap((stream) => groupsOf(services, stream));
  const add = (name: string, help: string, field: string) =>
    text.add(
      `redis_stream_group_${name}`,
      "gauge",
      help,
      // The lag is not known if entries were deleted that the group has not read.
      groups.filter(({ fields }) => fields.get(field) !== "")
        .map(({ labels, fields }) => ({
          labels,
          // Of an ID the time.
          value: parseFloat(fields.get(field)!),
        })),
    );
  add(
    "lag",
    "Number of entries not yet delivered to the consumer group.",
    "lag",
  );
  add(
    "messages_pending",
    "Number of entries delivered but not yet acknowledged.",
    "pending",
  );
  add("consumers", "Number of consumers in the group.", "consumers");
  add(
    "entries_read",
    "Number of entries delivered to the consumer group.",
    "entries-read",
  );
  add(
    "last_delivered_id",
    "Unix time in milliseconds of the last delivered entry.",
    "last-delivered-id",
  );
}

function groupsOf(services: Services, { db, key }: NamedStream): Group[] {
  const reply = groupsReply(services, db, key);
  if (reply === undefined) return [];
  return elementsOf(reply)!.map((group) => {
    const words = elementsOf(group)!.map(textOf);
    const fields = new Map<string, string>();
    for (let at = 0; at < words.length; at += 2) {
      fields.set(words[at], words[at + 1]);
    }
    return {
      labels: labels({
        db: `db${db}`,
        stream: key,
        group: fields.get("name")!,
      }),
      fields,
    };
  });
}

/** A string or a number of a reply; empty for null. */
function textOf(reply: Uint8Array): string {
  const text = fromBytes(reply);
  if (text.startsWith("$-")) return "";
  const start = text.startsWith("$") ? text.indexOf("\n") + 1 : 1;
  return text.slice(start, -2);
}
