/// <reference lib="dom" />
/** Users of the ACL, what each of them may do, and what has been refused. */

import { useEffect, useState } from "preact/hooks";
import { showInLine } from "../keys/bytes.ts";
import { formatCount, formatCounted } from "../keys/format.ts";
import { usePolling } from "../polling.ts";
import type { Session } from "../session.ts";
import { type Column, SortableTable } from "../sortable_table.tsx";
import {
  type AclUser,
  commandsInWords,
  patternsInWords,
  readUsers,
} from "../users/acl_user.ts";
import { userAddress, userOfAddress } from "../users/address.ts";
import { NEW_USER } from "../users/changes.ts";
import { Refusal } from "./taps/refusal.tsx";
import { Passwords } from "./users/passwords.tsx";
import { Refusals } from "./users/refusals.tsx";
import { noteChange, SaveUsers } from "./users/save_users.tsx";
import { UserEditor } from "./users/user_editor.tsx";
import { UserPage } from "./users/user_page.tsx";

/** Refusals stand below the users, and should be found there. */
const ROWS_MAX = 100;

export function Users({ session }: { session: Session }) {
  const [name, setName] = useState(() => userOfAddress(location.hash));
  useEffect(() => {
    const follow = () => {
      setName(userOfAddress(location.hash));
      // The link that was followed is gone, and the keyboard's place with it.
      document.querySelector("main")?.focus({ preventScroll: true });
    };
    addEventListener("hashchange", follow);
    return () => removeEventListener("hashchange", follow);
  }, []);
  return name === undefined
    ? <AllUsers session={session} />
    : <UserPage key={String(name)} session={session} name={name} />;
}

function AllUsers({ session }: { session: Session }) {
  const [part, setPart] = useState("");
  const [isAdding, setIsAdding] = useState(false);
  const { value, problem } = usePolling(
    () => readUsers(session),
    0,
    [session],
  );
  const found = (value ?? []).filter(({ name }) =>
    showInLine(name).toLowerCase().includes(part.toLowerCase())
  );
  return (
    <>
      <header class="toolbar">
        <h1>Users</h1>
        <input
          type="search"
          aria-label="Search users"
          placeholder="Search users"
          value={part}
          onInput={(event) => setPart(event.currentTarget.value)}
        />
        {!session.isReadOnly && !isAdding && value !== undefined && (
          <button
            type="button"
            onClick={() => setIsAdding(true)}
          >
            Add user…
          </button>
        )}
        <SaveUsers session={session} />
      </header>
      <Refusal
        problem={problem}
        user={session.user}
        what="list users"
      />
      {isAdding && (
        <UserEditor
          session={session}
          form={NEW_USER}
          taken={value ?? []}
          onSaved={(name) => {
            noteChange(session);
            location.hash = userAddress(name);
          }}
          onCancel={() => setIsAdding(false)}
        />
      )}
      {value !== undefined && found.length === 0 && <p>No matching users.</p>}
      {found.length > 0 && (
        <SortableTable
          columns={COLUMNS}
          rows={found.slice(0, ROWS_MAX)}
          keyOf={({ name }) => String(name)}
          first="User"
        />
      )}
      {found.length > ROWS_MAX && (
        <p class="soft">And {formatCount(found.length - ROWS_MAX)} more.</p>
      )}
      <Refusals session={session} />
    </>
  );
}

/** The page of a user has those that narrow screens leave out. */
const COLUMNS: readonly Column<AclUser>[] = [
  {
    title: "User",
    value: ({ name }) => showInLine(name),
    cell: ({ name }) => <a href={userAddress(name)}>{showInLine(name)}</a>,
  },
  {
    title: "Enabled",
    value: ({ isOn }) => isOn ? "yes" : "no",
    cell: ({ isOn }) => isOn ? "yes" : <span class="soft">no</span>,
    class: "wide-only",
  },
  {
    title: "Passwords",
    value: ({ isPasswordFree, passwordCount }) =>
      isPasswordFree ? -1 : passwordCount,
    cell: (user) => <Passwords user={user} />,
    class: "wide-only",
  },
  {
    title: "Commands",
    cell: ({ commands }) => commandsInWords(commands),
    class: "long",
  },
  {
    title: "Keys",
    cell: ({ keys, selectors }) => (
      <>
        {patternsInWords(keys)} {selectors.length > 0 && (
          <span class="soft">
            and {formatCounted(selectors.length, "selector")}
          </span>
        )}
      </>
    ),
    class: "long",
  },
  {
    title: "Channels",
    cell: ({ channels }) => patternsInWords(channels),
    class: "long wide-only",
  },
];
