/// <reference lib="dom" />
/** "May this user run that?", without running it. */

import { useState } from "preact/hooks";
import { readLine } from "../../command_line/prompt.ts";
import { toText } from "../../keys/bytes.ts";
import type { Session } from "../../session.ts";

/** An answer of ACL DRYRUN. */
interface Answer {
  readonly kind: "good" | "bad" | "warn";
  readonly text: string;
}

async function ask(
  session: Session,
  name: Uint8Array,
  line: string,
): Promise<Answer> {
  const args = readLine(line);
  if (args === undefined) {
    return { kind: "warn", text: "Unbalanced quotes." };
  }
  try {
    const reply = toText(await session.call("ACL", "DRYRUN", name, ...args));
    return reply === "OK"
      ? { kind: "good", text: `Allowed: ${line}` }
      : { kind: "bad", text: `Denied: ${reply}.` };
  } catch (error) {
    const { message } = error as Error;
    return {
      kind: "warn",
      text: /wrong number of arguments/.test(message)
        ? "Type the whole command, with its keys and values: permissions may depend on them."
        : message,
    };
  }
}

export function TryCommand({ session, name }: {
  session: Session;
  name: Uint8Array;
}) {
  const [line, setLine] = useState("");
  const [answer, setAnswer] = useState<Answer>();
  const submit = async (event: Event) => {
    event.preventDefault();
    setAnswer(await ask(session, name, line));
  };
  return (
    <form onSubmit={submit}>
      <h2>Test permissions</h2>
      <div class="toolbar">
        <input
          class="mono taps-name"
          aria-label="Command to test"
          placeholder="set user:1 value"
          value={line}
          onInput={(event) => {
            setLine(event.currentTarget.value);
            setAnswer(undefined);
          }}
          autocomplete="off"
          autocapitalize="none"
          spellcheck={false}
          required
        />
        <button type="submit">Test</button>
      </div>
      <p role="status" class={answer?.kind}>
        {answer?.text ?? (
          <span class="soft">The command is only checked, never run.</span>
        )}
      </p>
    </form>
  );
}
