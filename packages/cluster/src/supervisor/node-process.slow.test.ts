import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { freePorts } from '@quorate/operating-system/free-ports'
import { catalogue } from '@quorate/protocols'
import { expect, onTestFinished, test } from 'vitest'
import { nodeUsage } from '../config/node-options.ts'
import { temporaryDirectory } from '../testing/temporary-directory.ts'

const modulePath = fileURLToPath(new URL('./node-process.ts', import.meta.url))

function startNode(flags: readonly string[]) {
  const child = spawn(process.execPath, [modulePath, ...flags, '--end-with-input'], {
    stdio: ['pipe', 'pipe', 'pipe'],
  })
  onTestFinished(() => {
    child.kill('SIGKILL')
  })
  const errors = text(child.stderr)
  const ended = once(child, 'exit').then(([code]) => code as number)
  return { child, errors, ended }
}

/** The flags of a cluster of one node. */
async function flagsFor(directory: string): Promise<string[]> {
  const [port, clientPort] = await freePorts(2)
  return `--protocol raft --id 0 --nodes 127.0.0.1:${port} --client-port ${clientPort} --data ${directory}`.split(
    ' ',
  )
}

test('invalid flags exit with code 2 and show the correct usage', async () => {
  const { errors, ended } = startNode(['--protocol', 'rift'])
  expect(await ended).toBe(2)
  expect(await errors).toBe(
    `unknown protocol 'rift': the protocols are ${catalogue.map(({ name }) => name).join(', ')} (Did you mean raft?)\nusage: ${nodeUsage}\n`,
  )
})

test('a locked or corrupt data directory exits with code 2 and a one-line error', async () => {
  const directory = join(temporaryDirectory(), 'data')
  const first = startNode(await flagsFor(directory))
  await once(first.child.stdout, 'data')
  const second = startNode(await flagsFor(directory))
  expect(await second.ended).toBe(2)
  expect(await second.errors).toContain(`${directory} is in use by process ${first.child.pid}`)

  first.child.kill('SIGTERM')
  expect(await first.ended).toBe(0)
  expect(existsSync(join(directory, 'lock'))).toBe(false)

  const path = join(directory, 'log-0000000000000000')
  const log = readFileSync(path)
  log[30] = (log[30] as number) ^ 1
  writeFileSync(path, log)
  const third = startNode(await flagsFor(directory))
  expect(await third.ended).toBe(2)
  expect(await third.errors).toContain(`${path} does not match its checksum`)
})

test('the end of standard input shuts the process down cleanly', async () => {
  const { child, ended } = startNode(await flagsFor(join(temporaryDirectory(), 'data')))
  await once(child.stdout, 'data')
  child.stdin.end()
  expect(await ended).toBe(0)
})
