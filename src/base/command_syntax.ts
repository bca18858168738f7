/** The notation for a command's arguments in HELP replies and in the console. */

/** The properties of an argument that decide how it is written. */
export interface ArgumentSyntax {
  readonly name: string;
  readonly type: string;
  readonly token?: string;
  readonly displayText?: string;
  readonly optional?: boolean;
  readonly multiple?: boolean;
  readonly multipleToken?: boolean;
  readonly arguments?: readonly ArgumentSyntax[];
}

/** Writes arguments as in `key <LEFT | RIGHT> [COUNT count] id [id ...]`. */
export function commandSyntax(args: readonly ArgumentSyntax[] = []): string {
  return args.map(argumentSyntax).join(" ");
}

function argumentSyntax(arg: ArgumentSyntax): string {
  const value = valueSyntax(arg);
  const once = [arg.token, value].filter(Boolean).join(" ");
  // A choice among many options is too long to be written twice.
  const isChoice = arg.type === "oneof";
  const more = isChoice ? "..." : `[${arg.multipleToken ? once : value} ...]`;
  const text = arg.multiple ? `${once} ${more}` : once;
  return arg.optional ? `[${text}]` : text;
}

function valueSyntax(arg: ArgumentSyntax): string {
  if (arg.type === "pure-token") return "";
  if (arg.type === "block") return commandSyntax(arg.arguments);
  if (arg.type !== "oneof") return arg.displayText ?? arg.name;
  const choices = (arg.arguments ?? []).map(argumentSyntax).join(" | ");
  const fillsBrackets = arg.optional && !arg.token && !arg.multiple;
  return fillsBrackets ? choices : `<${choices}>`;
}
