/** The latest things that users were refused. */

import { ConfirmButton } from "../../confirm_button.tsx";
import { formatCount } from "../../keys/format.ts";
import { usePolling } from "../../polling.ts";
import type { Session } from "../../session.ts";
import { readRefusals } from "../../users/refusals.ts";
import { Refusal } from "../taps/refusal.tsx";

const COUNT_MAX = 50;
const PAUSE_MS = 3000;

export function Refusals({ session }: { session: Session }) {
  const { value, problem, refresh } = usePolling(
    () => readRefusals(session, COUNT_MAX),
    PAUSE_MS,
    [session],
  );
  const isEmpty = value === undefined || value.length === 0;
  return (
    <section class="refusals" aria-label="ACL log">
      <div class="toolbar">
        <h2>ACL log</h2>
        {!isEmpty && !session.isReadOnly && (
          <ConfirmButton
            label="Clear"
            question="Clear the ACL log?"
            onConfirm={() =>
              session.call("ACL", "LOG", "RESET").then(refresh, refresh)}
          />
        )}
      </div>
      <Refusal
        problem={problem}
        user={session.user}
        what="read the ACL log"
      />
      {value?.length === 0 && (
        <p class="soft">
          No entries. Failed authentications and denied commands appear here.
        </p>
      )}
      {!isEmpty && (
        <table>
          <thead>
            <tr>
              <th>Last seen</th>
              <th>User</th>
              <th>Reason</th>
              <th>Client</th>
              <th class="number">Count</th>
            </tr>
          </thead>
          <tbody>
            {value.map(({ id, timeMs, user, text, client, count }) => (
              <tr key={id}>
                <td>{new Date(timeMs).toLocaleTimeString()}</td>
                <td class="long">{user}</td>
                <td class="long">{text}</td>
                <td class="long">{client}</td>
                <td class="number">{formatCount(count)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </section>
  );
}
