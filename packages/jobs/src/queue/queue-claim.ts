import { collectorKey, type QueueId, reportsKey } from './queue-keys.ts'
import type { Connection } from './redis-link.ts'

/** A claim that is not renewed for so long expires, and its holder counts as gone. */
export const claimMs = 5_000

/** Scripts, so that a takeover between the comparison and the write cannot be overwritten. */
const claimScript = `
local holder = redis.call('GET', KEYS[1])
if holder and holder ~= ARGV[1] then return holder end
redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])
return ARGV[1]`
const releaseScript = `
if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1], KEYS[2]) end`

/**
 * Takes or renews the exclusive right to collect from a queue or to delete it, unless another process has it.
 * @returns the holder of the claim
 */
export async function claim(redis: Connection, { hash }: QueueId, self: string): Promise<string> {
  return (await redis.eval(claimScript, 1, collectorKey(hash), self, claimMs)) as string
}

/** Gives up a claim, if it is still held, and deletes the reports to its holder. */
export async function release(redis: Connection, { hash }: QueueId, self: string): Promise<void> {
  await redis.eval(releaseScript, 2, collectorKey(hash), reportsKey(hash), self)
}

export async function isClaimed(redis: Connection, { hash }: QueueId): Promise<boolean> {
  return (await redis.exists(collectorKey(hash))) === 1
}
