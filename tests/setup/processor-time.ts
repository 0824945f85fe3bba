/** Measures the processor time of a test worker, together with the processes that its tests start. */
import { readdirSync, readFileSync } from 'node:fs'
import { parseProcStat } from '../../packages/operating-system/src/proc-stat.ts'

interface ProcessStatus {
  readonly pid: number
  readonly parent: number
  /** Its own time, and that of the children that it has waited for. */
  readonly seconds: number
}

function statusOf(pid: string): ProcessStatus[] {
  let text: string
  try {
    text = readFileSync(`/proc/${pid}/stat`, 'latin1')
  } catch {
    // The process has ended since the folder was listed, or `hidepid` hides it because it belongs to another user.
    return []
  }
  const { parentPid, processorSeconds, childrenSeconds } = parseProcStat(text)
  return [{ pid: Number(pid), parent: parentPid, seconds: processorSeconds + childrenSeconds }]
}

/** The seconds that this process and its descendants have used. Outside Linux, only this process is counted. */
function processorSeconds(): number {
  if (process.platform !== 'linux') {
    const { user, system } = process.cpuUsage()
    return (user + system) / 1e6
  }
  const all = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap(statusOf)
  const childrenOf = (pid: number) => all.filter(({ parent }) => parent === pid)
  const secondsOf = (processes: readonly ProcessStatus[]): number =>
    processes.reduce((total, { pid, seconds }) => total + seconds + secondsOf(childrenOf(pid)), 0)
  return secondsOf(all.filter(({ pid }) => pid === process.pid))
}

const sampleIntervalMs = 1_000
/** A test may replace the global clock. */
const nowMs = performance.now.bind(performance)

let latest = { seconds: 0, atMs: 0 }
let uncountedSeconds = 0

function sample(): void {
  const seconds = processorSeconds()
  uncountedSeconds += Math.max(0, seconds - latest.seconds)
  latest = { seconds, atMs: nowMs() }
}

/** The time of a process disappears if its parent does not wait for it, as when a browser is closed. Samples keep it. */
export function sampleIfDue(): void {
  if (nowMs() - latest.atMs >= sampleIntervalMs) sample()
}

/** The seconds since the previous call. Several test files may share a worker, and the first one pays for its start. */
export function takeProcessorSeconds(): number {
  sample()
  const seconds = uncountedSeconds
  uncountedSeconds = 0
  return seconds
}
