/** What Node.js 20 has beyond ES2023, as far as the package uses it: resizable buffers. */

interface ArrayBuffer {
  resize(length: number): void;
}
interface ArrayBufferConstructor {
  new (length: number, options: { maxByteLength: number }): ArrayBuffer;
}
interface SharedArrayBufferConstructor {
  new (length: number, options: { maxByteLength: number }): SharedArrayBuffer;
}
