/** Writing the users to a file, and a word on it when something has changed. */

import { useState } from "preact/hooks";
import { usePolling } from "../../polling.ts";
import type { Session } from "../../session.ts";
import { readSaving } from "../../users/saving.ts";

/** Sessions that have changed users and not saved them. */
const unsaved = new WeakSet<Session>();

export function noteChange(session: Session): void {
  unsaved.add(session);
}

export function SaveUsers({ session }: { session: Session }) {
  const [outcome, setOutcome] = useState("");
  // Not everybody may ask for it; then there is no button.
  const { value } = usePolling(() => readSaving(session), 0, [session]);
  const command = value?.command;
  const save = async () => {
    try {
      await session.call(...command!);
      unsaved.delete(session);
      setOutcome("Saved.");
    } catch (error) {
      setOutcome((error as Error).message);
    }
  };
  return (
    <>
      {command !== undefined && !session.isReadOnly && (
        <button type="button" onClick={save} title={value?.file}>
          Save to {value?.file.replace(/.*\//, "")}
        </button>
      )}
      {unsaved.has(session) && (
        <span class="warn">
          {value !== undefined && command === undefined
            ? "The server has no ACL file or configuration file, so these changes will be lost when it restarts."
            : "Unsaved changes will be lost when the server restarts."}
        </span>
      )}
      <span role="status">{outcome}</span>
    </>
  );
}
