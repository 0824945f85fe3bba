import type { ChildProcess } from 'node:child_process'
import { join } from 'node:path'
import { plainReason } from '@quorate/primitives/error-text'
import { UsageError } from '@quorate/primitives/usage-error'
import { deferred } from '@quorate/user-code/threads/deferred'
import type { NativeCommand } from '../adapters/launch/launch.ts'
import {
  type NodeProcess,
  type NodeUnderTest,
  type RunListeners,
  type SystemTestPlan,
  TestRun,
} from '../index.ts'
import { endOfProcess } from '../messages/lockstep.ts'
import { emptyDirectory, NodeDirectory } from './node-directory.ts'
import { ProcessGroups } from './process-groups.ts'

export interface RealTimeOptions extends RunListeners {
  /** The parent of the nodes' working directories. */
  readonly directory: string
  /** Whether the program is known to open sockets. */
  readonly usesSockets: boolean
  /** Ends the run early. */
  readonly signal: AbortSignal
  /** Called several times a second. */
  readonly onProgress: (run: TestRun) => void
}

const maxSleepMs = 100
const maxUnreadBytes = 256 << 20
/** After a process has exited, its last output may still be in the pipes, which its children may keep open. */
const lastOutputMs = 200

/**
 * Runs a plan with one process for each node, by the real clock.
 * @throws UsageError if the program cannot be started
 */
export async function runInRealTime(
  plan: SystemTestPlan,
  { executable, args, env }: NativeCommand,
  options: RealTimeOptions,
): Promise<TestRun> {
  const groups = new ProcessGroups()
  const over = deferred<void>()
  const startMs = performance.now()
  let sleep: NodeJS.Timeout | undefined
  let thrown: { readonly error: unknown } | undefined

  /** Moves the timeline to the present, does `action`, and sleeps until more is due. */
  function tick(action?: () => void): void {
    const { timeline } = run
    const nowMicros = Math.round(1_000 * (performance.now() - startMs))
    clearTimeout(sleep)
    try {
      timeline.nowMicros = nowMicros
      action?.()
      while (!run.isOver && timeline.nextMicros <= nowMicros) timeline.runNext()
    } catch (error) {
      thrown = { error }
    }
    if (run.isOver || thrown || options.signal.aborted) return over.resolve()
    options.onProgress(run)
    sleep = setTimeout(tick, Math.min(maxSleepMs, (timeline.nextMicros - nowMicros) / 1_000))
  }

  const spawnOptions = { env: { ...process.env, ...env } }
  const spawn = (node: NodeUnderTest) =>
    processOf(
      node,
      groups.spawn(
        executable,
        args,
        new NodeDirectory(options.directory, node.name).path,
        spawnOptions,
      ),
      groups,
      tick,
    )
  const run: TestRun = new TestRun(plan, {
    ...options,
    overheadMicros: 0,
    spawn,
    realTime: options,
    emptyDirectory: (name) => emptyDirectory(join(options.directory, name)),
  })
  tick(() => run.start())
  await over.promise
  run.stop()
  groups.close()
  if (thrown) throw thrown.error
  return run
}

/** @param tick runs an action at the present time */
function processOf(
  node: NodeUnderTest,
  child: ChildProcess,
  groups: ProcessGroups,
  tick: (action: () => void) => void,
): NodeProcess {
  let isKilled = false
  const unlessKilled = (action: () => void) => isKilled || tick(action)
  const ended = () => {
    const { failure, cause } = endOfProcess(child.exitCode, child.signalCode)
    unlessKilled(() => node.onFailure(failure, cause))
  }
  child.stdout
    ?.setEncoding('utf8')
    .on('data', (text: string) => unlessKilled(() => node.onStdout(text)))
  child.stderr
    ?.setEncoding('utf8')
    .on('data', (text: string) => unlessKilled(() => node.onStderr(text)))
  // A write to a process that has exited fails, and the exit is reported instead.
  child.stdin?.on('error', () => {})
  child.on('close', ended).on('exit', () => setTimeout(ended, lastOutputMs).unref())
  child.on('error', (error) =>
    unlessKilled(() => {
      throw new UsageError(
        `cannot run '${child.spawnfile}', or the interpreter in its first line: ${plainReason(error)}`,
      )
    }),
  )
  return {
    write(line) {
      child.stdin?.write(`${line}\n`)
      if ((child.stdin?.writableLength ?? 0) > maxUnreadBytes)
        node.onFailure(
          `has left more than ${maxUnreadBytes >> 20} MB of its standard input unread`,
          { kind: 'stuck' },
        )
    },
    setPaused: (isPaused) => groups.signal(child, isPaused ? 'SIGSTOP' : 'SIGCONT'),
    kill() {
      isKilled = true
      groups.kill(child)
    },
  }
}
