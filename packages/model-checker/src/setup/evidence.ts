import type { AnyNode } from '@quorate/protocol-api/contract/machine'
import type { DeclaredFault } from '@quorate/protocol-api/system-model/declared-faults'
import type { SearchSetup } from './search-setup.ts'

/** What a search of this setup has exercised so far. */
export function evidenceIn<N extends AnyNode>(setup: SearchSetup<N>) {
  const { world, histories } = setup
  const { hasDecided, hasChangedState } = world
  return {
    hasDecided,
    hasChangedState,
    draws: [...world.draws],
    faults: faultsTriedIn(setup),
    examined: histories?.examined ?? {},
  }
}

/** Some faults are steps, which the world has noted. The others need no step, since the search orders the events. */
function faultsTriedIn<N extends AnyNode>(setup: SearchSetup<N>): DeclaredFault[] {
  const { world, timing, byzantine, globalClock, lossWithSender, budgets } = setup
  const { faults, envelopes, links, hasReadClock, clockJumps } = world
  const hasMessages = envelopes.count > 0
  // A timer that may fire at any moment stands for every clock, unless the nodes read the time.
  const hasAnyClock = timing === 'free' && !globalClock && !hasReadClock
  const losesAny = faults.has('loss') && budgets.losses.limit === Number.POSITIVE_INFINITY
  const hasNothingToLose = lossWithSender?.isExplored && !mayCrashAfterSending(setup)
  const implied: { readonly [Fault in DeclaredFault]?: unknown } = {
    lostWithSender: faults.has('crash') && (losesAny || hasNothingToLose),
    reordering: hasMessages && !links.areOrdered,
    delay: hasMessages && timing === 'free',
    byzantine: byzantine.nodes.length > 0,
    drift: hasAnyClock || globalClock?.hasDrift,
    jump: hasAnyClock || clockJumps.exist,
  }
  const others = (Object.keys(implied) as DeclaredFault[]).filter((fault) => implied[fault])
  return [...new Set([...faults, ...others])].sort()
}

function mayCrashAfterSending<N extends AnyNode>({ world }: SearchSetup<N>): boolean {
  const { envelopes, crashedNodes } = world
  for (let envelope = 0; envelope < envelopes.count; envelope += 1)
    if (crashedNodes.has(envelopes.from(envelope))) return true
  return false
}
