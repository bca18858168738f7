/// <reference lib="dom" />
/** Messages as they are published, who listens to which channel, and a way to publish. */

import { useEffect, useMemo, useState } from "preact/hooks";
import { showInLine } from "../keys/bytes.ts";
import { formatBytes } from "../keys/format.ts";
import type { Session } from "../session.ts";
import {
  type Message,
  type Subscription,
  SUBSCRIPTION_KINDS,
  type SubscriptionKind,
  Subscriptions,
} from "../taps/subscriptions.ts";
import { useChanges } from "../taps/use_changes.ts";
import { ChannelList } from "./taps/channel_list.tsx";
import { LongText } from "./taps/long_text.tsx";
import { Publish } from "./taps/publish.tsx";
import { type TapColumn, TapLog } from "./taps/tap_log.tsx";
import { formatTime } from "./taps/time.ts";

const COLUMNS: readonly TapColumn<Message>[] = [
  {
    title: "Time",
    class: "tap-time",
    cell: ({ timeMs }) => formatTime(timeMs),
  },
  {
    title: "Channel",
    class: "tap-source",
    cell: ({ channel }) => showInLine(channel),
  },
  {
    title: "Message",
    class: "tap-text",
    cell: ({ text, isWhole, bytes }) => (
      <LongText
        text={text}
        note={isWhole
          ? ""
          : `Truncated; the whole message is ${formatBytes(bytes)}.`}
      />
    ),
  },
];

export function Messages({ session }: { session: Session }) {
  const subscriptions = useMemo(() => new Subscriptions(session), [session]);
  useChanges(subscriptions);
  useEffect(() => () => subscriptions.close(), [subscriptions]);
  const { all } = subscriptions;
  return (
    <div class="taps">
      <h1>Pub/Sub</h1>
      <div class="taps-columns">
        <div class="taps-log">
          <Subscribe
            onSubscribe={(kind, name) => subscriptions.add(kind, name)}
          />
          <ul class="subscriptions" aria-label="Subscriptions">
            {all.map((each) => (
              <Chip
                key={`${each.kind} ${each.name}`}
                subscription={each}
                onEnd={() => subscriptions.remove(each)}
              />
            ))}
          </ul>
          <TapLog
            tap={subscriptions.tap}
            noun="messages"
            columns={COLUMNS}
            empty={<Waiting subscriptions={all} />}
          />
        </div>
        <div class="taps-side">
          <Publish session={session} />
          <ChannelList
            session={session}
            isSubscribed={({ kind, name }) =>
              subscriptions.find(kind, name) !== undefined}
            onSubscribe={({ kind, name }) => subscriptions.add(kind, name)}
          />
        </div>
      </div>
    </div>
  );
}

function Waiting({ subscriptions }: {
  subscriptions: readonly Subscription[];
}) {
  if (!subscriptions.some(({ state }) => state === "on")) {
    return (
      <p class="soft">
        Subscribe to a channel to see its messages. Subscriptions end when you
        leave this screen.
      </p>
    );
  }
  const areKeysMeant = subscriptions.some(({ name }) =>
    showInLine(name).startsWith("__key")
  );
  return (
    <p class="soft">
      Nothing has been published yet. The server does not store messages, so
      only new ones appear.
      {areKeysMeant &&
        " Keyspace notifications require notify-keyspace-events."}
    </p>
  );
}

/** A field for a channel, or for a pattern as soon as it looks like one. */
function Subscribe({ onSubscribe }: {
  onSubscribe: (kind: SubscriptionKind, name: Uint8Array) => void;
}) {
  const [name, setName] = useState("");
  const [chosen, setChosen] = useState<SubscriptionKind>();
  const kind = chosen ?? (/[*?[]/.test(name) ? "pattern" : "channel");
  const submit = (event: Event) => {
    event.preventDefault();
    onSubscribe(kind, new TextEncoder().encode(name));
    setName("");
    setChosen(undefined);
  };
  return (
    <form class="toolbar" onSubmit={submit}>
      <input
        class="mono taps-name"
        aria-label="Channel or pattern"
        placeholder="orders, or a pattern: orders.*"
        value={name}
        onInput={(event) => setName(event.currentTarget.value)}
        autocomplete="off"
        autocapitalize="none"
        spellcheck={false}
        required
      />
      <select
        aria-label="Kind"
        value={kind}
        onChange={(event) =>
          setChosen(event.currentTarget.value as SubscriptionKind)}
      >
        {SUBSCRIPTION_KINDS.map((each) => (
          <option key={each} value={each}>{each}</option>
        ))}
      </select>
      <button type="submit" class="primary">Subscribe</button>
    </form>
  );
}

const STATES: Readonly<Record<Subscription["state"], string>> = {
  asked: "subscribing…",
  on: "",
  lost: "connection lost, reconnecting. Messages may be missing.",
  refused: "",
};

function Chip({ subscription, onEnd }: {
  subscription: Subscription;
  onEnd: () => void;
}) {
  const { kind, name, state, problem } = subscription;
  const shown = showInLine(name);
  return (
    <li class={state === "refused" || state === "lost" ? "bad" : ""}>
      {kind !== "channel" && <span class="soft">{kind}</span>}{" "}
      <code>{shown}</code> <span role="status">{STATES[state] || problem}</span>
      {" "}
      <button
        type="button"
        class="plain"
        aria-label={`Unsubscribe from ${shown}`}
        onClick={onEnd}
      >
        ✕
      </button>
    </li>
  );
}
