/// <reference lib="dom" />
/** The console: logs in, and then shows the screens. */

import { render } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { Address } from "./connection.ts";
import { LoginForm } from "./login.tsx";
import { LiveSession, type Login, ReplyError } from "./session.ts";
import { applyTheme, readTheme } from "./settings.ts";
import { Shell } from "./shell.tsx";

function App({ address }: { address: Address }) {
  const [session, setSession] = useState<LiveSession>();
  const [isConnected, setIsConnected] = useState(true);
  /** `undefined` until the server has said that it wants a login. */
  const [problem, setProblem] = useState<string>();
  const logIn = async (login?: Login) => {
    try {
      const opened = await LiveSession.open(address, login);
      opened.onConnected = setIsConnected;
      opened.onRefused = (reason) => {
        setSession(undefined);
        setProblem(reason.message);
      };
      setIsConnected(true);
      setSession(opened);
    } catch (error) {
      const isFirst = login === undefined && error instanceof ReplyError;
      setProblem(isFirst ? "" : (error as Error).message);
    }
  };
  // Servers without a password need no form.
  useEffect(() => void logIn(), []);
  if (session !== undefined) {
    const logOut = () => {
      session.close();
      setSession(undefined);
      setProblem("");
    };
    return (
      <Shell session={session} isConnected={isConnected} onLogout={logOut} />
    );
  }
  return problem === undefined
    ? null
    : <LoginForm problem={problem} onLogin={logIn} />;
}

export function showConsole(address: Address): void {
  applyTheme(readTheme());
  render(<App address={address} />, document.body);
}
