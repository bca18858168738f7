/** A user as a form has it, and the rules of ACL SETUSER that make it so. */

import type { AclUser, Rights } from "./acl_user.ts";

/** Ways to go on with the passwords of a user. */
export const PASSWORD_CHOICES = {
  keep: "Keep the current passwords",
  replace: "Replace all passwords",
  add: "Add a password",
  none: "No password: anyone can authenticate",
} as const;
export type PasswordChoice = keyof typeof PASSWORD_CHOICES;

/** Texts of the form. */
export interface UserForm {
  readonly isOn: boolean;
  readonly passwordChoice: PasswordChoice;
  readonly password: string;
  /** Rules; `+` may be left out. */
  readonly commands: string;
  /** Patterns; `~` may be left out. */
  readonly keys: string;
  /** Patterns; `&` may be left out. */
  readonly channels: string;
  /** One a line, such as `+get ~public:*`. */
  readonly selectors: string;
}

/** Beginnings for those who do not know the categories. */
export const COMMAND_PRESETS: Readonly<Record<string, string>> = {
  "Read": "+@read +@connection -@dangerous",
  "Read and write":
    "+@read +@write +@connection +@transaction +@pubsub +@scripting -@dangerous",
  "All except administration": "+@all -@admin -@dangerous",
  "All": "+@all",
};

export const NEW_USER: UserForm = {
  isOn: true,
  passwordChoice: "replace",
  password: "",
  commands: COMMAND_PRESETS["Read and write"],
  keys: "*",
  channels: "*",
  selectors: "",
};

export function formOf(user: AclUser): UserForm {
  return {
    isOn: user.isOn,
    passwordChoice: "keep",
    password: "",
    commands: user.commands.replace(/^-@all ?/, ""),
    keys: user.keys,
    channels: user.channels,
    selectors: user.selectors.map(selectorText).join("\n"),
  };
}

function selectorText({ commands, keys, channels }: Rights): string {
  return [commands.replace(/^-@all ?/, ""), keys, channels]
    .filter((part) => part !== "").join(" ");
}

/**
 * Rules that turn `before` into `after`: only those that are needed, so that what
 * somebody else has changed meanwhile stays. Without `before`, those of a new user.
 */
export function rulesOf(after: UserForm, before?: UserForm): string[] {
  const hasChanged = (field: "isOn" | "commands" | "keys" | "channels") =>
    before === undefined || words(after[field]) !== words(before[field]);
  const rules: string[] = [];
  if (hasChanged("isOn")) rules.push(after.isOn ? "on" : "off");
  rules.push(...passwordRules(after, before === undefined));
  if (hasChanged("keys")) {
    rules.push("resetkeys", ...signed(after.keys, /^[~%]/, "~"));
  }
  if (hasChanged("channels")) {
    rules.push("resetchannels", ...signed(after.channels, /^&/, "&"));
  }
  if (hasChanged("commands")) {
    const commands = signed(after.commands, /^[+-]/, "+");
    // Otherwise they would be added to those of before.
    if (!/^[+-]@all$/.test(commands[0] ?? "")) rules.push("-@all");
    rules.push(...commands);
  }
  const selectors = selectorRules(after);
  const selectorsBefore = before === undefined ? [] : selectorRules(before);
  if (String(selectors) !== String(selectorsBefore)) {
    rules.push("clearselectors", ...selectors);
  }
  return rules;
}

function selectorRules({ selectors }: UserForm): string[] {
  return selectors.split("\n").map(words).filter((line) => line !== "")
    .map((line) => `(${line})`);
}

function passwordRules(
  { passwordChoice, password }: UserForm,
  isNew: boolean,
): string[] {
  switch (passwordChoice) {
    case "keep":
      return [];
    case "none":
      return ["nopass"];
    case "add":
      return [`>${password}`];
    case "replace":
      return isNew ? [`>${password}`] : ["resetpass", `>${password}`];
  }
}

/** Rules as people may see them. */
export function withoutSecrets(rules: readonly string[]): string {
  return rules.map((rule) => rule.startsWith(">") ? ">••••••" : rule).join(" ");
}

/** The words of a text, each with a sign. So none of them can be a rule of another kind. */
function signed(text: string, sign: RegExp, missing: string): string[] {
  return words(text).split(" ").filter((word) => word !== "")
    .map((word) => sign.test(word) ? word : missing + word);
}

function words(value: string | boolean): string {
  return String(value).trim().replace(/\s+/g, " ");
}
