/** Sizes of the keys of a folder, or of all that were found, together. */

import type { KeyBrowser } from "../../keys/browser.ts";
import { showInLine } from "../../keys/bytes.ts";
import { formatBytes, formatCount, formatPercent } from "../../keys/format.ts";
import { type KeyFilter, prefixPattern } from "../../keys/patterns.ts";
import type { Selection } from "../../keys/selection.ts";
import type { Session } from "../../session.ts";
import { ShownName } from "./shown_name.tsx";
import { typeTitle } from "../../types/registry.tsx";

const LARGEST_FOLDERS = 12;

export function FolderPage({ browser, session, prefix, onDelete, onOpen }: {
  browser: KeyBrowser;
  session: Session;
  prefix: Uint8Array;
  onDelete: (filter: KeyFilter) => void;
  onOpen: (selection: Selection) => void;
}) {
  const types = browser.types(prefix);
  const keys = types.reduce((sum, type) => sum + type.keys, 0);
  const bytes = types.reduce((sum, type) => sum + type.bytes, 0);
  const isAll = prefix.length === 0;
  const showLargest = () =>
    browser.show("keys", { by: "size", isDescending: true });
  if (isAll && browser.table.count === 0) {
    return browser.end === "complete"
      ? <p class="soft">No keys found.</p>
      : null;
  }
  return (
    <>
      <h2 class={isAll ? "" : "mono"}>
        {isAll ? "Memory" : `${showInLine(prefix)}*`}
      </h2>
      <div class="toolbar">
        {isAll
          ? (
            <button type="button" onClick={showLargest}>
              Show the largest keys
            </button>
          )
          : (
            <button
              type="button"
              class="danger"
              disabled={session.isReadOnly}
              onClick={() => onDelete({ pattern: prefixPattern(prefix) })}
            >
              Delete keys with this prefix…
            </button>
          )}
      </div>
      <table class="shares">
        <thead>
          <tr>
            <th>Type</th>
            <th class="number">Keys</th>
            <th class="number">Memory</th>
            <th class="number">Share</th>
          </tr>
        </thead>
        <tbody>
          {types.map((type) => (
            <tr key={type.type}>
              <th>{typeTitle(type.type)}</th>
              <td class="number">{formatCount(type.keys)}</td>
              <td class="number">{formatBytes(type.bytes)}</td>
              <td class="number">{showShare(type.bytes / bytes)}</td>
            </tr>
          ))}
        </tbody>
        <tfoot>
          <tr>
            <th>Total</th>
            <td class="number">{formatCount(keys)}</td>
            <td class="number">{formatBytes(bytes)}</td>
            <td></td>
          </tr>
        </tfoot>
      </table>
      {isAll && <Folders browser={browser} total={bytes} onOpen={onOpen} />}
      <p class="soft">
        Estimated from a sample of keys (MEMORY USAGE). Sort by memory to
        measure every key.
      </p>
    </>
  );
}

function Folders({ browser, total, onOpen }: {
  browser: KeyBrowser;
  total: number;
  onOpen: (selection: Selection) => void;
}) {
  return (
    <table class="shares">
      <thead>
        <tr>
          <th>Prefix</th>
          <th class="number">Keys</th>
          <th class="number">Memory</th>
          <th class="number">Share</th>
        </tr>
      </thead>
      <tbody>
        {browser.largestFolders(LARGEST_FOLDERS).map((folder) => {
          const { name, isFolder, count, size } = folder;
          return (
            <tr key={String(name)}>
              <th class="mono">
                <button
                  type="button"
                  class="plain"
                  onClick={() =>
                    onOpen({ kind: isFolder ? "folder" : "key", name })}
                >
                  <ShownName name={name} lengthMax={60} />
                </button>
              </th>
              <td class="number">{formatCount(count)}</td>
              <td class="number">
                {Number.isNaN(size) ? "" : formatBytes(size)}
              </td>
              <td class="number">{showShare(size / total)}</td>
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}

function showShare(share: number): string {
  return Number.isNaN(share) ? "" : formatPercent(share);
}
