/// <reference lib="dom" />
/** The page that a server serves. It takes a WebSocket as a client. */

import { showConsole } from "./app.tsx";

showConsole(`${location.origin.replace(/^http/, "ws")}/client`);
