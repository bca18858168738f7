/** One key: its facts, what can be done with it, and its value. */

import { useCallback, useEffect, useState } from "preact/hooks";
import { readShown, showBytes } from "../../keys/bytes.ts";
import { formatBytes, formatDuration } from "../../keys/format.ts";
import {
  type KeyFacts,
  readKey,
  renameKey,
  setExpiry,
} from "../../keys/key.ts";
import type { Selection } from "../../keys/selection.ts";
import type { Session } from "../../session.ts";
import type { ValueProps } from "../../types/key_type.ts";
import { findKeyType, typeTitle } from "../../types/registry.tsx";
import { ExpiryForm } from "./expiry_form.tsx";
import { ShownName } from "./shown_name.tsx";
import { type Action, useAction } from "./use_action.ts";

interface KeyProps {
  readonly session: Session;
  readonly name: Uint8Array;
}

export function KeyPage({ session, name, onChange, onOpen }: KeyProps & {
  /** Called with the name of a key that is made, changed or gone. */
  onChange: (name: Uint8Array) => void;
  onOpen: (selection?: Selection) => void;
}) {
  const [facts, setFacts] = useState<KeyFacts>();
  const [isMissing, setIsMissing] = useState(false);
  const [version, setVersion] = useState(0);
  const action = useAction();
  const load = useCallback(async () => {
    const found = await readKey(session, name);
    setFacts(found);
    setIsMissing(found === undefined);
  }, [session, name]);
  useEffect(() => void action.run(load), [load]);
  const changed = () => {
    onChange(name);
    action.run(load);
  };
  return (
    <>
      <h2 class="mono key-title">
        <ShownName name={name} lengthMax={1000} />
      </h2>
      {isMissing && <p>The key does not exist or has expired.</p>}
      {action.problem !== undefined && (
        <p role="alert" class="bad">{action.problem}</p>
      )}
      {facts !== undefined && (
        <>
          <Facts facts={facts} />
          <KeyActions
            session={session}
            name={name}
            facts={facts}
            action={action}
            onReload={() => {
              setVersion(version + 1);
              changed();
            }}
            onRenamed={(other) => {
              onChange(name);
              onChange(other);
              onOpen({ kind: "key", name: other });
            }}
            onDeleted={() => {
              onChange(name);
              onOpen();
            }}
          />
          <Value
            key={version}
            facts={facts}
            session={session}
            name={name}
            onChange={changed}
          />
        </>
      )}
    </>
  );
}

function Facts({ facts }: { facts: KeyFacts }) {
  const { type, length, encoding, size, expiresIn } = facts;
  return (
    <p class="soft">
      {[
        typeTitle(type),
        length,
        encoding === type ? undefined : encoding,
        size === undefined ? undefined : `${formatBytes(size)} of memory`,
        expiresIn === undefined
          ? "does not expire"
          : `expires in ${formatDuration(expiresIn)}`,
      ].filter((each) => each !== undefined).join(" · ")}
    </p>
  );
}

function Value({ facts, ...props }: ValueProps & { facts: KeyFacts }) {
  const View = findKeyType(facts.type)?.View;
  return View === undefined
    ? <p>The console has no view for this type.</p>
    : <View {...props} isGeospatial={facts.isGeospatial} />;
}

function KeyActions(
  { session, name, facts, action, onReload, onRenamed, onDeleted }: KeyProps & {
    facts: KeyFacts;
    action: Action;
    onReload: () => void;
    onRenamed: (name: Uint8Array) => void;
    onDeleted: () => void;
  },
) {
  const [open, setOpen] = useState<"name" | "expiry" | "deletion">();
  const toggle = (form: typeof open) =>
    setOpen(open === form ? undefined : form);
  const { isReadOnly } = session;
  const remove = async () => {
    await session.call("UNLINK", name);
    onDeleted();
  };
  return (
    <>
      <div class="toolbar">
        <button type="button" onClick={onReload}>Reload</button>
        <button
          type="button"
          disabled={isReadOnly}
          aria-expanded={open === "name"}
          onClick={() => toggle("name")}
        >
          Rename…
        </button>
        <button
          type="button"
          disabled={isReadOnly}
          aria-expanded={open === "expiry"}
          onClick={() => toggle("expiry")}
        >
          Expiry…
        </button>
        <button
          type="button"
          class="danger"
          disabled={isReadOnly}
          aria-expanded={open === "deletion"}
          onClick={() => toggle("deletion")}
        >
          Delete…
        </button>
      </div>
      {open === "name" && (
        <NameForm
          session={session}
          name={name}
          action={action}
          onRenamed={onRenamed}
        />
      )}
      {open === "expiry" && (
        <ExpiryForm
          expiresIn={facts.expiresIn}
          action={action}
          onSet={async (seconds) => {
            await setExpiry(session, name, seconds);
            setOpen(undefined);
            onReload();
          }}
        />
      )}
      {open === "deletion" && (
        <div class="toolbar">
          Delete this key and its value?
          <button
            type="button"
            class="danger"
            disabled={action.isRunning}
            onClick={() => action.run(remove)}
          >
            Delete
          </button>
        </div>
      )}
    </>
  );
}

function NameForm({ session, name, action, onRenamed }: KeyProps & {
  action: Action;
  onRenamed: (name: Uint8Array) => void;
}) {
  const shown = showBytes(name);
  const [text, setText] = useState(shown.text);
  const rename = async () => {
    const other = readShown({ ...shown, text });
    await renameKey(session, name, other);
    onRenamed(other);
  };
  return (
    <form
      class="toolbar"
      onSubmit={(event) => {
        event.preventDefault();
        action.run(rename);
      }}
    >
      <input
        class="mono keys-search"
        aria-label="New name"
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
      />
      <button type="submit" disabled={action.isRunning}>Rename</button>
    </form>
  );
}
