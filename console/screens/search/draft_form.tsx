/// <reference lib="dom" />
/** The editor of a proposed index, with the command that it will send. */

import type { JSX } from "preact";
import { writeLine } from "../../command_line/prompt.ts";
import { toBytes } from "../../keys/bytes.ts";
import { isDenied } from "../../resp.ts";
import {
  createCommand,
  defaultOptions,
  type FieldDraft,
  type IndexDraft,
} from "../../search/draft.ts";
import { FIELD_TYPES, type FieldType } from "../../search/guess_type.ts";
import type { Session } from "../../session.ts";
import { Problem } from "../keys/string_value.tsx";
import { useAction } from "../keys/use_action.ts";

const NEW_FIELD: FieldDraft = {
  isIncluded: true,
  selector: { text: "", isEscaped: false },
  name: "",
  type: "TEXT",
  options: "",
};

export function DraftForm({ session, draft, keyCount, onChange, onCreated }: {
  session: Session;
  draft: IndexDraft;
  /** The size of the sample. */
  keyCount: number;
  onChange: (draft: IndexDraft) => void;
  onCreated: (name: Uint8Array) => void;
}): JSX.Element {
  const action = useAction();
  const { fields, prefix } = draft;
  const command = createCommand(draft);
  const change = (part: Partial<IndexDraft>): void =>
    onChange({ ...draft, ...part });
  const create = async (): Promise<void> => {
    if (typeof command === "string") return;
    await session.call(...command).catch((error: Error) => {
      if (!isDenied(error)) throw error;
      throw new Error(
        `${error.message}. Creating an index needs FT.CREATE and read access to all keys with its prefix.`,
      );
    });
    onCreated(toBytes(draft.name));
  };
  return (
    <>
      <div class="toolbar labeled">
        <label>
          Index name
          <Text value={draft.name} onInput={(name) => change({ name })} />
        </label>
        <label>
          Indexed prefix
          <Text
            value={prefix.text}
            placeholder="all keys"
            onInput={(text) => change({ prefix: { ...prefix, text } })}
          />
        </label>
        <label class="grows">
          Index options
          <Text
            value={draft.options}
            placeholder="such as LANGUAGE german"
            onInput={(options) => change({ options })}
          />
        </label>
      </div>
      <Fields
        fields={fields}
        keyCount={keyCount}
        onChange={(fields) => change({ fields })}
      />
      {typeof command === "string" ? <p class="warn">{command}</p> : (
        <pre
          class="formatted"
          role="region"
          aria-label="Command"
        >{writeLine(command)}</pre>
      )}
      <Problem text={action.problem} />
      <div class="toolbar">
        <button
          type="button"
          class="primary"
          disabled={typeof command === "string" || action.isRunning ||
            session.isReadOnly}
          onClick={() => action.run(create)}
        >
          Create index
        </button>
        <button
          type="button"
          onClick={() => change({ fields: [...fields, NEW_FIELD] })}
        >
          Add field
        </button>
        {session.isReadOnly && <span>The console is in read-only mode.</span>}
      </div>
    </>
  );
}

function Fields({ fields, keyCount, onChange }: {
  fields: readonly FieldDraft[];
  keyCount: number;
  onChange: (fields: FieldDraft[]) => void;
}): JSX.Element {
  return (
    <div class="scroll">
      <table class="draft-fields" aria-label="Proposed fields">
        <thead>
          <tr>
            <th aria-label="Included" />
            {["Source", "Field", "Type", "Options", "Example"].map((title) => (
              <th key={title}>{title}</th>
            ))}
            <th class="number">Keys</th>
          </tr>
        </thead>
        <tbody>
          {fields.map((field, at) => (
            <FieldRow
              key={at}
              field={field}
              keyCount={keyCount}
              onChange={(part) =>
                onChange(fields.with(at, { ...field, ...part }))}
            />
          ))}
        </tbody>
      </table>
    </div>
  );
}

function FieldRow({ field, keyCount, onChange }: {
  field: FieldDraft;
  keyCount: number;
  onChange: (part: Partial<FieldDraft>) => void;
}): JSX.Element {
  const { isIncluded, selector, sampled } = field;
  const title = selector.text || "the new field";
  const choose = (type: FieldType): void =>
    onChange({ type, options: defaultOptions(type, sampled?.guess) });
  return (
    <tr class={isIncluded ? undefined : "soft"}>
      <td>
        <input
          type="checkbox"
          aria-label={`Include ${title}`}
          checked={isIncluded}
          onChange={() => onChange({ isIncluded: !isIncluded })}
        />
      </td>
      <td>
        <Text
          label="Source"
          value={selector.text}
          onInput={(text) => onChange({ selector: { ...selector, text } })}
        />
      </td>
      <td>
        <Text
          label={`Name of ${title}`}
          value={field.name}
          onInput={(name) => onChange({ name })}
        />
      </td>
      <td>
        <select
          aria-label={`Type of ${title}`}
          value={field.type}
          onChange={(event) => choose(event.currentTarget.value as FieldType)}
        >
          {FIELD_TYPES.map((type) => <option key={type}>{type}</option>)}
        </select>
      </td>
      <td>
        <Text
          label={`Options of ${title}`}
          value={field.options}
          onInput={(options) => onChange({ options })}
        />
      </td>
      <td class="long">
        <code>{sampled?.example}</code>
        {sampled?.guess.doubt && (
          <div class="warn">No type fits {sampled.guess.doubt}.</div>
        )}
      </td>
      <td class="number">{sampled && `${sampled.keyCount} of ${keyCount}`}</td>
    </tr>
  );
}

function Text({ label, value, placeholder, onInput }: {
  label?: string;
  value: string;
  placeholder?: string;
  onInput: (value: string) => void;
}): JSX.Element {
  return (
    <input
      class="mono"
      aria-label={label}
      placeholder={placeholder}
      spellcheck={false}
      value={value}
      onInput={(event) => onInput(event.currentTarget.value)}
    />
  );
}
