/// <reference lib="dom" />
/** The console: logs in, and then shows the screens. */

import { render } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { Address } from "./connection.ts";
import { LoginForm } from "./login.tsx";
import { type ScreenEntry, SCREENS } from "./screens/mod.ts";
import { LiveSession, type Login, ReplyError } from "./session.ts";
import { applyTheme, readTheme } from "./settings.ts";
import { Shell } from "./shell.tsx";

/** How a page differs from the console of a server. */
export interface ConsoleOptions {
  /** The page opens on the first. */
  readonly screens?: readonly ScreenEntry[];
  readonly canLogOut?: boolean;
}

function App(
  { address, screens = SCREENS, canLogOut = true }: ConsoleOptions & {
    address: Address;
  },
) {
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
      <Shell
        session={session}
        screens={screens}
        isConnected={isConnected}
        onLogout={canLogOut ? logOut : undefined}
      />
    );
  }
  return problem === undefined
    ? null
    : <LoginForm problem={problem} onLogin={logIn} />;
}

export function showConsole(
  address: Address,
  options: ConsoleOptions = {},
): void {
  applyTheme(readTheme());
  render(<App address={address} {...options} />, document.body);
}
