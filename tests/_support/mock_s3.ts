/** S3, STS and a container's credential service on one loopback port, with faults on request. */

import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { once } from "node:events";
import * as http from "node:http";
import * as https from "node:https";
import { sha256Hex } from "../../src/base/sha256.ts";
import { findFreePort } from "./ports.ts";

/** Keeps the SDK away from the machine's profiles and its metadata service. */
export const NO_AWS = {
  AWS_EC2_METADATA_DISABLED: "true",
  AWS_CONFIG_FILE: "/dev/null",
  AWS_SHARED_CREDENTIALS_FILE: "/dev/null",
};
export const KEYS = {
  AWS_ACCESS_KEY_ID: "static",
  AWS_SECRET_ACCESS_KEY: "secret",
};

/** The environment of this process without its AWS settings, for `clearEnv`. */
export function withoutAws() {
  const others = Object.entries(Deno.env.toObject()).filter(([name]) =>
    !name.startsWith("AWS_")
  );
  return { ...Object.fromEntries(others), ...NO_AWS };
}

function xml(fields) {
  return Object.entries(fields).map(([name, value]) =>
    `<${name}>${typeof value === "object" ? xml(value) : value}</${name}>`
  ).join("");
}

function failure(status, Code) {
  return { status, body: xml({ Error: { Code, Message: "mock" } }) };
}

/** A service with the bucket `bucket`. It checks no signatures. `await using` stops it. */
export class MockS3 {
  objects = new Map();
  /** The requests to S3. */
  requests = [];
  /** The tokens for which role credentials were issued. */
  tokens = [];
  roleMs = 3_600_000;
  pageSize = 1000;
  /**
   * With a default retention, an upload needs a checksum. Requests without a version ID
   * still overwrite and delete, because they only hide the locked version.
   */
  hasObjectLock = false;
  /** Returns `[status, code]`, "reset", or "cut" or "stall" for the middle of the body. */
  fault = (_request) => undefined;
  url;
  #server;

  static async start(tls?) {
    const mock = new MockS3();
    const port = findFreePort();
    const serve = (request, response) =>
      mock.#serve(request, response).catch(() => response.destroy());
    mock.url = tls ? `https://localhost:${port}` : `http://127.0.0.1:${port}`;
    mock.#server = tls
      ? https.createServer({ cert: tls.certificate, key: tls.key }, serve)
      : http.createServer(serve);
    await once(mock.#server.listen(port, "127.0.0.1"), "listening");
    return mock;
  }

  /** The variables that lead every service here. */
  get environment() {
    return {
      ...NO_AWS,
      AWS_ENDPOINT_URL: this.url,
      AWS_ENDPOINT_URL_S3: this.url,
      AWS_ENDPOINT_URL_STS: this.url,
      AWS_CONTAINER_CREDENTIALS_FULL_URI: `${this.url}/credentials`,
    };
  }

  #issue(token) {
    return {
      AccessKeyId: `role${this.tokens.push(token)}`,
      SecretAccessKey: "secret",
      Token: "session",
      SessionToken: "session",
      Expiration: new Date(Date.now() + this.roleMs).toISOString(),
    };
  }

  async #serve(incoming, response) {
    const { headers, method } = incoming;
    const { pathname, searchParams: query } = new URL(incoming.url, this.url);
    const sent = Buffer.concat(await Array.fromAsync(incoming));
    if (pathname === "/credentials") {
      if (!headers.authorization) return response.writeHead(403).end();
      return response.end(JSON.stringify(this.#issue(headers.authorization)));
    }
    if (method === "POST") {
      const form = new URLSearchParams(sent.toString());
      const action = form.get("Action");
      const Credentials = this.#issue(form.get("WebIdentityToken"));
      return response.end(
        xml({
          [`${action}Response`]: { [`${action}Result`]: { Credentials } },
        }),
      );
    }
    const [, keyId, region] = /Credential=(\w+)\/\d+\/([\w-]+)/.exec(
      headers.authorization,
    );
    const request = {
      verb: query.has("list-type") ? "LIST" : method,
      name: query.get("prefix") ??
        decodeURIComponent(pathname.slice("/bucket/".length)),
      after: query.get("continuation-token") ?? "",
      headers,
      keyId,
      region,
    };
    this.requests.push(request);
    const fault = await this.fault(request);
    if (fault === "reset") return incoming.socket.destroy();
    const { status = 200, body = "", ...fields } = Array.isArray(fault)
      ? failure(...fault)
      : this.#answer(request, sent);
    const bytes = Buffer.from(body);
    response.writeHead(status, { ...fields, "content-length": bytes.length });
    if (typeof fault !== "string") return response.end(bytes);
    response.write(bytes.subarray(0, bytes.length >> 1), () => {
      if (fault === "cut") incoming.socket.end();
    });
  }

  #answer({ verb, name, after, headers }, sent) {
    const { objects, pageSize } = this;
    if (verb === "LIST") {
      const names = [...objects.keys()].filter((one) =>
        one.startsWith(name) && one > after
      ).sort();
      const page = names.slice(0, pageSize);
      const ListBucketResult =
        page.map((Key) => xml({ Contents: { Key } })).join("") +
        xml({
          IsTruncated: names.length > pageSize,
          NextContinuationToken: page.at(-1),
        });
      return { body: xml({ ListBucketResult }) };
    }
    if (verb === "PUT") {
      const digest = headers["content-md5"];
      if (
        this.hasObjectLock && !digest &&
        !headers["x-amz-sdk-checksum-algorithm"]
      ) return failure(400, "InvalidRequest");
      if (
        digest && digest !== createHash("md5").update(sent).digest("base64")
      ) return failure(400, "BadDigest");
      objects.set(name, sent);
    }
    if (verb === "DELETE") objects.delete(name);
    if (verb !== "GET") return {};
    const bytes = objects.get(name);
    if (bytes === undefined) return failure(404, "NoSuchKey");
    const etag = `"${sha256Hex(bytes)}"`;
    if ((headers["if-match"] ?? etag) !== etag) {
      return failure(412, "PreconditionFailed");
    }
    if (!headers.range) return { etag, body: bytes };
    return {
      status: 206,
      etag,
      body: bytes.subarray(Number(/\d+/.exec(headers.range))),
    };
  }

  async [Symbol.asyncDispose]() {
    const closed = once(this.#server.close(), "close");
    this.#server.closeAllConnections();
    await closed;
  }
}
