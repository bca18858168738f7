/** Values in the rows of tables. */

import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { isBinary, mayHaveFormat, previewOf } from "../../decoding/decode.ts";
import { SHOWN_BYTES_MAX } from "../../decoding/limits.ts";
import { showBytes, wholeCharacters } from "../../keys/bytes.ts";
import { formatBytes } from "../../keys/format.ts";
import { ShownName } from "./shown_name.tsx";
import { ValueEditor } from "./value_editor.tsx";

interface ValueProps {
  readonly bytes: Uint8Array;
  readonly lengthMax?: number;
}

/** A value in one line. */
export function ShownValue({ bytes, lengthMax }: ValueProps): JSX.Element {
  const { note, text } = useMemo(() => previewOf(bytes, lengthMax), [bytes]);
  return note === undefined
    ? <ShownName name={bytes} lengthMax={lengthMax} />
    : (
      <>
        <span class="value-note">{note}</span> {text}
      </>
    );
}

/** A name and its value in one line, which opens if the line does not say all. */
export function FieldLine(
  { name, bytes, lengthMax = 200 }: ValueProps & { name: Uint8Array },
): JSX.Element {
  const [isOpen, setIsOpen] = useState(false);
  const line = (
    <>
      <span class="soft">
        <ShownName name={name} />
      </span>{" "}
      <code>
        <ShownValue bytes={bytes} lengthMax={lengthMax} />
      </code>
    </>
  );
  if (bytes.length <= lengthMax && !isBinary(bytes) && !mayHaveFormat(bytes)) {
    return <div>{line}</div>;
  }
  return (
    <details
      class="field-line"
      onToggle={({ currentTarget }) => setIsOpen(currentTarget.open)}
    >
      <summary>{line}</summary>
      {isOpen && <WholeValue bytes={bytes} />}
    </details>
  );
}

function WholeValue({ bytes }: ValueProps): JSX.Element {
  const isPartial = bytes.length > SHOWN_BYTES_MAX;
  const shown = useMemo(
    () => showBytes(wholeCharacters(bytes, SHOWN_BYTES_MAX)),
    [bytes],
  );
  return (
    <>
      <ValueEditor
        label="Field"
        shown={shown}
        rows={6}
        isPartial={isPartial}
        isReadOnly
      />
      {isPartial && <p>Showing the first {formatBytes(SHOWN_BYTES_MAX)}.</p>}
    </>
  );
}
