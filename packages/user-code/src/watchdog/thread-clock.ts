import { existsSync, readFileSync } from 'node:fs'
import { parseProcStat } from '@quorate/operating-system/proc-stat'

const linuxStatistics = '/proc/thread-self/stat'

/** The processor time of this thread. Before Node.js 22.19, only Linux tells it apart from that of the process. */
export function threadSeconds(): number {
  if (!('threadCpuUsage' in process) && existsSync(linuxStatistics)) {
    return parseProcStat(readFileSync(linuxStatistics, 'latin1')).processorSeconds
  }
  const { user, system } = process.threadCpuUsage?.() ?? process.cpuUsage()
  return (user + system) / 1e6
}
