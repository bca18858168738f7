/** The confirmation before FLUSHDB or FLUSHALL. */

import { Dialog } from "./dialog.tsx";

export function FlushDialog({ warning, onConfirm, onCancel }: {
  warning: string;
  onConfirm: () => void;
  onCancel: () => void;
}) {
  return (
    <Dialog title="Delete all keys?" onClose={onCancel}>
      <p>{warning}</p>
      <form method="dialog" class="toolbar">
        {/* Cancel comes first and gets the focus, so a second Enter deletes nothing. */}
        <button type="submit">Cancel</button>
        <button type="button" class="danger" onClick={onConfirm}>
          Delete all keys
        </button>
      </form>
    </Dialog>
  );
}
