import { pluralize } from '@quorate/primitives/quantity'
import { Random } from '@quorate/primitives/random'
import { UsageError } from '@quorate/primitives/usage-error'

/** One of the parts into which the seeds of a test are divided. */
export interface Shard {
  /** From 1 to `count`. */
  readonly index: number
  readonly count: number
}

const maxShards = 1_000_000

/**
 * Parses a shard, such as `2/8`. A test without one has all the seeds, like `1/1`.
 * @throws UsageError for any other text
 */
export function shardIn(text = '1/1'): Shard {
  const [, index = 0, count = 0] = (/^(\d+)\/(\d+)$/.exec(text) ?? []).map(Number)
  if (index >= 1 && index <= count && count <= maxShards) return { index, count }
  throw new UsageError(
    `--shard is '${text}': write INDEX/COUNT, such as 2/8, with an index from 1 to the count, and at most ${maxShards} shards`,
  )
}

/**
 * How far the seed of a shard's run is from the first seed of the whole test. Each round of `count` consecutive seeds
 * has one seed for each shard, so the shards stay disjoint however many rounds each of them completes.
 *
 * The rounds after the first are rotated by a pseudorandom amount. The kinds of run repeat with the seeds, so with a
 * fixed stride a shard could miss most of them.
 */
export function seedOffset({ index, count }: Shard, round: number): number {
  const rotation = round === 0 ? 0 : new Random(round).split('shards').below(count)
  return round * count + ((index - 1 + rotation) % count)
}

/**
 * How many of a test's runs belong to a shard.
 * @throws UsageError if none does, since the shard could only hold without evidence
 */
export function runsOfShard(shard: Shard, runs: number): number {
  if (runs === Number.POSITIVE_INFINITY) return runs
  const fullRounds = Math.floor(runs / shard.count)
  const own = fullRounds + (seedOffset(shard, fullRounds) < runs ? 1 : 0)
  if (own > 0) return own
  throw new UsageError(
    `--shard ${shard.index}/${shard.count} has no seed to try, since the test has only ${pluralize(runs, 'seed')}: use fewer shards, or give more seeds with --runs or --seeds`,
  )
}
