apiVersion: v2
name: aikv
description: A Redis-compatible key-value server on Deno and WebAssembly
type: application
version: 0.7.0
# Tag of the image, unless image.tag says another.
appVersion: "0.7.0"
kubeVersion: ">=1.25.0-0"
keywords: [redis, valkey, cache, database]
