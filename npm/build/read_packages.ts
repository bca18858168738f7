/** `deno cache` fetches these packages for the build, which reads their files and runs none. */

import "ioredis";
import "redis";
