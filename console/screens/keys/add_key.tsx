/** Making a key of any type with its first element. */

import { useState } from "preact/hooks";
import { parseDuration } from "../../keys/format.ts";
import {
  addKey,
  NEW_KEY_TYPES,
  type NewKeyType,
  setExpiry,
} from "../../keys/key.ts";
import type { Session } from "../../session.ts";
import { Dialog } from "./dialog.tsx";
import { Problem } from "./string_value.tsx";
import { typeTitle } from "./type_title.ts";
import { useAction } from "./use_action.ts";

export function AddKey({ session, onClose, onAdded }: {
  session: Session;
  onClose: () => void;
  onAdded: (name: Uint8Array) => void;
}) {
  const [name, setName] = useState("");
  const [type, setType] = useState<NewKeyType>("string");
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
            value={type}
            onChange={(event) =>
              setType(event.currentTarget.value as NewKeyType)}
          >
            {Object.keys(NEW_KEY_TYPES).map((each) => (
              <option key={each} value={each}>{typeTitle(each)}</option>
            ))}
          </select>
        </label>
        {NEW_KEY_TYPES[type].map((title, i) => (
          <label key={title}>
            {title}
            <textarea
              rows={i === 0 && type !== "string" && type !== "JSON" ? 1 : 3}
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
