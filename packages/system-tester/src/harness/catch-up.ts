import { microsPerSecond } from '@quorate/protocol-api'
import type { HistoryEvent, Invocation, Workload } from '../messages/workload.ts'
import { probingMicrosOf } from './backoff.ts'
import type { Facts } from './facts.ts'
import type { FaultInjector } from './fault-injector.ts'
import { withoutLateReplies } from './late-replies.ts'
import type { NodeUnderTest } from './node-under-test.ts'
import type { Operator } from './operator.ts'
import type { SystemTestPlan } from './system-test-plan.ts'
import type { Timeline } from './timeline.ts'
import { probeIntervalMicros, type WorkloadClients } from './workload-clients.ts'

interface RunParts {
  readonly plan: SystemTestPlan
  readonly workload: Workload
  readonly timeline: Timeline
  readonly clients: WorkloadClients
  readonly facts: Facts
  readonly injector: FaultInjector
  readonly operator: Operator
  readonly nodes: ReadonlyMap<string, NodeUnderTest>
}

// A livelock at low latency would take minutes of real time to wait out. Heartbeats are less frequent than this, and a
// leader that steps back one entry at a time needs fewer messages.
const livelock = { messagesPerPeerSecond: 100, messages: 1_000, moreMessagesPerEntry: 2 }

/** After the cluster has recovered: gives each single node time to do so too, since a majority hides one that does not. */
export class CatchUp {
  /** The index that the furthest replica had reached; undefined if the nodes report none. */
  readonly target: bigint | undefined
  /** Whether every node must serve a request, because all did so earlier. */
  readonly mustAllServe: boolean
  /** The lagging node that ended the wait early, and how many messages it had got without any progress. */
  livelocked: { readonly node: string; readonly messages: number } | undefined
  readonly #run: RunParts
  /** By lagging node: its index, and the time and its count of messages when we first saw that index. */
  readonly #lastProgress = new Map<string, { index: bigint; micros: number; messages: number }>()

  constructor(run: RunParts, hasProbes: boolean) {
    this.#run = run
    this.target = run.facts.replicas.furthest
    this.mustAllServe = hasProbes && run.plan.settings.nodeIds.length > 1 && haveAllServed(run)
  }

  get lagging(): string[] {
    const { plan, facts, injector } = this.#run
    const { system } = this.#run.workload
    // In a system, only some roles may be replicas.
    const isReplica = (node: string) =>
      !system || (facts.replicas.hasEverReported(node) && !injector.stayingDown.has(node))
    return plan.settings.nodeIds.filter(
      (node) => isReplica(node) && facts.replicas.indexOf(node) < (this.target ?? 0n),
    )
  }

  get notServing(): string[] {
    const { plan, clients } = this.#run
    const served = new Set(
      withoutLateReplies(clients.history).flatMap(({ isFinal, type, node }) =>
        isFinal && type === 'ok' ? node : [],
      ),
    )
    return this.mustAllServe ? plan.settings.nodeIds.filter((node) => !served.has(node)) : []
  }

  /** @param probe goes on writing, since a follower may learn of a commit only with the next entry */
  wait(probe: (() => Invocation) | undefined, done: () => void): void {
    const { timeline, clients, operator } = this.#run
    const endMicros = timeline.nowMicros + probingMicrosOf(this.#run)
    const round = () => {
      const behind = [...this.lagging, ...this.notServing]
      for (const node of this.lagging) this.#watch(node)
      if (behind.length === 0 || this.livelocked || timeline.nowMicros >= endMicros) return done()
      for (const node of behind) if (operator.everRemoved.has(node)) operator.add(node)
      const next = () => timeline.after(probeIntervalMicros, round)
      if (probe) clients.askEach(probe, next)
      else next()
    }
    round()
  }

  #watch(node: string): void {
    const { facts, nodes, timeline } = this.#run
    const now = {
      index: facts.replicas.indexOf(node),
      micros: timeline.nowMicros,
      messages: nodes.get(node)?.peerMessages ?? 0,
    }
    const last = this.#lastProgress.get(node)
    if (last?.index !== now.index) return void this.#lastProgress.set(node, now)
    const messages = now.messages - last.messages
    const peerSeconds = ((nodes.size - 1) * (now.micros - last.micros)) / microsPerSecond
    const limit = Math.max(
      livelock.messages + livelock.moreMessagesPerEntry * Number(this.target),
      livelock.messagesPerPeerSecond * peerSeconds,
    )
    if (messages > limit) this.livelocked ??= { node, messages }
  }
}

/**
 * Whether all nodes have served within one stretch without faults. After a fault, each must have served three times over, or
 * nodes that serve only while they lead could have done it by a few elections.
 */
function haveAllServed({ injector, clients, plan }: RunParts): boolean {
  const { length: nodes } = plan.settings.nodeIds
  const served = withoutLateReplies(clients.history).filter(
    ({ type, isFinal }) => type === 'ok' && !isFinal,
  )
  return injector.calmSpans.some(({ fromMicros, toMicros }, index) => {
    const inSpan = served.filter(
      ({ timeMicros }) => timeMicros >= fromMicros && timeMicros < toMicros,
    )
    return roundsIn(inSpan, nodes) >= (index === 0 ? 1 : 3)
  })
}

function roundsIn(events: readonly HistoryEvent[], nodes: number): number {
  const seen = new Set<string>()
  let rounds = 0
  for (const { node } of events) {
    if (seen.add(node).size < nodes) continue
    seen.clear()
    rounds += 1
  }
  return rounds
}
