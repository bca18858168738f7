/// <reference lib="dom" />
/** The page around a screen: navigation, and what is true for all screens. */

import { useEffect, useRef, useState } from "preact/hooks";
import { historyOf } from "./overview/history.ts";
import type { ScreenEntry } from "./screens/mod.ts";
import type { LiveSession } from "./session.ts";
import {
  applyTheme,
  keepReadOnly,
  readReadOnly,
  readTheme,
  type Theme,
  THEMES,
} from "./settings.ts";
import { statusOf } from "./status/server_status.ts";
import { useStatus } from "./status/use_status.ts";

/** The screen that the address names: `#/keys/…` is that with the path `keys`. */
function currentScreen(screens: readonly ScreenEntry[]): ScreenEntry {
  const path = location.hash.replace(/^#\//, "").split("/", 1)[0];
  return screens.find((screen) => screen.path === path) ?? screens[0];
}

export function Shell({ session, screens, isConnected, onLogout }: {
  session: LiveSession;
  screens: readonly ScreenEntry[];
  isConnected: boolean;
  /** Undefined if the page has no login. */
  onLogout: (() => void) | undefined;
}) {
  const [screen, setScreen] = useState(() => currentScreen(screens));
  const [isReadOnly, setIsReadOnly] = useState(readReadOnly);
  const main = useRef<HTMLElement>(null);
  session.isReadOnly = isReadOnly;
  useEffect(() => {
    const show = () => setScreen(currentScreen(screens));
    addEventListener("hashchange", show);
    return () => removeEventListener("hashchange", show);
  }, [screens]);
  useEffect(() => historyOf(session).start(), [session]);
  useEffect(() => statusOf(session).start(), [session]);
  useEffect(() => {
    // Screen readers begin to read here, and the keyboard goes on from here.
    main.current?.focus({ preventScroll: true });
  }, [screen]);
  const toggleReadOnly = () => {
    keepReadOnly(!isReadOnly);
    setIsReadOnly(!isReadOnly);
  };
  return (
    <div class="shell">
      <Navigation session={session} screens={screens} screen={screen} />
      <footer>
        <label>
          <input
            type="checkbox"
            checked={isReadOnly}
            onChange={toggleReadOnly}
          />{" "}
          Read-only
        </label>
        <ThemeChoice />
        {onLogout && (
          <>
            <span class="user" title={`Logged in as ${session.user}`}>
              {session.user}
            </span>
            <button type="button" class="plain" onClick={onLogout}>
              Log out
            </button>
          </>
        )}
      </footer>
      <div class="content">
        <Banners session={session} isConnected={isConnected} />
        <main ref={main} tabIndex={-1}>
          <screen.Screen key={screen.path} session={session} />
        </main>
      </div>
    </div>
  );
}

/** The reasons why the server refuses writes, above every screen. */
function Banners({ session, isConnected }: {
  session: LiveSession;
  isConnected: boolean;
}) {
  const { warnings } = useStatus(session);
  return (
    <div class="banners" role="status" aria-label="Server warnings">
      {!isConnected && <p>Connection lost. Reconnecting…</p>}
      {isConnected && warnings.map(({ effect, cause }, index) => (
        <p key={index}>
          <strong>{effect}:</strong> {cause}
        </p>
      ))}
    </div>
  );
}

function Navigation({ session, screens, screen }: {
  session: LiveSession;
  screens: readonly ScreenEntry[];
  screen: ScreenEntry;
}) {
  const status = useStatus(session);
  const address = status.address(location);
  useEffect(() => {
    document.title = `${screen.title} · AiKv ${address}`;
  }, [screen, address]);
  const list = useRef<HTMLUListElement>(null);
  useEffect(() => {
    // Narrow screens have them in one line that does not fit.
    list.current?.querySelector("[aria-current]")
      ?.scrollIntoView({ block: "nearest", inline: "nearest" });
  }, [screen]);
  return (
    <nav aria-label="Screens">
      <div class="server" role="group" aria-label="Server">
        <strong>AiKv</strong>
        <span>{address}</span>
        <span class="soft">{status.role}</span>
      </div>
      <ul ref={list}>
        {screens.map(({ path, title }) => (
          <li key={path}>
            <a
              href={`#/${path}`}
              aria-current={path === screen.path ? "page" : undefined}
            >
              {title}
            </a>
          </li>
        ))}
      </ul>
    </nav>
  );
}

function ThemeChoice() {
  const [theme, setTheme] = useState(readTheme);
  const choose = (event: Event) => {
    const chosen = (event.currentTarget as HTMLSelectElement).value as Theme;
    applyTheme(chosen);
    setTheme(chosen);
  };
  return (
    <select aria-label="Theme" value={theme} onChange={choose}>
      {THEMES.map((each) => (
        <option key={each} value={each}>
          {each === "system"
            ? "System theme"
            : `${each[0].toUpperCase()}${each.slice(1)}`}
        </option>
      ))}
    </select>
  );
}
