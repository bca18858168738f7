/** The server's configuration, from the options of the library. */

import type { Address, Config } from "./aikv.d.ts";

export const HOST = "127.0.0.1";
/** The defaults of a directory, with which a write also survives a loss of power. */
export const DURABLE: Config = { appendonly: true, appendfsync: "always" };

/** Options of several words, which no value of one word can be. */
const LINE_OPTIONS = ["user", "rename-command"];

/** The names and the words of the options that have a value. */
export function settingsOf(config: Config): [string, string[]][] {
  return Object.entries(config).filter(([, value]) => value !== undefined)
    .map(([name, value]) => [
      name,
      typeof value === "boolean"
        ? [value ? "yes" : "no"]
        : [value].flat().map(String),
    ]);
}

/** A command line. Later configurations override earlier ones. */
export function argumentsOf(...configs: readonly Config[]): string[] {
  const lines = configs.flatMap((config) =>
    settingsOf(config).map(([name, texts]): [string, string[]] => {
      const areLines =
        (Array.isArray(config[name]) || LINE_OPTIONS.includes(name)) &&
        texts.some((text) => text.includes(" "));
      // An argument with name and value is read as a line of the configuration file.
      return areLines
        ? [name, texts.map((text) => `--${name} ${text}`)]
        : [name, [`--${name}`, ...texts]];
    })
  );
  return [...new Map(lines).values()].flat();
}

/** The address for clients of a server that listens on `bind`. */
export function addressOf(
  port: number,
  password: unknown,
  bind: string = HOST,
): Address {
  const host = /^-?(\*|0\.0\.0\.0|::\*?)$/.test(bind)
    ? HOST
    : bind.replace(/^-/, "");
  const login = password ? `:${encodeURIComponent(String(password))}@` : "";
  const name = host.includes(":") ? `[${host}]` : host;
  return { host, port, url: `redis://${login}${name}:${port}` };
}

/** The options of an owner, as it tells them to the others. */
export function optionsText(config: Config): string {
  return JSON.stringify(
    config,
    (_, value) => typeof value === "bigint" ? String(value) : value,
  );
}

/** The options by which a program asks for durability, with the values that it would have alone. */
export function demandsOf(config: Config): Record<string, string> {
  const defaults = { ...DURABLE, "no-appendfsync-on-rewrite": false, save: "" };
  return Object.fromEntries(
    [...settingsOf(defaults), ...settingsOf(config)]
      .map(([name, words]) =>
        [name, words.join(" ")].map((one) => one.toLowerCase())
      )
      .filter(([name]) => name in defaults),
  );
}
