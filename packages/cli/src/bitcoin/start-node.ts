import type { Regtest, RegtestOptions } from '@quorate/bitcoin'
import { plainReason } from '@quorate/core/base/error-text'
import { UsageError } from '@quorate/engines/usage-error'

/** Errors that tell the user what to correct. */
const usageErrorNames = ['DirectoryInUseError', 'LogDamageError', 'RangeError', 'SeedDiffers']

export class PortInUse extends UsageError {
  readonly port: number

  constructor(port: number) {
    super(`port ${port} is in use: choose another one`)
    this.port = port
  }
}

/** @throws UsageError if a port, the directory or an option cannot be used */
export async function startNode(options: RegtestOptions): Promise<Regtest> {
  // Loading it takes half of the command's startup time, and `verify` does not need it.
  const { startRegtest } = await import('@quorate/bitcoin')
  return await withStartErrors(options.directory, () => startRegtest(options))
}

/** Turns the errors that the user can correct into a UsageError. */
export async function withStartErrors<T>(
  directory: string | undefined,
  start: () => Promise<T>,
): Promise<T> {
  try {
    return await start()
  } catch (error) {
    const { code, name, message, port, path, address } = error as NodeJS.ErrnoException & {
      readonly port?: number
      readonly address?: string
    }
    if (code === 'EADDRINUSE' && port !== undefined && port > 0) throw new PortInUse(port)
    if (usageErrorNames.includes(name)) throw new UsageError(message, { cause: error })
    const wanted = port !== undefined && port > 0 ? `port ${port}` : (address ?? directory ?? path)
    if (code !== undefined) throw new UsageError(`cannot use ${wanted}: ${plainReason(error)}`)
    throw error
  }
}

export async function untilInterrupted(): Promise<void> {
  await new Promise<void>((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => resolve())
  })
}
