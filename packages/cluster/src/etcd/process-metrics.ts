import { readdirSync } from 'node:fs'
import { descriptorLimit } from '@quorate/operating-system/descriptor-limit'
import { counter, gauge } from './prometheus-text.ts'

/** The standard metrics of a Prometheus client about its process. */
export function processMetrics(): string[] {
  const { user, system } = process.cpuUsage()
  return [
    counter('process_cpu_seconds_total', 'Processor time.', (user + system) / 1e6),
    gauge('process_resident_memory_bytes', 'Resident memory.', process.memoryUsage.rss()),
    gauge('process_start_time_seconds', 'The start, since 1970.', performance.timeOrigin / 1000),
    ...fileDescriptorMetrics(),
  ]
}

/** They are left out on systems without /proc, and while no descriptor is free to read it with. */
function fileDescriptorMetrics(): string[] {
  try {
    const limit = descriptorLimit()
    return [
      gauge('process_open_fds', 'Open file descriptors.', readdirSync('/proc/self/fd').length),
      ...(Number.isFinite(limit)
        ? [gauge('process_max_fds', 'The limit of file descriptors.', limit)]
        : []),
    ]
  } catch {
    return []
  }
}
