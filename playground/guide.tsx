/// <reference lib="dom" />
/** The playground's first screen: commands that run when they are clicked. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { readLine } from "../console/command_line/prompt.ts";
import { errorText, formatReply } from "../console/command_line/typed_reply.ts";
import type { ScreenEntry } from "../console/screens/mod.ts";
import type { TypedSession } from "../console/session.ts";
import { TOPICS } from "./topics.ts";

interface Outcome {
  readonly text: string;
  readonly isError: boolean;
}

async function run(session: TypedSession, line: string): Promise<Outcome> {
  try {
    const connection = await session.connectTyped(() => {}, () => {});
    const reply = await connection.call(...readLine(line)!)
      .finally(() => connection.close());
    return {
      text: formatReply(reply),
      isError: errorText(reply) !== undefined,
    };
  } catch (error) {
    return { text: (error as Error).message, isError: true };
  }
}

function Example({ session, line }: {
  session: TypedSession;
  line: string;
}): JSX.Element {
  const [outcome, setOutcome] = useState<Outcome>();
  return (
    <li>
      <button
        type="button"
        class="mono"
        onClick={() => run(session, line).then(setOutcome)}
      >
        {line}
      </button>
      <div role="status">
        {outcome && (
          <pre class={outcome.isError ? "bad" : undefined}>{outcome.text}</pre>
        )}
      </div>
    </li>
  );
}

function Guide({ session }: { session: TypedSession }): JSX.Element {
  return (
    <div class="guide">
      <h1>Try AiKv</h1>
      <p>
        A Redis-compatible server is running in this tab, with the data of a
        small shop. Click a command to run it. Reloading the page resets the
        data.
      </p>
      {TOPICS.map(({ title, text, commands }) => (
        <section key={title}>
          <div>
            <h2>{title}</h2>
            <p class="soft">{text}</p>
          </div>
          <ul>
            {commands.map((line) => (
              <Example key={line} session={session} line={line} />
            ))}
          </ul>
        </section>
      ))}
      <p>
        Next, <a href="#/command-line">type your own commands</a> or{" "}
        <a href="#/keys">browse the data</a>.
      </p>
    </div>
  );
}

export const GUIDE: ScreenEntry = {
  path: "guide",
  title: "Guide",
  Screen: Guide,
};
