/** The options as plain data, for the console. */

import type { Option } from "./option_types.ts";
import { defaultRawValue, formatRawValue } from "./option_value.ts";
import type { OptionTable } from "./options.ts";

/** The declaration of an option. It says nothing about the server's current value. */
export interface OptionDescription
  extends
    Pick<Option, "name" | "summary" | "isImmutable" | "isSensitive" | "noop"> {
  /** The default, as `CONFIG GET` shows it. */
  readonly defaultText: string;
  /** The accepted values, if they are a few words. */
  readonly choices?: readonly string[];
}

/** The options of one subject. */
export interface DescribedGroup {
  readonly title: string;
  readonly options: readonly OptionDescription[];
}

/** Describes all options of a table, by subject. */
export function describeOptions({ groups }: OptionTable): DescribedGroup[] {
  return groups.map(({ title, options }) => ({
    title,
    options: options.map(describe),
  }));
}

function describe(option: Option): OptionDescription {
  const { name, summary, isImmutable, isSensitive, noop } = option;
  const defaultText = formatRawValue(option, defaultRawValue(option));
  const choices = option.kind === "bool"
    ? ["yes", "no"]
    : option.kind === "enum"
    ? option.members.filter((member) => !option.refused?.[member])
    : undefined;
  return {
    name,
    summary,
    isImmutable,
    isSensitive,
    noop,
    defaultText,
    choices,
  };
}
