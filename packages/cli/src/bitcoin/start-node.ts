import type { Regtest, RegtestOptions } from '@quorate/bitcoin'
import { plainReason } from '@quorate/primitives/error-text'
import { UsageError } from '@quorate/primitives/usage-error'

/** Errors that tell the user what to correct. */
const usageErrorNames = [
  'DirectoryInUseError',
  'LogDamageError',
  'RangeError',
  'SeedDiffers',
  'StorageFailure',
  'WriteRefused',
]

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

/**
 * Runs a node until it is interrupted or stops by itself.
 * @throws UsageError if its disk has failed
 */
export async function runUntil(
  node: Pick<Regtest, 'ended' | 'stop'>,
  interruption: Promise<unknown>,
): Promise<void> {
  try {
    await Promise.race([node.ended, interruption])
    await node.stop()
    await node.ended
  } catch (error) {
    const { name, message } = error as Error
    throw usageErrorNames.includes(name) ? new UsageError(message, { cause: error }) : error
  }
}

export async function untilInterrupted(): Promise<void> {
  await new Promise<void>((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => resolve())
  })
}
