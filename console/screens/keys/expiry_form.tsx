import { useState } from "preact/hooks";
import { parseDuration } from "../../keys/format.ts";
import type { Action } from "./use_action.ts";

/** For keys and for fields of hashes. */
export function ExpiryForm({ expiresIn, action, onSet }: {
  expiresIn: number | undefined;
  action: Action;
  onSet: (seconds: number | undefined) => Promise<void>;
}) {
  const [text, setText] = useState("");
  const seconds = parseDuration(text);
  return (
    <form
      class="toolbar"
      onSubmit={(event) => {
        event.preventDefault();
        if (seconds !== undefined) action.run(() => onSet(seconds));
      }}
    >
      <label>
        Expires in{" "}
        <input
          size={12}
          placeholder="90 s, 2 h, 7 d"
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
      </label>
      <button
        type="submit"
        disabled={seconds === undefined || action.isRunning}
      >
        Set
      </button>
      {expiresIn !== undefined && (
        <button
          type="button"
          disabled={action.isRunning}
          onClick={() => action.run(() => onSet(undefined))}
        >
          Remove expiry
        </button>
      )}
    </form>
  );
}
