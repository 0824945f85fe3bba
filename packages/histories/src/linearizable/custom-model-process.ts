import { fork } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import type { Job } from '@quorate/jobs/job'
import { siblingModule } from '@quorate/operating-system/sibling-module'
import { UsageError } from '@quorate/primitives/usage-error'
import type { History } from '@quorate/properties/history'
import type { LinearizabilityProgress } from '@quorate/properties/linearizability'
import { jobCode } from '@quorate/user-code/job-code'
import { deferred } from '@quorate/user-code/threads/deferred'
import { threadArguments } from '@quorate/user-code/threads/thread-arguments'
import { interruptibleLoops } from '@quorate/user-code/watchdog/v8-flags'
import type { CustomModelMessage, CustomModelTask } from './custom-model-worker.ts'
import { type Decided, liveLine, type TimeLimit, unfinished } from './decision.ts'
import { partsIn, verdictIn } from './numbered-verdict.ts'

/**
 * Without memory, V8 aborts the process by a signal. Some systems report that as an exit code of at
 * least this.
 */
const abortedCode = 134

/**
 * Checks a history with a custom model, in a separate process. The user's code may loop for ever, or
 * use up all memory: then only that process is ended. (A thread is not enough: if a large allocation fails,
 * V8 aborts the whole process.)
 *
 * @param history the result of `ownHistory` for the text of the task
 * @param heapBytes the heap limit of the process
 * @throws UsageError if the file has no model, or a wrong one
 */
export async function decidedInProcess(
  history: History<unknown, unknown>,
  task: Omit<CustomModelTask, 'callLimitSeconds' | 'parentFd'>,
  heapBytes: number,
  { maxSeconds, secondsNow }: TimeLimit,
  job: Job,
): Promise<Decided> {
  const heapMegabytes = Math.ceil(heapBytes / 2 ** 20)
  const outOfMemory = `the model takes more than the ${heapMegabytes} MB of memory allowed`
  const file = siblingModule(import.meta.url, 'custom-model-worker')
  const worker = fork(fileURLToPath(file), {
    execArgv: [
      ...threadArguments(),
      ...interruptibleLoops,
      `--max-old-space-size=${heapMegabytes}`,
    ],
    serialization: 'advanced',
    // The model's output goes to stderr, since it is not part of the result. V8's out-of-memory report is
    // dropped, because `giveUp` prints a one-line version.
    stdio: ['ignore', 2, 'ignore', 'ipc', 'pipe'],
  })
  const { promise, resolve, reject } = deferred<Decided>()
  let last: LinearizabilityProgress | undefined
  const giveUp = (reason: string, interrupted = false) =>
    resolve({ outcome: unfinished(last, reason), parts: [], interrupted })
  const interrupt = () => giveUp('interrupted', true)
  const timer = setTimeout(
    () => {
      const where = last === undefined ? 'the code of the model' : last.part
      giveUp(`the ${maxSeconds} seconds allowed ran out in ${where}`)
    },
    Math.min(Math.max(0, 1000 * (maxSeconds - secondsNow())), 0x7fffffff),
  )
  job.signal.addEventListener('abort', interrupt)
  worker.on('message', (answer: CustomModelMessage) => {
    switch (answer.kind) {
      case 'progress': {
        const { progress } = answer
        last = progress
        job.progress(() => liveLine(progress, secondsNow()))
        break
      }
      case 'decided': {
        const outcome = verdictIn(history, answer.verdict)
        resolve({ outcome, parts: partsIn(history, answer.parts), interrupted: false })
        break
      }
      case 'stopped':
        giveUp(answer.stop.kind === 'full heap' ? outOfMemory : answer.what)
        break
      case 'refused':
        reject(new UsageError(answer.what))
        break
      case 'failed':
        reject(new Error(answer.what))
    }
  })
  worker.on('error', reject)
  worker.on('exit', (code, signal) => {
    if (signal === 'SIGINT' || signal === 'SIGTERM' || signal === 'SIGHUP') interrupt()
    else if (signal !== null || (code ?? 0) >= abortedCode) giveUp(outOfMemory)
    else {
      reject(
        new UsageError(`--model ${task.modelPath}: its code ends the process, with code ${code}`),
      )
    }
  })
  const callLimitSeconds = jobCode().watch?.limitSeconds
  worker.send({ ...task, callLimitSeconds, parentFd: 4 } satisfies CustomModelTask)
  try {
    return await promise
  } finally {
    clearTimeout(timer)
    job.signal.removeEventListener('abort', interrupt)
    worker.kill('SIGKILL')
  }
}
