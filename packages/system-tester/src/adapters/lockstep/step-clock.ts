import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { parseProcStat } from '@quorate/operating-system/proc-stat'

/**
 * Counts the seconds for which a program has computed or has blocked. It leaves out the time in which the program waits
 * for a processor, is stopped, or may be paused in a debugger. Only Linux tells that, so elsewhere every second counts.
 */
export class StepClock {
  seconds = 0
  #processorSeconds: number | undefined

  restart(): void {
    this.seconds = 0
    this.#processorSeconds = undefined
  }

  /** Call it once per second. Calls are counted, and not the time, so that a laptop's sleep is not blamed either. */
  tick(pid: number | undefined): void {
    const status = statusOf(pid)
    const [before, now] = [this.#processorSeconds, status?.processorSeconds]
    this.#processorSeconds = now
    if (status?.isRunnable) this.seconds += Math.min(1, (now ?? 0) - (before ?? now ?? 0))
    else if (!status?.isStopped && !mayBeDebugged()) this.seconds += 1
  }
}

/** An editor's debugger attaches to the children of the process that it debugs. */
function mayBeDebugged(): boolean {
  return (
    process.features.inspector && process.getBuiltinModule?.('node:inspector').url() !== undefined
  )
}

function statusOf(pid: number | undefined) {
  const statIn = (path: string) => parseProcStat(readFileSync(path, 'latin1'))
  try {
    const { state, processorSeconds } = statIn(`/proc/${pid}/stat`)
    const states = readdirSync(`/proc/${pid}/task`).map(
      (thread) => statIn(`/proc/${pid}/task/${thread}/stat`).state,
    )
    // A node's only child is our compiler.
    const children = `/proc/${pid}/task/${pid}/children`
    const awaitsChild = existsSync(children) && readFileSync(children, 'latin1') !== ''
    return {
      processorSeconds,
      // `D` is a wait for the disk, which a busy machine makes longer too.
      isRunnable: awaitsChild || states.some((one) => one === 'R' || one === 'D'),
      isStopped: state === 'T' || state === 't',
    }
  } catch {
    // The process or one of its threads has ended, or this is not Linux.
    return undefined
  }
}
