/** A field for a value, with a formatted view where the value has a known format. */

import type { ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";
import type { Shown } from "../../keys/bytes.ts";
import { indentJson } from "../../keys/json_text.ts";

/** A read-only presentation of a value. */
export interface FormattedView {
  readonly title: string;
  readonly content: ComponentChildren;
}

/** Only the raw text can be edited, so formatting never changes what is saved. */
export function ValueEditor(
  { label, shown, view, rows, isReadOnly, onInput }: {
    label: string;
    shown: Shown;
    /** Without one, JSON is detected and indented. */
    view?: FormattedView;
    rows?: number;
    isReadOnly: boolean;
    onInput: (shown: Shown) => void;
  },
) {
  const [isRaw, setIsRaw] = useState(false);
  const json = useMemo(() => jsonView(label, shown), [shown]);
  const formatted = view ?? json;
  const choice = (title: string, showsRaw: boolean) => (
    <button
      type="button"
      aria-pressed={isRaw === showsRaw}
      onClick={() => setIsRaw(showsRaw)}
    >
      {title}
    </button>
  );
  const showsText = isRaw || formatted === undefined;
  return (
    <>
      {formatted !== undefined && (
        <div class="toolbar views" role="group" aria-label="Format">
          {choice(formatted.title, false)}
          {choice(isReadOnly ? "Raw" : "Raw (edit)", true)}
        </div>
      )}
      {showsText && shown.isEscaped && (
        <p class="soft">
          Binary data: bytes that are not printable ASCII are shown as \xNN.
        </p>
      )}
      {showsText
        ? (
          <textarea
            key="text"
            aria-label={label}
            rows={rows}
            spellcheck={false}
            readOnly={isReadOnly}
            value={shown.text}
            onInput={(event) => {
              // Text that becomes valid JSON while it is typed stays in the field.
              setIsRaw(true);
              onInput({ ...shown, text: event.currentTarget.value });
            }}
          />
        )
        : formatted.content}
    </>
  );
}

function jsonView(label: string, shown: Shown): FormattedView | undefined {
  const text = shown.isEscaped ? undefined : indentJson(shown.text);
  return text === undefined ? undefined : {
    title: "JSON",
    content: (
      <pre
        class="formatted"
        role="region"
        aria-label={`${label} as JSON`}
        tabIndex={0}
      >{text}</pre>
    ),
  };
}
