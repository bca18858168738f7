import { LONG_MAX } from "../../../src/config/numbers.ts";
import type { Option } from "../../../src/config/option_types.ts";
import {
  defaultRawValue,
  formatRawValue,
} from "../../../src/config/option_value.ts";
import { OPTION_TABLE } from "../../../src/composition/mod.ts";

/** What may be given, in a few words. */
function describeKind(option: Option): string {
  switch (option.kind) {
    case "bool":
      return "`yes` or `no`";
    case "number": {
      const radix = option.form === "octal" ? 8 : 10;
      const form = option.form === "memory-or-percent"
        ? "memory or percentage"
        : option.form;
      const [min, max] = [option.min, option.max].map((n) => n.toString(radix));
      return option.max >= LONG_MAX
        ? `${form}, at least \`${min}\``
        : `${form}, \`${min}\` to \`${max}\``;
    }
    case "string":
      return option.form === "path" ? "path" : "string";
    case "enum": {
      const accepted = option.members.filter((m) => !option.refused?.[m]);
      return accepted.map((m) => `\`${m}\``).join(", ");
    }
    case "flags":
      return "any of " +
        Object.keys(option.members).map((m) => `\`${m}\``).join(", ");
    case "special":
      return option.isMultiArgument ? "several arguments" : "one argument";
  }
}

const ORIGINS: Readonly<Record<string, string>> = {
  aikv: "AiKv only",
  valkey: "from Valkey",
};

function describe(option: Option): string {
  const text = formatRawValue(option, defaultRawValue(option));
  const facts = [
    describeKind(option),
    text === "" ? "empty by default" : `default \`${text}\``,
  ];
  if (option.isImmutable) facts.push("startup only");
  if (option.isProtected) facts.push("protected");
  if (option.isHidden) facts.push("hidden");
  if (option.alias) facts.push(`alias \`${option.alias}\``);
  if (option.since) {
    facts.push(ORIGINS[option.since] ?? `since Redis ${option.since}`);
  }
  const state = option.noop ? ` **No effect:** ${option.noop}` : "";
  return `- \`${option.name}\`: ${option.summary} (${
    facts.join("; ")
  })${state}`;
}

function section(title: string, options: readonly Option[]): string[] {
  return options.length === 0
    ? []
    : [`## ${title}\n\n${options.map(describe).join("\n")}\n`];
}

/** The reference of all options, as Markdown. Those without an effect come last. */
export function optionReference(): string {
  return [
    ...OPTION_TABLE.groups.flatMap(({ title, options }) =>
      section(title, options.filter(({ noop }) => !noop))
    ),
    ...section(
      "Options that are accepted but have no effect",
      OPTION_TABLE.options.filter(({ noop }) => noop),
    ),
  ].join("\n");
}
