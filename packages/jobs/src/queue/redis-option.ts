import type { OptionEntry } from '../input/option-table.ts'
import { text } from '../input/option-types.ts'

/** The option with which a sweep or a check hands its work to workers. */
export const redisOption: OptionEntry<string> = {
  type: text,
  flag: '--redis <url>',
  help: 'Redis or Valkey server for --engine bullmq, such as redis://127.0.0.1:6379 (password: in the URL or QUORATE_REDIS_PASSWORD)',
}
