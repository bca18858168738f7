/**
 * Numbers of the fast lane's kernels. Each is named after the command that it runs,
 * and the host goes by these names (src/core/kernels.ts). First come those that read,
 * then those that write; in the middle those of several keys.
 */
export const KERNEL_NONE: u32 = 0;
export const KERNEL_PING: u32 = 1;
export const KERNEL_ECHO: u32 = 2;
export const KERNEL_GET: u32 = 3;
export const KERNEL_STRLEN: u32 = 4;
export const KERNEL_TTL: u32 = 5;
export const KERNEL_PTTL: u32 = 6;
export const KERNEL_LLEN: u32 = 7;
export const KERNEL_LRANGE: u32 = 8;
export const KERNEL_SISMEMBER: u32 = 9;
export const KERNEL_SCARD: u32 = 10;
export const KERNEL_HGET: u32 = 11;
export const KERNEL_HMGET: u32 = 12;
export const KERNEL_HGETALL: u32 = 13;
export const KERNEL_HEXISTS: u32 = 14;
export const KERNEL_HLEN: u32 = 15;
export const KERNEL_ZSCORE: u32 = 16;
export const KERNEL_ZCARD: u32 = 17;
export const KERNEL_ZRANGE: u32 = 18;
export const KERNEL_ZRANGEBYSCORE: u32 = 19;

export const KERNEL_EXISTS: u32 = 20;
export const KERNEL_MGET: u32 = 21;

export const KERNEL_DEL: u32 = 22;
export const KERNEL_MSET: u32 = 23;
export const KERNEL_LMOVE: u32 = 24;
export const KERNEL_RPOPLPUSH: u32 = 25;

export const KERNEL_SET: u32 = 26;
export const KERNEL_INCR: u32 = 27;
export const KERNEL_DECR: u32 = 28;
export const KERNEL_INCRBY: u32 = 29;
export const KERNEL_EXPIRE: u32 = 30;
export const KERNEL_PEXPIRE: u32 = 31;
export const KERNEL_LPUSH: u32 = 32;
export const KERNEL_RPUSH: u32 = 33;
export const KERNEL_LPOP: u32 = 34;
export const KERNEL_RPOP: u32 = 35;
export const KERNEL_LREM: u32 = 36;
export const KERNEL_SADD: u32 = 37;
export const KERNEL_SREM: u32 = 38;
export const KERNEL_SPOP: u32 = 39;
export const KERNEL_HSET: u32 = 40;
export const KERNEL_HMSET: u32 = 41;
export const KERNEL_HINCRBY: u32 = 42;
export const KERNEL_HDEL: u32 = 43;
export const KERNEL_ZADD: u32 = 44;
export const KERNEL_ZREM: u32 = 45;
export const KERNEL_ZPOPMIN: u32 = 46;
export const KERNEL_ZPOPMAX: u32 = 47;
export const KERNEL_XADD: u32 = 48;
export const KERNEL_XTRIM: u32 = 49;
/** Numbers of these kernels are below this; those that types add follow (type_kernels.ts). */
export const KERNEL_COUNT: u32 = 50;

/** Whether a kernel leaves all data as they are. */
// @ts-ignore: decorator
@inline
export function isReading(kernel: u32): bool {
  return kernel < KERNEL_DEL;
}

/** Whether a kernel takes several keys. */
// @ts-ignore: decorator
@inline
export function hasSeveralKeys(kernel: u32): bool {
  return kernel >= KERNEL_EXISTS && kernel <= KERNEL_RPOPLPUSH;
}
