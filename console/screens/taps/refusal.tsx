/** Why something is not shown: often, since the user may not see it. */

export function Refusal({ problem, user, what }: {
  /** The error's text; empty if there is none. */
  problem: string;
  user: string;
  /** Follows "permission to": `list users`. */
  what: string;
}) {
  if (problem === "") return null;
  if (!problem.startsWith("NOPERM")) {
    return <p class="bad" role="alert">{problem}</p>;
  }
  return (
    <p role="alert">
      The user <b>{user}</b> does not have permission to {what}.{" "}
      <span class="soft">{problem}</span>
    </p>
  );
}
