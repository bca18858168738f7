/// <reference lib="dom" />
/** Channels to which somebody listens, and how many do. */

import { useState } from "preact/hooks";
import { showInLine } from "../../keys/bytes.ts";
import { formatCount } from "../../keys/format.ts";
import { usePolling } from "../../polling.ts";
import type { Session } from "../../session.ts";
import { type Channel, readChannels } from "../../taps/channels.ts";
import { Refusal } from "./refusal.tsx";

const PAUSE_MS = 3000;
/** More rows than that would only make the page slow. */
const ROWS_MAX = 200;

export function ChannelList({ session, isSubscribed, onSubscribe }: {
  session: Session;
  isSubscribed: (channel: Channel) => boolean;
  onSubscribe: (channel: Channel) => void;
}) {
  const [part, setPart] = useState("");
  const { value, problem } = usePolling(
    () => readChannels(session),
    PAUSE_MS,
    [session],
  );
  const found = (value?.channels ?? []).map((channel) => ({
    ...channel,
    shown: showInLine(channel.name),
  })).filter(({ shown }) => shown.toLowerCase().includes(part.toLowerCase()));
  const others = found.length - ROWS_MAX + (value?.others ?? 0);
  return (
    <section aria-label="Channels">
      <div class="toolbar">
        <h2>Active channels</h2>
        {(value?.channels.length ?? 0) > 10 && (
          <input
            type="search"
            aria-label="Search channels"
            placeholder="Search channels"
            value={part}
            onInput={(event) => setPart(event.currentTarget.value)}
          />
        )}
      </div>
      <Refusal
        problem={problem}
        user={session.user}
        what="list channels"
      />
      {value !== undefined && found.length === 0 && (
        <p class="soft">
          {part === ""
            ? "No channel has subscribers."
            : "No matching channels."}
        </p>
      )}
      {found.length > 0 && (
        <table>
          <thead>
            <tr>
              <th>Channel</th>
              <th class="number">Subscribers</th>
              <th></th>
            </tr>
          </thead>
          <tbody>
            {found.slice(0, ROWS_MAX).map((channel) => (
              <tr key={`${channel.kind} ${channel.name}`}>
                <td class="mono taps-channel">
                  {channel.shown}{" "}
                  {channel.kind !== "channel" && (
                    <span class="soft">({channel.kind})</span>
                  )}
                </td>
                <td class="number">{formatCount(channel.subscribers)}</td>
                <td>
                  {isSubscribed(channel)
                    ? <span class="soft">subscribed</span>
                    : (
                      <button
                        type="button"
                        class="plain"
                        aria-label={`Subscribe to ${channel.shown}`}
                        onClick={() => onSubscribe(channel)}
                      >
                        subscribe
                      </button>
                    )}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {others > 0 && <p class="soft">And {formatCount(others)} more.</p>}
      {value !== undefined && value.patterns > 0 && (
        <p class="soft">
          Clients also subscribe to {formatCount(value.patterns)}{" "}
          {value.patterns === 1 ? "pattern" : "patterns"}, which the server does
          not list.
        </p>
      )}
    </section>
  );
}
