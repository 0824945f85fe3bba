import { UsageError } from '@quorate/engines/usage-error'
import type { Command } from 'commander'

/** The flags that choose between threads and workers. */
export interface EngineFlags {
  readonly engine?: string | undefined
  readonly redis?: string | undefined
  readonly threads?: number | undefined
}

export function addEngineFlags(command: Command): Command {
  return command
    .option('--engine <name>', 'threads, or bullmq for workers on any machine (default: threads)')
    .option(
      '--redis <url>',
      'Redis or Valkey server for --engine bullmq, such as redis://127.0.0.1:6379 (password: in the URL or QUORATE_REDIS_PASSWORD)',
    )
}

/** @throws UsageError for flags that do not go together */
export function checkEngine({ engine = 'threads', redis, threads }: EngineFlags): void {
  if (engine !== 'threads' && engine !== 'bullmq')
    throw new UsageError(`--engine is '${engine}': it must be threads or bullmq`)
  if (engine === 'threads' && redis !== undefined)
    throw new UsageError('--redis is for --engine bullmq: give both, or none')
  if (engine === 'bullmq' && redis === undefined)
    throw new UsageError('--engine bullmq needs --redis, such as --redis redis://127.0.0.1:6379')
  if (engine === 'bullmq' && threads !== undefined)
    throw new UsageError('--threads is for each quorate worker, where --engine is bullmq')
}
