/**
 * A read-only reader of bbolt, the B+tree file in which etcd keeps its data. All numbers are little-endian.
 *
 *     page:           id (8), flags (2), element count (2), overflow pages (4), elements, keys and values
 *     branch element: key offset (4), key length (4), child page (8)
 *     leaf element:   flags (4), key offset (4), key length (4), value length (4)
 *     bucket value:   root page (8), sequence (8), and the leaf itself if the root page is 0
 *     meta:           magic (4), version (4), page size (4), flags (4), root bucket (16), freelist page (8),
 *                     page count (8), transaction id (8), FNV-1a checksum (8)
 *
 * Pages 0 and 1 are meta pages. The valid one with the higher transaction id is the current one.
 */

const magic = 0xed0cdaed
const formatVersion = 2
const pageHeaderBytes = 16
const elementBytes = 16
const bucketHeaderBytes = 16
const metaPageBytes = 80
const pageFlags = { branch: 1, leaf: 2 } as const
const bucketFlag = 1
const pageSizes = Array.from({ length: 16 }, (_, power) => 512 << power)

/** The file is corrupt. The message says where. */
export class CorruptFileError extends Error {
  override readonly name = 'CorruptFileError'
}

/** Positional reads of a file. */
export interface FileBytes {
  readonly size: number
  /** The range lies within the file. */
  read(position: number, length: number): Buffer
}

export interface BoltEntry {
  readonly key: Buffer
  readonly value: Buffer
  readonly isBucket: boolean
}

interface Meta {
  readonly pageBytes: number
  readonly rootPage: number
  readonly pageCount: number
  readonly transaction: bigint
}

/** Whether either meta page has bbolt's magic number. */
export function isBoltFile(file: FileBytes): boolean {
  return [0, ...pageSizes].some((position) => metaPageAt(file, position) !== undefined)
}

/** Every method throws a `CorruptFileError` if the pages that it reads are corrupt. */
export class BoltFile {
  /** If so, the file may have lost its latest transaction. */
  readonly hasCorruptMetaPage: boolean
  readonly #file: FileBytes
  readonly #meta: Meta
  readonly #buckets = new Map<string, Buffer>()

  constructor(file: FileBytes) {
    const first = readMeta(file, 0)
    // Only a meta page gives the page size. Without the first, the second has to be searched for.
    const second = (first ? [first.pageBytes] : pageSizes)
      .map((position) => readMeta(file, position))
      .find((found) => found !== undefined)
    const meta =
      first && second && second.transaction > first.transaction ? second : (first ?? second)
    if (meta === undefined) throw new CorruptFileError('neither of its meta pages is valid')
    const expectedBytes = meta.pageCount * meta.pageBytes
    if (expectedBytes > file.size)
      throw new CorruptFileError(`it has ${file.size} bytes, but its pages take ${expectedBytes}`)
    this.hasCorruptMetaPage = first === undefined || second === undefined
    this.#file = file
    this.#meta = meta
    for (const { key, value, isBucket } of this.#tree(meta.rootPage))
      if (isBucket) this.#buckets.set(key.toString('latin1'), value)
  }

  has(bucket: string): boolean {
    return this.#buckets.has(bucket)
  }

  /** The entries of a top-level bucket in key order; none if there is no such bucket. */
  entries(bucket: string): Iterable<BoltEntry> {
    const value = this.#buckets.get(bucket)
    if (value === undefined) return []
    const where = `the bucket '${bucket}'`
    if (value.length < bucketHeaderBytes) throw new CorruptFileError(`${where} has no header`)
    const rootPage = Number(value.readBigUInt64LE(0))
    return rootPage === 0
      ? leafEntries(value.subarray(bucketHeaderBytes), where)
      : this.#tree(rootPage)
  }

  *#tree(rootPage: number): Generator<BoltEntry, void> {
    const visited = new Uint8Array(this.#meta.pageCount)
    const pending = [rootPage]
    let previous: Buffer | undefined
    for (let id = pending.pop(); id !== undefined; id = pending.pop()) {
      const page = this.#page(id, visited)
      const where = `page ${id}`
      if (page.readUInt16LE(8) === pageFlags.branch) {
        for (let index = elementCount(page, where) - 1; index >= 0; index--)
          pending.push(Number(page.readBigUInt64LE(pageHeaderBytes + index * elementBytes + 8)))
        continue
      }
      for (const entry of leafEntries(page, where)) {
        if (previous !== undefined && previous.compare(entry.key) >= 0)
          throw new CorruptFileError(`the keys of ${where} are out of order`)
        previous = entry.key
        yield entry
      }
    }
  }

  /** Reads a page with its overflow pages. No page is read twice, so a traversal always ends. */
  #page(id: number, visited: Uint8Array): Buffer {
    const { pageBytes, pageCount } = this.#meta
    if (id < 2 || id >= pageCount) throw new CorruptFileError(`page ${id} does not exist`)
    const first = this.#file.read(id * pageBytes, pageBytes)
    const pages = 1 + first.readUInt32LE(12)
    if (first.readBigUInt64LE(0) !== BigInt(id) || id + pages > pageCount)
      throw new CorruptFileError(`page ${id} has an invalid header`)
    if (visited.subarray(id, id + pages).includes(1))
      throw new CorruptFileError(`page ${id} is used twice`)
    visited.fill(1, id, id + pages)
    return pages === 1 ? first : this.#file.read(id * pageBytes, pages * pageBytes)
  }
}

