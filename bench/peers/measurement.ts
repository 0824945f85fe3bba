/** What a driver prints, as JSON on its last line. The drivers in Go and Rust print the same. */
export interface Measurement extends Cost {
  /** The result of the work, which must be equal on both sides. */
  readonly answer: string
}

interface Cost {
  /** Summed over all threads, including those of the compiler and the garbage collector. */
  readonly processorSeconds: number
  readonly wallSeconds: number
  /** The peak resident set size of the process. */
  readonly peakBytes: number
}

/** The cost of this process so far. */
export function costSoFar(): Cost {
  const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage()
  return {
    processorSeconds: (userCPUTime + systemCPUTime) / 1e6,
    wallSeconds: process.uptime(),
    peakBytes: maxRSS * 1024,
  }
}

/** Does the work and prints its measurement, without the startup of the process. */
export function printMeasurement(work: () => string): void {
  const before = costSoFar()
  const answer = work()
  const after = costSoFar()
  const measurement: Measurement = {
    answer,
    processorSeconds: after.processorSeconds - before.processorSeconds,
    wallSeconds: after.wallSeconds - before.wallSeconds,
    peakBytes: after.peakBytes,
  }
  process.stdout.write(`${JSON.stringify(measurement)}\n`)
}
