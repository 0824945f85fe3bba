// The conformance suite: every adapter must pass the same cases. Each program in testing/conformance runs the
// action that a line names, and then prints the line. It lists its language's ways to write, sync and wait.

import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { longUnless } from '@quorate/primitives/testing/long-tier'
import { Random } from '@quorate/protocol-api'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { SimulatedDisk } from '../disk/simulated-disk.ts'
import type { LockstepProgram } from '../index.ts'
import type { FileOperation, FileTree } from '../messages/files.ts'
import { lockstepProgramOf } from './lockstep-program.ts'
import { neverAborted, programOf, transcriptOf } from './testing/scripted-node.ts'

const sources = join(import.meta.dirname, 'testing/conformance')
const has = (tool: string) => spawnSync(tool, ['--help']).error === undefined

describe.for([
  ['JavaScript', 'node.mjs', true],
  ['Python (needs python3)', 'node.py', has('python3')],
  ['Go (needs go)', 'node.go', has('go')],
  ['Rust (needs rustc and Linux)', 'node.rs', has('rustc') && process.platform === 'linux'],
] as const)('the adapter for %s', ([, source, isAvailable]) => {
  const it = test.runIf(isAvailable)
  let command: { bin: string; args: string[]; directory: string }
  let program: LockstepProgram
  let close: (() => void) | undefined
  let actions: string[]

  /** Gives the node one action each second, from 1 s on. */
  const run = (name: string, lines: readonly string[], seed = 1) => {
    const inputs = Object.fromEntries(lines.map((line, index) => [1000 * (index + 1), line]))
    return transcriptOf(program, inputs, seed, { name, reportsFiles: true })
  }
  const waysTo = (verb: string) => actions.filter((action) => action.startsWith(`${verb}-`))
  const realFiles = (name: string) => textsOf(program.filesOf!(name).read())

  beforeAll(async () => {
    if (!isAvailable) return
    const directory = realpathSync.native(mkdtempSync(join(tmpdir(), 'quorate-adapters-')))
    command = { bin: runnable(join(sources, source), directory), args: [], directory }
    const prepared = await lockstepProgramOf(command, neverAborted, 120_000)
    if ('unsupported' in prepared) throw new Error(prepared.unsupported)
    program = prepared.program
    close = () => {
      prepared.close()
      rmSync(directory, { recursive: true })
    }
    actions = (await run('list', ['list'])).lines[0]!.split(' ').slice(1).sort()
  })
  afterAll(() => close?.())

  it('resolves relative paths in the directory of each node', async () => {
    for (const name of ['n0', 'n1']) {
      program.filesOf!(name).replace(new Map([['given', Buffer.from(`for ${name}`)]]))
      const { lines } = await run(name, ['print-directory', 'print-file', 'write-whole'])
      expect([lines[0], lines[2]]).toEqual([
        `1000 ${join(command.directory, name)}`,
        `2000 for ${name}`,
      ])
      expect(realFiles(name)).toEqual({ given: `for ${name}`, 'write-whole': 'hello' })
    }
  })

  it('follows a change of directory, and notices a write outside', async () => {
    const moved = await run('moves', ['change-directory', 'write-whole', 'leave-directory'])
    const expected = { inner: 'directory', 'inner/write-whole': 'hello', outside: 'hello' }
    expect(textsOf(diskAfter(moved).tree())).toEqual(expected)
    expect(realFiles('moves')).toEqual(expected)
    expect(diskAfter(moved).writtenOutside).toBeUndefined()
    expect(diskAfter(await run('leaves', ['leave-directory'])).writtenOutside).toBe(
      join(command.directory, 'outside'),
    )
  })

  it('reports each way to write, and a power loss can undo it', async () => {
    const ways = waysTo('write')
    const transcript = await run('writes', [...ways, 'persist-names'])
    expect(transcript.stderr).toBe('')
    expect(realFiles('writes')).toMatchObject(Object.fromEntries(ways.map((way) => [way, 'hello'])))
    expect(textsOf(diskAfter(transcript).tree())).toEqual(realFiles('writes'))
    expect(survivors(transcript)).toEqual([])
  })

  it('reports each way to sync, which keeps a file once its directory is synced', async () => {
    const ways = waysTo('sync')
    expect(ways).toEqual(expect.arrayContaining(['sync-file', 'sync-flag']))
    expect(survivors(await run('syncs', [...ways, 'persist-names']))).toEqual(ways)
    expect(survivors(await run('syncs-no-names', ways))).toEqual([])
  })

  it('reports new directories, renames, links and removals', async () => {
    const expected = { a: 'directory', 'a/linked': 'hello', 'a/renamed': 'hello' }
    expect(textsOf(diskAfter(await run('names', ['change-names'])).tree())).toEqual(expected)
    expect(realFiles('names')).toEqual(expected)
  })

  it('orders the writes of a step among its lines of output', async () => {
    const { fileOperations = [] } = await run('order', ['print-between', 'print-between'])
    const writes = fileOperations.filter(({ kind }) => kind === 'write')
    expect(writes.map(({ linesBefore }) => linesBefore)).toEqual([0, 1, 0, 1])
  })

  it('wakes each way to wait after exactly its time', async () => {
    const ways = waysTo('wait')
    expect(ways.length).toBeGreaterThan(1)
    expect((await run('waits', ways)).lines).toEqual(
      ways.map((way, index) => `${1000 * index + 1250} ${way}`),
    )
  })

  it('gives the wall clock, and charges virtual time for busy polling', async () => {
    expect((await run('clocks', ['print-time', 'poll'])).lines).toEqual([
      `1000 ${Date.UTC(2030, 0, 1, 0, 0, 1)}`,
      '1000 print-time',
      '2003 poll',
    ])
  })

  it('takes random numbers from the seed', async () => {
    const linesOf = async (seed: number) => (await run('random', ['print-random'], seed)).lines
    const lines = await linesOf(1)
    expect(await linesOf(1)).toEqual(lines)
    expect(await linesOf(2)).not.toEqual(lines)
  })

  it('passes on any line as it is', async () => {
    const lines = [' {"a":"\\n\\u00e9"} ', 'é\t😀', 'a\x1eb', '', '😀'.repeat(50_000)]
    expect((await run('lines', lines)).lines).toEqual(
      lines.map((line, index) => `${1000 * (index + 1)} ${line}`),
    )
  })

  it('reports an exit and a socket', async () => {
    expect((await run('exits', ['exit'])).failure).toBe('exited with code 3')
    expect((await run('listens', ['listen'])).escape).toBe('opened a socket')
  })

  // `javascript-adapter.slow.test.ts` has an endless loop too, and the other adapters share their clock.
  it('stops a node that spins, and keeps its log', longUnless(source === 'node.py'), async () => {
    expect(await transcriptOf(await programOf(command, 4000), { 5: 'spin' })).toMatchObject({
      stderr: 'entering\n',
      failure: expect.stringMatching(/^ran for 4 s without waiting/),
    })
  })
})

function runnable(source: string, directory: string): string {
  if (!source.endsWith('.rs')) return source
  const binary = join(directory, 'node')
  execFileSync('rustc', ['--edition=2021', '-o', binary, source])
  return binary
}

interface Reported {
  readonly fileOperations?: readonly FileOperation[]
}

function diskAfter({ fileOperations = [] }: Reported): SimulatedDisk {
  const disk = new SimulatedDisk()
  for (const operation of fileOperations) disk.apply(operation)
  return disk
}

function textsOf(tree: FileTree): Record<string, string> {
  return Object.fromEntries([...tree].map(([path, data]) => [path, Buffer.from(data).toString()]))
}

/** The files that still say `hello` after every one of many power losses. */
function survivors(reported: Reported): string[] {
  const outcomes = Array.from({ length: 30 }, (_, seed) => {
    const disk = diskAfter(reported)
    disk.losePower(new Random(seed))
    return textsOf(disk.tree())
  })
  const paths = Object.keys(outcomes[0]!).sort()
  return paths.filter((path) => outcomes.every((files) => files[path] === 'hello'))
}
