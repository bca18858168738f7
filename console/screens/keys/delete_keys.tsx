/** Deleting many keys: a count and names to look at first, then a button. */

import { useEffect, useMemo, useReducer, useState } from "preact/hooks";
import { showInLine } from "../../keys/bytes.ts";
import { Deletion } from "../../keys/deletion.ts";
import { formatCount } from "../../keys/format.ts";
import type { KeyFilter } from "../../keys/patterns.ts";
import { Slices } from "../../keys/slices.ts";
import type { Session } from "../../session.ts";
import { Dialog } from "./dialog.tsx";
import { Problem } from "./string_value.tsx";
import { useAction } from "./use_action.ts";

type Step = "counting" | "asking" | "deleting" | "done";

/** Keys that match, or these. */
export type DoomedKeys = KeyFilter | readonly Uint8Array[];

export function DeleteKeys({ session, doomed, onClose }: {
  session: Session;
  doomed: DoomedKeys;
  onClose: (hasDeleted: boolean) => void;
}) {
  const deletion = useMemo(() => new Deletion(session), []);
  const pace = useMemo(() => new Slices(), []);
  const [step, setStep] = useState<Step>("counting");
  const [, redraw] = useReducer((count: number) => count + 1, 0);
  const action = useAction();
  const stop = () => {
    pace.stop();
    deletion.stop();
  };
  useEffect(() => {
    action.run(async () => {
      if (doomed instanceof Array) deletion.addKeys(doomed);
      else await deletion.find(doomed, pace, () => redraw(undefined));
      setStep("asking");
    });
    return stop;
  }, []);
  const run = () =>
    action.run(async () => {
      setStep("deleting");
      await deletion.run(pace, () => redraw(undefined));
      setStep("done");
    });
  const keys = deletion.count === 1
    ? "1 key"
    : `${formatCount(deletion.count)} keys`;
  return (
    <Dialog
      title="Delete keys"
      onClose={() => {
        stop();
        onClose(deletion.deleted > 0 || step === "deleting");
      }}
    >
      <p role="status">
        {step === "counting" && `Counting: ${keys} so far…`}
        {step === "asking" && (deletion.isByPattern
          ? `${keys} and any others that match will be deleted. This cannot be undone.`
          : `${keys} will be deleted. This cannot be undone.`)}
        {step === "deleting" && (deletion.isByPattern
          ? "Deleting the keys that match…"
          : `Deleted ${formatCount(deletion.deleted)} of ${keys}…`)}
        {step === "done" && `Deleted ${formatCount(deletion.deleted)} keys.`}
        {step !== "counting" && !deletion.isComplete && !deletion.isByPattern &&
          " More keys match; repeat the deletion to remove them."}
      </p>
      {step === "asking" && (
        <ul class="mono preview" aria-label="First keys to delete" tabIndex={0}>
          {deletion.preview().map((name) => (
            <li key={String(name)}>{showInLine(name)}</li>
          ))}
          {deletion.count > deletion.preview().length && <li>…</li>}
        </ul>
      )}
      <Problem text={action.problem} />
      <form method="dialog" class="toolbar">
        {step === "asking" && deletion.count > 0 && (
          <button type="button" class="danger" onClick={run}>
            Delete {keys}
          </button>
        )}
        <button type="submit">
          {step === "done" ? "Close" : step === "deleting" ? "Stop" : "Cancel"}
        </button>
      </form>
    </Dialog>
  );
}
