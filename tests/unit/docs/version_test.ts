import assert from "node:assert/strict";
import { AIKV_VERSION } from "../../../src/base/version.ts";
import { pagesOfManual, readText } from "./_manual.ts";

const FILE_OR_TAG = /\baikv[-_:](\d+\.\d+\.\d+)/g;

/** The files that cannot import the version, and where each has its copies. */
const COPIES = {
  "package.json": /"version": "(.*)"/g,
  "deploy/helm/aikv/Chart.yaml": /^(?:version|appVersion): "?([^"\n]*)/gm,
  "Dockerfile": /image\.version="(.*)"/g,
  "CHANGELOG.md": /^[^]*?\n## (\S+)/g,
  "README.md": /\(version\s(.*?)\)/g,
  "npm/README.md": FILE_OR_TAG,
  "docs/operating/install.md": FILE_OR_TAG,
  "docs/operating/kubernetes.md": FILE_OR_TAG,
};

function staleIn(patterns, version) {
  return Object.keys(patterns).filter((path) => {
    const copies = [...readText(path).matchAll(patterns[path])];
    return copies.length === 0 || copies.some(([, copy]) => copy !== version);
  });
}

Deno.test("every copy of the version is the server's", () => {
  assert.deepEqual(staleIn(COPIES, AIKV_VERSION), []);
});

/** The files that cannot read `.dvmrc`. */
const DENO_COPIES = {
  "README.md": /deno@(\S+)/g,
  "package.json": /deno@(\S+)/g,
  "Dockerfile": /denoland\/deno:debian-(\S+)/g,
  "bin/aikv-server": /needs (\S+) or later/g,
  "docs/getting-started.md": /deno@(\S+)/g,
  "docs/reference/limits.md": /\*\*Deno (\S+)\*\*/g,
  "src/platform/deno/_runtime_core.ts": /TESTED_VERSION = "(.*)"/g,
};

Deno.test("every copy of Deno's version is that of .dvmrc", () => {
  assert.deepEqual(staleIn(DENO_COPIES, readText(".dvmrc").trim()), []);
});

Deno.test("the manual names releases by their numbers, not their commits", () => {
  const commit = /`(?=\d*[a-f])(?=[a-f]*\d)[\da-f]{7,8}`/;
  assert.match(readText("CHANGELOG.md"), commit);
  assert.deepEqual(
    pagesOfManual().filter((page) => commit.test(readText(page))),
    [],
  );
});