function elementCount(page: Buffer, where: string): number {
  const count = page.readUInt16LE(10)
  if (pageHeaderBytes + count * elementBytes > page.length)
    throw new CorruptFileError(`${where} has more elements than fit into it`)
  return count
}

function* leafEntries(page: Buffer, where: string): Generator<BoltEntry, void> {
  if (page.length < pageHeaderBytes || page.readUInt16LE(8) !== pageFlags.leaf)
    throw new CorruptFileError(`${where} has an invalid type`)
  const count = elementCount(page, where)
  let end = pageHeaderBytes + count * elementBytes
  for (let index = 0; index < count; index++) {
    const element = pageHeaderBytes + index * elementBytes
    const keyStart = element + page.readUInt32LE(element + 4)
    const valueStart = keyStart + page.readUInt32LE(element + 8)
    const valueEnd = valueStart + page.readUInt32LE(element + 12)
    // bbolt writes keys and values without gaps, so this also detects a wrong length.
    if (keyStart !== end || valueEnd > page.length)
      throw new CorruptFileError(`element ${index} of ${where} has an invalid offset or length`)
    end = valueEnd
    yield {
      key: page.subarray(keyStart, valueStart),
      value: page.subarray(valueStart, valueEnd),
      isBucket: (page.readUInt32LE(element) & bucketFlag) !== 0,
    }
  }
}

function metaPageAt(file: FileBytes, position: number): Buffer | undefined {
  if (position + metaPageBytes > file.size) return undefined
  const meta = file.read(position, metaPageBytes).subarray(pageHeaderBytes)
  return meta.readUInt32LE(0) === magic ? meta : undefined
}

function readMeta(file: FileBytes, position: number): Meta | undefined {
  const meta = metaPageAt(file, position)
  if (meta?.readUInt32LE(4) !== formatVersion) return undefined
  const pageBytes = meta.readUInt32LE(8)
  if (meta.readBigUInt64LE(56) !== fnv1a(meta.subarray(0, 56)) || pageBytes < metaPageBytes)
    return undefined
  return {
    pageBytes,
    rootPage: Number(meta.readBigUInt64LE(16)),
    pageCount: Number(meta.readBigUInt64LE(40)),
    transaction: meta.readBigUInt64LE(48),
  }
}

/** The 64-bit FNV-1a hash. */
export function fnv1a(bytes: Uint8Array): bigint {
  let hash = 0xcbf29ce484222325n
  for (const byte of bytes) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n)
  return hash
}
