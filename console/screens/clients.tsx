/// <reference lib="dom" />
/** Running clients, what they ask of the server, and a way to end them. */

import { useState } from "preact/hooks";
import {
  type Client,
  type Load,
  measureLoads,
  parseClients,
  slowTimes,
} from "../clients/clients.ts";
import { ConfirmButton } from "../confirm_button.tsx";
import { formatBytes, formatDuration, formatPercent } from "../keys/format.ts";
import { formatMicroseconds, formatRate } from "../overview/units.ts";
import { usePolling } from "../polling.ts";
import type { Session } from "../session.ts";
import { readSlowLog } from "../slowlog/entries.ts";
import { type Column, SortableTable } from "../sortable_table.tsx";

const PAUSE_MS = 2000;
const SLOW_MAX = 128;
/** More rows than that would only make the page slow. */
const ROWS_MAX = 500;

export function Clients({ session }: { session: Session }) {
  const [pattern, setPattern] = useState("");
  const [loads, setLoads] = useState<ReadonlyMap<string, Load>>();
  const [isCounting, setIsCounting] = useState(false);
  const [failure, setFailure] = useState("");
  const { value, problem, refresh } = usePolling(
    async () => {
      const [list, slow] = await Promise.all([
        session.call("CLIENT", "LIST"),
        readSlowLog(session, SLOW_MAX).catch(() => []),
      ]);
      return { clients: parseClients(String(list)), slow: slowTimes(slow) };
    },
    PAUSE_MS,
    [session],
  );
  const attempt = async (action: () => Promise<unknown>) => {
    setFailure("");
    await action().catch((error) => setFailure(error.message));
    await refresh();
  };
  const count = async () => {
    setIsCounting(true);
    await attempt(async () => setLoads(await measureLoads(session)));
    setIsCounting(false);
  };
  const end = ({ id }: Client) =>
    attempt(() => session.call("CLIENT", "KILL", "ID", id));
  const found = (value?.clients ?? []).filter((client) =>
    [client.address, client.name, client.user, client.command].some((text) =>
      text.toLowerCase().includes(pattern.toLowerCase())
    )
  );
  return (
    <>
      <header class="toolbar">
        <h1>Clients</h1>
        <input
          type="search"
          aria-label="Search clients"
          placeholder="Address, name, user, command"
          size={28}
          value={pattern}
          onInput={(event) => setPattern(event.currentTarget.value)}
        />
        <button type="button" onClick={count} disabled={isCounting}>
          {isCounting ? "Sampling…" : "Sample commands for 1 s"}
        </button>
        <span class="soft">{found.length} connected</span>
      </header>
      {(failure || problem) && (
        <p class="bad" role="alert">{failure || problem}</p>
      )}
      <SortableTable
        columns={columnsOf(value?.slow, loads, end)}
        rows={found.slice(0, ROWS_MAX)}
        keyOf={({ id }) => id}
        // After a count, those who take most of the server's time are looked for.
        key={loads === undefined ? "slow" : "loads"}
        first={loads === undefined ? "Slow log time" : "Server time"}
      />
    </>
  );
}

function columnsOf(
  /** Microseconds in the slow log, by address. */
  slow: ReadonlyMap<string, number> | undefined,
  /** By address; undefined if they have not been measured. */
  loads: ReadonlyMap<string, Load> | undefined,
  onEnd: (client: Client) => void,
): Column<Client>[] {
  const slowOf = (client: Client) => slow?.get(client.address) ?? 0;
  const rateOf = ({ address }: Client) => loads?.get(address)?.commands ?? 0;
  const timeOf = ({ address }: Client) => loads?.get(address)?.time ?? 0;
  return [
    {
      title: "Client",
      value: ({ address }) => address,
      cell: ({ address, name }) => (
        <>
          {address}
          <span class="narrow-only">{name}</span>
        </>
      ),
    },
    {
      title: "Name",
      value: ({ name }) => name,
      cell: ({ name }) => name,
      class: "wide-only",
    },
    {
      title: "User",
      value: ({ user }) => user,
      cell: ({ user }) => user,
      class: "wide-only",
    },
    {
      title: "Last command",
      value: ({ command }) => command,
      cell: ({ command }) => <code>{command}</code>,
      class: "wide-only",
    },
    {
      title: "Commands/s",
      value: rateOf,
      cell: (client) => loads === undefined ? "–" : formatRate(rateOf(client)),
      class: "number wide-only",
    },
    {
      title: "Server time",
      value: timeOf,
      cell: (client) =>
        loads === undefined ? "–" : formatEstimate(timeOf(client)),
      class: "number",
    },
    {
      title: "Slow log time",
      value: slowOf,
      cell: (client) =>
        slowOf(client) === 0 ? "–" : formatMicroseconds(slowOf(client)),
      class: "number",
    },
    {
      title: "Memory",
      value: ({ memoryBytes }) => memoryBytes,
      cell: ({ memoryBytes }) => formatBytes(memoryBytes),
      class: "number wide-only",
    },
    {
      title: "Idle",
      value: ({ idleSeconds }) => idleSeconds,
      cell: ({ idleSeconds }) => formatDuration(idleSeconds),
      class: "number wide-only",
    },
    {
      title: "Age",
      value: ({ ageSeconds }) => ageSeconds,
      cell: ({ ageSeconds }) => formatDuration(ageSeconds),
      class: "number wide-only",
    },
    {
      title: "",
      cell: (client) => (
        <ConfirmButton
          label="Disconnect"
          question={`Disconnect ${client.name || client.address}?`}
          onConfirm={() => onEnd(client)}
        />
      ),
    },
  ];
}

/** `≈ 12.5 %`, unless it is given as a bound. */
function formatEstimate(share: number): string {
  return formatPercent(share).replace(/^\d/, "≈ $&");
}
