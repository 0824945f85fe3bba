import { Random } from 'quorate'
import { fixedAccidents } from './accidents/fixed-accidents.ts'
import { randomAccident } from './accidents/random-accident.ts'
import {
  canChangeMembers,
  type RunbookStep,
  type Sequence,
  type Setup,
  type Step,
  type Style,
} from './steps.ts'

const maxSize = 5
const raft = { protocol: 'raft', size: 3 } as const

/** Sequences after which the members of Quorate 0.7.0 could not find each other. */
const fixedRunbookSequences: { readonly [name: string]: Sequence } = {
  'store-current-list': {
    seed: 1,
    setup: { subject: 'store', ...raft },
    steps: [
      { kind: 'replace', member: 0, at: 'new' },
      { kind: 'roll out', style: 'list and join', order: 'same', pace: 'in turn' },
    ],
  },
  'store-recover-old-flags': {
    seed: 1,
    setup: { subject: 'store', ...raft },
    steps: [{ kind: 'recover', member: 2, others: 'old flags and join', pace: 'at once' }],
  },
  'replicas-moved-then-replaced': {
    seed: 1,
    setup: { subject: 'replicas', ...raft },
    steps: [
      { kind: 'grow', at: 'new', style: 'list and join' },
      { kind: 'shrink', member: 3 },
      { kind: 'move all', to: 'new', style: 'list and join', order: 'same' },
      { kind: 'replace', member: 2, at: 'same' },
    ],
  },
  'replicas-current-list': {
    seed: 1,
    setup: { subject: 'replicas', ...raft },
    steps: [
      { kind: 'replace', member: 0, at: 'new' },
      { kind: 'roll out', style: 'list', order: 'same', pace: 'at once' },
    ],
  },
}

export const fixedSequences: { readonly [name: string]: Sequence } = {
  ...fixedRunbookSequences,
  ...fixedAccidents,
}

/** A few random steps with one or two accidents among them, which end with at least three members. */
export function randomSequence(seed: number): Sequence {
  const random = new Random(seed)
  const setup = randomSetup(seed % 5 < 3 ? 'store' : 'replicas', random)
  const steps: Step[] = []
  const length = canChangeMembers(setup) ? 3 + random.below(3) : 2 + random.below(2)
  // An accident comes after the first step, so that there can be earlier flags and copies.
  const drawPosition = () => 1 + random.below(length - 1)
  const accidentPositions = [drawPosition(), ...(random.bernoulli(0.3) ? [drawPosition()] : [])]
  for (let size = setup.size; steps.length < length || size < 3; ) {
    if (accidentPositions.includes(steps.length)) {
      steps.push(randomAccident(setup, size, steps, random))
      continue
    }
    const mustGrow = size === 1 || steps.length >= length
    const kind = mustGrow ? 'grow' : random.pick(possibleKinds(setup, size))
    steps.push(randomStep(kind, setup, size, random))
    if (kind === 'grow') size += 1
    if (kind === 'shrink') size -= 1
  }
  return { seed, setup, steps }
}

function randomSetup(subject: Setup['subject'], random: Random): Setup {
  const variant = subject === 'store' ? random.below(6) : undefined
  const protocol = variant === 0 || variant === 1 ? 'multi-paxos' : 'raft'
  const hasKeys = variant === 2
  return {
    subject,
    protocol,
    size: protocol === 'raft' && !hasKeys ? random.pick([1, 3, 3, 3, 3, 3, 5, 4]) : 3,
    hasKeys,
    hasFrequentSnapshots: random.bernoulli(0.5),
  }
}

/** A kind that is listed twice is drawn twice as often. */
function possibleKinds(setup: Setup, size: number): RunbookStep['kind'][] {
  const kinds: RunbookStep['kind'][] = [
    'move all',
    'roll out',
    'roll out',
    'restart with old flags',
    'restore',
    'recover',
  ]
  // These steps need a majority while one member is down.
  if (size >= 3) kinds.push('move one', 'move one', 'copy')
  if (!canChangeMembers(setup)) return kinds
  if (size >= 3) kinds.push('shrink', 'replace', 'replace', 'replace')
  if (size > 3) kinds.push('shrink', 'shrink', 'shrink')
  if (size < maxSize) kinds.push('grow')
  return kinds
}

function randomStep(
  kind: RunbookStep['kind'],
  setup: Setup,
  size: number,
  random: Random,
): RunbookStep {
  const canJoin = canChangeMembers(setup)
  const member = random.below(size)
  const style = canJoin
    ? random.pick<Style>(['list', 'list', 'list and join', 'list and join', 'listen and join'])
    : 'list'
  const order = random.pick(['same', 'shuffled', 'shuffled for each'] as const)
  const pace = random.pick(['in turn', 'in turn', 'at once'] as const)
  const at = random.pick(['new', 'new', 'vacated'] as const)
  switch (kind) {
    case 'grow':
      return { kind, at, style: style === 'list' ? 'listen and join' : style }
    case 'shrink':
      return { kind, member }
    case 'replace':
      return { kind, member, at: random.bernoulli(0.4) ? 'same' : at }
    case 'move one': {
      const by = canJoin ? random.pick(['update', 'flags', 'both'] as const) : 'flags'
      return { kind, member, at, by, style }
    }
    case 'move all':
      return { kind, to: random.pick(['new', 'new', 'rotated'] as const), style, order }
    case 'roll out':
      return { kind, style, order, pace }
    case 'restart with old flags':
      return { kind, pace }
    case 'restore':
      return { kind, member, style: style === 'listen and join' ? 'list' : style }
    case 'recover':
      return {
        kind,
        member,
        others: random.pick(['old flags and join', 'listen and join'] as const),
        pace,
      }
    case 'copy':
      return { kind, member, style }
  }
}
