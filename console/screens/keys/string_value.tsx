/** The value of a string key as text that can be edited, whatever bytes it has. */

import { useEffect, useState } from "preact/hooks";
import { mayHaveFormat } from "../../decoding/decode.ts";
import { SHOWN_BYTES_MAX } from "../../decoding/limits.ts";
import { readShown, showBytes, type Shown } from "../../keys/bytes.ts";
import { formatBytes, formatCount } from "../../keys/format.ts";
import { type HyperLogLog, readHyperLogLog } from "../../keys/hyperloglog.ts";
import {
  readString,
  STRING_PREVIEW_BYTES,
  type StringValue,
  writeString,
} from "../../keys/string.ts";
import { Fact } from "../storage/parts.tsx";
import type { ValueProps } from "../../types/key_type.ts";
import type { FormattedView } from "./decoded_view.tsx";
import { useAction } from "./use_action.ts";
import { ValueEditor } from "./value_editor.tsx";

/** Only a whole value can be decoded, so up to this size it is loaded at once. */
const ENCODED_BYTES_MAX = 512 * 1024;

export function StringText({ session, name, onChange }: ValueProps) {
  const [value, setValue] = useState<StringValue>();
  const [shown, setShown] = useState<Shown>({ text: "", isEscaped: false });
  const [sketch, setSketch] = useState<HyperLogLog>();
  const [isEdited, setIsEdited] = useState(false);
  const action = useAction();
  const load = async (bytesMax = STRING_PREVIEW_BYTES): Promise<void> => {
    const found = await readString(session, name, bytesMax);
    if (
      found.length > bytesMax && found.length <= ENCODED_BYTES_MAX &&
      mayHaveFormat(found.bytes)
    ) return load(ENCODED_BYTES_MAX);
    setValue(found);
    setShown(showBytes(found.bytes));
    setSketch(await readHyperLogLog(session, name, found.bytes));
  };
  useEffect(() => void action.run(load), [session, name]);
  const save = async ({ bytes: known }: StringValue) => {
    const bytes = readShown(shown);
    await writeString(session, name, bytes, known);
    setValue({ bytes, length: bytes.length });
    setIsEdited(false);
    onChange();
    setSketch(await readHyperLogLog(session, name, bytes));
  };
  if (value === undefined) return <Problem text={action.problem} />;
  const isWhole = value.bytes.length === value.length;
  return (
    <form
      class="string-value"
      onSubmit={(event) => {
        event.preventDefault();
        action.run(() => save(value));
      }}
    >
      <ValueEditor
        label="Value"
        shown={shown}
        view={sketch && hyperLogLogView(sketch)}
        isPartial={!isWhole}
        isReadOnly={!isWhole || session.isReadOnly}
        onInput={(edited) => {
          setShown(edited);
          setIsEdited(true);
        }}
      />
      <div class="toolbar">
        {isWhole
          ? (
            <button
              type="submit"
              class="primary"
              disabled={!isEdited || action.isRunning || session.isReadOnly}
            >
              Save
            </button>
          )
          : (
            <span>
              Showing the first {formatBytes(value.bytes.length)} of{" "}
              {formatBytes(value.length)}.
              {mayHaveFormat(value.bytes) &&
                " Only a whole value can be decoded."}
            </span>
          )}
        {!isWhole && value.length <= SHOWN_BYTES_MAX && (
          <button
            type="button"
            onClick={() => action.run(() => load(SHOWN_BYTES_MAX))}
          >
            Show all
          </button>
        )}
      </div>
      <Problem text={action.problem} />
    </form>
  );
}

function hyperLogLogView(
  { cardinality, encoding }: HyperLogLog,
): FormattedView {
  return {
    title: "HyperLogLog",
    content: (
      <dl class="facts">
        <Fact name="Distinct elements (estimate)">
          {formatCount(cardinality)}
        </Fact>
        <Fact name="Standard error">0.81 %</Fact>
        <Fact name="Encoding">{encoding}</Fact>
      </dl>
    ),
  };
}

export function Problem({ text }: { text: string | undefined }) {
  return text === undefined ? null : <p role="alert" class="bad">{text}</p>;
}
