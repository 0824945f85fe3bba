/** A function of WASI. It returns an error number, and writes its results to the module's memory. */
export type SystemCall = (...args: never[]) => number

/** The error numbers of WASI, under the names that Node.js gives its errors. */
export const errno = {
  success: 0,
  EACCES: 2,
  EAGAIN: 6,
  EBADF: 8,
  EEXIST: 20,
  EINVAL: 28,
  EIO: 29,
  EISDIR: 31,
  ENOENT: 44,
  ENOTDIR: 54,
  ENOTEMPTY: 55,
  EPERM: 63,
} as const

/** The memory of a module. Addresses are unsigned, though WebAssembly passes them as signed numbers. */
export class GuestMemory {
  readonly #current: () => ArrayBuffer
  #bytes: Buffer = Buffer.alloc(0)
  #view = new DataView(new ArrayBuffer(0))

  constructor(current: () => ArrayBuffer) {
    this.#current = current
  }

  bytes(address: number, length: number): Buffer {
    if (this.#bytes.length === 0) this.#refresh()
    return this.#bytes.subarray(address >>> 0, (address >>> 0) + length)
  }

  /** For reading and writing numbers without an allocation. It is valid until the module runs again. */
  get view(): DataView {
    if (this.#bytes.length === 0) this.#refresh()
    return this.#view
  }

  uint32(address: number): number {
    return this.view.getUint32(address >>> 0, true)
  }

  setUint32(address: number, value: number): void {
    this.view.setUint32(address >>> 0, value, true)
  }

  setUint64(address: number, value: bigint): void {
    this.view.setBigUint64(address >>> 0, value, true)
  }

  /** Reads or writes the buffers of an array of `iovec` until one falls short, and returns the total. */
  transfer(vectors: number, count: number, move: (buffer: Buffer) => number): number {
    let total = 0
    for (let at = vectors; at < vectors + 8 * count; at += 8) {
      const buffer = this.bytes(this.uint32(at), this.uint32(at + 4))
      const length = move(buffer)
      total += length
      if (length < buffer.length) break
    }
    return total
  }

  /** When the memory grows, its old buffer becomes empty. */
  #refresh(): void {
    this.#bytes = Buffer.from(this.#current())
    this.#view = new DataView(this.#current())
  }
}
