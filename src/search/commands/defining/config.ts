/** `FT.CONFIG`: the `search-*` options under the names that RediSearch has for them. */

import { upperCase } from "../../../base/byte_string.ts";
import type { Call } from "../../../framework/call.ts";
import { type CommandSpec, string } from "../../../framework/spec.ts";
import {
  option as kinds,
  SEARCH_OPTION_NAMES,
  searchOptionValue,
} from "../../../config/mod.ts";
import { SEARCH_OPTIONS, type SearchOptions } from "../../catalog/options.ts";
import { MALFORMED, OUT_OF_RANGE } from "../../model/arguments.ts";
import { Search } from "../../node/search.ts";
import { replyWhenShared } from "../../../framework/shared_settings.ts";

const TRAITS = {
  group: "search",
  traits: { scope: "cluster" },
  since: "1.0.0",
  complexity: "O(1)",
  acl: ["admin"],
} as const;

/** `FT.CONFIG` */
export const ftConfig: CommandSpec = {
  ...TRAITS,
  name: "ft.config",
  summary: "Reads and changes search options.",
  arity: -2,
  flags: [],
  subcommands: [{
    ...TRAITS,
    name: "get",
    summary: "Lists search options with their values.",
    arity: 3,
    flags: ["loading", "stale"],
    arguments: [string("option")],
    handler: (call) => replyOptions(call, false),
  }, {
    ...TRAITS,
    name: "help",
    summary: "Lists search options with their descriptions and values.",
    arity: 3,
    flags: ["loading", "stale"],
    arguments: [string("option")],
    handler: (call) => replyOptions(call, true),
  }, {
    ...TRAITS,
    name: "set",
    summary: "Changes a search option.",
    arity: 4,
    flags: ["admin", "noscript", "loading", "stale"],
    arguments: [string("option"), string("value")],
    handler: setHandler,
  }],
};

function replyOptions(call: Call, isHelp: boolean): void {
  const { reply } = call;
  const search = call.services.get(Search);
  const wanted = upperCase(call.argText(2));
  const found = [...SEARCH_OPTION_NAMES].filter(([name]) =>
    [name, "*"].includes(wanted)
  );
  const isMap = call.x.replyProtocol() === 3;
  if (isMap) reply.map(found.length);
  else reply.array(found.length);
  for (const [name, option] of found) {
    if (!isMap) reply.array(isHelp ? 5 : 2);
    reply.simple(name);
    if (isHelp) {
      if (isMap) reply.map(2);
      reply.simple("Description");
      reply.simple(SEARCH_OPTIONS.find((one) => one.name === option)!.summary);
      reply.simple("Value");
    }
    const value = `${
      search.options[kinds.camelCase(option) as keyof SearchOptions]
    }`;
    // For the options that take -1, that stands for a large number.
    const unlimited = Number(searchOptionValue(option, "-1"));
    reply.text(unlimited > 0 && +value >= unlimited ? "unlimited" : value);
  }
}

/** The words of `FT.CONFIG` for a problem that `CONFIG SET` reports. */
function reworded(problem: string, name: string, value: string): string {
  if (problem.endsWith("immutable config")) {
    return "SEARCH_OPTION_BAD Not modifiable at runtime";
  }
  if (problem.endsWith("parsed into an integer")) {
    return `SEARCH_PARSE_ARGS ${MALFORMED}`;
  }
  const range = /must be between .*/.exec(problem)?.[0];
  if (range === undefined) return problem;
  return value[0] === "-"
    ? `SEARCH_PARSE_ARGS ${OUT_OF_RANGE}`
    : `SEARCH_LIMIT_OVER ${name} ${range}`;
}

function setHandler(call: Call): void {
  const { client, reply, services: { config, state } } = call;
  const name = SEARCH_OPTION_NAMES.get(upperCase(call.argText(2)));
  if (name === undefined) {
    return reply.error("SEARCH_OPTION_INVALID Invalid option");
  }
  const value = searchOptionValue(name, call.argText(3));
  const problem = config.set([[name, value]], {
    isLocalClient: client.port.isLoopback,
    isLoading: state.isLoading,
  });
  if (problem === null) replyWhenShared(call, { options: [name] });
  else reply.error(reworded(problem, upperCase(call.argText(2)), value));
}
