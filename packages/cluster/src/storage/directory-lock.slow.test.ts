import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryDirectory } from '../testing/temporary-directory.ts'
import { DirectoryInUseError, DirectoryLock } from './directory-lock.ts'

/** Arguments for a Node.js process that locks a directory, reports it, and holds the lock. */
function holding(directory: string): string[] {
  const module = new URL('./directory-lock.ts', import.meta.url).href
  const program = `const { DirectoryLock } = await import('${module}')
    DirectoryLock.acquire(${JSON.stringify(directory)})
    console.log('locked by process ' + process.pid)
    setInterval(() => {}, 1000)`
  return ['--input-type=module', '-e', program]
}

test('a directory in use is refused, naming the owning process, until it is released', () => {
  const directory = temporaryDirectory()
  const lock = DirectoryLock.acquire(directory)
  expect(() => DirectoryLock.acquire(directory)).toThrow(
    new DirectoryInUseError(
      `${directory} is in use by process ${process.pid}: stop it, or give this node a directory of its own`,
    ),
  )
  lock.release()
  DirectoryLock.acquire(directory).release()
  expect(readdirSync(directory)).toEqual([])
})

test('the lock of a killed process is taken over', async () => {
  const directory = temporaryDirectory()
  const child = spawn(process.execPath, holding(directory), {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  try {
    await once(child.stdout, 'data')
    expect(() => DirectoryLock.acquire(directory)).toThrow(`in use by process ${child.pid}`)
  } finally {
    child.kill('SIGKILL')
    await once(child, 'exit')
  }
  const lock = DirectoryLock.acquire(directory)
  lock.release()
  expect(existsSync(join(directory, 'lock'))).toBe(false)
})

test.skipIf(process.platform !== 'linux')(
  "a lock with this process's pid but an earlier start time is stale (needs Linux)",
  () => {
    const directory = temporaryDirectory()
    writeFileSync(join(directory, 'lock'), `${process.pid} an-earlier-boot:1\n`)
    DirectoryLock.acquire(directory).release()
  },
)

test('a lock file that a power cut left empty is stale', () => {
  const directory = temporaryDirectory()
  writeFileSync(join(directory, 'lock'), '')
  DirectoryLock.acquire(directory).release()
})

// Only root may create a PID namespace, as containers use. Some containers forbid it even for root.
const ownProcessIds = ['--pid', '--fork', '--mount-proc']
const hasNamespaces = spawnSync('unshare', [...ownProcessIds, 'true']).status === 0

test.skipIf(!hasNamespaces)(
  'a process of another container holds its lock for as long as it lives (needs unshare)',
  async () => {
    const directory = temporaryDirectory()
    const holder = spawn('unshare', [...ownProcessIds, process.execPath, ...holding(directory)], {
      stdio: ['ignore', 'pipe', 'ignore'],
    })
    try {
      expect(String(await once(holder.stdout, 'data'))).toBe('locked by process 1\n')
      expect(() => DirectoryLock.acquire(directory)).toThrow(
        `${directory} is in use by a process of another container`,
      )
    } finally {
      // Killing the first process of a namespace kills the others.
      spawnSync('pkill', ['-KILL', '-P', String(holder.pid)])
      await once(holder, 'exit')
    }
    DirectoryLock.acquire(directory).release()
    expect(readdirSync(directory)).toEqual([])
  },
)

/** Runs a command with a small file system of its own on the directory. */
function onSmallDisk(directory: string, command: readonly string[]) {
  const script = 'mount -t tmpfs -o size=64k tmpfs "$0" && exec "$@"'
  return spawnSync('unshare', ['--mount', 'sh', '-c', script, directory, ...command])
}

test.skipIf(!hasNamespaces)(
  'on a full disk, a reader needs no lock but still respects one (needs unshare)',
  () => {
    const directory = temporaryDirectory()
    const program = `const { DirectoryLock } = await import('${new URL('./directory-lock.ts', import.meta.url).href}')
      const { appendFileSync } = await import('node:fs')
      const directory = ${JSON.stringify(directory)}
      const attempt = (action) => { try { return action() } catch (error) { return error.code ?? error.name } }
      const fill = () => attempt(() => appendFileSync(directory + '/full', Buffer.alloc(1 << 20)))
      const read = () => attempt(() => DirectoryLock.acquireIfWritable(directory))
      const lock = DirectoryLock.acquire(directory)
      console.log(fill(), read())
      lock.release()
      console.log(fill(), read())`
    const { stdout } = onSmallDisk(directory, [
      process.execPath,
      '--input-type=module',
      '-e',
      program,
    ])
    expect(String(stdout)).toBe('ENOSPC DirectoryInUseError\nENOSPC undefined\n')
  },
)
