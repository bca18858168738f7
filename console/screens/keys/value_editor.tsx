/** A field for a value, with a formatted view where the value has a known format. */

import { useMemo, useState } from "preact/hooks";
import { readShown, type Shown } from "../../keys/bytes.ts";
import { decodedView, type FormattedView } from "./decoded_view.tsx";

/** Only the raw text can be edited, so formatting never changes what is saved. */
export function ValueEditor(
  { label, shown, view, rows, isPartial, isReadOnly, onInput }: {
    label: string;
    shown: Shown;
    /** Without one, JSON, MessagePack and gzip are detected and decoded. */
    view?: FormattedView;
    rows?: number;
    /** Whether this is only the beginning of the value, which cannot be decoded. */
    isPartial?: boolean;
    isReadOnly: boolean;
    onInput?: (shown: Shown) => void;
  },
) {
  const [isRaw, setIsRaw] = useState(false);
  const decoded = useMemo(
    () => isPartial ? undefined : decodedView(label, readShown(shown)),
    [shown, isPartial],
  );
  const formatted = view ?? decoded;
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
              onInput?.({ ...shown, text: event.currentTarget.value });
            }}
          />
        )
        : formatted.content}
    </>
  );
}
