/** Messages to a service manager, as systemd's sd_notify sends them. */

const encoder = new TextEncoder();

/**
 * A sender of datagrams to a Unix socket: `/path`, or `@name` for an abstract one.
 * The runtime offers them with the unstable feature `net`, which deno.json turns on.
 */
export function openNotifySocket(
  address: string,
): (message: string) => Promise<void> {
  const path = address.startsWith("@") ? `\0${address.slice(1)}` : address;
  // It has no address itself: nobody answers.
  const socket = Deno.listenDatagram({ transport: "unixpacket" });
  // The runtime refuses a second datagram while one is on its way.
  let previous: Promise<unknown> = Promise.resolve();
  return async (message) => {
    const sent = previous.then(() =>
      socket.send(encoder.encode(message), { transport: "unixpacket", path })
    );
    previous = sent.catch(() => {});
    await sent;
  };
}
