/**
 * One Raft node takes a million new keys with values of 100 bytes, is killed, starts again, and sends all of it
 * to a node that joins. The puts come from inside the process, so the figures are those of host, log and store.
 * `--keys N` sets another size. It needs Linux.
 */
import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { freePorts } from '@quorate/operating-system/free-ports'
import { build } from 'rolldown'
import { sized } from './size.ts'
import type { Command, Report } from './storage/measured-node.ts'

const { values } = parseArgs({
  options: { keys: { type: 'string', default: sized('1000000', '1000') } },
  strict: false,
})
const stages = 5
const stageKeys = Math.ceil(Number(values.keys) / stages)
const keys = stages * stageKeys
const top = mkdtempSync(join(tmpdir(), 'quorate-storage-'))
const [first, second] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`)
const running = new Set<ChildProcess>()

// The node runs as a bundle, like the installed package. From the sources, startup would include type
// stripping.
const bundle = join(import.meta.dirname, 'dist/storage-node')
await build({
  input: join(import.meta.dirname, 'storage/measured-node.ts'),
  platform: 'node',
  tsconfig: false,
  output: { dir: bundle, cleanDir: true },
  logLevel: 'silent',
})

async function start(name: string, flags: string): Promise<ChildProcess> {
  const child = fork(join(bundle, 'measured-node.js'), [
    '--protocol',
    'raft',
    '--data',
    join(top, name),
    ...flags.split(' '),
  ])
  running.add(child)
  await once(child, 'message')
  return child
}

async function kill(child: ChildProcess): Promise<void> {
  running.delete(child)
  if (child.kill('SIGKILL')) await once(child, 'exit')
}

function printRow(name: string, cells: readonly string[]): void {
  process.stdout.write(`${name.padEnd(24)}${cells.map((cell) => cell.padStart(14)).join('')}\n`)
}

async function measure(name: string, child: ChildProcess, command: Command): Promise<void> {
  child.send(command)
  const [report] = (await once(child, 'message')) as [Report]
  printRow(name, [
    (report.processorMs / 1000).toFixed(1),
    command.kind === 'put' ? (report.writtenBytes / stageKeys).toFixed(0) : '',
    report.stallMs.toFixed(0),
    report.collectionMs.toFixed(0),
    report.stallWallMs.toFixed(0),
    (report.peakBytes / 1e6).toFixed(0),
  ])
}

try {
  printRow('', [
    'processor, s',
    'bytes per put',
    'stall, ms',
    'with GC, ms',
    'by clock, ms',
    'peak, MB',
  ])
  const flags = `--id 0 --nodes ${first}`
  const filled = await start('first', flags)
  await measure('start, empty', filled, { kind: 'await', keys: 0 })
  for (let done = stageKeys; done <= keys; done += stageKeys) {
    await measure(`up to ${done.toLocaleString('en')} keys`, filled, { kind: 'put', keys: done })
  }
  await kill(filled)
  const sizes = readdirSync(join(top, 'first')).map(
    (file) => statSync(join(top, 'first', file)).size,
  )
  const restarted = await start('first', `${flags} --join ${second}`)
  await measure('start after kill -9', restarted, { kind: 'await', keys })
  await measure('a new node joins', await start('second', `--listen ${second} --join ${first}`), {
    kind: 'await',
    keys,
  })
  await measure('its leader meanwhile', restarted, { kind: 'await', keys })
  printRow('on disk, MB', [(sizes.reduce((sum, size) => sum + size) / 1e6).toFixed(0)])
} finally {
  await Promise.all([...running].map(kill))
  rmSync(top, { recursive: true, force: true })
}
