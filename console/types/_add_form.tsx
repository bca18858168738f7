/** The form with which the view of a value adds one item to it. */

import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Problem } from "../screens/keys/string_value.tsx";
import type { Action } from "../screens/keys/use_action.ts";

interface AddFormProps {
  readonly action: Action;
  readonly isReadOnly: boolean;
  /** The accessible name of the input, and by default its placeholder. */
  readonly label: string;
  readonly placeholder?: string;
  readonly inputClass?: string;
  readonly button: string;
  /** Controls in front of the input. */
  readonly children?: ComponentChildren;
  /** Adds the text of the input. `clear` empties the input. */
  onAdd(text: string, clear: () => void): Promise<void>;
}

export function AddForm(props: AddFormProps) {
  const {
    action,
    label,
    placeholder = label,
    inputClass = "mono keys-search",
  } = props;
  const [text, setText] = useState("");
  return (
    <>
      <form
        class="toolbar"
        onSubmit={(event) => {
          event.preventDefault();
          action.run(() => props.onAdd(text, () => setText("")));
        }}
      >
        {props.children}
        <input
          class={inputClass}
          aria-label={label}
          placeholder={placeholder}
          value={text}
          onInput={(event) => setText(event.currentTarget.value)}
        />
        <button type="submit" disabled={action.isRunning || props.isReadOnly}>
          {props.button}
        </button>
      </form>
      <Problem text={action.problem} />
    </>
  );
}
