/** Making a key of any type with its first element. */

import { useState } from "preact/hooks";
import { parseDuration } from "../../keys/format.ts";
import { addKey, setExpiry } from "../../keys/key.ts";
import type { Session } from "../../session.ts";
import { findKeyType, KEY_TYPES } from "../../types/registry.tsx";
import { Dialog } from "./dialog.tsx";
import { Problem } from "./string_value.tsx";
import { useAction } from "./use_action.ts";

export function AddKey({ session, onClose, onAdded }: {
  session: Session;
  onClose: () => void;
  onAdded: (name: Uint8Array) => void;
}) {
  const [name, setName] = useState("");
  const [type, setType] = useState(KEY_TYPES[0]);
  const [cells, setCells] = useState(["", ""]);
  const [expiry, setExpiryText] = useState("");
  const action = useAction();
  const seconds = parseDuration(expiry);
  const add = async () => {
    const encoder = new TextEncoder();
    const key = encoder.encode(name);
    await addKey(
      session,
      key,
      type,
      cells.map((cell) => encoder.encode(cell)),
    );
    if (seconds !== undefined) await setExpiry(session, key, seconds);
    onAdded(key);
    onClose();
  };
  return (
    <Dialog title="Add a key" onClose={onClose}>
      <form
        class="key-form"
        onSubmit={(event) => {
          event.preventDefault();
          action.run(add);
        }}
      >
        <label>
          Name
          <input
            class="mono"
            required
            autofocus
            value={name}
            onInput={(event) => setName(event.currentTarget.value)}
          />
        </label>
        <label>
          Type
          <select
            value={type.name}
            onChange={(event) =>
              setType(findKeyType(event.currentTarget.value)!)}
          >
            {KEY_TYPES.map((each) => (
              <option key={each.name} value={each.name}>{each.title}</option>
            ))}
          </select>
        </label>
        {type.inputs.map((title, i) => (
          <label key={title}>
            {title}
            <textarea
              rows={i === 0 && !type.isText ? 1 : 3}
              spellcheck={false}
              value={cells[i]}
              onInput={(event) =>
                setCells(cells.with(i, event.currentTarget.value))}
            />
          </label>
        ))}
        <label>
          Expires in
          <input
            placeholder="never, or 90 s, 2 h, 7 d"
            value={expiry}
            onInput={(event) => setExpiryText(event.currentTarget.value)}
          />
        </label>
        <Problem text={action.problem} />
        <div class="toolbar">
          <button
            type="submit"
            class="primary"
            disabled={action.isRunning || session.isReadOnly ||
              (expiry.trim() !== "" && seconds === undefined)}
          >
            Add
          </button>
          <button type="button" onClick={onClose}>Cancel</button>
          {session.isReadOnly && <span>The console is in read-only mode.</span>}
        </div>
      </form>
    </Dialog>
  );
}
