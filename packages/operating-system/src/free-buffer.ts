/** Shorter buffers are not worth freeing. */
const minFreedBytes = 16 << 10

/**
 * Frees the whole buffer behind a view, without waiting for the garbage collector. Otherwise the pieces of a
 * large response trigger full garbage collections. Node.js 20 cannot do this.
 */
export function freeBuffer({ buffer, length }: Uint8Array): void {
  if (length >= minFreedBytes && buffer instanceof ArrayBuffer && 'transfer' in buffer)
    buffer.transfer(0)
}
