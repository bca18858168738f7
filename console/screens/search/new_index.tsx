/// <reference lib="dom" />
/** The form that samples keys and proposes an index for them. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { readLine } from "../../command_line/prompt.ts";
import { toBytes } from "../../keys/bytes.ts";
import { DatabaseSession } from "../../keys/database_session.ts";
import { formatCounted } from "../../keys/format.ts";
import type { IndexDraft } from "../../search/draft.ts";
import { proposeIndex } from "../../search/proposal.ts";
import {
  type DocumentType,
  readSample,
  type Sample,
} from "../../search/samples.ts";
import type { Session } from "../../session.ts";
import { Problem } from "../keys/string_value.tsx";
import { useAction } from "../keys/use_action.ts";
import { DraftForm } from "./draft_form.tsx";

const TYPE_CHOICES: Readonly<Record<string, readonly DocumentType[]>> = {
  "Hash or JSON": ["HASH", "JSON"],
  "Hash": ["HASH"],
  "JSON": ["JSON"],
};

export function NewIndex({ session, onCreated }: {
  session: Session;
  onCreated: (name: Uint8Array) => void;
}): JSX.Element {
  const [sample, setSample] = useState<Sample>();
  const [draft, setDraft] = useState<IndexDraft>();
  const action = useAction();
  const propose = async (form: FormData): Promise<void> => {
    const prefix = toBytes(`${form.get("prefix")}`.replace(/\*$/, ""));
    const keys = readLine(`${form.get("keys")}`);
    if (keys === undefined) throw new Error("A quote is not closed.");
    const types = TYPE_CHOICES[`${form.get("type")}`];
    setDraft(undefined);
    // Indexes cover database 0, and sampling must not reset the idle time of keys.
    const database = new DatabaseSession(session, 0);
    const found = await readSample(database, { types, prefix, keys })
      .finally(() => database.close());
    setSample(found);
    setDraft(proposeIndex(found, prefix));
  };
  return (
    <section class="new-index" aria-label="New index">
      <form
        class="toolbar labeled"
        onSubmit={(event) => {
          event.preventDefault();
          const form = new FormData(event.currentTarget);
          action.run(() => propose(form));
        }}
      >
        <label>
          Key prefix
          <input name="prefix" class="mono" placeholder="product:" />
        </label>
        <label>
          Key type
          <select name="type">
            {Object.keys(TYPE_CHOICES).map((title) => (
              <option key={title}>{title}</option>
            ))}
          </select>
        </label>
        <label class="grows">
          Sample keys (optional)
          <input name="keys" class="mono" placeholder="product:1 product:2" />
        </label>
        <button type="submit" disabled={action.isRunning}>
          {action.isRunning ? "Sampling…" : "Propose index"}
        </button>
      </form>
      <Problem text={action.problem} />
      {sample && draft && (
        <>
          <p role="status" class="soft long">{describeSample(sample)}</p>
          <DraftForm
            session={session}
            draft={draft}
            keyCount={sample.keys.length}
            onChange={setDraft}
            onCreated={onCreated}
          />
        </>
      )}
    </section>
  );
}

function describeSample({ type, keys, refusals }: Sample): string {
  const sampled = type === "HASH"
    ? formatCounted(keys.length, "hash", "hashes")
    : formatCounted(keys.length, "JSON document");
  const skipped = refusals.length === 0
    ? ""
    : ` Skipped ${formatCounted(refusals.length, "key")}: ${refusals[0]}`;
  return `The types are guessed from ${sampled}.${skipped}`;
}
