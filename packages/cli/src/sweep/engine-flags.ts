import { text } from '@quorate/jobs/input/option-types'
import { redisOption } from '@quorate/jobs/queue/redis-option'
import { UsageError } from '@quorate/primitives/usage-error'
import type { GivenOptions } from '../input/table-flags.ts'

/** The flags that choose between threads and workers. */
export const engineFlags = {
  engine: {
    type: text,
    flag: '--engine <name>',
    help: 'threads on this machine (the default), or bullmq for workers on any machine',
  },
  redis: redisOption,
}

export type EngineFlags = GivenOptions<typeof engineFlags> & { readonly threads?: number }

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
