import { type FileBytes, fnv1a } from '../bolt-file.ts'

export type Entry = readonly [key: Buffer, value: Buffer]

export interface Layout {
  readonly pageBytes: number
  /** The most elements that a page gets. A bucket that fits into one leaf is inline. */
  readonly fanOut: number
}

export function inMemory(bytes: Buffer): FileBytes {
  return {
    size: bytes.length,
    read(position, length) {
      if (position + length > bytes.length) throw new Error('a read went past the end of the file')
      return bytes.subarray(position, position + length)
    },
  }
}

/** Writes a bbolt file in layouts that etcd on this machine would not produce. Entries must be in key order. */
export function boltFile(buckets: Record<string, readonly Entry[]>, layout: Layout): Buffer {
  const { pageBytes, fanOut } = layout
  const pages: Buffer[] = []
  let pageCount = 2
  const allocate = (content: Buffer): number => {
    const count = Math.ceil(content.length / pageBytes)
    const page = Buffer.concat([content], count * pageBytes)
    page.writeBigUInt64LE(BigInt(pageCount))
    page.writeUInt32LE(count - 1, 12)
    pages.push(page)
    pageCount += count
    return pageCount - count
  }
  const tree = (entries: readonly Entry[], flags: number): number => {
    if (entries.length <= fanOut) return allocate(leaf(entries, flags))
    const size = Math.ceil(entries.length / fanOut)
    const children = Array.from({ length: Math.ceil(entries.length / size) }, (_, child) =>
      tree(entries.slice(child * size, (child + 1) * size), flags),
    )
    return allocate(branch(children))
  }
  const headers = Object.keys(buckets)
    .sort()
    .map((name): Entry => {
      const entries = buckets[name] ?? []
      const header = Buffer.alloc(16)
      if (entries.length <= fanOut)
        return [Buffer.from(name), Buffer.concat([header, leaf(entries, 0)])]
      header.writeBigUInt64LE(BigInt(tree(entries, 0)))
      return [Buffer.from(name), header]
    })
  const rootPage = tree(headers, 1)
  const meta = (id: number) => {
    const page = Buffer.alloc(pageBytes)
    for (const [index, word] of [id, 0, 4, 0, 0xed0cdaed, 2, pageBytes, 0, rootPage].entries())
      page.writeUInt32LE(word, 4 * index)
    page.writeUInt32LE(pageCount, 56)
    page.writeUInt32LE(id, 64)
    page.writeBigUInt64LE(fnv1a(page.subarray(16, 72)), 72)
    return page
  }
  return Buffer.concat([meta(0), meta(1), ...pages])
}

function pageWithElements(flags: number, count: number): Buffer {
  const page = Buffer.alloc(16 + 16 * count)
  page.writeUInt16LE(flags, 8)
  page.writeUInt16LE(count, 10)
  return page
}

function leaf(entries: readonly Entry[], flags: number): Buffer {
  const page = pageWithElements(2, entries.length)
  let end = page.length
  for (const [index, [key, value]] of entries.entries()) {
    const element = 16 + 16 * index
    for (const [field, word] of [flags, end - element, key.length, value.length].entries())
      page.writeUInt32LE(word, element + 4 * field)
    end += key.length + value.length
  }
  return Buffer.concat([page, ...entries.flat()])
}

/** The keys of a branch are left empty, since the reader never searches by key. */
function branch(children: readonly number[]): Buffer {
  const page = pageWithElements(1, children.length)
  for (const [index, child] of children.entries()) page.writeUInt32LE(child, 16 + 16 * index + 8)
  return page
}
