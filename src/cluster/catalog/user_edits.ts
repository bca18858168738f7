/** The three-way merge of a user who has been edited in a file with that user's entry. */

/** Divides a user, as `describeUser` writes it, into the parts that change independently. */
function aspectsOf(
  description: string,
): Record<"state" | "logins" | "sanitizing" | "permissions", string> {
  const [state, ...words] = description.split(" ");
  const end = words.findIndex((word) =>
    !/^(nopass$|#|(skip-)?sanitize-payload$)/.test(word)
  );
  const flags = words.slice(0, end);
  const sanitizing = flags.find((word) => word.endsWith("payload")) ?? "";
  const logins = flags.filter((word) => word !== sanitizing).join(" ");
  return { state, logins, sanitizing, permissions: words.slice(end).join(" ") };
}

/**
 * Returns the rules of the current user with only what the edit has changed. The result is
 * undefined if commands and the edit have both changed the permissions.
 */
export function mergeUserEdit(
  current: string,
  before: string,
  after: string,
): string | undefined {
  const [own, base, edit] = [current, before, after].map(aspectsOf);
  if (new Set([own, base, edit].map((one) => one.permissions)).size === 3) {
    return undefined;
  }
  const pick = (aspect: keyof typeof own): string =>
    (edit[aspect] === base[aspect] ? own : edit)[aspect];
  // A password that a command has removed stays removed.
  const logins = pick("logins").split(" ").filter((one) =>
    own.logins.includes(one) || !base.logins.includes(one)
  );
  return [pick("state"), ...logins, pick("sanitizing"), pick("permissions")]
    .filter((rule) => rule !== "").join(" ");
}
