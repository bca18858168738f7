/** The parts that the replies of queries share. */

import { toBytes } from "../../../base/byte_string.ts";
import type { Call } from "../../../framework/call.ts";
import type { Reply } from "../../../core/mod.ts";
import { replyExpanded } from "../../../types/json/commands/_replies.ts";
import type { Row } from "../../aggregate/rows.ts";
import { Pairs, textOf, type Value } from "../../expression/value.ts";
import type { Report } from "./_profile.ts";
import type { Page } from "./_request.ts";

export function isResp3(call: Call): boolean {
  return call.x.replyProtocol() === 3;
}

/** Numbers are strings in both protocols, unless they are expanded. */
export function replyValue(reply: Reply, value: Value, expands = false): void {
  if (value === null) reply.null();
  else if (typeof value === "number" && expands) {
    if (Number.isSafeInteger(value)) reply.integer(value);
    else reply.double(value);
  } else if (typeof value !== "object") reply.text(textOf(value));
  else {
    if (value instanceof Pairs) reply.map(value.length / 2);
    else reply.array(value.length);
    for (const element of value) replyValue(reply, element, expands);
  }
}

/** A row's properties as a map. */
export function replyProperties(
  call: Call,
  { properties, wholes }: Row,
  expands = false,
): void {
  const { reply, services: { json } } = call;
  reply.map(properties.size);
  properties.forEach((value, name) => {
    reply.text(name);
    const whole = wholes?.get(name);
    if (whole === undefined) replyValue(reply, value, expands);
    else if (expands) replyExpanded(call, json.parse(toBytes(whole)), "EXPAND");
    else reply.text(whole);
  });
}

/** One part of each row: its name in RESP3, and its writer. */
export type Column = readonly [
  name: string,
  write: (call: Call, row: Row, expands: boolean) => void,
];

export const PROPERTIES_COLUMN: Column = ["extra_attributes", replyProperties];

/** The reply of `FT.SEARCH` and `FT.AGGREGATE`: in RESP2 the total and all columns in one array. */
export function replyRows(
  call: Call,
  page: Page,
  columns: readonly Column[],
  expands = false,
): void {
  const { reply } = call;
  if (!isResp3(call)) {
    reply.array(1 + page.rows.length * columns.length);
    reply.integer(page.total);
    for (const row of page.rows) {
      for (const column of columns) column[1](call, row, expands);
    }
    return;
  }
  reply.map(5);
  reply.simple("attributes");
  reply.array(0);
  reply.simple("format");
  reply.simple(expands ? "EXPAND" : "STRING");
  reply.simple("results");
  reply.array(page.rows.length);
  for (const row of page.rows) {
    reply.map(columns.length + 1);
    for (const [name, write] of columns) {
      reply.simple(name);
      write(call, row, expands);
    }
    reply.simple("values");
    reply.array(0);
  }
  reply.simple("total_results");
  reply.integer(page.total);
  reply.simple("warning");
  reply.help(page.warnings);
}

/** Numbers are integers, except under a name that ends in "time". */
export function replyReport(reply: Reply, report: Report, name = ""): void {
  if (typeof report === "string") reply.text(report);
  else if (typeof report === "number") {
    if (/time$/i.test(name)) reply.double(report);
    else reply.integer(report);
  } else if (Array.isArray(report)) {
    reply.array(report.length);
    for (const element of report) replyReport(reply, element);
  } else {
    reply.map(Object.keys(report).length);
    for (const [name, value] of Object.entries(report)) {
      reply.simple(name);
      replyReport(reply, value, name);
    }
  }
}
