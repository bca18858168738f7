/// <reference lib="dom" />
/** A command line with a connection of its own, with completion and help. */

import { useEffect, useRef, useState } from "preact/hooks";
import { type CommandHelp, readAllHelp } from "../command_docs.ts";
import { databaseAfter, flushWarning } from "../command_line/flush.ts";
import { commandOf, completions, readLine } from "../command_line/prompt.ts";
import {
  errorText,
  formatReply,
  type TypedReply,
} from "../command_line/typed_reply.ts";
import type { Session, TypedConnection, TypedSession } from "../session.ts";
import { statusOf } from "../status/server_status.ts";
import { FlushDialog } from "./keys/flush_dialog.tsx";

/** Something that stands above the line: a command, or what came of it. */
interface Entry {
  readonly id: number;
  readonly kind: "command" | "reply" | "error";
  readonly text: string;
}

/** Older entries go: MONITOR and subscriptions never end. */
const ENTRIES_MAX = 500;

/** Lines and their replies, kept while other screens are shown. */
interface Journal {
  entries: Entry[];
  readonly commands: string[];
}
const journals = new WeakMap<Session, Journal>();

function journalOf(session: Session): Journal {
  const journal = journals.get(session) ?? { entries: [], commands: [] };
  journals.set(session, journal);
  return journal;
}

let lastId = 0;

export function CommandLine({ session }: { session: TypedSession }) {
  const journal = journalOf(session);
  const [entries, setEntries] = useState(journal.entries);
  const [help, setHelp] = useState<ReadonlyMap<string, CommandHelp>>(new Map());
  const connection = useRef<Promise<TypedConnection> | undefined>(undefined);
  const database = useRef<number | undefined>(0);
  /** The command that waits for its confirmation. */
  const [flush, setFlush] = useState<readonly Uint8Array[]>();
  const end = useRef<HTMLDivElement>(null);
  const add = (kind: Entry["kind"], text: string) => {
    const entry = { id: ++lastId, kind, text };
    journal.entries = [...journal.entries, entry].slice(-ENTRIES_MAX);
    setEntries(journal.entries);
  };
  const show = (reply: TypedReply) =>
    add(errorText(reply) === undefined ? "reply" : "error", formatReply(reply));
  useEffect(() => {
    readAllHelp(session).then(setHelp, () => {});
    return () => void connection.current?.then((open) => open.close());
  }, [session]);
  useEffect(() => end.current?.scrollIntoView({ block: "end" }), [entries]);
  const connect = () => {
    const forget = () => {
      connection.current = undefined;
      database.current = 0;
    };
    const opening = session.connectTyped(show, () => {
      forget();
      add("error", "Connection closed. The next command opens a new one.");
    });
    opening.catch(forget);
    return opening;
  };
  const send = async (args: readonly Uint8Array[]) => {
    try {
      const open = await (connection.current ??= connect());
      const reply = await open.call(...args);
      database.current = databaseAfter(database.current, args, reply);
      show(reply);
    } catch (error) {
      add("error", (error as Error).message);
    }
  };
  const run = (line: string) => {
    add("command", line);
    const args = readLine(line);
    if (args === undefined) return add("error", "Unbalanced quotes.");
    // Read-only mode refuses the command anyway.
    if (!session.isReadOnly && warningOf(args) !== undefined) setFlush(args);
    else send(args);
  };
  const warningOf = (args: readonly Uint8Array[]) =>
    flushWarning(args, database.current, statusOf(session).keyScope);
  const answer = (isConfirmed: boolean) => {
    if (isConfirmed) send(flush!);
    else add("error", "Canceled. Nothing was deleted.");
    setFlush(undefined);
    // After the dialog is gone: until then the field cannot take the focus.
    setTimeout(() =>
      document.querySelector<HTMLElement>(".terminal input")?.focus()
    );
  };
  return (
    <div class="terminal">
      <h1>Command line</h1>
      <div class="scroll" role="log" aria-label="Replies" tabIndex={0}>
        {entries.length === 0 && (
          <p class="soft">
            Type commands as in redis-cli. Tab completes a command name; the up
            and down arrow keys go through the history.
          </p>
        )}
        {entries.map(({ id, kind, text }) => (
          <pre key={id} class={kind === "error" ? "bad" : kind}>{text}</pre>
        ))}
        <div ref={end} />
      </div>
      <Prompt help={help} commands={journal.commands} onLine={run} />
      {flush !== undefined && (
        <FlushDialog
          warning={warningOf(flush)!}
          onConfirm={() => answer(true)}
          onCancel={() => answer(false)}
        />
      )}
    </div>
  );
}

/** The field, and below it what may come next. */
function Prompt({ help, commands, onLine }: {
  help: ReadonlyMap<string, CommandHelp>;
  /** Earlier lines, the oldest first. */
  commands: string[];
  onLine: (line: string) => void;
}) {
  const [line, setLine] = useState("");
  /** Which earlier line is shown; their number for the new one. */
  const [at, setAt] = useState(commands.length);
  const offers = completions(line, help);
  const command = commandOf(line, help);
  const move = (step: number) => {
    const next = Math.min(Math.max(at + step, 0), commands.length);
    setAt(next);
    setLine(commands[next] ?? "");
  };
  const complete = (name: string) => setLine(`${name} `);
  const press = (event: KeyboardEvent) => {
    if (event.key === "ArrowUp") move(-1);
    else if (event.key === "ArrowDown") move(1);
    else if (event.key === "Tab" && !event.shiftKey && offers.length > 0) {
      complete(offers[0].name);
    } else return;
    event.preventDefault();
  };
  const submit = (event: Event) => {
    event.preventDefault();
    if (line.trim() === "") return;
    if (commands.at(-1) !== line) commands.push(line);
    setAt(commands.length);
    setLine("");
    onLine(line);
  };
  return (
    <form onSubmit={submit}>
      <input
        class="mono"
        aria-label="Command"
        placeholder="Type a command"
        aria-describedby="command-help"
        value={line}
        onInput={(event) => setLine(event.currentTarget.value)}
        onKeyDown={press}
        autocomplete="off"
        autocapitalize="none"
        spellcheck={false}
        ref={focusOnce}
      />
      <div id="command-help" class="help">
        {command && (
          <p>
            <code>{command.name} {command.syntax}</code>
            <br />
            {command.summary} <span class="soft">{command.complexity}</span>
          </p>
        )}
        {offers.length > 0 && (
          <ul>
            {offers.map(({ name, summary }) => (
              <li key={name}>
                <button
                  type="button"
                  class="plain"
                  onClick={() => complete(name)}
                >
                  {name}
                </button>{" "}
                <span class="soft">{summary}</span>
              </li>
            ))}
          </ul>
        )}
      </div>
    </form>
  );
}

/** The page gives the focus to the whole screen when it is opened; here it belongs to the field. */
function focusOnce(field: HTMLInputElement | null): void {
  if (field !== null && document.activeElement?.tagName !== "INPUT") {
    setTimeout(() => field.focus());
  }
}
