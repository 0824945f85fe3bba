import { existsSync, readFileSync } from 'node:fs'

const linuxStatistics = '/proc/thread-self/stat'
const ticksPerSecond = 100

/** The processor time of this thread. Before Node.js 22.19, only Linux tells it apart from that of the process. */
export function threadSeconds(): number {
  if (!('threadCpuUsage' in process) && existsSync(linuxStatistics)) {
    // The fields after the program's name, which may contain spaces, begin with the third.
    const fields = readFileSync(linuxStatistics, 'latin1').replace(/.*\) /s, '').split(' ')
    return (Number(fields[11]) + Number(fields[12])) / ticksPerSecond
  }
  const { user, system } = process.threadCpuUsage?.() ?? process.cpuUsage()
  return (user + system) / 1e6
}
