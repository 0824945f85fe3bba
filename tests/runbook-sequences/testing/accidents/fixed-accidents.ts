import type { EmptyStep, OldCopyStep, Sequence, Setup, Step } from '../steps.ts'

const raft: Setup = { subject: 'store', protocol: 'raft', size: 3 }
const multiPaxos: Setup = { ...raft, protocol: 'multi-paxos' }
const replicas: Setup = { ...raft, subject: 'replicas' }

/** Two members restart with empty directories while the third is down. */
const emptiedMajority: EmptyStep = {
  kind: 'empty',
  members: [1, 2],
  lagging: [],
  down: [0],
  flags: 'current',
}

/** An old copy of member 2 runs beside member 1, which lacks the last writes but can date the copy. */
const oldCopy: OldCopyStep = {
  kind: 'old copy',
  member: 2,
  copy: 'oldest',
  unaware: [],
  lagging: [1],
  down: [0, 2],
  flags: 'current',
  remedy: 'put back',
}

const sequenceOf = (setup: Setup, ...steps: Step[]): Sequence => ({ seed: 1, setup, steps })

/** All of these sequences fail in Quorate 0.8.0, except 'store-first-member-emptied'. */
export const fixedAccidents: { readonly [name: string]: Sequence } = {
  'store-emptied-majority': sequenceOf(raft, emptiedMajority),
  'multi-paxos-emptied-majority': sequenceOf(multiPaxos, emptiedMajority),
  'replicas-emptied-majority': sequenceOf(replicas, emptiedMajority),
  'store-old-copy': sequenceOf(raft, { ...oldCopy, remedy: 'replace' }),
  'multi-paxos-old-copy': sequenceOf(multiPaxos, { ...oldCopy, remedy: 'recover' }),
  'replicas-old-copy': sequenceOf(replicas, oldCopy),
  'multi-paxos-left-behind': sequenceOf(
    multiPaxos,
    { kind: 'move one', member: 2, at: 'new', by: 'flags', style: 'list' },
    { ...oldCopy, flags: 'oldest' },
  ),
  'store-true-directory-refused': sequenceOf(raft, { ...oldCopy, copy: 'new', unaware: [1] }),
  'store-first-member-emptied': sequenceOf(
    { ...raft, size: 1 },
    { kind: 'grow', at: 'new', style: 'list and join' },
    { kind: 'grow', at: 'new', style: 'listen and join' },
    { kind: 'empty', members: [0], lagging: [1], down: [2], flags: 'oldest' },
  ),
  'replicas-initial-members-emptied': sequenceOf(
    replicas,
    { kind: 'grow', at: 'new', style: 'listen and join' },
    { kind: 'empty', members: [0, 1, 2], lagging: [3], down: [], flags: 'oldest' },
  ),
}
