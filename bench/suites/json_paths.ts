/**
 * Commands on far more JSON documents than the processor's caches hold, beside `GET` and `SET`
 * of the same texts on the same server, and beside SQLite's JSONB in this process.
 */

import process from "node:process";
import { DatabaseSync } from "node:sqlite";
import { fill } from "../load/data.ts";
import { count } from "../runner/format.ts";
import { withModules } from "../runner/lineup.ts";
import type { Figures, Measured, Side } from "../runner/results.ts";
import { alternate } from "../runner/rounds.ts";
import { ROUNDS, type Run, type Suite } from "../runner/suite.ts";
import { ServerProcess } from "../servers/process.ts";
import type { Program } from "../servers/programs.ts";

/** The lines of an order, by the name of its size. */
const SIZES = { "1kb": 7, "8kb": 64 };
const TEXT_BYTES = 160e6;
/** A command visits this share of the documents in each round. */
const ROUND_SHARE = 1 / 8;
const WARM_UP_ROUNDS = 2;

interface Form {
  readonly label: string;
  /** One command, or two of which the second undoes the first. */
  readonly send: string;
  /** The same in SQL, for the row `?`. */
  readonly sql?: string;
}

interface Store extends Side {
  measure(form: Form, times: number): Figures | undefined;
}

function orderText(length: number): string {
  const lines = Array.from({ length }, (_, i) => ({
    sku: `SKU-${10_007 * (i + 1)}`,
    name: "Noise-cancelling-Bluetooth-headphones",
    quantity: 1 + i % 5,
    price: (1999 + 250 * i) / 100,
    tags: ["audio", "wireless"],
  }));
  const customer = { name: "Example", email: "orders@example.com", tier: 2 };
  const order = { id: 48_213, status: "open", customer, lines };
  return JSON.stringify({ ...order, notes: ["gift"], views: 0 });
}

function formsOf(text: string, lines: number): Form[] {
  const line = `$.lines[${Math.floor(lines * 5 / 8)}]`;
  const read = (label: string, path: string): Form => ({
    label,
    send: `JSON.GET d:<n> ${path}`,
    sql: `SELECT body -> '${path}' FROM documents WHERE id = ?`,
  });
  const update = (value: string): string =>
    `UPDATE documents SET body = ${value} WHERE id = ?`;
  return [
    read("read a nested number", `${line}.price`),
    read("read a nested object", line),
    {
      label: "increment the last member",
      send: "JSON.NUMINCRBY d:<n> $.views 1",
      sql: update("jsonb_set(body, '$.views', (body ->> '$.views') + 1)"),
    },
    {
      label: "set a nested string",
      send: `JSON.SET d:<n> ${line}.sku "SKU-<n>"`,
      sql: update(`jsonb_set(body, '${line}.sku', 'SKU-' || id)`),
    },
    {
      label: "add or delete a member",
      send: "JSON.SET d:<n> $.paid true; JSON.DEL d:<n> $.paid",
    },
    {
      label: "append or pop an element",
      send: 'JSON.ARRAPPEND d:<n> $.notes "late"; JSON.ARRPOP d:<n> $.notes',
    },
    {
      label: "write the whole document",
      send: `JSON.SET d:<n> $ ${text}`,
      sql: update(`jsonb('${text}')`),
    },
  ];
}

async function startServer(
  program: Program,
  stack: AsyncDisposableStack,
  text: string,
  documents: number,
): Promise<Store> {
  const server = stack.use(await ServerProcess.start(program));
  const variables = { n: { count: documents } };
  const set = `SET s:<n> ${text}`;
  for (const send of [set, `JSON.SET d:<n> $ ${text}`]) {
    fill(server.port, { send, variables, each: ["n"] });
  }
  const cpuUsOf = (send: string, times: number): number => {
    const startUs = server.cpuUs();
    fill(server.port, { send, variables, times });
    return (server.cpuUs() - startUs) / times / send.split("; ").length;
  };
  return {
    title: program.title,
    isPeer: false,
    measure({ send }, times): Figures {
      const plain = send.startsWith("JSON.GET") ? "GET s:<n>" : set;
      const [plainUs, cpuUs] = [cpuUsOf(plain, times), cpuUsOf(send, times)];
      return { cpuUs, "multiple of `GET` or `SET`": cpuUs / plainUs };
    },
  };
}

function openSqlite(
  stack: AsyncDisposableStack,
  text: string,
  documents: number,
): Store {
  const db = stack.adopt(new DatabaseSync(":memory:"), (db) => db.close());
  db.exec("CREATE TABLE documents (id INTEGER PRIMARY KEY, body BLOB)");
  const insert = db.prepare("INSERT INTO documents VALUES (?, ?)");
  const { body } = db.prepare("SELECT jsonb(?) AS body").get(text)!;
  for (let id = 0; id < documents; id++) insert.run(id, body);
  return {
    title: `SQLite ${db.prepare("SELECT sqlite_version() AS v").get()!.v}`,
    isPeer: true,
    measure({ sql }, times): Figures | undefined {
      if (sql === undefined) return undefined;
      const statement = db.prepare(sql);
      const start = process.cpuUsage();
      for (let i = 0; i < times; i++) {
        statement.get(Math.floor(Math.random() * documents));
      }
      const { user, system } = process.cpuUsage(start);
      return { cpuUs: (user + system) / times };
    },
  };
}

async function* measure(run: Run, lines: number): AsyncIterable<Measured> {
  await using stack = new AsyncDisposableStack();
  const text = orderText(lines);
  const documents = Math.ceil(run.scaled(TEXT_BYTES) / text.length);
  const stores: Store[] = [];
  for (const program of withModules(run)) {
    stores.push(await startServer(program, stack, text, documents));
  }
  stores.push(openSqlite(stack, text, documents));
  const round = (store: Store): Record<string, Figures> =>
    Object.fromEntries(
      formsOf(text, lines).flatMap((form) => {
        const figures = store.measure(form, Math.ceil(documents * ROUND_SHARE));
        const label = `${count(text.length)} bytes: ${form.label}`;
        return figures === undefined ? [] : [[label, figures]];
      }),
    );
  await alternate(stores, WARM_UP_ROUNDS, round);
  yield* await alternate(stores, run.rounds, round);
}

export const JSON_PATHS: Suite = {
  name: "json-paths",
  summary: "paths in JSON documents, beside GET, SET and SQLite",
  rounds: ROUNDS,
  takes: ["scale"],
  runs: "builds",
  cases: (run) =>
    Object.entries(SIZES).map(([name, lines]) => ({
      name,
      measure: () => measure(run, lines),
    })),
};
