/** The kernel's `struct sockaddr`, as the runtime writes addresses. */

const AF_UNIX = 1;
const AF_INET = 2;
const AF_INET6 = 10;

const decoder = new TextDecoder();

/** An IPv6 address in the canonical form of URLs, which has no dotted part. */
function canonical(host: string): string {
  return URL.parse(`tcp://[${host}]`)?.hostname.slice(1, -1) ?? host;
}

function dotted(bytes: Uint8Array, at: number): string {
  return `${bytes[at]}.${bytes[at + 1]}.${bytes[at + 2]}.${bytes[at + 3]}`;
}

/** Whether an IPv6 address stands for an IPv4 one, as most do on a socket for both. */
function isMapped(bytes: Uint8Array): boolean {
  for (let at = 8; at < 18; at++) if (bytes[at] !== 0) return false;
  return bytes[18] === 0xff && bytes[19] === 0xff;
}

function ipv6Of(bytes: Uint8Array): string {
  if (isMapped(bytes)) return `::ffff:${dotted(bytes, 20)}`;
  const groups = Array.from(
    { length: 8 },
    (_, i) => (bytes[8 + 2 * i] << 8 | bytes[9 + 2 * i]).toString(16),
  );
  return canonical(groups.join(":"));
}

/** Decodes an address that is followed by zeros; undefined if it has another family. */
export function decodeAddress(
  bytes: Uint8Array | undefined,
): Deno.Addr | undefined {
  if (bytes === undefined) return undefined;
  const family = bytes[0] | bytes[1] << 8;
  if (family === AF_UNIX) {
    const path = decoder.decode(bytes.subarray(2, bytes.indexOf(0, 2)));
    return { transport: "unix", path };
  }
  if (family !== AF_INET && family !== AF_INET6) return undefined;
  const hostname = family === AF_INET ? dotted(bytes, 4) : ipv6Of(bytes);
  return { transport: "tcp", hostname, port: bytes[2] << 8 | bytes[3] };
}

export function isSameAddress(
  bytes: Uint8Array | undefined,
  other: Deno.Addr,
): boolean {
  const one = decodeAddress(bytes);
  if (one === undefined) return false;
  if ("path" in one) return "path" in other && one.path === other.path;
  const { hostname, port } = other as Deno.NetAddr;
  return "hostname" in one && one.hostname === hostname && one.port === port;
}
