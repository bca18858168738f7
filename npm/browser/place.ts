/** Where the data of a browser's database are: in a worker of this page, or of another. */

import type { Stream } from "../../src/base/interfaces.ts";
import type { OpenOptions } from "../aikv.d.ts";
import { Link } from "../database/link.ts";
import type { ConnectionState, Session } from "../database/session.ts";
import { failure, failureOf } from "../errors.ts";
import { joinAt } from "../sharing/join.ts";
import { RemoteSession } from "../sharing/remote_session.ts";
import { connect, findOwner, PortStream } from "./channels.ts";
import { type Beginning, NO_SECRETS, type Report } from "./messages.ts";

/** The build lists the program's files with `new URL(…, import.meta.url)`, which bundlers follow. */
declare const FILES: Readonly<Record<string, URL>>;

/** A worker's own script must be of the page's origin, but one that it imports need not. */
function newWorker(url: URL): Worker {
  if (url.origin === location.origin) return new Worker(url);
  const source = `importScripts(${JSON.stringify(url.href)})`;
  const blob = new Blob([source], { type: "text/javascript" });
  return new Worker(URL.createObjectURL(blob));
}

/** Resolves to whether the worker has become the owner. */
function begin(
  worker: Worker,
  beginning: Beginning,
  { onLog }: OpenOptions,
): Promise<boolean> {
  return new Promise((resolve, reject) => {
    worker.onmessage = ({ data }) => {
      const report = data as Report;
      if (report.kind === "log") onLog?.(report.line);
      else if (report.kind === "failed") reject(failureOf(report.words));
      else resolve(report.kind === "ready");
    };
    worker.onerror = () =>
      reject(failure(
        "AIKV_NOT_STARTED",
        `AiKv: cannot start the worker ${FILES["worker.js"]}`,
      ));
    worker.postMessage(beginning);
  });
}

async function own(
  name: string | undefined,
  options: OpenOptions,
  state: ConnectionState,
): Promise<Session | undefined> {
  const { config = {}, exclusive: isExclusive = false } = options;
  const files = Object.fromEntries(
    Object.entries(FILES).map(([path, url]) => [path, url.href]),
  );
  const worker = newWorker(FILES["worker.js"]);
  const connectToWorker = (): Promise<Stream> => {
    const { port1, port2: port } = new MessageChannel();
    worker.postMessage({ port }, [port]);
    return Promise.resolve(new PortStream(port1));
  };
  let session: RemoteSession | undefined;
  try {
    const beginning = { name, config, isExclusive, files, state };
    if (!await begin(worker, beginning, options)) return undefined;
    const route = { ...NO_SECRETS, connect: connectToWorker };
    session = await RemoteSession.open(route, state);
  } finally {
    if (session === undefined) worker.terminate();
  }
  return session && {
    request: (call) => session.request(call),
    openClient: () => session.openClient(),
    start: (onEnd) =>
      session.start((end) => {
        worker.terminate();
        onEnd(end);
      }),
  };
}

/** Resolves when it has joined the database of a directory, or started one in memory. */
export async function linkTo(
  directory: string | undefined,
  options: OpenOptions,
): Promise<Link> {
  // `data`, `./data` and `/data/` are one directory.
  const name = directory && encodeURIComponent(
    directory.split("/").filter((part) => !["", "."].includes(part)).join("/"),
  );
  const link = new Link(joinAt({
    name: String(directory),
    async seek() {
      const address = name === undefined ? undefined : await findOwner(name);
      if (address === undefined) return undefined;
      return { ...NO_SECRETS, connect: () => connect(address) };
    },
    own: (shared, state) => own(name, shared, state),
  }, options));
  await link.join();
  return link;
}
