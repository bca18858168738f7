/// <reference lib="dom" />
/** A user: all rights, changing them, and trying what they allow. */

import { useState } from "preact/hooks";
import { ConfirmButton } from "../../confirm_button.tsx";
import { showInLine } from "../../keys/bytes.ts";
import { usePolling } from "../../polling.ts";
import type { Session } from "../../session.ts";
import {
  type AclUser,
  commandsInWords,
  patternsInWords,
  readUser,
  type Rights,
} from "../../users/acl_user.ts";
import { userAddress } from "../../users/address.ts";
import { formOf } from "../../users/changes.ts";
import { Refusal } from "../taps/refusal.tsx";
import { Passwords } from "./passwords.tsx";
import { noteChange, SaveUsers } from "./save_users.tsx";
import { TryCommand } from "./try_command.tsx";
import { UserEditor } from "./user_editor.tsx";

export function UserPage({ session, name }: {
  session: Session;
  name: Uint8Array;
}) {
  const [isEdited, setIsEdited] = useState(false);
  const [failure, setFailure] = useState("");
  const { value, problem, refresh } = usePolling(
    async () => ({ user: await readUser(session, name) }),
    0,
    [session],
  );
  const user = value?.user;
  const shown = showInLine(name);
  const remove = async () => {
    try {
      await session.call("ACL", "DELUSER", name);
      noteChange(session);
      location.hash = userAddress();
    } catch (error) {
      setFailure((error as Error).message);
    }
  };
  const isOwn = session.user === shown;
  return (
    <>
      <p>
        <a href={userAddress()}>← All users</a>
      </p>
      <header class="toolbar">
        <h1 class="long">{shown}</h1>
        {user !== undefined && !session.isReadOnly && !isEdited && (
          <>
            <button type="button" onClick={() => setIsEdited(true)}>
              Edit…
            </button>
            {shown !== "default" && (
              <ConfirmButton
                label="Delete"
                question={isOwn
                  ? "Delete your own user and log out?"
                  : `Delete ${shown} and disconnect its clients?`}
                onConfirm={remove}
              />
            )}
          </>
        )}
        <SaveUsers session={session} />
      </header>
      {failure && <p class="bad" role="alert">{failure}</p>}
      <Refusal
        problem={problem}
        user={session.user}
        what="list users"
      />
      {value !== undefined && user === undefined && <p>No such user.</p>}
      {user !== undefined && isEdited && (
        <UserEditor
          session={session}
          name={name}
          form={formOf(user)}
          onSaved={() => {
            noteChange(session);
            setIsEdited(false);
            refresh();
          }}
          onCancel={() => setIsEdited(false)}
        />
      )}
      {user !== undefined && !isEdited && <Facts user={user} />}
      {user !== undefined && <TryCommand session={session} name={name} />}
    </>
  );
}

function Facts({ user }: { user: AclUser }) {
  return (
    <>
      {showInLine(user.name) === "default" && (
        <p class="soft">
          New connections are authenticated as this user if it requires no
          password.
        </p>
      )}
      <table class="user-facts">
        <tbody>
          <tr>
            <th scope="row">Enabled</th>
            <td>{user.isOn ? "yes" : "no"}</td>
          </tr>
          <tr>
            <th scope="row">Passwords</th>
            <td>
              <Passwords user={user} />
            </td>
          </tr>
          <RightsRows rights={user} />
        </tbody>
      </table>
      {user.selectors.map((rights, index) => (
        <section key={index}>
          <h2>Selector {index + 1}</h2>
          <table class="user-facts">
            <tbody>
              <RightsRows rights={rights} />
            </tbody>
          </table>
        </section>
      ))}
    </>
  );
}

function RightsRows({ rights }: { rights: Rights }) {
  const rows = [
    ["Commands", commandsInWords(rights.commands)],
    ["Keys", patternsInWords(rights.keys)],
    ["Channels", patternsInWords(rights.channels)],
  ];
  return rows.map(([title, text]) => (
    <tr key={title}>
      <th scope="row">{title}</th>
      <td class="long">{text}</td>
    </tr>
  ));
}
