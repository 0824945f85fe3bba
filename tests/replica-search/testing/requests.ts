import type { Random } from '@quorate/primitives/random'
import { allHosts } from './hosts.ts'
import type { Action } from './operator.ts'
import { restoreWays } from './restores.ts'

export type Request =
  | { readonly type: 'pay'; readonly host: number; readonly id: number }
  | { readonly type: 'read'; readonly host: number }
  | { readonly type: 'operate'; readonly action: Action }

const kinds = [
  'upgrade',
  'rollback',
  'backup',
  'restore',
  'keep state',
  'change command',
  'canary',
] as const
const flaws = ['other result', 'class instance', 'other initial state'] as const

/** Each seed has only some kinds of action, so that these often follow one another (swarm testing). */
export function drawRequests(random: Random): () => Request {
  const chosen = kinds.filter(() => random.bernoulli(0.5))
  const enabled = chosen.length > 0 ? chosen : kinds
  // Some seeds begin without payments, so that the operator also meets a machine that has run no command.
  let requestsBeforePayments = random.bernoulli(0.2) ? 80 : 0
  let lastId = 0
  return () => {
    const host = random.pick(allHosts)
    requestsBeforePayments -= 1
    if (random.bernoulli(0.1))
      return { type: 'operate', action: drawAction(random, random.pick(enabled), host) }
    if (requestsBeforePayments > 0 || random.bernoulli(0.5)) return { type: 'read', host }
    return { type: 'pay', host, id: ++lastId }
  }
}

function drawAction(random: Random, kind: Action['kind'], host: number): Action {
  if (kind === 'rollback') return { kind, host, count: 1 + random.below(2) }
  if (kind === 'restore') return { kind, host, way: random.pick(restoreWays) }
  if (kind === 'canary')
    return {
      kind,
      host,
      flaw: random.pick(flaws),
      changesReplay: random.bernoulli(0.3),
      isFixedPartly: random.bernoulli(0.4),
      isPeerDown: random.bernoulli(0.3),
    }
  return { kind, host }
}
