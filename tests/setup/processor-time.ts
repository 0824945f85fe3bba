/** Measures the processor time of a test worker, together with the processes that its tests start. */
import { readdirSync, readFileSync } from 'node:fs'

/** The unit of the times in `/proc/PID/stat`. */
const ticksPerSecond = 100

interface ProcessStatus {
  readonly pid: number
  readonly parent: number
  /** Its own time, and that of the children that it has waited for. */
  readonly ticks: number
}

function statusOf(pid: string): ProcessStatus[] {
  let text: string
  try {
    text = readFileSync(`/proc/${pid}/stat`, 'latin1')
  } catch {
    // The process has ended since the folder was listed.
    return []
  }
  // The program's name is the second field, and may contain spaces. See proc_pid_stat(5).
  const fields = text
    .slice(text.lastIndexOf(')') + 2)
    .split(' ', 15)
    .map(Number)
  const ticks = fields.slice(11).reduce((total, one) => total + one)
  return [{ pid: Number(pid), parent: Number(fields[1]), ticks }]
}

/**
 * The seconds that this process and its descendants have used. A process is not counted once it has outlived its
 * parent. Outside Linux, only this process is counted.
 */
export function processorSeconds(): number {
  if (process.platform !== 'linux') {
    const { user, system } = process.cpuUsage()
    return (user + system) / 1e6
  }
  const all = readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap(statusOf)
  const children = Map.groupBy(all, ({ parent }) => parent)
  const ticksOf = (processes: readonly ProcessStatus[] = []): number =>
    processes.reduce((total, { pid, ticks }) => total + ticks + ticksOf(children.get(pid)), 0)
  return ticksOf(all.filter(({ pid }) => pid === process.pid)) / ticksPerSecond
}

let countedSeconds = 0

/** The seconds since the previous call. Several test files may share a worker, and the first one pays for its start. */
export function uncountedProcessorSeconds(): number {
  const before = countedSeconds
  countedSeconds = processorSeconds()
  return Math.max(0, countedSeconds - before)
}
