/// <reference lib="dom" />
/** The dialogs that export keys to a file, and import them from one. */

import type { JSX } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { formatCount, formatCounted } from "../../keys/format.ts";
import { parseExport } from "../../keys/parse_export.ts";
import { Slices } from "../../keys/slices.ts";
import {
  exportKeys,
  FILE_BYTES_MAX,
  type Imported,
  importKeys,
} from "../../keys/transfer.ts";
import type { Session } from "../../session.ts";
import { Dialog } from "./dialog.tsx";
import { Problem } from "./string_value.tsx";
import { useAction } from "./use_action.ts";

/** It stops when the dialog closes. */
function usePace(): Slices {
  const pace = useMemo(() => new Slices(), []);
  useEffect(() => () => pace.stop(), []);
  return pace;
}

export function ExportKeys({ session, names, onClose }: {
  session: Session;
  names: readonly Uint8Array[];
  onClose: () => void;
}): JSX.Element {
  const pace = usePace();
  const action = useAction();
  const [count, setCount] = useState(0);
  const [url, setUrl] = useState<string>();
  useEffect(() => {
    action.run(async () => {
      const lines = await exportKeys(session, names, pace, setCount);
      if (!pace.isStopped) setUrl(URL.createObjectURL(new Blob(lines)));
    });
  }, []);
  useEffect(() => () => url && URL.revokeObjectURL(url), [url]);
  return (
    <Dialog title="Export keys" onClose={onClose}>
      <p role="status">
        {url === undefined
          ? `Read ${formatCount(count)} of ${
            formatCounted(names.length, "key")
          }…`
          : `The file has ${
            formatCounted(count, "key")
          }, with their expiry times.`}
      </p>
      <Problem text={action.problem} />
      <form method="dialog" class="toolbar">
        <button type="submit">Close</button>
        {url !== undefined && <a href={url} download="keys.jsonl">Download</a>}
      </form>
    </Dialog>
  );
}

export function ImportKeys({ session, onClose }: {
  session: Session;
  onClose: (hasImported: boolean) => void;
}): JSX.Element {
  const pace = usePace();
  const action = useAction();
  const [file, setFile] = useState<File>();
  const [replaces, setReplaces] = useState(false);
  const [imported, setImported] = useState<Imported>();
  const run = async (): Promise<void> => {
    if (file!.size > FILE_BYTES_MAX) {
      throw new Error("The file is larger than 256 MiB.");
    }
    const bytes = new Uint8Array(await file!.arrayBuffer());
    const keys = parseExport(bytes);
    await importKeys(session, keys, replaces, pace, setImported);
  };
  return (
    <Dialog
      title="Import keys"
      onClose={() => onClose(imported !== undefined)}
    >
      <p>
        <input
          type="file"
          aria-label="File of exported keys"
          onChange={(event) => setFile(event.currentTarget.files?.[0])}
        />
      </p>
      <p>
        <label>
          <input
            type="checkbox"
            checked={replaces}
            onChange={(event) => setReplaces(event.currentTarget.checked)}
          />{" "}
          Replace keys that exist
        </label>
      </p>
      {imported !== undefined && (
        <p role="status">
          Imported {formatCounted(imported.count, "key")}
          {imported.keptCount > 0 &&
            `, kept ${formatCount(imported.keptCount)} that existed`}
          {imported.expiredCount > 0 &&
            `, skipped ${formatCount(imported.expiredCount)} that had expired`}
          {imported.failedCount > 0 &&
            `, and ${formatCount(imported.failedCount)} failed`}
          {action.isRunning ? "…" : "."}
        </p>
      )}
      {imported?.problems.map((text) => <Problem key={text} text={text} />)}
      <Problem text={action.problem} />
      <form method="dialog" class="toolbar">
        <button type="submit">Close</button>
        <button
          type="button"
          disabled={file === undefined || action.isRunning}
          onClick={() => action.run(run)}
        >
          Import
        </button>
      </form>
    </Dialog>
  );
}
