/** The place where an archive is kept: a directory, or a prefix in an S3 bucket. */

/** An idle backup still writes this often, to record that time has passed. */
export const IDLE_MS_MAX = 60_000;
export const REGION_DEFAULT = "us-east-1";

/** The right of one process to write to an archive. */
export interface Lock {
  /** Rejects with `Refusal` if another process has taken the lock. */
  confirm(): Promise<void>;
  /** While the holder is idle, keeping the lock takes fewer requests. */
  setIdle(isIdle: boolean): void;
  release(): Promise<void>;
}

/** Whole objects by name. Every method rejects with `StorageError`. */
export interface Storage {
  /** The location as the user gave it. */
  readonly location: string;
  /** Stores all of an object or none of it, durably. */
  put(name: string, bytes: Uint8Array<ArrayBuffer>): Promise<void>;
  /** Undefined if there is no such object. */
  get(name: string): Promise<Uint8Array | undefined>;
  /** The paths, from the root of the archive, of the objects below a folder that is empty or ends with a slash. */
  list(folder: string): Promise<string[]>;
  /** Succeeds if there is no such object. */
  remove(name: string): Promise<void>;
  /** Rejects with `Refusal` if another process has the lock. `id` names this process. */
  lock(id: string): Promise<Lock>;
}

/** The address of an S3 bucket, and the credentials for it. The SDK finds what is undefined. */
export interface S3Settings {
  readonly bucket: string;
  /** Empty, or ending with a slash. */
  readonly prefix: string;
  readonly endpoint: string | undefined;
  readonly region: string | undefined;
  readonly credentials: {
    readonly accessKeyId: string;
    readonly secretAccessKey: string;
    readonly sessionToken: string | undefined;
  } | undefined;
}

/** The module with the S3 client, which is large and therefore loaded on demand. */
export interface S3Module {
  /**
   * The errors of the result are plain, because the module may be bundled separately.
   *
   * @param authority returns further CA certificates to trust (PEM), or empty
   */
  openBucket(settings: S3Settings, authority: () => string): Bucket;
}

/** A read that keeps what it has received when it fails. */
export interface Resumable<Result> {
  /** Begins the read, or continues it after a failure. */
  readonly resume: () => Promise<Result>;
  /** The amount that has been received. */
  readonly progress: () => number;
}

/** The requests to a bucket. */
export interface Bucket extends Pick<Storage, "put" | "remove"> {
  get(name: string): Resumable<Uint8Array | undefined>;
  list(folder: string): Resumable<string[]>;
  /** Whether a request that has failed with this error may succeed later. */
  isTransient(error: Error): boolean;
}

/** The reason for a refused lock. */
export function lockedText(location: string): string {
  return `Another aikv-backup is writing to ${location}. Stop it first, or use another archive.`;
}
