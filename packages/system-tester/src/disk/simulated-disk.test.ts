import { Random } from '@quorate/primitives/random'
import { expect, test } from 'vitest'
import type { FileOperation, FileTree } from '../messages/files.ts'
import { SimulatedDisk } from './simulated-disk.ts'

const bytesOf = (text: string) => Uint8Array.from(text, (letter) => letter.charCodeAt(0))
const open = (path: string): FileOperation => ({ kind: 'open', inode: path, path })
const sync = (inode: string): FileOperation[] => [open(inode), { kind: 'sync', inode }]
const append = (inode: string, text: string): FileOperation[] => [
  open(inode),
  { kind: 'write', inode, data: bytesOf(text) },
]
const durable = (path: string, text: string) => [...append(path, text), ...sync(path), ...sync('')]

function textOf(tree: FileTree): string {
  return [...tree]
    .map(([path, contents]) =>
      contents === 'directory' ? `${path}/` : `${path}=${String.fromCharCode(...contents)}`,
    )
    .join(' ')
    .replaceAll('\0', '_')
}

function diskAfter(operations: readonly FileOperation[]): SimulatedDisk {
  const disk = new SimulatedDisk()
  for (const operation of operations) disk.apply(operation)
  return disk
}

/** Everything that a power loss may leave. Each says what it has lost, unless that is nothing. */
function outcomes(...operations: FileOperation[]): string[] {
  const all = Array.from({ length: 400 }, (_, seed) => {
    const disk = diskAfter(operations)
    const before = textOf(disk.tree())
    const lost = disk.losePower(new Random(seed))
    const after = textOf(disk.tree())
    expect(lost.length === 0).toBe(after === before)
    expect([disk.losePower(new Random(seed + 1)), textOf(disk.tree())]).toEqual([[], after])
    return after
  })
  return [...new Set(all)].sort()
}

test('synced data survives, and later appends are lost, kept, torn or reordered', () => {
  expect(outcomes(...durable('log', 'a'), ...append('log', 'bc'), ...append('log', 'd'))).toEqual(
    ['a', 'a__d', 'ab', 'ab_d', 'abc', 'abcd'].map((text) => `log=${text}`),
  )
})

test('a new file needs a sync of its directory, and a new directory one of its parent', () => {
  expect(outcomes(...append('log', 'a'), ...sync('log'))).toEqual(['', 'log=a'])
  const nested = [
    { kind: 'mkdir', path: 'd' } as const,
    ...append('d/f', 'a'),
    ...sync('d/f'),
    ...sync('d'),
  ]
  expect(outcomes(...nested)).toEqual(['', 'd/ d/f=a'])
  expect(outcomes(...nested, ...sync(''))).toEqual(['d/ d/f=a'])
})

test('a rename is atomic, but neither durable nor a sync of the contents', () => {
  const written = [...durable('state', 'o'), ...append('new', 'n')]
  const rename = { kind: 'rename', from: 'new', path: 'state' } as const
  expect(outcomes(...written, rename, ...sync(''))).toEqual(['state=', 'state=n'])
  expect(outcomes(...written, ...sync('new'), rename)).toEqual([
    'new=n state=o',
    'state=n',
    'state=o',
  ])
  expect(outcomes(...written, ...sync('new'), rename, ...sync(''))).toEqual(['state=n'])
})

test('a removal and a truncation can be undone', () => {
  expect(outcomes(...durable('f', 'a'), { kind: 'remove', path: 'f' })).toEqual(['', 'f=a'])
  const truncate = { kind: 'truncate', inode: 'f', size: 0 } as const
  expect(outcomes(...durable('f', 'ab'), truncate, ...append('f', 'c'))).toEqual([
    'f=',
    'f=ab',
    'f=c',
    'f=cb',
  ])
})

test('an overwrite is torn only between sectors', () => {
  const overwrite = {
    kind: 'write',
    inode: 'f',
    offset: 500,
    data: bytesOf('n'.repeat(24)),
  } as const
  const kept = outcomes(...durable('f', 'o'.repeat(600)), overwrite).map(
    (text) => text.split('n').length - 1,
  )
  expect(kept).toEqual([24, 12, 0])
})

test('looking ahead changes nothing, and a write outside the directory is noted', () => {
  const disk = diskAfter([...append('f', 'a'), ...append('/var/log', 'x')])
  expect(textOf(disk.treeAfter([{ kind: 'write', inode: 'f', data: bytesOf('b') }]))).toBe('f=ab')
  expect([textOf(disk.tree()), disk.writtenOutside]).toEqual(['f=a', '/var/log'])
})

test('a sync of a range keeps the size of the file, and only the writes within the range', () => {
  expect(
    outcomes(
      ...durable('a', '....'),
      { kind: 'write', inode: 'a', offset: 0, data: bytesOf('abcd') },
      { kind: 'truncate', inode: 'a', size: 3 },
      { kind: 'sync', inode: 'a', range: { start: 1, end: 2 } },
    ),
  ).toEqual(['a=.b.', 'a=.bc', 'a=ab.', 'a=abc'])
})

test('ext4 keeps a synced new file, and never replaces a file by an empty one', () => {
  const data = Uint8Array.of(1)
  const outcomesOf = (fileSystem: 'posix' | 'ext4') => {
    const outcomes = Array.from({ length: 40 }, (_, seed) => {
      const disk = new SimulatedDisk(fileSystem)
      disk.apply({ kind: 'open', inode: '1', path: 'state' })
      disk.apply({ kind: 'write', inode: '1', data })
      disk.apply({ kind: 'sync', inode: '1' })
      disk.apply({ kind: 'open', inode: '2', path: 'new' })
      disk.apply({ kind: 'write', inode: '2', data })
      disk.apply({ kind: 'rename', from: 'new', path: 'state' })
      disk.losePower(new Random(seed))
      return disk.tree().get('state')?.length
    })
    return new Set(outcomes)
  }
  expect(outcomesOf('posix')).toEqual(new Set([undefined, 0, 1]))
  expect(outcomesOf('ext4')).toEqual(new Set([1]))
})
