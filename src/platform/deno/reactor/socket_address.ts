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

function portOf(bytes: Uint8Array): number {
  return bytes[2] << 8 | bytes[3];
}

/** Where the four bytes of an IPv4 address begin, mapped or not; undefined for another kind. */
export function ipv4At(bytes: Uint8Array): number | undefined {
  if (bytes[0] === AF_INET) return 4;
  return bytes[0] === AF_INET6 && isMapped(bytes) ? 20 : undefined;
}

/** `ip:port`. */
export function ipv4Text(bytes: Uint8Array, at: number): string {
  return `${dotted(bytes, at)}:${portOf(bytes)}`;
}

/** Whether it is 127.0.0.1, the only IPv4 address that Redis calls local. */
export function isIpv4Loopback(bytes: Uint8Array, at: number): boolean {
  return bytes[at] === 127 && bytes[at + 1] === 0 && bytes[at + 2] === 0 &&
    bytes[at + 3] === 1;
}

export function hasPrefix(bytes: Uint8Array, prefix: Uint8Array): boolean {
  for (let at = 0; at < prefix.length; at++) {
    if (bytes[at] !== prefix[at]) return false;
  }
  return true;
}

/** Decodes an address that is followed by a zero; undefined if it has another family. */
export function decodeAddress(
  bytes: Uint8Array,
): Deno.Addr | undefined {
  const family = bytes[0] | bytes[1] << 8;
  if (family === AF_UNIX) {
    const path = decoder.decode(bytes.subarray(2, bytes.indexOf(0, 2)));
    return { transport: "unix", path };
  }
  if (family !== AF_INET && family !== AF_INET6) return undefined;
  const hostname = family === AF_INET ? dotted(bytes, 4) : ipv6Of(bytes);
  return { transport: "tcp", hostname, port: portOf(bytes) };
}

export function isSameAddress(
  bytes: Uint8Array,
  other: Deno.Addr,
): boolean {
  const one = decodeAddress(bytes);
  if (one === undefined) return false;
  if ("path" in one) return "path" in other && one.path === other.path;
  const { hostname, port } = other as Deno.NetAddr;
  return "hostname" in one && one.hostname === hostname && one.port === port;
}
