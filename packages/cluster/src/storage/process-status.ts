import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { parseProcStat } from '@quorate/operating-system/proc-stat'

/** What tells a process from a later one with the same process id. */
export interface ProcessStatus {
  /** A zombie has ended, but its parent has not collected its exit status yet. */
  readonly isZombie: boolean
  /** When it started, as one word. */
  readonly start: string
}

/** Undefined if there is no such process, or the system does not say, as on Windows. */
export function statusOf(pid: number): ProcessStatus | undefined {
  if (process.platform === 'win32') return undefined
  return existsSync('/proc/self/stat') ? statusInProc(pid) : statusByPs(pid)
}

/** The start is the boot's id and the clock ticks since. */
function statusInProc(pid: number): ProcessStatus | undefined {
  const status = readIfThere(`/proc/${pid}/stat`)
  const boot = readIfThere('/proc/sys/kernel/random/boot_id')
  if (status === undefined || boot === undefined) return undefined
  const { state, startTicks } = parseProcStat(status)
  return { isZombie: state === 'Z', start: `${boot.trim()}:${startTicks}` }
}

/** For macOS, which has no /proc. The start must not depend on the caller's language or time zone. */
export function statusByPs(pid: number): ProcessStatus | undefined {
  const { status, stdout } = spawnSync(
    '/bin/ps',
    ['-o', 'stat=', '-o', 'lstart=', '-p', `${pid}`],
    {
      env: { LC_ALL: 'C', TZ: 'UTC0' },
      encoding: 'utf8',
    },
  )
  const [state = '', ...start] = status === 0 ? stdout.trim().split(/\s+/) : []
  return start.length === 0
    ? undefined
    : { isZombie: state.startsWith('Z'), start: start.join('-') }
}

export function readIfThere(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8')
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'ENOENT' || code === 'ESRCH') return undefined
    throw error
  }
}
