/** The public names of a checkout, as its programs and servers tell them. */

import {
  findFreePort,
  type PlainValue,
  type RespClient,
  scrape,
  startServer,
  type TestServer,
} from "../_support/mod.ts";
import { temporaryDirectory } from "../_support/temporary.ts";
import { FORMS, startOn, until } from "./_data.ts";

/** Sorted names by their kind. */
export type Names = Record<string, string[]>;

type Add = (kind: string, names: Iterable<string>) => void;

const ROUTES = {
  "metrics-port": ["/metrics", "/livez", "/readyz"],
  "console-port": ["/", "/client"],
};

/** The first group of each match. */
function matches(text: unknown, pattern: RegExp): string[] {
  return [...`${text}`.matchAll(pattern)].map(([, name]) => name);
}

/** Asks the programs of a checkout that has been built. */
export async function collectNames(checkout: string): Promise<Names> {
  const found = new Map<string, Set<string>>();
  const add: Add = (kind, names) =>
    found.set(kind, new Set([...found.get(kind) ?? [], ...names]));
  const binary = `${checkout}/bin/aikv-server`;
  await using master = await startServer({ binary, options: FORMS.aof });
  using client = await master.connect();
  await addCommands(add, client);
  await addOptions(add, client, checkout);
  const has = (option: string) => found.get("options")!.has(option);
  await addFiles(add, checkout, has);
  await addLogFields(add, master, client);
  for (const form of has("cluster-store") ? ["lsm", "cluster"] : ["lsm"]) {
    await using other = await startOn(await temporaryDirectory(), form, binary);
    await addFigures(add, other, has);
  }
  const isReplicating = found.get("commands")!.has("psync");
  const options = ["--replicaof", "127.0.0.1", `${master.port}`];
  await client.call("CONFIG", "SET", "repl-diskless-sync-delay", 0);
  await using replica = isReplicating
    ? await startServer({ binary, options })
    : undefined;
  if (replica !== undefined) {
    await until(replica, ["INFO", "replication"], /master_link_status:up/);
    await addFigures(add, replica, has);
  }
  await addFigures(add, master, has);
  return Object.fromEntries(
    [...found].map(([kind, names]) => [kind, [...names].sort()]),
  );
}

async function addFiles(
  add: Add,
  checkout: string,
  has: (option: string) => boolean,
): Promise<void> {
  const read = (path: string) =>
    Deno.readTextFile(`${checkout}/${path}`).catch(() => "");
  add("tasks", Object.keys(JSON.parse(await read("deno.json")).tasks));
  for (const { name } of Deno.readDirSync(`${checkout}/bin`)) {
    const { stdout, stderr } = await new Deno.Command(
      `${checkout}/bin/${name}`,
      { args: ["--help"] },
    ).output();
    const help = [stdout, stderr].map((text) => new TextDecoder().decode(text));
    const flags = matches(help, /[\s[](--?[a-z][a-z-]*)/g)
      // Options of the server stand in examples, which may change.
      .filter((flag) => !has(flag.slice(2)));
    const verbs = matches(help, new RegExp(`${name} ([a-z]+)\\b`, "g"));
    add("programs", [name, ...[...flags, ...verbs].map((f) => `${name} ${f}`)]);
    add("environment", matches(await read(`bin/${name}`), /^# +(AIKV_\w+)/gm));
  }
  const types = await read("npm/aikv.d.ts");
  add("npm", matches(types, /^export \w+ (\w+)/gm));
  add("npm", matches(types, /^ {2}(?:readonly )?([\w.[\]]+)\??[:(]/gm));
}

/** The words that a command takes, from its part of COMMAND DOCS. */
function tokensOf(docs: PlainValue): string[] {
  if (Array.isArray(docs)) return docs.flatMap(tokensOf);
  if (!(docs instanceof Map)) return [];
  const token = docs.get("token");
  return [
    ...token === undefined ? [] : [`${token}`.toUpperCase()],
    ...tokensOf(docs.get("arguments") ?? null),
  ];
}

async function addCommands(add: Add, client: RespClient): Promise<void> {
  await client.call("HELLO", 3);
  const commands = await client.call("COMMAND", "LIST") as string[];
  add("commands", commands);
  const docs = await client.call("COMMAND", "DOCS", ...commands);
  for (const [name, one] of docs as Map<string, PlainValue>) {
    add("command options", tokensOf(one).map((token) => `${name} ${token}`));
  }
  add("ACL categories", await client.call("ACL", "CAT") as string[]);
  const line = await client.call("CLIENT", "INFO");
  add("CLIENT LIST fields", matches(line, /([\w-]+)=/g));
  const debug = await client.call("DEBUG", "HELP") as string[];
  add("DEBUG", matches(debug.join("\n"), /^([A-Z][A-Z-]+)\b/gm));
}

async function addOptions(
  add: Add,
  client: RespClient,
  checkout: string,
): Promise<void> {
  // Hidden options answer to their names only. Releases keep the list in either page.
  const reference = await Deno.readTextFile(
    `${checkout}/docs/reference/options.md`,
  ).catch(() => Deno.readTextFile(`${checkout}/docs/configuration.md`));
  const named = matches(reference, /`([a-z][\w-]+)`/g);
  const all = await client.call("CONFIG", "GET", "*", ...named);
  add("options", (all as Map<string, string>).keys());
}

async function addLogFields(
  add: Add,
  server: TestServer,
  client: RespClient,
): Promise<void> {
  for (const format of ["redis", "logfmt", "json"]) {
    const reply = await client.send("CONFIG", "SET", "log-format", format);
    if (reply.value.kind === "error") continue;
    add("log formats", [format]);
    await client.call("DEBUG", "LOG", `in ${format}`);
    while (!server.logs.includes(`in ${format}`)) await server.settle();
    const line = server.logs.split("\n").find((one) =>
      one.includes(`in ${format}`)
    )!;
    const fields = format === "json"
      ? Object.keys(JSON.parse(line))
      : matches(line, /(\w+)=/g);
    add("log fields", fields.map((field) => `${format} ${field}`));
  }
}

/** Fields of INFO and metrics, some of which only servers of some role have. */
async function addFigures(
  add: Add,
  server: TestServer,
  has: (option: string) => boolean,
): Promise<void> {
  await until(server, ["INFO", "persistence"], /^loading:0/m);
  using client = await server.connect();
  await client.send("SET", "key", "value");
  const info = await client.call("INFO", "everything");
  // Lines about single commands and errors depend on what has been asked.
  const field = /^(?!(?:cmd|error)stat_|latency_percentiles_)([\w.]+):/gm;
  add("INFO fields", matches(info, field));
  add("INFO sections", matches(info, /^# (\w+)/gm));
  const cluster = await client.call("CLUSTER", "INFO").catch(() => "");
  add("CLUSTER INFO fields", matches(cluster, field));
  for (const [option, paths] of Object.entries(ROUTES)) {
    if (!has(option)) continue;
    const port = findFreePort();
    await client.call("CONFIG", "SET", option, port);
    for (const path of paths) {
      const response = await fetch(`http://127.0.0.1:${port}${path}`);
      await response.body?.cancel();
      if (response.status !== 404) add("routes", [`${option} ${path}`]);
    }
    if (option !== "metrics-port") continue;
    for (const key of (await scrape(port)).values.keys()) {
      const [name] = key.split("{");
      const labels = matches(key, /[{,](\w+)="/g);
      add("metrics", [name, ...labels.map((label) => `${name} ${label}`)]);
    }
  }
}
