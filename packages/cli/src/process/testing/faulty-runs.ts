import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readdirSync, readlinkSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished } from 'vitest'
import { launcher } from '../../testing/command.ts'
import { faultyProject, locationOf, type Mistake } from './faulty-project.ts'
import { type WayIn, type WayName, waysIn } from './ways-in.ts'

const longWait = { timeout: 120_000 }

export async function expectLoopNamed(name: WayName, mistake: Mistake = 'loop'): Promise<void> {
  const { output, exitCode } = await (await startWith(name, mistake, '200ms')).ended()
  expect(output).toContain('did not return within 0.2 seconds')
  expect(output).toContain(locationOf(mistake))
  expect(exitCode).toBe(wayOf(name).exitCode ?? 2)
}

export async function expectFullHeapExplained(name: WayName): Promise<void> {
  const smallHeap = { NODE_OPTIONS: '--max-old-space-size=128' }
  const { output, exitCode } = await (await startWith(name, 'allocation', '1h', smallHeap)).ended()
  expect(output).toMatch(/out\s+of\s+memory:.*mistake\.mjs|MB\s+of\s+memory\s+allowed/s)
  expect(output).not.toMatch(/Last few GCs|FATAL|\n {4}at /)
  expect(exitCode).toBe(wayOf(name).exitCode ?? 2)
}

/** A terminal sends SIGINT to all processes of the command, whereas `kill` sends SIGTERM to one. */
export async function expectEndedBy(name: WayName, signal: 'SIGINT' | 'SIGTERM'): Promise<void> {
  const { folder, children, ended } = await startWith(name, 'loop that says so', '1h')
  await expect.poll(() => existsSync(join(folder, 'spinning')), longWait).toBe(true)
  for (const { pid = Number.NaN } of children)
    process.kill(signal === 'SIGINT' ? -pid : pid, signal)
  const { exitCode, output } = await ended()
  expect([130, signal], output).toContain(exitCode)
}

function wayOf(name: WayName): WayIn {
  return waysIn[name]
}

/** Starts a command, or a program that calls the library, whose user's code makes a mistake. */
export async function startWith(
  name: WayName,
  mistake: Mistake,
  limit: string,
  environment: NodeJS.ProcessEnv = {},
) {
  const way = wayOf(name)
  const folder = realpathSync(faultyProject())
  const more = (await way.prepare?.(folder)) ?? []
  const ofMistake = { PLACE: way.place, MISTAKE: mistake, THREAD: way.onlyInThread && 'yes' }
  const env = { ...process.env, NODE_OPTIONS: '', TMPDIR: folder, ...ofMistake, ...environment }
  const startNode = (...words: string[]) =>
    spawn(process.execPath, [...words, '--call-limit', limit], { cwd: folder, env, detached: true })
  onTestFinished(() => {
    for (const pid of processesIn(folder)) process.kill(pid, 'SIGKILL')
  })
  const command = way.call
    ? startNode('library.mjs', way.call)
    : startNode(launcher, ...(way.command ?? '').split(' '), ...more)
  const ofWorker = ['worker', '--protocol', './log.mjs', '--threads', '1', ...more.slice(-2)]
  const worker = way.hasWorker && startNode(launcher, ...ofWorker)
  const result = resultOf(command)
  const ended = async () => {
    await result
    // A worker outlives the mistakes of its jobs.
    if (worker && !existsSync(join(folder, 'spinning'))) expect(worker.kill('SIGTERM')).toBe(true)
    await expect.poll(() => processesIn(folder), longWait).toEqual([])
    return result
  }
  return { folder, children: worker ? [command, worker] : [command], ended }
}

async function resultOf(child: ChildProcess) {
  const streams = [child.stdout, child.stderr].flatMap((stream) => (stream ? text(stream) : []))
  const [[code, signal], ...texts] = await Promise.all([once(child, 'exit'), ...streams])
  const output = texts.join('')
  expect(output).not.toContain('debugger')
  return { exitCode: (code ?? signal) as number | string, output }
}

/** The processes that work in a folder, which is also their temporary folder. Needs Linux. */
function processesIn(folder: string): number[] {
  const worksThere = (pid: string) => {
    try {
      return readlinkSync(`/proc/${pid}/cwd`).startsWith(folder)
    } catch {
      return false
    }
  }
  return readdirSync('/proc').filter(worksThere).map(Number)
}
