/** A stream: its entries from the newest on, and its groups with what is pending. */

import { useEffect, useState } from "preact/hooks";
import { formatCount } from "../../keys/format.ts";
import { readEntries, type StreamPage } from "../../keys/stream.ts";
import type { ValueProps } from "../../types/key_type.ts";
import { FieldLine } from "./shown_value.tsx";
import { Groups } from "./stream_groups.tsx";
import { StreamId } from "./stream_id.tsx";
import { Problem } from "./string_value.tsx";
import { useAction } from "./use_action.ts";

export function StreamValue({ session, name, onChange }: ValueProps) {
  const [page, setPage] = useState<StreamPage>();
  const [length, setLength] = useState(0);
  const action = useAction();
  const load = async () => {
    const [found, count] = await Promise.all([
      readEntries(session, name),
      session.call("XLEN", name),
    ]);
    setPage(found);
    setLength(Number(count));
  };
  const loadMore = async () => {
    const more = await readEntries(session, name, page!.next);
    setPage({ ...more, entries: [...page!.entries, ...more.entries] });
  };
  useEffect(() => void action.run(load), [session, name]);
  const remove = (id: string) =>
    action.run(async () => {
      await session.call("XDEL", name, id);
      await load();
      onChange();
    });
  if (page === undefined) return <Problem text={action.problem} />;
  return (
    <>
      <Groups session={session} name={name} />
      <h3>Entries</h3>
      <Problem text={action.problem} />
      <div class="scroll">
        <table class="entries stream">
          <thead>
            <tr>
              <th>ID</th>
              <th>Fields</th>
              <th></th>
            </tr>
          </thead>
          <tbody>
            {page.entries.map(({ id, fields }) => (
              <tr key={id}>
                <td>
                  <StreamId id={id} />
                </td>
                <td class="mono">
                  {fields.map(([field, value], i) => (
                    <FieldLine
                      key={i}
                      name={field}
                      bytes={value}
                      lengthMax={1000}
                    />
                  ))}
                </td>
                <td>
                  {!session.isReadOnly && (
                    <button
                      type="button"
                      class="plain danger"
                      aria-label={`Remove ${id}`}
                      onClick={() => remove(id)}
                    >
                      Remove
                    </button>
                  )}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <div class="toolbar">
        <span class="soft">
          {formatCount(page.entries.length)} of {formatCount(length)}
        </span>
        {page.next !== undefined && (
          <button
            type="button"
            onClick={() => action.run(loadMore)}
          >
            Show older
          </button>
        )}
      </div>
      {!session.isReadOnly && (
        <AddEntry
          onAdd={(field, value) =>
            action.run(async () => {
              await session.call("XADD", name, "*", field, value);
              await load();
              onChange();
            })}
        />
      )}
    </>
  );
}

function AddEntry(
  { onAdd }: { onAdd: (field: string, value: string) => void },
) {
  const [field, setField] = useState("");
  const [value, setValue] = useState("");
  return (
    <form
      class="toolbar"
      onSubmit={(event) => {
        event.preventDefault();
        onAdd(field, value);
      }}
    >
      <input
        class="mono"
        aria-label="Field"
        placeholder="Field"
        value={field}
        onInput={(event) => setField(event.currentTarget.value)}
      />
      <input
        class="mono"
        aria-label="Value"
        placeholder="Value"
        value={value}
        onInput={(event) => setValue(event.currentTarget.value)}
      />
      <button type="submit">Add</button>
    </form>
  );
}
