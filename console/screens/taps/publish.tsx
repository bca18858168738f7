/// <reference lib="dom" />
/** Sending a message to a channel. */

import { useState } from "preact/hooks";
import type { Session } from "../../session.ts";

export function Publish({ session }: { session: Session }) {
  const [channel, setChannel] = useState("");
  const [text, setText] = useState("");
  const [isSharded, setIsSharded] = useState(false);
  const [outcome, setOutcome] = useState("");
  const [problem, setProblem] = useState("");
  const publish = async (event: Event) => {
    event.preventDefault();
    setOutcome("");
    setProblem("");
    try {
      const command = isSharded ? "SPUBLISH" : "PUBLISH";
      const count = Number(await session.call(command, channel, text));
      setOutcome(
        count === 0
          ? "No subscribers received it."
          : `Sent to ${count} ${count === 1 ? "subscriber" : "subscribers"}.`,
      );
    } catch (error) {
      setProblem((error as Error).message);
    }
  };
  if (session.isReadOnly) {
    return (
      <section aria-label="Publish">
        <h2>Publish</h2>
        <p class="soft">Publishing is disabled in read-only mode.</p>
      </section>
    );
  }
  return (
    <section aria-label="Publish">
      <h2>Publish</h2>
      <form onSubmit={publish}>
        <label class="taps-field">
          Channel
          <input
            class="mono"
            value={channel}
            onInput={(event) => setChannel(event.currentTarget.value)}
            autocomplete="off"
            autocapitalize="none"
            spellcheck={false}
            required
          />
        </label>
        <label class="taps-field">
          Message
          <textarea
            rows={2}
            spellcheck={false}
            value={text}
            onInput={(event) => setText(event.currentTarget.value)}
          />
        </label>
        <div class="toolbar">
          <button type="submit">Publish</button>
          <label>
            <input
              type="checkbox"
              checked={isSharded}
              onChange={() => setIsSharded(!isSharded)}
            />{" "}
            Shard channel
          </label>
        </div>
        <p role="status">{outcome}</p>
        {problem && <p class="bad" role="alert">{problem}</p>}
      </form>
    </section>
  );
}
