import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { test as testProgram } from './test.ts'
import type { TestOptions } from './test-options.ts'

const sources = join(import.meta.dirname, 'testing/durable-ids')
const hasPython = spawnSync('python3', ['--version']).status === 0

function resultOf(bin: string, bug: string, options: Partial<TestOptions>) {
  return testProgram({
    bin,
    args: [bug],
    workload: 'unique-ids',
    nodeCount: 1,
    concurrency: 8,
    timeLimit: 3,
    rate: 10,
    shrink: false,
    ...options,
  })
}

const at = (kind: string, ...triggers: string[]) => ({
  fault: [0.4, 0.8, 1.2, 1.6, 2, 2.4].map(
    (seconds, i) => `${kind}:0@${seconds}s${triggers[i % triggers.length] ?? ''}+1ms`,
  ),
})

describe('a node that replaces a file', () => {
  const bin = join(sources, 'node.mjs')

  test('holds if it syncs, wherever the power is cut', async () => {
    const result = await resultOf(
      bin,
      'none',
      at('power-loss', '', ',write', ',sync', ',send', ',sync,sync', ',send,write,write,write'),
    )
    expect(result).toMatchObject({ time: 'virtual', verdict: 'held', missedFaults: [] })
    expect(result.lostWrites.length).toBeGreaterThan(0)
  })

  test.for([
    ['no-sync', 'count: lost the write'],
    ['no-directory-sync', 'lost the rename of new to count'],
  ] as const)('with the bug %s loses a write', async ([bug, lost]) => {
    const { verdict, replayable, lostWrites } = await resultOf(bin, bug, at('power-loss'))
    expect([verdict, replayable]).toEqual(['violated', true])
    expect(lostWrites.map(({ what }) => what).join()).toContain(lost)
  })

  test('keeps unsynced writes when it is killed, but not those after the kill', async () => {
    expect((await resultOf(bin, 'no-sync', at('kill', '', ',send', ',write'))).verdict).toBe('held')
    expect((await resultOf(bin, 'replies-first', at('kill', ',send'))).verdict).toBe('violated')
  })

  test('has no verdict if its writes escape the simulated disk', async () => {
    const { verdict, properties } = await resultOf(bin, 'escapes', {
      fault: ['power-loss:0@2s+1ms'],
    })
    expect([verdict, properties.at(-1)?.name]).toEqual([
      'inconclusive',
      'power loss reaches every file',
    ])
  })
})

describe.runIf(hasPython)('storage in native code (needs python3)', () => {
  const bin = join(sources, 'storage.py')

  test.for(['mmap', 'mmap buffer', 'synchronous=extra', 'journal_mode=wal synchronous=full'])(
    '%s holds wherever the power is cut',
    async (storage) => {
      const faults = at('power-loss', '', ',write', ',sync', ',send', ',sync', ',write,write')
      expect(await resultOf(bin, storage, faults)).toMatchObject({
        verdict: 'held',
        missedFaults: [],
      })
    },
  )

  test.for([
    'mmap no-sync',
    'mmap buffer wrong-page',
    'synchronous=off',
    'journal_mode=wal synchronous=normal',
  ])('%s loses a write in a power loss', async (storage) => {
    expect(await resultOf(bin, storage, at('power-loss'))).toMatchObject({
      verdict: 'violated',
      replayable: true,
    })
  })

  test.for(['mmap buffer no-sync', 'synchronous=off', 'journal_mode=wal'])(
    '%s survives a kill, unless the node replies first',
    async (storage) => {
      const faults = at('kill', ',send', ',write')
      expect((await resultOf(bin, storage, faults)).verdict).toBe('held')
      expect((await resultOf(bin, `${storage} replies-first`, faults)).verdict).toBe('violated')
    },
  )
})
