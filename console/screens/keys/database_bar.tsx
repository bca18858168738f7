/** The heading of the Keys screen: the database selector, and FLUSHDB. */

import { useState } from "preact/hooks";
import { flushWarning } from "../../command_line/flush.ts";
import { databaseChoices } from "../../keys/databases.ts";
import { usePolling } from "../../polling.ts";
import type { Session } from "../../session.ts";
import { useStatus } from "../../status/use_status.ts";
import { FlushDialog } from "./flush_dialog.tsx";
import { Problem } from "./string_value.tsx";
import { useAction } from "./use_action.ts";

export function DatabaseBar({ session, database, onSelect, onFlush }: {
  session: Session;
  database: number;
  onSelect: (database: number) => void;
  /** Empties the database; called after the user has confirmed. */
  onFlush: () => Promise<void>;
}) {
  const { info, keyScope } = useStatus(session);
  const [isAsking, setIsAsking] = useState(false);
  const action = useAction();
  const { value: databases } = usePolling(
    async () => {
      const reply = await session.call("CONFIG", "GET", "databases");
      return Number((reply as Map<string, string>).get("databases"));
    },
    0,
    [session],
  );
  const choices = databaseChoices(info, keyScope, database, databases);
  return (
    <>
      <header class="toolbar">
        <h1>Keys</h1>
        <select
          aria-label="Database"
          value={database}
          onChange={(event) => onSelect(Number(event.currentTarget.value))}
        >
          {choices.map(({ database, label }) => (
            <option key={database} value={database}>{label}</option>
          ))}
        </select>
        {!session.isReadOnly && (
          <button
            type="button"
            class="plain danger"
            disabled={action.isRunning}
            onClick={() => setIsAsking(true)}
          >
            Flush database…
          </button>
        )}
      </header>
      <Problem text={action.problem} />
      {isAsking && (
        <FlushDialog
          warning={flushWarning(["FLUSHDB"], database, keyScope)!}
          onCancel={() => setIsAsking(false)}
          onConfirm={() => {
            setIsAsking(false);
            action.run(onFlush);
          }}
        />
      )}
    </>
  );
}
