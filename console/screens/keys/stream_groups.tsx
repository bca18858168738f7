/** The groups of a stream, the consumers of each, and what is pending. */

import { useEffect, useState } from "preact/hooks";
import { ConfirmButton } from "../../confirm_button.tsx";
import { readShown, showInLine } from "../../keys/bytes.ts";
import {
  formatCount,
  formatCounted,
  formatDuration,
} from "../../keys/format.ts";
import {
  type Consumer,
  createGroup,
  type Group,
  type PendingEntry,
  readConsumers,
  readGroups,
  readPending,
} from "../../keys/stream.ts";
import type { ValueProps } from "../../types/key_type.ts";
import { StreamId } from "./stream_id.tsx";
import { Problem } from "./string_value.tsx";
import { type Action, useAction } from "./use_action.ts";

export function Groups({ session, name }: Omit<ValueProps, "onChange">) {
  const [groups, setGroups] = useState<readonly Group[]>([]);
  const [openName, setOpenName] = useState<string>();
  const action = useAction();
  const load = async () => setGroups(await readGroups(session, name));
  useEffect(() => void action.run(load), [session, name]);
  const isOpen = (group: Group) => String(group.name) === openName;
  const open = groups.find(isOpen);
  return (
    <>
      {(groups.length > 0 || !session.isReadOnly) && <h3>Consumer groups</h3>}
      <Problem text={action.problem} />
      {groups.length > 0 && (
        <div class="scroll">
          <table class="entries groups">
            <thead>
              <tr>
                <th>Group</th>
                <th class="number">Consumers</th>
                <th class="number">Pending</th>
                <th class="number">Lag</th>
                <th>Last delivered ID</th>
              </tr>
            </thead>
            <tbody>
              {groups.map((group) => (
                <tr key={String(group.name)} aria-selected={isOpen(group)}>
                  <td class="mono">
                    <button
                      type="button"
                      class="plain entry-button"
                      aria-expanded={isOpen(group)}
                      onClick={() =>
                        setOpenName(
                          isOpen(group) ? undefined : String(group.name),
                        )}
                    >
                      {showInLine(group.name)}
                    </button>
                  </td>
                  <td class="number">{formatCount(group.consumers)}</td>
                  <td class="number">{formatCount(group.pending)}</td>
                  <td class="number">
                    {group.lag === undefined
                      ? "unknown"
                      : formatCount(group.lag)}
                  </td>
                  <td>
                    <StreamId id={group.lastId} />
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      {!session.isReadOnly && (
        <AddGroup
          action={action}
          onAdd={async (group, getsAll) => {
            await createGroup(session, name, group, getsAll);
            await load();
            setOpenName(String(group));
          }}
        />
      )}
      {open !== undefined && (
        <OpenGroup
          key={openName}
          session={session}
          name={name}
          group={open}
          onChange={() => void action.run(load)}
        />
      )}
    </>
  );
}

function AddGroup({ action, onAdd }: {
  action: Action;
  onAdd: (group: Uint8Array, getsAll: boolean) => Promise<void>;
}) {
  const [text, setText] = useState("");
  const [getsAll, setGetsAll] = useState(false);
  const add = async () => {
    await onAdd(readShown({ text, isEscaped: false }), getsAll);
    setText("");
  };
  return (
    <form
      class="toolbar"
      onSubmit={(event) => {
        event.preventDefault();
        action.run(add);
      }}
    >
      <input
        class="mono"
        aria-label="New group"
        placeholder="New group"
        required
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
      />
      <select
        aria-label="Start position"
        value={getsAll ? "all" : "new"}
        onChange={(event) => setGetsAll(event.currentTarget.value === "all")}
      >
        <option value="new">new entries only</option>
        <option value="all">from the beginning</option>
      </select>
      <button type="submit" disabled={action.isRunning}>Add group</button>
    </form>
  );
}

interface GroupProps extends ValueProps {
  readonly group: Group;
}

/** Consumers and pending entries are read together: each changes the other. */
function OpenGroup({ session, name, group, onChange }: GroupProps) {
  const [consumers, setConsumers] = useState<readonly Consumer[]>([]);
  const [entries, setEntries] = useState<readonly PendingEntry[]>();
  const action = useAction();
  const load = async () => {
    const [ofGroup, pending] = await Promise.all([
      readConsumers(session, name, group.name),
      readPending(session, name, group.name),
    ]);
    setConsumers(ofGroup);
    setEntries(pending);
  };
  useEffect(() => void action.run(load), [session, name]);
  /** Sends a command about the group, and shows what is true then. */
  const change = (command: string[], ...args: (string | Uint8Array)[]) =>
    action.run(async () => {
      await session.call(...command, name, group.name, ...args);
      onChange();
      // A group that was removed has nothing to read.
      if (args.length > 0) await load();
    });
  const title = showInLine(group.name);
  return (
    <>
      <h3>Consumers of {title}</h3>
      <Problem text={action.problem} />
      <Consumers
        consumers={consumers}
        isReadOnly={session.isReadOnly}
        onRemove={(consumer) => change(["XGROUP", "DELCONSUMER"], consumer)}
      />
      {!session.isReadOnly && (
        <div class="toolbar">
          <AddConsumer
            onAdd={(consumer) => change(["XGROUP", "CREATECONSUMER"], consumer)}
          />
          <ConfirmButton
            label={`Remove group ${title}`}
            question={`Remove the group${pendingText(group.pending)}?`}
            onConfirm={() => change(["XGROUP", "DESTROY"])}
          />
        </div>
      )}
      <h3>Pending entries of {title}</h3>
      {entries?.length === 0 && <p class="soft">No pending entries.</p>}
      {entries !== undefined && entries.length > 0 && (
        <Pending
          entries={entries}
          isReadOnly={session.isReadOnly}
          onConfirm={(id) => change(["XACK"], id)}
        />
      )}
    </>
  );
}

/** Of what is lost with a group or consumer. */
function pendingText(count: number): string {
  return count === 0
    ? ""
    : ` and ${formatCounted(count, "pending entry", "pending entries")}`;
}

function Consumers({ consumers, isReadOnly, onRemove }: {
  consumers: readonly Consumer[];
  isReadOnly: boolean;
  onRemove: (name: Uint8Array) => void;
}) {
  if (consumers.length === 0) {
    return (
      <p class="soft">
        No consumers. A consumer is created when it first reads.
      </p>
    );
  }
  return (
    <table class="entries">
      <thead>
        <tr>
          <th>Consumer</th>
          <th class="number">Pending</th>
          <th class="number">Idle time</th>
          <th></th>
        </tr>
      </thead>
      <tbody>
        {consumers.map(({ name, pending, idleSeconds }) => (
          <tr key={String(name)}>
            <td class="mono">{showInLine(name)}</td>
            <td class="number">{formatCount(pending)}</td>
            <td class="number">{formatDuration(idleSeconds)}</td>
            <td>
              {!isReadOnly && (
                <ConfirmButton
                  label="Remove"
                  question={`Remove ${showInLine(name)}${
                    pendingText(pending)
                  }?`}
                  onConfirm={() => onRemove(name)}
                />
              )}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function AddConsumer({ onAdd }: { onAdd: (name: Uint8Array) => void }) {
  const [text, setText] = useState("");
  return (
    <form
      class="toolbar"
      onSubmit={(event) => {
        event.preventDefault();
        onAdd(readShown({ text, isEscaped: false }));
        setText("");
      }}
    >
      <input
        class="mono"
        aria-label="New consumer"
        placeholder="New consumer"
        required
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
      />
      <button type="submit">Add consumer</button>
    </form>
  );
}

function Pending({ entries, isReadOnly, onConfirm }: {
  entries: readonly PendingEntry[];
  isReadOnly: boolean;
  onConfirm: (id: string) => void;
}) {
  return (
    <table class="entries">
      <thead>
        <tr>
          <th>ID</th>
          <th>Consumer</th>
          <th class="number">Idle time</th>
          <th class="number">Deliveries</th>
          <th></th>
        </tr>
      </thead>
      <tbody>
        {entries.map(({ id, consumer, idleSeconds, deliveries }) => (
          <tr key={id}>
            <td>
              <StreamId id={id} />
            </td>
            <td class="mono">{showInLine(consumer)}</td>
            <td class="number">{formatDuration(idleSeconds)}</td>
            <td class="number">{formatCount(deliveries)}</td>
            <td>
              {!isReadOnly && (
                <button
                  type="button"
                  class="plain"
                  title="Remove it from the pending entries (XACK)"
                  onClick={() => onConfirm(id)}
                >
                  Acknowledge
                </button>
              )}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
