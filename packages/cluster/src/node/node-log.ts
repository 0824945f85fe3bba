import { type Logger, pino } from 'pino'
import { NodeOptionsError } from '../config/node-options.ts'

/** The values of etcd's `--log-level` and `--log-outputs`. */
export interface EtcdLogOptions {
  readonly level: 'debug' | 'info' | 'warn' | 'error' | 'fatal'
  /** File descriptors, and paths of files to append to. */
  readonly outputs: readonly (number | string)[]
}

/** The log of `quorate node`: one JSON object per line, on standard error. */
export function createLog(): Logger {
  return pino(
    { base: null, timestamp: pino.stdTimeFunctions.isoTime },
    pino.destination({ fd: 2, sync: true }),
  )
}

/** A log with etcd's fields `level`, `ts` and `msg`, so that its log parsers work. @throws NodeOptionsError */
export function createEtcdLog({ level, outputs }: EtcdLogOptions): Logger {
  return pino(
    {
      base: null,
      level,
      formatters: { level: (label) => ({ level: label }) },
      timestamp: () => `,"ts":"${new Date().toISOString()}"`,
    },
    pino.multistream(outputs.map((output) => ({ level, stream: open(output) }))),
  )
}

function open(dest: number | string): ReturnType<typeof pino.destination> {
  try {
    return pino.destination({ dest, sync: true })
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    throw new NodeOptionsError(`--log-outputs has ${dest}, which cannot be written (${code})`)
  }
}
