/**
 * Workers report to a queue's collector twice per second. That is how it counts them, since `CLIENT LIST` needs
 * the rights of an administrator, and how it learns why a worker does not take its jobs.
 */
import { claimMs } from './queue-claim.ts'
import { collectorKey, type QueueId, reportsKey } from './queue-keys.ts'
import type { Connection } from './redis-link.ts'

/** Writes nothing without a collector, so that no key is left after a command has ended. */
const reportScript = `
if redis.call('EXISTS', KEYS[1]) == 0 then return end
redis.call('HSET', KEYS[2], ARGV[1], ARGV[2])
redis.call('PEXPIRE', KEYS[2], ARGV[3])`
const takeScript = `
local reports = redis.call('HVALS', KEYS[1])
redis.call('DEL', KEYS[1])
return reports`

/** @param problem a sentence that says why the worker does not serve the queue; left out if it does */
export async function reportToCollector(
  redis: Connection,
  { hash }: QueueId,
  worker: string,
  problem = '',
): Promise<void> {
  await redis.eval(reportScript, 2, collectorKey(hash), reportsKey(hash), worker, problem, claimMs)
}

/** What the workers have reported since the last call. */
export async function takeReports(
  redis: Connection,
  { hash }: QueueId,
): Promise<{ readonly serving: number; readonly problems: readonly string[] }> {
  const reports = (await redis.eval(takeScript, 1, reportsKey(hash))) as string[]
  const problems = reports.filter((report) => report !== '')
  return { serving: reports.length - problems.length, problems }
}
