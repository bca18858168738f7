/** Requests to S3-compatible storage, through the AWS SDK. */

import {
  DeleteObjectCommand,
  GetObjectCommand,
  ListObjectsV2Command,
  NoSuchKey,
  PutObjectCommand,
  type S3Client,
  type S3ServiceException,
} from "@aws-sdk/client-s3";
import { createHash } from "node:crypto";
import { concatenated } from "../../../base/byte_string.ts";
import { within } from "../../../base/sleep.ts";
import { clientOf } from "./s3_client.ts";
import type { Bucket, Resumable, S3Settings } from "./storage.ts";

/** A request is abandoned after this long. Objects have at most about 8 MiB. */
const REQUEST_MS_MAX = 60_000;
const TIMED_OUT = Symbol();
const PARTIAL_CONTENT = 206;
/** The statuses for a range of an object that has been replaced. */
const STALE_RANGE = [412, 416];
const NOT_IMPLEMENTED = 501;
/** Transient errors that are reported as the client's fault, by status or name. */
const TRANSIENT = [
  408,
  429,
  "RequestTimeout",
  "IDPCommunicationErrorException",
];

interface RequestOptions {
  readonly abortSignal: AbortSignal;
}

/** The part of an object that has arrived. */
interface Download {
  pieces: Uint8Array[];
  bytes: number;
  /** The ETag of the object that the pieces belong to. */
  tag: string | undefined;
}

/** The HTTP status of a failed request; 0 if there was no response. */
function statusOf(error: unknown): number {
  return (error as S3ServiceException).$metadata?.httpStatusCode ?? 0;
}

class S3Bucket implements Bucket {
  readonly #settings: S3Settings;
  readonly #client: S3Client;
  #hasAnswered = false;

  constructor(settings: S3Settings, authority: () => string) {
    this.#settings = settings;
    this.#client = clientOf(settings, authority);
  }

  /** A service that has never answered is taken for a mistake in the settings. */
  isTransient(error: Error): boolean {
    const status = statusOf(error);
    if (status < 300) return this.#hasAnswered;
    if (status >= 500) return status !== NOT_IMPLEMENTED;
    return TRANSIENT.includes(status) || TRANSIENT.includes(error.name);
  }

  /** Runs a request, with the download of its response, within the time limit. */
  async #send<Result>(
    request: (options: RequestOptions) => Promise<Result>,
  ): Promise<Result> {
    const controller = new AbortController();
    const work = request({ abortSignal: controller.signal });
    const result = await within(work, REQUEST_MS_MAX, TIMED_OUT).catch(
      (error) => {
        this.#hasAnswered ||= statusOf(error) > 0;
        throw error;
      },
    );
    if (result === TIMED_OUT) {
      controller.abort();
      throw new Error("the request timed out");
    }
    this.#hasAnswered = true;
    return result as Result;
  }

  #place(name: string): { Bucket: string; Key: string } {
    const { bucket, prefix } = this.#settings;
    return { Bucket: bucket, Key: prefix + name };
  }

  async put(name: string, bytes: Uint8Array): Promise<void> {
    const command = new PutObjectCommand({
      ...this.#place(name),
      Body: bytes,
      // Object Lock requires a checksum, and this is the one that all services know.
      ContentMD5: createHash("md5").update(bytes).digest("base64"),
    });
    await this.#send((options) => this.#client.send(command, options));
  }

  async remove(name: string): Promise<void> {
    const command = new DeleteObjectCommand(this.#place(name));
    await this.#send((options) => this.#client.send(command, options));
  }

  get(name: string): Resumable<Uint8Array | undefined> {
    const download: Download = { pieces: [], bytes: 0, tag: undefined };
    const resume = async (): Promise<Uint8Array | undefined> => {
      try {
        await this.#receive(name, download);
        return concatenated(download.pieces);
      } catch (error) {
        if (error instanceof NoSuchKey) return undefined;
        if (!download.tag || !STALE_RANGE.includes(statusOf(error))) {
          throw error;
        }
        download.tag = undefined;
        return await resume();
      }
    };
    return { resume, progress: () => download.bytes };
  }

  /** Requests the rest of an object. A service may send all of it instead. */
  #receive(name: string, download: Download): Promise<void> {
    const { bytes, tag } = download;
    const command = new GetObjectCommand({
      ...this.#place(name),
      ...tag !== undefined && { Range: `bytes=${bytes}-`, IfMatch: tag },
    });
    return this.#send(async (options) => {
      const { Body, ETag, $metadata } = await this.#client.send(
        command,
        options,
      );
      this.#hasAnswered = true;
      if ($metadata.httpStatusCode !== PARTIAL_CONTENT) {
        [download.pieces, download.bytes, download.tag] = [[], 0, ETag];
      }
      for await (const piece of Body as AsyncIterable<Uint8Array>) {
        // After a timeout, the download belongs to the next attempt.
        options.abortSignal.throwIfAborted();
        download.pieces.push(piece);
        download.bytes += piece.length;
      }
    });
  }

  list(folder: string): Resumable<string[]> {
    const { bucket, prefix } = this.#settings;
    const objects: string[] = [];
    let token: string | undefined;
    const resume = async (): Promise<string[]> => {
      do {
        const command = new ListObjectsV2Command({
          Bucket: bucket,
          Prefix: prefix + folder,
          ContinuationToken: token,
        });
        const page = await this.#send((options) =>
          this.#client.send(command, options)
        );
        for (const { Key } of page.Contents ?? []) {
          if (!Key!.endsWith("/")) objects.push(Key!.slice(prefix.length));
        }
        token = page.IsTruncated ? page.NextContinuationToken : undefined;
      } while (token !== undefined);
      return objects;
    };
    return { resume, progress: () => objects.length };
  }
}

/** The objects below the prefix of a bucket. */
export function openBucket(
  settings: S3Settings,
  authority: () => string,
): Bucket {
  return new S3Bucket(settings, authority);
}
