/** A JSON document as a tree, of which each part can be edited by itself. */

import { useEffect, useState } from "preact/hooks";
import { formatBytes } from "../../keys/format.ts";
import {
  childrenOf,
  documentBytes,
  formatDocument,
  type JsonValue,
  pathOf,
  readDocument,
  showScalar,
} from "../../keys/json.ts";
import type { ValueProps } from "../../types/key_type.ts";
import { Problem } from "./string_value.tsx";
import { type Action, useAction } from "./use_action.ts";

type Path = readonly (string | number)[];

/** Longer documents are only loaded when somebody says so. */
const BYTES_MAX = 4 * 1024 * 1024;
/** Levels that are open at first, and children of one that are shown at once. */
const OPEN_DEPTH = 2;
const CHILDREN_MAX = 100;

interface Tree {
  readonly selected: string | undefined;
  readonly select: (path: string, value: JsonValue) => void;
}

export function DocumentValue({ session, name, onChange }: ValueProps) {
  const [document, setDocument] = useState<JsonValue>();
  const [bytes, setBytes] = useState(0);
  const [selected, setSelected] = useState<{ path: string; text: string }>();
  const action = useAction();
  const load = async (bytesMax: number) => {
    const memory = await documentBytes(session, name);
    setBytes(memory);
    if (memory <= bytesMax) setDocument(await readDocument(session, name));
  };
  useEffect(() => void action.run(() => load(BYTES_MAX)), [session, name]);
  if (document === undefined) {
    return (
      <>
        <Problem text={action.problem} />
        {bytes > BYTES_MAX && (
          <button
            type="button"
            onClick={() => action.run(() => load(Infinity))}
          >
            Load {formatBytes(bytes)}
          </button>
        )}
      </>
    );
  }
  const edit = (...command: string[]) =>
    action.run(async () => {
      const [verb, ...args] = command;
      await session.call(verb, name, ...args);
      setSelected(undefined);
      await load(Infinity);
      onChange();
    });
  const tree: Tree = {
    selected: selected?.path,
    select: (path, value) => setSelected({ path, text: formatDocument(value) }),
  };
  return (
    <>
      <ul class="json mono" aria-label="Document">
        <Node label="$" path={[]} value={document} tree={tree} />
      </ul>
      <Problem text={action.problem} />
      {selected !== undefined && (
        <PartForm
          key={selected.path}
          path={selected.path}
          text={selected.text}
          isReadOnly={session.isReadOnly}
          action={action}
          onSave={(text) => edit("JSON.SET", selected.path, text)}
          onRemove={() => edit("JSON.DEL", selected.path)}
        />
      )}
    </>
  );
}

function Node({ label, path, value, tree }: {
  label: string;
  path: Path;
  value: JsonValue;
  tree: Tree;
}) {
  const children = childrenOf(value);
  const [isOpen, setIsOpen] = useState(path.length < OPEN_DEPTH);
  const [shown, setShown] = useState(CHILDREN_MAX);
  const ownPath = pathOf(path);
  return (
    <li>
      {children !== undefined && (
        <button
          type="button"
          class="plain json-sign"
          aria-label={isOpen ? `Close ${label}` : `Open ${label}`}
          aria-expanded={isOpen}
          onClick={() => setIsOpen(!isOpen)}
        >
          {isOpen ? "▾" : "▸"}
        </button>
      )}
      <button
        type="button"
        class="plain json-part"
        aria-pressed={tree.selected === ownPath}
        onClick={() => tree.select(ownPath, value)}
      >
        <span class="soft">{label}</span>{" "}
        {children === undefined ? showScalar(value) : (
          <span class="soft">
            {Array.isArray(value)
              ? `[${children.length}]`
              : `{${children.length}}`}
          </span>
        )}
      </button>
      {isOpen && children !== undefined && children.length > 0 && (
        <ul>
          {children.slice(0, shown).map(([step, child]) => (
            <Node
              key={step}
              label={String(step)}
              path={[...path, step]}
              value={child}
              tree={tree}
            />
          ))}
          {children.length > shown && (
            <li>
              <button
                type="button"
                class="plain"
                onClick={() => setShown(shown + 10 * CHILDREN_MAX)}
              >
                {children.length - shown} more
              </button>
            </li>
          )}
        </ul>
      )}
    </li>
  );
}

function PartForm({ path, text, isReadOnly, action, onSave, onRemove }: {
  path: string;
  text: string;
  isReadOnly: boolean;
  action: Action;
  onSave: (text: string) => void;
  onRemove: () => void;
}) {
  const [edited, setEdited] = useState(text);
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        onSave(edited);
      }}
    >
      <h3 class="mono">{path}</h3>
      <textarea
        aria-label={`JSON at ${path}`}
        rows={Math.min(16, edited.split("\n").length + 1)}
        spellcheck={false}
        readOnly={isReadOnly}
        value={edited}
        onInput={(event) => setEdited(event.currentTarget.value)}
      />
      {!isReadOnly && (
        <div class="toolbar">
          <button type="submit" class="primary" disabled={action.isRunning}>
            Save
          </button>
          {path !== "$" && (
            <button
              type="button"
              class="danger"
              disabled={action.isRunning}
              onClick={onRemove}
            >
              Remove
            </button>
          )}
        </div>
      )}
    </form>
  );
}
