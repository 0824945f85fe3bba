import type { Random } from 'quorate'
import { type AccidentStep, type EmptyStep, majorityOf, type Setup, type Step } from '../steps.ts'

const positionsUpTo = (size: number) => Array.from({ length: size }, (_, position) => position)

/** @param earlier the steps before the accident */
export function randomAccident(
  setup: Setup,
  size: number,
  earlier: readonly Step[],
  random: Random,
): AccidentStep {
  if (random.bernoulli(0.5)) return randomEmptying(setup, size, random)
  const moved = earlier.findLast((step) => step.kind === 'move one')?.member
  const member = moved !== undefined && moved < size ? moved : random.below(size)
  const { lagging, down, flags } = randomCircumstances(size, [member], random)
  const unaware = lagging.filter(() => random.bernoulli(0.2))
  const isMemberDown = down.length + lagging.length === size - 1 || random.bernoulli(0.5)
  return {
    kind: 'old copy',
    member,
    copy: unaware.length > 0 ? 'new' : random.pick(['oldest', 'oldest', 'latest', 'new'] as const),
    unaware,
    lagging,
    down: isMemberDown ? [member, ...down] : down,
    flags,
    remedy: random.pick(['put back', 'put back', 'replace', 'recover'] as const),
  }
}

function randomEmptying(setup: Setup, size: number, random: Random): EmptyStep {
  // New members are appended, so the first ones are the initial members, unless those have been replaced.
  if (size > setup.size && random.bernoulli(0.7)) {
    const members = positionsUpTo(setup.size)
    return {
      kind: 'empty',
      members,
      ...randomCircumstances(size, members, random),
      flags: 'oldest',
    }
  }
  const count = random.bernoulli(0.05) ? size : 1 + random.below(size - 1)
  const members = random.shuffle(positionsUpTo(size)).slice(0, count)
  return { kind: 'empty', members, ...randomCircumstances(size, members, random) }
}

/** More than half of the accidents are dangerous: every other member that has all writes is down. */
function randomCircumstances(
  size: number,
  victims: readonly number[],
  random: Random,
): Pick<AccidentStep, 'lagging' | 'down' | 'flags'> {
  const others = random.shuffle(positionsUpTo(size).filter((other) => !victims.includes(other)))
  const isDangerous = random.bernoulli(0.6)
  const maxLagging = size - majorityOf(size)
  // To serve wrongly, the victims need enough lagging members for a majority. One may run even if they need none.
  const needed = Math.max(random.below(2), majorityOf(size) - victims.length)
  const count = isDangerous ? Math.min(needed, maxLagging) : random.below(maxLagging + 1)
  return {
    lagging: others.slice(0, count),
    down: others.slice(count).filter(() => isDangerous || random.bernoulli(0.3)),
    flags: random.pick(['current', 'oldest'] as const),
  }
}
