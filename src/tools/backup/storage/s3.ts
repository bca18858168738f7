/**
 * Requests to S3-compatible storage, through the AWS SDK. The endpoint and the credentials
 * are always given, so the SDK never looks for them in files or at a metadata service.
 */

import {
  DeleteObjectCommand,
  GetObjectCommand,
  ListObjectsV2Command,
  NoSuchKey,
  PutObjectCommand,
  S3Client,
} from "@aws-sdk/client-s3";
import type { Bucket, S3Settings, StoredObject } from "./storage.ts";

/** A request is abandoned after this long. Objects have at most about 8 MiB. */
const REQUEST_MS_MAX = 60_000;
const CONNECT_MS_MAX = 5000;
const SILENCE_MS_MAX = 15_000;

/** Runs a request, with the download of its response, within the time limit. */
async function limited<Result>(
  request: (options: { abortSignal: AbortSignal }) => Promise<Result>,
): Promise<Result> {
  const controller = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      reject(new Error("the request timed out"));
      controller.abort();
    }, REQUEST_MS_MAX);
  });
  try {
    const abortSignal = controller.signal;
    return await Promise.race([request({ abortSignal }), timeout]);
  } finally {
    clearTimeout(timer);
  }
}

function clientOf(settings: S3Settings): S3Client {
  const { endpoint, region, accessKeyId, secretAccessKey, sessionToken } =
    settings;
  return new S3Client({
    endpoint,
    region,
    credentials: { accessKeyId, secretAccessKey, sessionToken },
    forcePathStyle: true,
    // The mode `auto` would ask the metadata service for the region.
    defaultsMode: "legacy",
    // Objects carry their own checksums, and not all services know the SDK's.
    requestChecksumCalculation: "WHEN_REQUIRED",
    responseChecksumValidation: "WHEN_REQUIRED",
    expectContinueHeader: false,
    requestHandler: {
      connectionTimeout: CONNECT_MS_MAX,
      socketTimeout: SILENCE_MS_MAX,
    },
  });
}

/** The objects below the prefix of a bucket. */
export function openBucket(settings: S3Settings): Bucket {
  const client = clientOf(settings);
  const { bucket, prefix } = settings;
  const place = (name: string) => ({ Bucket: bucket, Key: prefix + name });
  return {
    put: async (name, bytes) => {
      const command = new PutObjectCommand({ ...place(name), Body: bytes });
      await limited((options) => client.send(command, options));
    },
    get: (name) =>
      limited(async (options) => {
        try {
          const command = new GetObjectCommand(place(name));
          const { Body } = await client.send(command, options);
          return await Body!.transformToByteArray();
        } catch (error) {
          if (error instanceof NoSuchKey) return undefined;
          throw error;
        }
      }),
    remove: async (name) => {
      const command = new DeleteObjectCommand(place(name));
      await limited((options) => client.send(command, options));
    },
    list: async (folder) => {
      const objects: StoredObject[] = [];
      let token: string | undefined;
      do {
        const command = new ListObjectsV2Command({
          Bucket: bucket,
          Prefix: prefix + folder,
          ContinuationToken: token,
        });
        const page = await limited((options) => client.send(command, options));
        for (const { Key } of page.Contents ?? []) {
          if (Key!.endsWith("/")) continue;
          objects.push({ name: Key!.slice(prefix.length) });
        }
        token = page.IsTruncated ? page.NextContinuationToken : undefined;
      } while (token !== undefined);
      return objects;
    },
  };
}
